package plan

import (
	"encoding/json"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/pure"
	"millrace/reconcile/taskrun/internal/failure"
	"millrace/reconcile/taskrun/internal/status"
)

// failAttempt fails an attempt that cannot run. As in Tekton, this uses up one of spec.retries.
func (pl planner) failAttempt(failed *failure.Error) Plan {
	return pl.completeAttempt(pl.Run.Status, status.Failed(failed.Reason, failed.Message), nil)
}

// failAfterActions performs the preceding actions, and then fails the attempt with runStatus.
func (pl planner) failAfterActions(preceding []Action, runStatus crds.TaskRunStatus, failed *failure.Error) Plan {
	if pl.Run.Status.TaskSpec == nil && encodedSize(runStatus.TaskSpec) > maxSpecCopyBytes {
		runStatus.TaskSpec = nil // omit a large task, so that the status is small enough to store
	}
	p := pl.completeAttempt(runStatus, status.Failed(failed.Reason, failed.Message), nil)
	p.Actions = slices.Concat(preceding, p.Actions)
	return p
}

// failWithoutRetry fails a run for which a retry would be useless or harmful.
func (pl planner) failWithoutRetry(failed *failure.Error) Plan {
	return pl.completeRun(pl.Run.Status, status.Failed(failed.Reason, failed.Message))
}

func (pl planner) completeRun(runStatus crds.TaskRunStatus, condition crds.Condition) Plan {
	if pl.mayHaveUncachedPod() {
		return confirmPodAbsent(condition)
	}
	return pl.patchStatus("the run ends: "+condition.Reason, pl.completedStatus(runStatus, condition))
}

// mayHaveUncachedPod reports whether the attempt's pod is missing from the cache but may exist. If
// so, the attempt must not complete yet, or its pod could run beside the next attempt's pod.
func (pl planner) mayHaveUncachedPod() bool {
	return pl.Pod == nil && !pl.PodFromServer && pl.Run.Status.TaskSpec != nil
}

func confirmPodAbsent(condition crds.Condition) Plan {
	return Plan{Why: "the attempt ends, and the cache has no pod of it: " + condition.Reason, FindPod: true}
}

func (pl planner) completedStatus(runStatus crds.TaskRunStatus, condition crds.Condition) crds.TaskRunStatus {
	runStatus = pl.withCondition(runStatus, condition)
	if runStatus.StartTime == nil {
		runStatus.StartTime = pl.clock.startTime()
	}
	runStatus.CompletionTime = pure.CompletionTime(pl.clock.now, *runStatus.StartTime)
	// Mark unfinished steps as terminated. As in Tekton, skip this after a config error, because
	// the step's waiting state names the missing object.
	if condition.Status == corev1.ConditionFalse && condition.Reason != string(crds.TaskRunReasonCreateContainerConfigError) {
		runStatus.Steps = status.TerminateSteps(runStatus.Steps, condition.Reason, *runStatus.CompletionTime)
	}
	return runStatus
}

// completeAttempt retries or completes the run. stop is an optional action that stops or deletes
// the pod. Normally the status is written first; otherwise, after a crash in between, the run would
// get a new pod. For a retry or an uncached pod, stop comes first, because no later reconcile would
// see that pod.
func (pl planner) completeAttempt(runStatus crds.TaskRunStatus, condition crds.Condition, stop Action) Plan {
	policy := retryPolicyOf(&pl.Observation)
	retried := condition.Status == corev1.ConditionFalse && pl.Run.IsRetriable()
	if retried {
		if unlisted := policy.unlistedFailure(condition); unlisted != "" {
			retried = false
			condition.Message += "; not retried: " + crds.AnnotationRetryOn + " does not list " + unlisted
		}
	}
	var p Plan
	if retried {
		p = policy.withInheritance(pl.retryAttempt(runStatus, condition))
		if pl.Waiting != nil && !NeedsRead(p) && !pl.waitingPodIsLeaving() {
			stop = discard(pl.Waiting, "only the first attempt can adopt it")
		}
	} else {
		p = pl.completeRun(runStatus, condition)
	}
	switch {
	case stop == nil:
	case retried, pl.PodUncached:
		p.Actions = append([]Action{stop}, p.Actions...)
	default:
		p.Actions = append(p.Actions, stop)
	}
	return p
}

// maxSpecCopyBytes limits the size of the taskSpec copies in a status, to fit etcd's 1.5 MiB limit.
const maxSpecCopyBytes = 512 << 10

// retryAttempt moves the attempt's status to retriesStatus and resets the status for the next attempt. It
// omits a large task from retriesStatus, because all attempts run the same task.
func (pl planner) retryAttempt(runStatus crds.TaskRunStatus, condition crds.Condition) Plan {
	if pl.mayHaveUncachedPod() {
		return confirmPodAbsent(condition)
	}
	failedAttempt := pl.completedStatus(runStatus, condition)
	failedAttempt.RetriesStatus = nil
	if pl.Run.Spec.Retries*encodedSize(failedAttempt.TaskSpec) > maxSpecCopyBytes {
		failedAttempt.TaskSpec = nil
	}
	failedAttempt.ObservedGeneration = pl.Run.Generation
	runStatus.RetriesStatus = append(slices.Clip(runStatus.RetriesStatus), failedAttempt)
	if status.StepsStarted(failedAttempt.Steps) || pl.attemptStarted() {
		runStatus.Annotations = annotationsWithPVCsInUse(pl.Run, pl.config.Task.Workspaces)
	}
	runStatus.StartTime, runStatus.CompletionTime, runStatus.PodName = nil, nil, ""
	if pl.Run.Status.TaskSpec == nil && pl.Pod == nil {
		runStatus.TaskSpec = nil // do not store the task, or the next attempt would skip the validation that just failed
	}
	runStatus.Steps, runStatus.Sidecars, runStatus.Results, runStatus.Artifacts = stepStatesForRetry(runStatus.Steps), nil, nil, nil
	waiting := retryPolicyOf(&pl.Observation).toBeRetried(runStatus)
	p := pl.patchStatus("the attempt failed and another follows: "+condition.Reason, pl.withCondition(runStatus, waiting))
	p.Requeue = time.Millisecond
	return p
}

func encodedSize(spec *crds.TaskSpec) int {
	raw, err := json.Marshal(spec)
	if err != nil {
		panic(err) // unreachable: the spec was decoded from JSON, so it can be encoded
	}
	return len(raw)
}
