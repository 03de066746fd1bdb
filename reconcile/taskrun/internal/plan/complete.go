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

// failAfter is refuse for a run whose metadata and status are about to be written.
func (pl planner) failAfter(preceding []Action, runStatus crds.TaskRunStatus, failed *failure.Error) Plan {
	if pl.Run.Status.TaskSpec == nil && encodedSize(runStatus.TaskSpec) > maxSpecCopyBytes {
		runStatus.TaskSpec = nil // so that the failure can be stored
	}
	p := pl.completeAttempt(runStatus, status.Failed(failed.Reason, failed.Message), nil)
	p.Actions = slices.Concat(preceding, p.Actions)
	return p
}

// failWithoutRetry fails a run that another attempt cannot help, or could harm.
func (pl planner) failWithoutRetry(failed *failure.Error) Plan {
	return pl.completeRun(pl.Run.Status, status.Failed(failed.Reason, failed.Message))
}

// completeRun ends the run with what its status says so far.
func (pl planner) completeRun(runStatus crds.TaskRunStatus, condition crds.Condition) Plan {
	if pl.mayHaveUncachedPod() {
		return confirmPodAbsent(condition)
	}
	return pl.patchStatus("the run ends: "+condition.Reason, pl.completedStatus(runStatus, condition))
}

// mayHaveUncachedPod tells that an attempt has no pod in the cache, and nobody has asked the
// server. No attempt ends on that: its pod would go on, and the next one's beside it
// (seed 1023).
func (pl planner) mayHaveUncachedPod() bool {
	return pl.Pod == nil && !pl.PodFromServer && pl.Run.Status.TaskSpec != nil
}

func confirmPodAbsent(condition crds.Condition) Plan {
	return Plan{Why: "the attempt ends, and the cache has no pod of it: " + condition.Reason, FindPod: true}
}

// completedStatus is the status of an attempt that has ended so.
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

// completeAttempt ends the attempt, and the run with it unless that is to be tried again.
// stop, if not nil, is what has to be done about the pod. For the end of a run it
// comes last, for were the pod gone first a crash in between would have it made
// again. Before another attempt it comes first, because afterwards nobody looks at
// the pods of earlier ones. It also comes first for a pod that lost its label: the cache
// cannot show that pod to the next process, which would leave it running.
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

// maxSpecCopyBytes is how many bytes copies of the task may take in the status: an object
// has room for 1.5 MiB, and its spec and results are in there too.
const maxSpecCopyBytes = 512 << 10

// retry files the attempt away, whole, and begins another, which has its own time
// and its own pod, and the same task. A task so large that the copies in all the
// attempts might make the run too large to be stored is not filed with them: it is
// the same in all, and stays in the status.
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
		runStatus.TaskSpec = nil // it failed validation, which a stored spec would skip
	}
	runStatus.Steps, runStatus.Sidecars, runStatus.Results, runStatus.Artifacts = onlyProvenance(runStatus.Steps), nil, nil, nil
	p := pl.patchStatus("the attempt failed and another follows: "+condition.Reason, pl.withCondition(runStatus, status.InProgress(crds.TaskRunReasonToBeRetried, condition.Message)))
	p.Requeue = time.Millisecond
	return p
}

func encodedSize(spec *crds.TaskSpec) int {
	raw, err := json.Marshal(spec)
	if err != nil {
		panic(err) // it was decoded from JSON
	}
	return len(raw)
}
