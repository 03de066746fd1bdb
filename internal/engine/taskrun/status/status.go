// Package status derives a TaskRun's step states, results and condition from its pod.
package status

import (
	"cmp"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/engine/describe"
	"millrace/internal/engine/taskrun/failure"
)

// Running returns the status and the condition of a run whose pod is not complete.
func Running(status crds.TaskRunStatus, pod *corev1.Pod) (crds.TaskRunStatus, crds.Condition) {
	status = WithContainers(status, pod)
	if status.TaskSpec != nil {
		status.Steps = readResults(pod, nil).addToStepStates(status.TaskSpec, status.Steps)
	}
	condition := InProgress(crds.TaskRunReasonRunning, cmp.Or(InjectedSidecarWait(pod), "Not all Steps in the Task have finished executing"))
	if IsPending(pod) && len(stuckContainers(pod)) > 0 {
		condition, _ = PendingCondition(pod)
	}
	return status, condition
}

// Completed returns the status and the final condition of a run whose pod is complete. log is the
// log of the results sidecar, and logErr is the error from reading it.
func Completed(run *crds.TaskRun, status crds.TaskRunStatus, pod *corev1.Pod, log []byte, logErr error) (crds.TaskRunStatus, crds.Condition) {
	status, invalidResults := WithResults(status, pod, log)
	if failed := cmp.Or(resultsSidecarFailure(pod, logErr), invalidResults); failed != nil && !PodFailed(pod) {
		return status, Failed(failed.Reason, failed.Message)
	}
	return status, applyPipelineOnError(run, finalCondition(pod))
}

// WithResults is like WithContainers, and also adds results and artifacts. The error describes
// results that are truncated or differ from their declarations.
func WithResults(status crds.TaskRunStatus, pod *corev1.Pod, log []byte) (crds.TaskRunStatus, *failure.Error) {
	status = WithContainers(status, pod)
	if status.TaskSpec == nil {
		return status, nil
	}
	raw := readResults(pod, log)
	truncated := raw.dropTruncatedResults(pod, status.TaskSpec)
	parsed := parseTaskResults(status.TaskSpec, raw)
	status.Steps = raw.addToStepStates(status.TaskSpec, status.Steps)
	status.Results, status.Artifacts = parsed.results, raw.artifacts
	if raw.fetched {
		status.Annotations = collect.Merged(status.Annotations, map[string]string{crds.StatusFetched: "true"})
	}
	return status, cmp.Or(truncated, parsed.asFailure(resultsSidecarMaxSize(pod)))
}

// WithContainers returns the status with the step and sidecar states of the pod.
func WithContainers(status crds.TaskRunStatus, pod *corev1.Pod) crds.TaskRunStatus {
	status.Steps = notBeforeRunStart(stepStates(pod, status.Steps), pod, status.StartTime)
	status.Sidecars = sidecarStates(pod)
	return status
}

// Failed returns the final condition of a failed run. It truncates a long message, and marks that of a validation failure as a user error.
func Failed(reason crds.TaskRunReason, message string) crds.Condition {
	if reason == crds.TaskRunReasonFailedValidation || reason == crds.TaskRunReasonInvalidParamValue {
		message = describe.UserError(message)
	}
	return crds.Condition{Type: crds.ConditionSucceeded, Status: corev1.ConditionFalse, Reason: string(reason), Message: TruncateMessage(message)}
}

// InProgress returns the condition of a run that has not completed.
func InProgress(reason crds.TaskRunReason, message string) crds.Condition {
	return crds.Condition{Type: crds.ConditionSucceeded, Status: corev1.ConditionUnknown, Reason: string(reason), Message: TruncateMessage(message)}
}

// maxConditionMessageBytes limits a condition's message, which may quote large user input.
const maxConditionMessageBytes = 4 << 10

// TruncateMessage limits the size of a message, keeps it valid UTF-8, and says at its end if text was removed.
func TruncateMessage(message string) string {
	if len(message) <= maxConditionMessageBytes {
		return message
	}
	return strings.ToValidUTF8(message[:maxConditionMessageBytes], "") + " (and more)"
}
