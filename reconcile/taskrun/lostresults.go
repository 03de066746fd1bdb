package taskrun

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
)

const largeResultAdvice = "write large data to a workspace, or set the feature flag results-from to sidecar-logs"

// resultFailure returns why a step's entrypoint could not report its results, or nil.
func resultFailure(pod *corev1.Pod) *refusal {
	for _, status := range stepStatuses(pod) {
		if status.State.Terminated == nil {
			continue
		}
		switch r := readReport(status.State.Terminated.Message); {
		case r.tooLarge != "":
			return &refusal{crds.TaskRunReasonStepFailed, fmt.Sprintf("%q wrote a result that is too large: %s; %s", status.Name, r.tooLarge, largeResultAdvice)}
		case r.resultError != "":
			return &refusal{crds.TaskRunReasonStepFailed, exitMessage(status) + ": " + r.resultError}
		}
	}
	return nil
}

// truncatedResults detects a termination message that the kubelet truncated.
// Injected containers lower its size limit after the steps were given theirs.
func truncatedResults(pod *corev1.Pod, spec *crds.TaskSpec, found findings) *refusal {
	for _, status := range stepStatuses(pod) {
		terminated := status.State.Terminated
		if terminated == nil {
			continue
		}
		if _, err := parseMessage(terminated.Message); err == nil {
			continue
		}
		if names := resultsAtRisk(terminated.Message, spec, status.Name, found); len(names) > 0 {
			return &refusal{crds.TaskRunReasonResultLargerThanAllowedLimit, fmt.Sprintf(
				`result "%s" is too large: the kubelet truncated the termination message of %q to %d bytes; %s`,
				strings.Join(names, `", "`), status.Name, len(terminated.Message), largeResultAdvice)}
		}
	}
	return nil
}

var entryKey = regexp.MustCompile(`\{"key":"([^"]+)"`)

// resultsAtRisk names the declared results that a truncated message mentions,
// and those that no other step reported. If there are none, as can happen with
// a compressed message, it names all results of the task.
func resultsAtRisk(message string, spec *crds.TaskSpec, container string, found findings) []string {
	mentioned := map[string]bool{}
	for _, match := range entryKey.FindAllStringSubmatch(message, -1) {
		mentioned[match[1]] = true
	}
	var names, others []string
	if strings.Contains(message, artifactsFile) {
		names = append(names, artifactsFile)
	}
	for _, result := range spec.Results {
		if _, reported := found.task[result.Name]; result.Value == nil && (!reported || mentioned[result.Name]) {
			names = append(names, result.Name)
		} else {
			others = append(others, result.Name)
		}
	}
	for _, result := range stepOf(spec, container).Results {
		if !slices.Contains(names, result.Name) {
			names = append(names, result.Name)
		}
	}
	if len(names) == 0 {
		return others
	}
	return names
}
