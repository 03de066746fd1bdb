package status

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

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

// rawResults holds the results that steps wrote, before they are checked against declarations.
type rawResults struct {
	task     map[string]string
	steps    map[string]map[string]string // by container, then by result name
	tooLarge []string                     // descriptions of the results that exceed the size limit

	containers []string       // step container names, in order
	firstStep  map[string]int // by task result: index of the first step whose message has it

	unreadable []string // results that the collector could not read, and why

	artifacts     *crds.Artifacts           // the run's artifacts; nil if there are none
	stepArtifacts map[string]crds.Artifacts // by container name
}

// readResults parses the termination messages and the collector's log. It skips malformed lines.
func readResults(pod *corev1.Pod, log []byte) rawResults {
	raw := rawResults{task: map[string]string{}, steps: map[string]map[string]string{}, firstStep: map[string]int{}}
	reports := map[string]stepReport{}
	for i, status := range stepStatuses(pod) {
		raw.containers = append(raw.containers, status.Name)
		if status.State.Terminated == nil {
			continue
		}
		report := parseReport(status.State.Terminated.Message)
		reports[status.Name] = report
		for _, result := range report.results {
			if _, seen := raw.task[result.Key]; !seen {
				raw.firstStep[result.Key] = i
			}
			raw.task[result.Key] = result.Value
		}
		for _, result := range report.stepResults {
			raw.setStepResult(status.Name, result.Key, result.Value)
		}
	}
	for text := range bytes.Lines(log) {
		var line struct {
			Step  string `json:"step"`
			Name  string `json:"name"`
			Value string `json:"value"`
			Size  int64  `json:"size"`
			Error string `json:"error"`
		}
		switch err := json.Unmarshal(text, &line); {
		case err != nil || line.Name == "":
		case line.Error != "":
			raw.unreadable = append(raw.unreadable, fmt.Sprintf("%q cannot be read: %s", line.Name, line.Error))
		case line.Size > 0:
			raw.tooLarge = append(raw.tooLarge, fmt.Sprintf("%q has %d bytes", line.Name, line.Size))
		case line.Step == "":
			raw.task[line.Name] += line.Value // a long value spans several lines
		default:
			raw.setStepResult(line.Step, line.Name, raw.steps[line.Step][line.Name]+line.Value)
		}
	}
	raw.readArtifacts(stepStatuses(pod), reports)
	return raw
}

func (raw rawResults) setStepResult(container, name, value string) {
	if raw.steps[container] == nil {
		raw.steps[container] = map[string]string{}
	}
	raw.steps[container][name] = value
}

// addToSteps adds results and artifacts to the step states. A state keeps its results if the pod
// reports none, because the cached pod may be stale.
func (raw rawResults) addToSteps(spec *crds.TaskSpec, states []crds.StepState) []crds.StepState {
	for i := range states {
		if a, ok := raw.stepArtifacts[states[i].Container]; ok {
			states[i].Inputs, states[i].Outputs = a.Inputs, a.Outputs
		}
		values, reported := raw.steps[states[i].Container]
		if !reported {
			continue
		}
		states[i].Results = nil
		types := map[string]crds.ParamType{}
		for _, declared := range findStep(spec, states[i].Container).Results {
			types[declared.Name] = declared.Type
		}
		for _, name := range slices.Sorted(maps.Keys(types)) {
			text, ok := values[name]
			if !ok {
				continue
			}
			value := parseValue(types[name], text)
			states[i].Results = append(states[i].Results, crds.TaskRunResult{Name: name, Type: value.Type, Value: value})
		}
	}
	return states
}

// readArtifacts parses the artifacts. As in Tekton, the run's artifacts include those of its steps.
func (raw *rawResults) readArtifacts(steps []corev1.ContainerStatus, reports map[string]stepReport) {
	var parsed []crds.Artifacts
	parse := func(text, owner string) (a crds.Artifacts) {
		if strings.TrimSpace(text) == "" {
			return a
		}
		if err := json.Unmarshal([]byte(text), &a); err != nil {
			raw.unreadable = append(raw.unreadable, fmt.Sprintf("the artifacts of %s must be a JSON object with inputs and outputs: %v", owner, err))
			return crds.Artifacts{}
		}
		parsed = append(parsed, a)
		return a
	}
	parse(raw.task[layout.ArtifactsFile], "the task")
	raw.stepArtifacts = map[string]crds.Artifacts{}
	for _, step := range steps {
		parse(reports[step.Name].taskArtifacts, "the task")
		if text := reports[step.Name].stepArtifacts + raw.steps[step.Name][layout.ArtifactsFile]; text != "" { // a pod uses either messages or the log, never both
			raw.stepArtifacts[step.Name] = parse(text, step.Name)
		}
	}
	if len(parsed) > 0 {
		raw.artifacts = new(crds.MergeArtifacts(parsed...))
	}
}
