package taskrun

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"millrace/crds"
)

// A harvest is what the steps of a pod have left as results.
type harvest struct {
	results []crds.TaskRunResult
	faults  []string // results that are not what the task declares
	missing map[string][]string
	large   []string // results that were too large to be told
}

// gather takes the declared results of a task from what its steps have left. If two
// steps write the same result, the later value counts; if a name is declared twice, the
// later declaration does. Undeclared names are ignored.
func gather(spec *crds.TaskSpec, found findings) harvest {
	written := map[string]writtenResult{}
	for _, declared := range spec.Results {
		value, ok := found.task[declared.Name]
		result := writtenResult{declared: declared, value: value, step: found.firstStep[declared.Name]}
		if from, is := valueOf(spec, declared); is {
			value, ok = found.steps[from.container][from.name]
			result.value = unquoteUntyped(spec, from, value)
			result.step, result.stepResult = slices.Index(found.containers, from.container), from.name
		}
		if ok {
			written[declared.Name] = result
		}
	}
	h := harvest{missing: map[string][]string{}, large: found.large, faults: slices.Clone(found.unreadable)}
	for _, result := range slices.SortedFunc(maps.Values(written), compareResults) {
		h.take(result.declared, result.value)
	}
	return h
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
func unquoteUntyped(spec *crds.TaskSpec, from stepResult, text string) string {
	for _, declared := range stepOf(spec, from.container).Results {
		if declared.Name != from.name {
			continue
		}
		if value := readValue(declared.Type, text); value.Type == crds.ParamTypeString {
			return value.StringVal
		}
	}
	return text
}

// take adds a result if it is what it was declared to be.
func (h *harvest) take(declared crds.TaskResult, text string) {
	want := resultType(declared.Type, declared.Properties)
	value := readValue(want, text)
	if value.Type != want {
		h.faults = append(h.faults, fmt.Sprintf("%q: task result is expected to be %q type but was initialized to a different type %q", declared.Name, want, value.Type))
		return
	}
	for _, key := range slices.Sorted(maps.Keys(declared.Properties)) {
		if _, ok := value.ObjectVal[key]; want == crds.ParamTypeObject && !ok {
			h.missing[declared.Name] = append(h.missing[declared.Name], key)
		}
	}
	h.results = append(h.results, crds.TaskRunResult{Name: declared.Name, Type: want, Value: value})
}

// refusal is why the run fails though its steps did not; nil if it need not. The limit
// is how many bytes a result could have.
func (h harvest) refusal(limit string) *refusal {
	switch {
	case len(h.large) > 0:
		return &refusal{crds.TaskRunReasonResultLargerThanAllowedLimit, fmt.Sprintf("results size exceeds configured limit: result %s, and %s are allowed (max-result-size)", strings.Join(h.large, ", "), limit)}
	case len(h.faults) > 0:
		return &refusal{crds.TaskRunReasonFailedValidation, "Provided results don't match declared results; may be invalid JSON or missing result declaration: " + strings.Join(h.faults, ", ")}
	case len(h.missing) > 0:
		return &refusal{crds.TaskRunReasonFailedValidation, fmt.Sprintf("missing keys for these results which are required in TaskResult's properties %v", h.missing)}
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

// readValue reads what a step has written. A text is taken as it is, whatever it
// looks like; an array, an object or a step result without a type is read as JSON.
func readValue(want crds.ParamType, text string) crds.ParamValue {
	var value crds.ParamValue
	if want == crds.ParamTypeString || json.Unmarshal([]byte(text), &value) != nil {
		return crds.NewString(text)
	}
	if value.Type == crds.ParamTypeString && json.Unmarshal([]byte(text), new(string)) != nil {
		return crds.NewString(text) // a number, for example, keeps its trailing newline
	}
	return value
}
