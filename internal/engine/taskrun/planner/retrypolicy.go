package planner

import (
	"fmt"
	"slices"
	"time"

	"millrace/crds"
	"millrace/internal/engine/controls"
	"millrace/internal/engine/placement"
	"millrace/internal/engine/resolution"
	"millrace/internal/engine/taskrun/status"
	"millrace/internal/formats/retrymemory"
	"millrace/internal/formats/retrywait"
)

// A retryPolicy applies the retry annotations of an observed run.
type retryPolicy struct{ *Observation }

func retryPolicyOf(o *Observation) retryPolicy { return retryPolicy{o} }

// annotation returns a retry annotation of the run, or else of a Task whose annotations the
// run has not inherited yet.
func (r retryPolicy) annotation(name string) string {
	value, ok := r.Run.Annotations[name]
	if !ok && r.Task != nil {
		_, inherited := resolution.Inherited(r.Task, r.Run)
		return inherited[name]
	}
	return value
}

// withInheritance makes p first copy the Task's retry annotations that the run lacks, so
// that the backoff does not depend on finding the Task again.
func (r retryPolicy) withInheritance(p Plan) Plan {
	missing := map[string]string{}
	for _, name := range []string{crds.AnnotationRetryOn, crds.AnnotationRetryBackoff} {
		if value := r.annotation(name); value != r.Run.Annotations[name] {
			missing[name] = value
		}
	}
	if len(missing) > 0 && !HasLookups(p) {
		p.Actions = append([]Action{PatchMetadata{Annotations: missing}}, p.Actions...)
	}
	return p
}

func (r retryPolicy) settings() controls.RetryPolicy {
	return controls.RetryPolicy{On: r.annotation(crds.AnnotationRetryOn), Backoff: r.annotation(crds.AnnotationRetryBackoff)}
}

// rejection returns why the policy does not retry a failure, or "" if it may be retried.
func (r retryPolicy) rejection(attempt crds.TaskRunStatus, cause controls.Cause) string {
	// An attempt that failed before it had a pod has no exit code, but may still have the marks of the attempt before.
	if cause.ExitCode != 0 && retrymemory.Of(attempt).HasProbableKill() && r.settings().Rejection(controls.Cause{Reason: crds.TaskRunReasonStepOOM}) == "" {
		return ""
	}
	return r.settings().Rejection(cause)
}

// CauseOf returns the cause of a failure, as the retry policy sees it.
func (pl *Planner) CauseOf(failed crds.Condition) controls.Cause {
	if pl.Cause != nil {
		return *pl.Cause
	}
	pod := pl.Pod
	if !pl.OwnsPod() {
		pod = nil
	}
	cause := status.CauseOf(crds.TaskRunReason(failed.Reason), pod)
	if cause.Reason == crds.TaskRunReasonTimedOut && pl.NodeProblem() != "" {
		cause.Evicted = true
	}
	return cause
}

// dependsOnEviction reports whether a step was killed, and the run is retried if the kubelet goes on to report an eviction.
func (r retryPolicy) dependsOnEviction() bool {
	return r.Run.IsRetriable() && r.settings().ListsEviction() && status.KillMayBeEviction(r.Pod)
}

// retryTime returns when the retry that follows the last of attempts may start, or the zero time
// without a backoff. It depends only on the stored run, so a restart does not move it.
func (r retryPolicy) retryTime(attempts []crds.TaskRunStatus) time.Time {
	n := len(attempts)
	delay := r.settings().Delay(n)
	if delay == 0 || n == 0 || attempts[n-1].CompletionTime == nil {
		return time.Time{}
	}
	return attempts[n-1].CompletionTime.Add(delay)
}

// toBeRetried returns the condition of a run between two attempts. attempts must not be empty.
func (r retryPolicy) toBeRetried(attempts []crds.TaskRunStatus) crds.Condition {
	failed, _ := attempts[len(attempts)-1].Conditions.Get(crds.ConditionSucceeded)
	if at := r.retryTime(attempts); !at.IsZero() {
		failed.Message += fmt.Sprintf("; retry %d of %d starts at %s", len(attempts), r.Run.Spec.Retries, at.UTC().Format(time.RFC3339))
	}
	if problem := r.NodeProblem(); problem != "" && r.NodeState == placement.NodeMissing {
		failed.Message += fmt.Sprintf("; %s, so the retry waits until %s", problem, podCollected)
	} else if problem != "" {
		failed.Message += fmt.Sprintf("; %s, so the retry waits until pod %q has stopped", problem, r.Pod.Name)
	}
	return status.InProgress(crds.TaskRunReasonToBeRetried, failed.Message)
}

// inBackoff reports whether the next attempt must still wait after the last one in retriesStatus.
func (r retryPolicy) inBackoff(now time.Time) bool {
	betweenAttempts := r.Run.Succeeded().Reason == string(crds.TaskRunReasonToBeRetried) && !r.Run.HasStarted() && !r.OwnsPod()
	return betweenAttempts && now.Before(r.retryTime(r.Run.Status.RetriesStatus))
}

// awaitRetry requeues the run for the end of its retry backoff. It also recomputes the run's condition, whose message gives the time of
// the retry. That time changes if a user edits the backoff annotation.
func (pl *Planner) awaitRetry(runStatus crds.TaskRunStatus, attempts []crds.TaskRunStatus) Plan {
	policy := retryPolicyOf(&pl.Observation)
	p := pl.PatchStatus("the retry waits for its backoff", pl.WithCondition(runStatus, policy.toBeRetried(attempts)))
	p.Requeue = policy.retryTime(attempts).Sub(pl.Clock.Now)
	return p
}

// HoldsFailedAttempt reports whether the run is waiting to retry, with the failed attempt not yet moved to retriesStatus.
func HoldsFailedAttempt(run *crds.TaskRun) bool {
	_, held := retrywait.FailedAttempt(run.Status)
	return held
}

// awaitRetryOfHeldAttempt waits for the backoff and for the attempt's pod to stop, and then moves the
// failed attempt to retriesStatus.
func awaitRetryOfHeldAttempt(pl *Planner) Plan {
	policy, runStatus := retryPolicyOf(&pl.Observation), pl.Run.Status
	if pl.OwnsPod() {
		runStatus.Sidecars = status.WithStoppedSidecars(runStatus.Sidecars, pl.Pod)
	}
	failed, _ := retrywait.FailedAttempt(runStatus)
	attempts := append(slices.Clip(runStatus.RetriesStatus), failed)
	switch {
	case pl.Clock.Now.Before(policy.retryTime(attempts)):
		return pl.awaitRetry(runStatus, attempts)
	case pl.MayHaveUncachedPod():
		return Plan{Why: "the retry is due, and the cache has no pod of the failed attempt", FindPod: true}
	case pl.PodMayRunSteps():
		return awaitPodStop(pl, runStatus, attempts)
	}
	p := pl.PatchStatus("the backoff has ended", statusForRetry(&pl.Observation, failed, pl.WithCondition(runStatus, policy.toBeRetried(attempts)).Conditions))
	p.Requeue = time.Millisecond
	return p
}
