package plan

import (
	"encoding/json"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/reconcile/internal/pure"
	"millrace/reconcile/taskrun/internal/failure"
	"millrace/reconcile/taskrun/internal/status"
)

// fail fails an attempt that cannot run. As in Tekton, that counts against spec.retries.
func (pl planner) fail(failed *failure.Error) Plan {
	return pl.completeAttempt(pl.Run.Status, status.Failed(failed.Reason, failed.Message), nil)
}

// failAfter is like fail, but performs the preceding actions first and starts from runStatus.
func (pl planner) failAfter(preceding []Action, runStatus crds.TaskRunStatus, failed *failure.Error) Plan {
	if pl.Run.Status.TaskSpec == nil && encodedSize(runStatus.TaskSpec) > maxSpecCopyBytes {
		runStatus.TaskSpec = nil // keeps the status small enough to store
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

// mayHaveUncachedPod reports whether only the cache shows that the attempt has no pod. The attempt
// must not complete yet, or its pod could keep running beside the next attempt's pod.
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
	// As in Tekton, steps keep their state after a config error: it names the missing object.
	if condition.Status == corev1.ConditionFalse && condition.Reason != string(crds.TaskRunReasonCreateContainerConfigError) {
		runStatus.Steps = status.TerminateSteps(runStatus.Steps, condition.Reason, *runStatus.CompletionTime)
	}
	return runStatus
}

// completeAttempt retries or completes the run. The optional stop action normally follows the
// status write, because a crash after a deletion would recreate the pod. It comes first for a retry
// and for an uncached pod, because no later reconcile would see that pod.
func (pl planner) completeAttempt(runStatus crds.TaskRunStatus, condition crds.Condition, stop Action) Plan {
	retried := condition.Status == corev1.ConditionFalse && pl.Run.IsRetriable()
	var p Plan
	if retried {
		p = pl.retry(runStatus, condition)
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

// maxSpecCopyBytes limits the copies of the task in the status. An object holds at most 1.5 MiB.
const maxSpecCopyBytes = 512 << 10

// retry moves the attempt's status to retriesStatus and resets the status for the next attempt. It
// omits a large task from retriesStatus, because all attempts run the same task.
func (pl planner) retry(runStatus crds.TaskRunStatus, condition crds.Condition) Plan {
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
		runStatus.Annotations = markClaimsUsed(pl.Run, pl.config.Task.Workspaces)
	}
	runStatus.StartTime, runStatus.CompletionTime, runStatus.PodName = nil, nil, ""
	if pl.Run.Status.TaskSpec == nil && pl.Pod == nil {
		runStatus.TaskSpec = nil // a stored spec would skip the validation that failed
	}
	runStatus.Steps, runStatus.Sidecars, runStatus.Results, runStatus.Artifacts = onlyProvenance(runStatus.Steps), nil, nil, nil
	p := pl.patchStatus("the attempt failed and another follows: "+condition.Reason, pl.withCondition(runStatus, status.InProgress(crds.TaskRunReasonToBeRetried, condition.Message)))
	p.Requeue = time.Millisecond
	return p
}

func encodedSize(spec *crds.TaskSpec) int {
	raw, err := json.Marshal(spec)
	if err != nil {
		panic(err) // the spec was decoded from JSON
	}
	return len(raw)
}
