package lint

import (
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
	"millrace/internal/api/defaulting"
	"millrace/internal/api/reference"
)

// A groupScope holds the variables that a concurrency group's name can use.
type groupScope struct {
	context  []string
	declared *signature      // nil if the definition is not known
	passed   map[string]bool // a run can pass params that its definition does not declare
}

// checkVariablesIn reports the variables in a concurrency group or reuse key that the controller cannot substitute.
func checkVariablesIn(o *Object, index *objectIndex, annotation string, severity Severity, effect string) {
	if o.Typed == nil {
		return
	}
	text := o.Typed.GetAnnotations()[annotation]
	if !strings.Contains(text, "$(") {
		return
	}
	scope := newGroupScope(o, index)
	if scope.context == nil {
		return
	}
	at := annotationPath(annotation).String()
	for _, rest := range strings.Split(text, "$(")[1:] {
		name, _, closed := strings.Cut(rest, ")")
		if !closed {
			o.report(ruleAnnotation, severity, at, fmt.Sprintf(`"$(" is not closed, so %s: add ")"`, effect))
		} else if advice := scope.advice(name); advice != "" {
			o.report(ruleAnnotation, severity, at, fmt.Sprintf("cannot substitute $(%s), so %s: %s", name, effect, advice))
		}
	}
}

func newGroupScope(o *Object, index *objectIndex) (s groupScope) {
	pipelineContext := []string{"context.pipelineRun.name", "context.pipelineRun.namespace", "context.pipelineRun.uid", "context.pipeline.name"}
	taskContext := []string{"context.taskRun.name", "context.taskRun.namespace", "context.taskRun.uid", "context.task.name", "context.task.retry-count"}
	embedded := func(specs crds.ParamSpecs) {
		s.declared = new(signature)
		s.declared.addParams(specs)
	}
	named := func(kind, name string) {
		if found := index.find(o, kind, name).nearest; name != "" && len(found) == 1 {
			s.declared = found[0].signature
		}
	}
	paramName := func(p crds.Param) string { return p.Name }
	switch v := o.Typed.(type) {
	case *crds.Task:
		return groupScope{context: taskContext, declared: o.signature, passed: o.passedParams}
	case *crds.Pipeline:
		return groupScope{context: pipelineContext, declared: o.signature, passed: o.passedParams}
	case *crds.TaskRun:
		s.context, s.passed = taskContext, namesOf(v.Spec.Params, paramName)
		if v.Spec.TaskSpec != nil {
			embedded(v.Spec.TaskSpec.Params)
		} else if v.Spec.TaskRef != nil {
			named(crds.KindTask, v.Spec.TaskRef.Name)
		}
	case *crds.PipelineRun:
		s.context, s.passed = pipelineContext, namesOf(v.Spec.Params, paramName)
		if v.Spec.PipelineSpec != nil {
			embedded(v.Spec.PipelineSpec.Params)
		} else if v.Spec.PipelineRef != nil {
			named(crds.KindPipeline, v.Spec.PipelineRef.Name)
		}
	}
	return s
}

// advice returns the fix for a variable that cannot be substituted, or else "".
func (s groupScope) advice(name string) string {
	const fallback = "use a string param or a context variable of the run"
	v, isParam := reference.Of("params", strings.TrimPrefix(name, "inputs."))
	switch {
	case slices.Contains(s.context, name), strings.HasPrefix(name, "workspaces.") && strings.HasSuffix(name, ".bound"):
		return ""
	case !isParam:
		return suggest(name, s.context, fallback)
	case s.declared == nil:
		return ""
	}
	spec, declared := s.declared.params[v.Name]
	_, dotted := s.declared.params[v.Name+v.Rest]
	isWhole := v.Rest == "" || v.Whole()
	switch {
	case declared && defaulting.ParamType(spec) != crds.ParamTypeString && isWhole:
		return "select one element or key of the param"
	case declared, dotted, s.passed[v.Name], s.passed[v.Name+v.Rest]:
		return ""
	default:
		return suggest(v.Name, s.declared.paramNames, "declare the param, or correct the name")
	}
}

func annotationPath(name string) *field.Path {
	return field.NewPath("metadata", "annotations").Key(name)
}
