package status

import (
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/engine/taskrun/failure"
	"millrace/internal/formats/layout"
	"millrace/internal/formats/podflag"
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
			return failure.Newf(crds.TaskRunReasonResultLargerThanAllowedLimit, "%q ended with a result that is too large: %s; %s",
				status.Name, r.oversizedResults, largeResultAdvice)
		case r.resultError != "":
			return &failure.Error{Reason: crds.TaskRunReasonStepFailed, Message: ExitMessage(status) + ": " + r.resultError}
		}
	}
	return nil
}

// dropTruncatedResults removes the values that a truncated termination message may have replaced, and returns a failure if any result
// is lost. The kubelet truncates a message if a webhook injects containers, which lowers the size limit per container.
func (raw rawResults) dropTruncatedResults(pod *corev1.Pod, spec *crds.TaskSpec) (first *failure.Error) {
	for i, status := range stepStatuses(pod) {
		terminated := status.State.Terminated
		if terminated == nil {
			continue
		}
		if _, err := parseTerminationMessage(terminated.Message); err == nil {
			continue
		}
		names, overwritten := possiblyTruncatedResults(terminated.Message, spec, status.Name, raw)
		for _, name := range slices.Concat(names, overwritten) {
			if last, reported := raw.lastReportingStep[name]; reported && last < i {
				delete(raw.taskResultValues, name)
			}
		}
		if len(names) == 0 {
			names = overwritten
		}
		if len(names) > 0 && first == nil {
			first = failure.Newf(crds.TaskRunReasonResultLargerThanAllowedLimit,
				`result "%s" is too large: the kubelet truncated the termination message of %q to %d bytes%s; %s`,
				strings.Join(names, `", "`), status.Name, len(terminated.Message), injectedShare(pod), largeResultAdvice)
		}
	}
	return first
}

// injectedShare names an injected sidecar as the cause of a truncated message, because the same task passes in other namespaces.
func injectedShare(pod *corev1.Pod) string {
	native := collect.Filter(pod.Spec.InitContainers, isNativeSidecar)
	if c, ok := find(slices.Concat(native, pod.Spec.Containers), func(c corev1.Container) bool { return layout.IsInjected(c.Name) }); ok {
		return fmt.Sprintf(", because injected containers such as %q share the pod's limit", c.Name)
	}
	return ""
}

var entryKeyPattern = regexp.MustCompile(`\{"key":"([^"]+)"`)

// possiblyTruncatedResults returns the names of the results that a truncated message may have lost: those that it mentions, and those
// that no other step reported. overwritten are the others, which an earlier step reported and this step may have replaced.
// A task result counts only if no later step has reported it, and a step result only if it supplies a task result.
func possiblyTruncatedResults(message string, spec *crds.TaskSpec, container string, raw rawResults) (names, overwritten []string) {
	mentioned := map[string]bool{}
	for _, match := range entryKeyPattern.FindAllStringSubmatch(message, -1) {
		mentioned[match[1]] = true
	}
	step := findStep(spec, container)
	// Task results precede step results, so a message that mentions a step result has mentioned all its task results.
	mentionsAll := slices.ContainsFunc(step.Results, func(r crds.StepResult) bool { return mentioned[r.Name] })
	if written, _ := json.Marshal(step); strings.Contains(message+string(written), layout.ArtifactsFile) { //nolint:errchkjson // it was decoded from JSON
		names = append(names, layout.ArtifactsFile)
	}
	lastMentioned := "" // the message is sorted by name, so only results that follow this one can be cut off whole
	for _, result := range spec.Results {
		if mentioned[result.Name] {
			lastMentioned = max(lastMentioned, result.Name)
		}
	}
	for _, result := range spec.Results {
		last, reported := raw.lastReportingStep[result.Name]
		isReplaced := reported && last > slices.Index(raw.stepContainers, container)
		mayBeCutOff := !mentionsAll && result.Name > lastMentioned
		switch {
		case result.Value != nil, isReplaced:
		case mentioned[result.Name], mayBeCutOff && !reported:
			names = append(names, result.Name)
		case mayBeCutOff:
			overwritten = append(overwritten, result.Name)
		}
	}
	for _, result := range step.Results {
		if !slices.Contains(names, result.Name) && layout.SuppliesTaskResult(spec, container, result.Name) {
			names = append(names, result.Name)
		}
	}
	return names, overwritten
}

// HasResultsSidecar reports whether the pod has the sidecar that prints the results to its log.
func HasResultsSidecar(pod *corev1.Pod) bool { return HasContainer(pod, layout.ResultsSidecarName) }

// resultsSidecarMaxSize returns the sidecar's -max_size argument, for use in an error message.
func resultsSidecarMaxSize(pod *corev1.Pod) string {
	for _, container := range pod.Spec.Containers {
		if i := slices.Index(container.Args, podflag.MaxSize); container.Name == layout.ResultsSidecarName && i >= 0 && i+1 < len(container.Args) {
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
