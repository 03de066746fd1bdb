package plan

import (
	"fmt"
	"slices"
	"time"

	"millrace/crds"
	"millrace/reconcile/taskrun/internal/status"
)

// policyAnnotation returns a retry annotation of the run, or else of a Task whose annotations the
// run has not inherited yet. Callers treat an invalid value as absent: it fails validation when the
// run starts, but an older release may have started the run.
func (pl planner) policyAnnotation(name string) string {
	value, ok := pl.Run.Annotations[name]
	if !ok && pl.Task != nil {
		return pl.Task.Annotations[name]
	}
	return value
}

// withInheritedRetryPolicy makes p first copy the Task's retry annotations that the run lacks, so
// that the backoff does not depend on finding the Task again.
func (pl planner) withInheritedRetryPolicy(p Plan) Plan {
	missing := map[string]string{}
	for _, name := range []string{crds.AnnotationRetryOn, crds.AnnotationRetryBackoff} {
		if value := pl.policyAnnotation(name); value != pl.Run.Annotations[name] {
			missing[name] = value
		}
	}
	if len(missing) > 0 && !NeedsRead(p) {
		p.Actions = append([]Action{PatchMetadata{Annotations: missing}}, p.Actions...)
	}
	return p
}

// unlistedFailure describes a failure that the retry-on annotation does not list. It returns "" if
// the failure may be retried.
func (pl planner) unlistedFailure(failed crds.Condition) string {
	on, err := crds.ParseRetryOn(pl.policyAnnotation(crds.AnnotationRetryOn))
	if err != nil {
		return ""
	}
	pod := pl.Pod
	if !pl.OwnsPod() {
		pod = nil
	}
	cause := status.CauseOf(crds.TaskRunReason(failed.Reason), pod)
	switch {
	case slices.Contains(on.Reasons, cause.Reason), slices.Contains(on.ExitCodes, cause.ExitCode):
		return ""
	case cause.Evicted && slices.Contains(on.Reasons, crds.TaskRunReasonPodEvicted):
		return ""
	case cause.ExitCode != 0:
		return fmt.Sprintf("%s or exit code %d", cause.Reason, cause.ExitCode)
	case cause.Evicted && cause.Reason != crds.TaskRunReasonPodEvicted:
		return fmt.Sprintf("%s or %s", cause.Reason, crds.TaskRunReasonPodEvicted)
	default:
		return string(cause.Reason)
	}
}

// retryDecisionWait returns how long to wait before judging a completed pod, if evictions are
// retried and a step was killed. The kubelet can report the step's exit before the eviction.
func (pl planner) retryDecisionWait() time.Duration {
	if !pl.Run.IsRetriable() {
		return 0
	}
	if on, _ := crds.ParseRetryOn(pl.policyAnnotation(crds.AnnotationRetryOn)); !slices.Contains(on.Reasons, crds.TaskRunReasonPodEvicted) {
		return 0
	}
	return status.KilledStepWait(pl.Pod, pl.clock.now)
}

// retryTime returns when the retry that follows the last of attempts may start, or the zero time
// without a backoff. It depends only on the stored run, so a restart does not move it.
func (pl planner) retryTime(attempts []crds.TaskRunStatus) time.Time {
	backoff, _ := crds.ParseRetryBackoff(pl.policyAnnotation(crds.AnnotationRetryBackoff))
	n := len(attempts)
	if backoff == 0 || pl.hasInvalidRetryOn() || n == 0 || attempts[n-1].CompletionTime == nil {
		return time.Time{}
	}
	return attempts[n-1].CompletionTime.Add(crds.RetryDelay(backoff, n))
}

// hasInvalidRetryOn reports whether retry-on is mistyped. The backoff must not delay that error.
func (pl planner) hasInvalidRetryOn() bool {
	value := pl.policyAnnotation(crds.AnnotationRetryOn)
	_, err := crds.ParseRetryOn(value)
	return value != "" && err != nil
}

// toBeRetried returns the condition of a run between two attempts. retriesStatus must not be empty.
func (pl planner) toBeRetried(runStatus crds.TaskRunStatus) crds.Condition {
	attempts := runStatus.RetriesStatus
	failed, _ := attempts[len(attempts)-1].Conditions.Get(crds.ConditionSucceeded)
	if at := pl.retryTime(attempts); !at.IsZero() {
		failed.Message += fmt.Sprintf("; retry %d of %d starts at %s", len(attempts), pl.Run.Spec.Retries, at.UTC().Format(time.RFC3339))
	}
	return status.InProgress(crds.TaskRunReasonToBeRetried, failed.Message)
}

// inRetryBackoff reports whether the next attempt must still wait.
func (pl planner) inRetryBackoff() bool {
	betweenAttempts := pl.Run.Succeeded().Reason == string(crds.TaskRunReasonToBeRetried) && !pl.Run.HasStarted() && !pl.OwnsPod()
	return betweenAttempts && pl.clock.now.Before(pl.retryTime(pl.Run.Status.RetriesStatus))
}

// awaitRetry waits for the backoff. It writes the status only if the annotation was edited.
func (pl planner) awaitRetry() Plan {
	p := pl.patchStatus("the retry waits for its backoff", pl.withCondition(pl.Run.Status, pl.toBeRetried(pl.Run.Status)))
	p.Requeue = pl.retryTime(pl.Run.Status.RetriesStatus).Sub(pl.clock.now)
	return p
}
