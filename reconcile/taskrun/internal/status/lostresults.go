package status

import (
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/reconcile/taskrun/internal/failure"
	"millrace/reconcile/taskrun/internal/layout"
)

const largeResultAdvice = "write large data to a workspace, or set the feature flag results-from to sidecar-logs"

// resultFailure returns why a step's entrypoint could not report its results, or nil.
func resultFailure(pod *corev1.Pod) *failure.Error {
	for _, status := range stepStatuses(pod) {
		if status.State.Terminated == nil {
			continue
		}
		switch r := parseReport(status.State.Terminated.Message); {
		case r.tooLarge != "":
			return failure.Newf(crds.TaskRunReasonStepFailed, "%q wrote a result that is too large: %s; %s", status.Name, r.tooLarge, largeResultAdvice)
		case r.resultError != "":
			return &failure.Error{Reason: crds.TaskRunReasonStepFailed, Message: exitMessage(status) + ": " + r.resultError}
		}
	}
	return nil
}

// truncatedResults detects a termination message that the kubelet truncated.
// Injected containers lower its size limit after the steps were given theirs.
func truncatedResults(pod *corev1.Pod, spec *crds.TaskSpec, raw rawResults) *failure.Error {
	for _, status := range stepStatuses(pod) {
		terminated := status.State.Terminated
		if terminated == nil {
			continue
		}
		if _, err := parseMessage(terminated.Message); err == nil {
			continue
		}
		if names := resultsAtRisk(terminated.Message, spec, status.Name, raw); len(names) > 0 {
			return failure.Newf(crds.TaskRunReasonResultLargerThanAllowedLimit,
				`result "%s" is too large: the kubelet truncated the termination message of %q to %d bytes; %s`,
				strings.Join(names, `", "`), status.Name, len(terminated.Message), largeResultAdvice)
		}
	}
	return nil
}

var entryKeyPattern = regexp.MustCompile(`\{"key":"([^"]+)"`)

// resultsAtRisk names the declared results that a truncated message mentions,
// and those that no other step reported. If there are none, as can happen with
// a compressed message, it names all results of the task.
func resultsAtRisk(message string, spec *crds.TaskSpec, container string, raw rawResults) []string {
	mentioned := map[string]bool{}
	for _, match := range entryKeyPattern.FindAllStringSubmatch(message, -1) {
		mentioned[match[1]] = true
	}
	var names, others []string
	if strings.Contains(message, layout.ArtifactsFile) {
		names = append(names, layout.ArtifactsFile)
	}
	for _, result := range spec.Results {
		if _, reported := raw.task[result.Name]; result.Value == nil && (!reported || mentioned[result.Name]) {
			names = append(names, result.Name)
		} else {
			others = append(others, result.Name)
		}
	}
	for _, result := range findStep(spec, container).Results {
		if !slices.Contains(names, result.Name) {
			names = append(names, result.Name)
		}
	}
	if len(names) == 0 {
		return others
	}
	return names
}

// HasCollector reports whether the pod has a container that prints the results to its log.
func HasCollector(pod *corev1.Pod) bool {
	for _, container := range pod.Spec.Containers {
		if container.Name == layout.CollectorName {
			return true
		}
	}
	return false
}

// collectorMaxSize returns the size limit that the pod was created with, for use in a message.
func collectorMaxSize(pod *corev1.Pod) string {
	for _, container := range pod.Spec.Containers {
		if i := slices.Index(container.Args, layout.MaxSizeFlag); container.Name == layout.CollectorName && i >= 0 && i+1 < len(container.Args) {
			return container.Args[i+1]
		}
	}
	return "fewer"
}

func collectorDone(pod *corev1.Pod) bool {
	if !HasCollector(pod) {
		return true
	}
	status, ok := findStatus(pod.Status.ContainerStatuses, layout.CollectorName)
	return ok && status.State.Terminated != nil
}

// collectorFailure returns why the results in the collector's log are lost, or nil.
func collectorFailure(pod *corev1.Pod, logErr error) *failure.Error {
	if !HasCollector(pod) {
		return nil
	}
	status, _ := findStatus(pod.Status.ContainerStatuses, layout.CollectorName)
	terminated := status.State.Terminated
	switch {
	case terminated == nil:
		return failure.Newf(crds.TaskRunReasonSidecarFailed, "the results are lost: the pod ended before %q did", layout.CollectorName)
	case terminated.Reason == reasonOOMKilled:
		return &failure.Error{Reason: crds.TaskRunReasonSidecarOOM, Message: "the results are lost: " + exitMessage(status)}
	case terminated.ExitCode != 0:
		return &failure.Error{Reason: crds.TaskRunReasonSidecarFailed, Message: "the results are lost: " + exitMessage(status)}
	case logErr != nil:
		return failure.Newf(crds.TaskRunReasonSidecarFailed, "the results are lost: the log of %q cannot be read: %v", layout.CollectorName, logErr)
	default:
		return nil
	}
}
