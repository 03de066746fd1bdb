package status

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/engine/taskrun/failure"
	"millrace/internal/formats/layout"
)

// parsedTaskResults holds a task's valid results, and descriptions of its invalid ones.
type parsedTaskResults struct {
	results          []crds.TaskRunResult
	validationErrors []string // descriptions of the results that differ from their declarations
	missingKeys      map[string][]string
	oversizedResults []string // descriptions of the results that exceed the size limit
}

// parseTaskResults checks the raw results against their declarations. For duplicates, the last
// wins.
func parseTaskResults(spec *crds.TaskSpec, raw rawResults) parsedTaskResults {
	written := map[string]reportedResult{}
	for _, declared := range spec.Results {
		value, ok := raw.taskResultValues[declared.Name]
		result := reportedResult{declaration: declared, value: value, stepIndex: raw.firstReportingStep[declared.Name]}
		if from, fromStep := layout.SourceStepResult(spec, declared); fromStep {
			value, ok = raw.stepResultValues[from.Container][from.Name]
			result.value = unquoteUntypedResult(spec, from, value)
			result.stepIndex, result.stepResultName = slices.Index(raw.stepContainers, from.Container), from.Name
		}
		if ok {
			written[declared.Name] = result
		}
	}
	t := parsedTaskResults{missingKeys: map[string][]string{}, validationErrors: slices.Clone(raw.readErrors)}
	for _, large := range raw.oversizedResults {
		if large.container == "" || large.name == layout.ArtifactsFile || layout.SuppliesTaskResult(spec, large.container, large.name) {
			t.oversizedResults = append(t.oversizedResults, fmt.Sprintf("%q has %d bytes", large.name, large.size))
		}
	}
	for _, result := range slices.SortedFunc(maps.Values(written), compareResults) {
		t.addResult(result.declaration, result.value)
	}
	return t
}

type reportedResult struct {
	declaration    crds.TaskResult
	value          string
	stepIndex      int    // index of the first step that reported the result
	stepResultName string // name of the step result that supplies the value, if any
}

// compareResults orders results as Tekton does: by step, then by step result name, then by name.
func compareResults(a, b reportedResult) int {
	return cmp.Or(cmp.Compare(a.stepIndex, b.stepIndex), cmp.Compare(a.stepResultName, b.stepResultName), cmp.Compare(a.declaration.Name, b.declaration.Name))
}

// unquoteUntypedResult returns a step result's value, unquoted if it is a JSON string and has no type.
func unquoteUntypedResult(spec *crds.TaskSpec, from layout.StepResult, text string) string {
	for _, declared := range findStep(spec, from.Container).Results {
		if declared.Name != from.Name {
			continue
		}
		if value := parseResultValue(declared.Type, text); value.Type == crds.ParamTypeString {
			return value.StringVal
		}
	}
	return text
}

func (t *parsedTaskResults) addResult(declared crds.TaskResult, text string) {
	want := resultType(declared.Type, declared.Properties)
	value := parseResultValue(want, text)
	if value.Type != want {
		t.validationErrors = append(t.validationErrors,
			fmt.Sprintf("%q: task result is expected to be %q type but was initialized to a different type %q", declared.Name, want, value.Type)+
				nonStringAdvice(want, text))
		return
	}
	for _, key := range slices.Sorted(maps.Keys(declared.Properties)) {
		if _, ok := value.ObjectVal[key]; want == crds.ParamTypeObject && !ok {
			t.missingKeys[declared.Name] = append(t.missingKeys[declared.Name], key)
		}
	}
	t.results = append(t.results, crds.TaskRunResult{Name: declared.Name, Type: want, Value: value})
}

// asFailure returns why the results fail the run, or nil. limit is the result size limit in bytes.
func (t parsedTaskResults) asFailure(limit string) *failure.Error {
	switch {
	case len(t.oversizedResults) > 0:
		return failure.Newf(crds.TaskRunReasonResultLargerThanAllowedLimit,
			"results size exceeds configured limit: result %s, and %s are allowed (max-result-size)", strings.Join(t.oversizedResults, ", "), limit)
	case len(t.validationErrors) > 0:
		return &failure.Error{Reason: crds.TaskRunReasonFailedValidation, Message: "Provided results don't match declared results; " +
			"may be invalid JSON or missing result declaration: " + strings.Join(t.validationErrors, ", ")}
	case len(t.missingKeys) > 0:
		return failure.Newf(crds.TaskRunReasonFailedValidation, "missing keys for these results which are required in TaskResult's properties %v",
			t.missingKeys)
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

// parseResultValue returns a string result verbatim, and parses any other result as JSON. As in
// Tekton, a step result without a type is an array or object only if its first byte starts one.
func parseResultValue(want crds.ParamType, text string) crds.ParamValue {
	var value crds.ParamValue
	if want == crds.ParamTypeString || json.Unmarshal([]byte(text), &value) != nil {
		return crds.NewString(text)
	}
	startsCollection := text[0] == '[' || text[0] == '{' // valid JSON is not empty
	if want == "" && value.Type != crds.ParamTypeString && !startsCollection {
		return crds.NewString(text)
	}
	if value.Type == crds.ParamTypeString && json.Unmarshal([]byte(text), new(string)) != nil {
		return crds.NewString(text) // keep other JSON, such as a number, verbatim, including any trailing newline
	}
	return value
}

// An oversizedResult exceeds the limit of the results sidecar.
type oversizedResult struct {
	container, name string // a task result has no container
	size            int64
}

// rawResults holds the results that steps wrote, before they are checked against declarations.
type rawResults struct {
	fetched bool // see crds.StatusFetched

	taskResultValues map[string]string
	stepResultValues map[string]map[string]string // step result values, by container name and then by result name
	oversizedResults []oversizedResult

	stepContainers     []string       // step container names, in order
	firstReportingStep map[string]int // maps a task result's name to the index of the first step that reported it
	lastReportingStep  map[string]int // like firstReportingStep, for the last such step

	readErrors []string // error messages for the results and artifacts that could not be read

	artifacts     *crds.Artifacts           // the run's artifacts; nil if there are none
	stepArtifacts map[string]crds.Artifacts // the artifacts of each step, by container name
}

// readResults parses the termination messages and the results sidecar's log. It skips bad lines.
func readResults(pod *corev1.Pod, log []byte) rawResults {
	raw := rawResults{
		taskResultValues: map[string]string{}, stepResultValues: map[string]map[string]string{},
		firstReportingStep: map[string]int{}, lastReportingStep: map[string]int{},
	}
	reports := map[string]stepReport{}
	for i, status := range stepStatuses(pod) {
		raw.stepContainers = append(raw.stepContainers, status.Name)
		if status.State.Terminated == nil {
			continue
		}
		report := parseStepReport(status.State.Terminated.Message)
		reports[status.Name] = report
		raw.fetched = raw.fetched || report.fetched
		for _, result := range report.taskResults {
			if _, seen := raw.taskResultValues[result.Key]; !seen {
				raw.firstReportingStep[result.Key] = i
			}
			raw.taskResultValues[result.Key], raw.lastReportingStep[result.Key] = result.Value, i
		}
		for _, name := range report.outdatedResults {
			delete(raw.taskResultValues, name)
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
			raw.readErrors = append(raw.readErrors, fmt.Sprintf("%q cannot be read: %s", line.Name, line.Error))
		case line.Size > 0:
			raw.oversizedResults = append(raw.oversizedResults, oversizedResult{container: line.Step, name: line.Name, size: line.Size})
		case line.Step == "":
			raw.taskResultValues[line.Name] += line.Value // append, because a long value is split across several log lines
		default:
			raw.setStepResult(line.Step, line.Name, raw.stepResultValues[line.Step][line.Name]+line.Value)
		}
	}
	raw.readArtifacts(stepStatuses(pod), reports)
	return raw
}

func (raw rawResults) setStepResult(container, name, value string) {
	if raw.stepResultValues[container] == nil {
		raw.stepResultValues[container] = map[string]string{}
	}
	raw.stepResultValues[container][name] = value
}

// addToStepStates adds results and artifacts to the step states. A state keeps its results if the pod
// reports none, because the cached pod may be stale.
func (raw rawResults) addToStepStates(spec *crds.TaskSpec, states []crds.StepState) []crds.StepState {
	for i := range states {
		if a, ok := raw.stepArtifacts[states[i].Container]; ok {
			states[i].Inputs, states[i].Outputs = a.Inputs, a.Outputs
		}
		values, reported := raw.stepResultValues[states[i].Container]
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
			value := parseResultValue(types[name], text)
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
			raw.readErrors = append(raw.readErrors, fmt.Sprintf("the artifacts of %s must be a JSON object with inputs and outputs: %v", owner, err))
			return crds.Artifacts{}
		}
		a.MarkSubjects()
		parsed = append(parsed, a)
		return a
	}
	parse(raw.taskResultValues[layout.ArtifactsFile], "the task")
	raw.stepArtifacts = map[string]crds.Artifacts{}
	for _, step := range steps {
		parse(reports[step.Name].taskArtifacts, "the task")
		// One operand is empty: artifacts come from termination messages or from the log, never both.
		if text := reports[step.Name].stepArtifacts + raw.stepResultValues[step.Name][layout.ArtifactsFile]; text != "" {
			raw.stepArtifacts[step.Name] = parse(text, step.Name)
		}
	}
	if len(parsed) > 0 {
		raw.artifacts = new(crds.MergeArtifacts(parsed...))
	}
}
