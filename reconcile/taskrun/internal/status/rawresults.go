package status

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/reconcile/taskrun/internal/layout"
)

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
