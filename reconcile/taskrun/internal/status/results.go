package status

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"millrace/crds"
	"millrace/reconcile/taskrun/internal/failure"
	"millrace/reconcile/taskrun/internal/layout"
)

// taskResults holds a task's valid results and the problems with the others.
type taskResults struct {
	results     []crds.TaskRunResult
	invalid     []string // descriptions of the results that differ from their declarations
	missingKeys map[string][]string
	tooLarge    []string // descriptions of the results that exceed the size limit
}

// parseTaskResults returns the declared results. The last duplicate value or declaration wins.
func parseTaskResults(spec *crds.TaskSpec, raw rawResults) taskResults {
	written := map[string]writtenResult{}
	for _, declared := range spec.Results {
		value, ok := raw.task[declared.Name]
		result := writtenResult{declared: declared, value: value, step: raw.firstStep[declared.Name]}
		if from, fromStep := sourceStepResult(spec, declared); fromStep {
			value, ok = raw.steps[from.Container][from.Name]
			result.value = unquoteUntyped(spec, from, value)
			result.step, result.stepResult = slices.Index(raw.containers, from.Container), from.Name
		}
		if ok {
			written[declared.Name] = result
		}
	}
	t := taskResults{missingKeys: map[string][]string{}, tooLarge: raw.tooLarge, invalid: slices.Clone(raw.unreadable)}
	for _, result := range slices.SortedFunc(maps.Values(written), compareResults) {
		t.add(result.declared, result.value)
	}
	return t
}

type writtenResult struct {
	declared   crds.TaskResult
	value      string
	step       int    // index of the first step that reported it
	stepResult string // name of the step result that supplies the value, if any
}

// compareResults uses Tekton's order: by step, then by source step result (none first), then name.
func compareResults(a, b writtenResult) int {
	return cmp.Or(cmp.Compare(a.step, b.step), cmp.Compare(a.stepResult, b.stepResult), cmp.Compare(a.declared.Name, b.declared.Name))
}

// unquoteUntyped decodes a JSON string in a step result that declares no type.
func unquoteUntyped(spec *crds.TaskSpec, from layout.StepResult, text string) string {
	for _, declared := range findStep(spec, from.Container).Results {
		if declared.Name != from.Name {
			continue
		}
		if value := parseValue(declared.Type, text); value.Type == crds.ParamTypeString {
			return value.StringVal
		}
	}
	return text
}

func (t *taskResults) add(declared crds.TaskResult, text string) {
	want := resultType(declared.Type, declared.Properties)
	value := parseValue(want, text)
	if value.Type != want {
		t.invalid = append(t.invalid, fmt.Sprintf("%q: task result is expected to be %q type but was initialized to a different type %q", declared.Name, want, value.Type))
		return
	}
	for _, key := range slices.Sorted(maps.Keys(declared.Properties)) {
		if _, ok := value.ObjectVal[key]; want == crds.ParamTypeObject && !ok {
			t.missingKeys[declared.Name] = append(t.missingKeys[declared.Name], key)
		}
	}
	t.results = append(t.results, crds.TaskRunResult{Name: declared.Name, Type: want, Value: value})
}

// check returns why the results fail the run, or nil. limit is the maximum result size in bytes.
func (t taskResults) check(limit string) *failure.Error {
	switch {
	case len(t.tooLarge) > 0:
		return failure.Newf(crds.TaskRunReasonResultLargerThanAllowedLimit, "results size exceeds configured limit: result %s, and %s are allowed (max-result-size)", strings.Join(t.tooLarge, ", "), limit)
	case len(t.invalid) > 0:
		return &failure.Error{Reason: crds.TaskRunReasonFailedValidation, Message: "Provided results don't match declared results; may be invalid JSON or missing result declaration: " + strings.Join(t.invalid, ", ")}
	case len(t.missingKeys) > 0:
		return failure.Newf(crds.TaskRunReasonFailedValidation, "missing keys for these results which are required in TaskResult's properties %v", t.missingKeys)
	default:
		return nil
	}
}

func resultType(declared crds.ParamType, properties map[string]crds.PropertySpec) crds.ParamType {
	switch {
	case declared != "":
		return declared
	case len(properties) > 0:
		return crds.ParamTypeObject
	default:
		return crds.ParamTypeString
	}
}

// parseValue returns a string result verbatim, and parses any other result as JSON.
func parseValue(want crds.ParamType, text string) crds.ParamValue {
	var value crds.ParamValue
	if want == crds.ParamTypeString || json.Unmarshal([]byte(text), &value) != nil {
		return crds.NewString(text)
	}
	if value.Type == crds.ParamTypeString && json.Unmarshal([]byte(text), new(string)) != nil {
		return crds.NewString(text) // a number, for example, keeps its trailing newline
	}
	return value
}

var stepResultValuePattern = regexp.MustCompile(`^\$\((steps\.[^.]+\.results\..+)\)$`)

// sourceStepResult returns the step result that supplies a task result's value, if there is one.
func sourceStepResult(spec *crds.TaskSpec, result crds.TaskResult) (from layout.StepResult, ok bool) {
	if result.Value == nil {
		return layout.StepResult{}, false
	}
	match := stepResultValuePattern.FindStringSubmatch(result.Value.StringVal)
	if match == nil {
		return layout.StepResult{}, false
	}
	from, ok = layout.FindStepResult(spec.Steps, match[1])
	return from, ok && (from.Selector == "" || from.Selector == "[*]")
}
