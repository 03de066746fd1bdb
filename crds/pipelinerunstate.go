package crds

import corev1 "k8s.io/api/core/v1"

// Succeeded returns the Succeeded condition, or an Unknown one if it is not set.
func (pr *PipelineRun) Succeeded() Condition {
	return pr.Status.Conditions.succeeded()
}

// IsDone reports whether the run has completed, successfully or not.
func (pr *PipelineRun) IsDone() bool {
	return pr.Succeeded().Status != corev1.ConditionUnknown
}

// IsSuccessful reports whether the condition Succeeded is True. It is false while the run is in progress.
func (pr *PipelineRun) IsSuccessful() bool {
	return pr.Succeeded().Status == corev1.ConditionTrue
}

// IsFailed reports whether the run has failed, timed out or been cancelled.
func (pr *PipelineRun) IsFailed() bool {
	return pr.Succeeded().Status == corev1.ConditionFalse
}

// IsCancelled reports whether the user asked to cancel all tasks, including finally tasks.
func (pr *PipelineRun) IsCancelled() bool {
	return pr.Spec.Status == PipelineRunSpecStatusCancelled
}

// IsGracefullyCancelled reports whether the user asked to cancel tasks and run finally.
func (pr *PipelineRun) IsGracefullyCancelled() bool {
	return pr.Spec.Status == PipelineRunSpecStatusCancelledRunFinally
}

// IsGracefullyStopped reports whether the user asked to drain running tasks and run finally.
func (pr *PipelineRun) IsGracefullyStopped() bool {
	return pr.Spec.Status == PipelineRunSpecStatusStoppedRunFinally
}

// IsPending reports whether spec.status keeps the run from starting.
func (pr *PipelineRun) IsPending() bool {
	return pr.Spec.Status == PipelineRunSpecStatusPending
}

// HasStarted reports whether the run has a start time.
func (pr *PipelineRun) HasStarted() bool {
	return !pr.Status.StartTime.IsZero()
}
