package status

import (
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/engine/taskrun/failure"
	"millrace/internal/engine/taskrun/layout"
)

const largeResultAdvice = "write large data to a workspace, or set the feature flag results-from to sidecar-logs"

// resultReportingFailure returns why a step's entrypoint could not report its results, or nil.
func resultReportingFailure(pod *corev1.Pod) *failure.Error {
	for _, status := range stepStatuses(pod) {
		if status.State.Terminated == nil {
			continue
		}
		switch r := parseStepReport(status.State.Terminated.Message); {
		case r.oversizedResults != "":
			return failure.Newf(crds.TaskRunReasonResultLargerThanAllowedLimit, "%q wrote a result that is too large: %s; %s",
				status.Name, r.oversizedResults, largeResultAdvice)
		case r.resultError != "":
			return &failure.Error{Reason: crds.TaskRunReasonStepFailed, Message: ExitMessage(status) + ": " + r.resultError}
		}
	}
	return nil
}

// truncatedResultsFailure returns a failure if the kubelet truncated a step's termination message.
// That can happen if a webhook injects containers, which lowers the size limit per container.
func truncatedResultsFailure(pod *corev1.Pod, spec *crds.TaskSpec, raw rawResults) *failure.Error {
	for _, status := range stepStatuses(pod) {
		terminated := status.State.Terminated
		if terminated == nil {
			continue
		}
		if _, err := parseTerminationMessage(terminated.Message); err == nil {
			continue
		}
		if names := possiblyTruncatedResults(terminated.Message, spec, status.Name, raw); len(names) > 0 {
			return failure.Newf(crds.TaskRunReasonResultLargerThanAllowedLimit,
				`result "%s" is too large: the kubelet truncated the termination message of %q to %d bytes%s; %s`,
				strings.Join(names, `", "`), status.Name, len(terminated.Message), injectedShare(pod), largeResultAdvice)
		}
	}
	return nil
}

// injectedShare names an injected sidecar as the cause of a truncated message, because the same task passes in other namespaces.
func injectedShare(pod *corev1.Pod) string {
	native := slices.DeleteFunc(slices.Clone(pod.Spec.InitContainers), func(c corev1.Container) bool { return !isNativeSidecar(c) })
	if c, ok := find(slices.Concat(native, pod.Spec.Containers), func(c corev1.Container) bool { return layout.IsInjected(c.Name) }); ok {
		return fmt.Sprintf(", because injected containers such as %q share the pod's limit", c.Name)
	}
	return ""
}

var entryKeyPattern = regexp.MustCompile(`\{"key":"([^"]+)"`)

// possiblyTruncatedResults returns the names of the results that a truncated message may have lost:
// those that it mentions, and those that no other step reported. If there are none, as can happen
// with a compressed message, it returns all results of the task. A step result counts only if it supplies a task result.
func possiblyTruncatedResults(message string, spec *crds.TaskSpec, container string, raw rawResults) []string {
	mentioned := map[string]bool{}
	for _, match := range entryKeyPattern.FindAllStringSubmatch(message, -1) {
		mentioned[match[1]] = true
	}
	step := findStep(spec, container)
	// Task results precede step results, so a message that mentions a step result has mentioned all its task results.
	mentionsAll := slices.ContainsFunc(step.Results, func(r crds.StepResult) bool { return mentioned[r.Name] })
	var names, others []string
	if written, _ := json.Marshal(step); strings.Contains(message+string(written), layout.ArtifactsFile) { //nolint:errchkjson // it was decoded from JSON
		names = append(names, layout.ArtifactsFile)
	}
	for _, result := range spec.Results {
		if _, reported := raw.taskResultValues[result.Name]; result.Value == nil && (!reported && !mentionsAll || mentioned[result.Name]) {
			names = append(names, result.Name)
		} else {
			others = append(others, result.Name)
		}
	}
	for _, result := range step.Results {
		if !slices.Contains(names, result.Name) && layout.SuppliesTaskResult(spec, container, result.Name) {
			names = append(names, result.Name)
		}
	}
	if len(names) == 0 && !mentionsAll {
		return others
	}
	return names
}

// HasResultsSidecar reports whether the pod has the sidecar that prints the results to its log.
func HasResultsSidecar(pod *corev1.Pod) bool { return HasContainer(pod, layout.ResultsSidecarName) }

// resultsSidecarMaxSize returns the sidecar's -max_size argument, for use in an error message.
func resultsSidecarMaxSize(pod *corev1.Pod) string {
	for _, container := range pod.Spec.Containers {
		if i := slices.Index(container.Args, layout.MaxSizeFlag); container.Name == layout.ResultsSidecarName && i >= 0 && i+1 < len(container.Args) {
			return container.Args[i+1]
		}
	}
	return "fewer"
}

func resultsSidecarDone(pod *corev1.Pod) bool {
	if !HasResultsSidecar(pod) {
		return true
	}
	status, ok := findContainerStatus(pod.Status.ContainerStatuses, layout.ResultsSidecarName)
	return ok && status.State.Terminated != nil
}

// resultsSidecarFailure returns a failure if the results sidecar failed or its log is unreadable.
func resultsSidecarFailure(pod *corev1.Pod, logErr error) *failure.Error {
	if !HasResultsSidecar(pod) {
		return nil
	}
	status, _ := findContainerStatus(pod.Status.ContainerStatuses, layout.ResultsSidecarName)
	terminated := status.State.Terminated
	switch {
	case terminated == nil:
		return failure.Newf(crds.TaskRunReasonSidecarFailed, "the results are lost: the pod ended before %q did", layout.ResultsSidecarName)
	case terminated.Reason == ReasonOOMKilled:
		return &failure.Error{Reason: crds.TaskRunReasonSidecarOOM, Message: "the results are lost: " + ExitMessage(status)}
	case terminated.ExitCode != 0:
		return &failure.Error{Reason: crds.TaskRunReasonSidecarFailed, Message: "the results are lost: " + ExitMessage(status)}
	case logErr != nil:
		return failure.Newf(crds.TaskRunReasonSidecarFailed, "the results are lost: the log of %q cannot be read: %v", layout.ResultsSidecarName, logErr)
	default:
		return nil
	}
}
