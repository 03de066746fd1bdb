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

// A harvest is what the steps of a pod have left as results.
type taskResults struct {
	results     []crds.TaskRunResult
	invalid     []string // results that are not what the task declares
	missingKeys map[string][]string
	tooLarge    []string // results that were too large to be told
}

// parseTaskResults takes the declared results of a task from what its steps have left. If two
// steps write the same result, the later value counts; if a name is declared twice, the
// later declaration does. Undeclared names are ignored.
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

// A writtenResult is a task result that has a value.
type writtenResult struct {
	declared   crds.TaskResult
	value      string
	step       int    // index of the first step that reported it
	stepResult string // name of the step result that supplies the value, if any
}

// compareResults is Tekton's order of status.results: by step, and within a step first
// the results that it wrote directly and then those taken from its step results, by name.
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

// add adds a result if it is what it was declared to be.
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

// check is why the run fails though its steps did not; nil if it need not. The limit
// is how many bytes a result could have.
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

// parseValue reads what a step has written. A text is taken as it is, whatever it
// looks like; an array, an object or a step result without a type is read as JSON.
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

var stepResultValue = regexp.MustCompile(`^\$\((steps\.[^.]+\.results\..+)\)$`)

// sourceStepResult is the result of a step that a result of the task takes its value from;
// ok is false for one that steps write themselves.
func sourceStepResult(spec *crds.TaskSpec, result crds.TaskResult) (from layout.StepResult, ok bool) {
	if result.Value == nil {
		return layout.StepResult{}, false
	}
	match := stepResultValue.FindStringSubmatch(result.Value.StringVal)
	if match == nil {
		return layout.StepResult{}, false
	}
	from, ok = layout.FindStepResult(spec.Steps, match[1])
	return from, ok && (from.Selector == "" || from.Selector == "[*]")
}
