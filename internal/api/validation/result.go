package validation

import (
	"fmt"
	"regexp"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
	"millrace/internal/api/defaulting"
	"millrace/internal/api/reference"
)

// resultNamePattern excludes path separators, because a result name is a file name.
var resultNamePattern = regexp.MustCompile(`^[A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?$`)

func (r *validationReport) validateTaskResults(spec *crds.TaskSpec, fldPath *field.Path) {
	steps := indexSteps(spec.Steps)
	for i, result := range spec.Results {
		r.validateResultDeclaration(result.Name, result.Type, result.Properties, fldPath.Index(i))
		if result.Value != nil {
			r.validateResultValue(*result.Value, steps, fldPath.Index(i).Child("value"))
		}
	}
}

func (r *validationReport) validateStepResults(results []crds.StepResult, fldPath *field.Path) {
	for i, result := range results {
		r.validateResultDeclaration(result.Name, result.Type, result.Properties, fldPath.Index(i))
	}
	forEachDuplicate(results, func(result crds.StepResult) string { return result.Name }, func(i int, name string) {
		r.warnf(fldPath.Index(i).Child("name"), "duplicate step result %q: remove one of them", truncate(name))
	})
}

func (r *validationReport) validateResultDeclaration(name string, kind crds.ParamType, properties map[string]crds.PropertySpec, fldPath *field.Path) {
	if !resultNamePattern.MatchString(name) {
		r.addInvalidf(fldPath.Child("name"), name, "invalid result name: use letters, digits, -, _ and ., starting and ending with a letter or digit")
	}
	if kind != "" && !r.validateParamType(kind, fldPath.Child("type")) {
		return
	}
	switch {
	case defaulting.ParamType(crds.ParamSpec{Type: kind, Properties: properties}) != crds.ParamTypeObject: // properties are ignored for other types
	case properties == nil:
		r.addRequiredf(fldPath.Child("properties"), "declare the keys of the object: properties: {<key>: {type: string}}")
	default:
		r.validateProperties(properties, fldPath.Child("properties"))
	}
}

func (r *validationReport) validateResultValue(value crds.ParamValue, steps stepsByName, fldPath *field.Path) {
	name := ""
	reference.EachOf(value, func(refName string) {
		if name == "" && reference.IsStepResult(refName) {
			name = refName
		}
	})
	step, result, _ := strings.Cut(strings.TrimPrefix(name, "steps."), ".results.")
	result = strings.TrimSuffix(result, "[*]")
	switch {
	case value.Type == crds.ParamTypeArray || value.Type == crds.ParamTypeObject:
		r.addInvalidf(fldPath, field.OmitValueType{}, "must be a string, also for array and object results: use $(steps.<step>.results.<result>)")
	case value.StringVal == "":
	case name == "" || len(validation.IsDNS1123Label(step)) > 0 || !resultNamePattern.MatchString(result):
		r.addInvalidf(fldPath, value.StringVal, "must refer to a step result: use $(steps.<step>.results.<result>)")
	case !steps.declaresResult(step, result):
		r.warnRunWillFailf(fldPath, value.StringVal, "undeclared step result: add it to that step's results, or correct the name")
	}
}

// stepsByName indexes a task's steps. Its lookup method also accepts a container name, step-NAME.
type stepsByName map[string]indexedStep

type indexedStep struct {
	index   int
	results map[string]bool // nil if a StepAction declares the results
}

func indexSteps(list []crds.Step) stepsByName {
	all := make(stepsByName, len(list))
	for i, step := range list {
		n := indexedStep{index: i}
		if step.Ref == nil {
			n.results = stepResultNames(step.Results)
		}
		all[effectiveStepName(step, i)] = n
	}
	return all
}

func effectiveStepName(step crds.Step, i int) string {
	if step.Name == "" {
		return fmt.Sprintf("unnamed-%d", i)
	}
	return step.Name
}

func (s stepsByName) declaresResult(step, result string) bool {
	n, ok := s.lookup(step)
	return ok && (n.results == nil || n.results[result])
}

func (s stepsByName) lookup(step string) (indexedStep, bool) {
	n, ok := s[step]
	if !ok {
		n, ok = s[strings.TrimPrefix(step, "step-")]
	}
	return n, ok
}

// earlierStepDeclaresResult reports whether the named step comes before the given index and
// declares the result. result may end in an index or key. A step with a StepAction may declare any
// result.
func (s stepsByName) earlierStepDeclaresResult(step, result string, beforeIndex int) bool {
	n, ok := s.lookup(step)
	if !ok || n.index >= beforeIndex {
		return false
	}
	for end := len(result); end > 0; end = max(strings.LastIndexByte(result[:end], '['), strings.LastIndexByte(result[:end], '.')) {
		if n.results[result[:end]] {
			return true
		}
	}
	return n.results == nil
}
