package crds

import (
	"strings"

	corev1 "k8s.io/api/core/v1"
)

// Succeeded returns the Succeeded condition, or an Unknown one if it is not set.
func (tr *TaskRun) Succeeded() Condition {
	return tr.Status.Conditions.succeeded()
}

// IsDone reports whether the run has completed, successfully or not.
func (tr *TaskRun) IsDone() bool {
	return tr.IsSuccessful() || tr.IsFailed()
}

// IsSuccessful reports whether the Succeeded condition is True. A failure that the pipeline ignores does not count.
func (tr *TaskRun) IsSuccessful() bool {
	return tr.Succeeded().Status == corev1.ConditionTrue
}

// IsFailed reports whether the run has failed, timed out or been cancelled.
func (tr *TaskRun) IsFailed() bool {
	return tr.Succeeded().Status == corev1.ConditionFalse
}

// IsCancelled reports whether the user requested cancellation. The run may still be running.
func (tr *TaskRun) IsCancelled() bool {
	return tr.Spec.Status == TaskRunSpecStatusCancelled
}

// IsPending reports whether spec.status keeps the run from starting.
func (tr *TaskRun) IsPending() bool {
	return tr.Spec.Status == TaskRunSpecStatusPending
}

// HasStarted reports whether the current attempt has started.
func (tr *TaskRun) HasStarted() bool {
	return !tr.Status.StartTime.IsZero()
}

// IsRetriable reports whether spec.retries allows another attempt. It does not check whether the run has failed or was cancelled.
func (tr *TaskRun) IsRetriable() bool {
	return len(tr.Status.RetriesStatus) < tr.Spec.Retries
}

// TimedOutSuffix ends the status message with which a PipelineRun cancels its children after a timeout.
// The condition of a cancelled TaskRun quotes that message.
const TimedOutSuffix = "as the PipelineRun it belongs to has timed out."

// CancelledByTimeout reports whether the status message of a cancelled child run says that its PipelineRun has timed out.
// Such a child counts as failed rather than cancelled, because it is the one that took too long.
func CancelledByTimeout[Message ~string](statusMessage Message) bool {
	return strings.HasSuffix(string(statusMessage), TimedOutSuffix)
}

// StepFailed reports whether a step's container exited with an error or was OOM-killed. An OOM kill counts even
// with exit code 0, because the kernel may have killed a child process. It returns false if terminated is nil.
func StepFailed(terminated *corev1.ContainerStateTerminated) bool {
	return terminated != nil && (terminated.ExitCode != 0 || terminated.Reason == "OOMKilled")
}
