package planner

import (
	"encoding/json"
	"slices"
	"strconv"
	"time"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/engine/taskrun/failure"
	"millrace/internal/engine/taskrun/status"
	"millrace/internal/engine/timing"
	"millrace/internal/engine/variables"
	"millrace/internal/formats/layout"
	"millrace/internal/formats/retrywait"
)

// failAttempt fails an attempt that cannot run. As in Tekton, this uses up one of spec.retries.
func (pl *Planner) failAttempt(failed *failure.Error) Plan {
	return pl.CompleteAttempt(pl.Run.Status, status.Failed(failed.Reason, failed.Message), nil)
}

// failWithStatus is like failAttempt, for a status that has not been written yet.
func (pl *Planner) failWithStatus(runStatus crds.TaskRunStatus, failed *failure.Error) Plan {
	if pl.Run.Status.TaskSpec == nil && encodedSize(runStatus.TaskSpec) > maxSpecCopyBytes {
		runStatus.TaskSpec = nil // omit a large task, so that the status is small enough to store
	}
	return pl.CompleteAttempt(runStatus, status.Failed(failed.Reason, failed.Message), nil)
}

// FailWithoutRetry fails a run for which a retry would be useless or harmful.
func (pl *Planner) FailWithoutRetry(failed *failure.Error) Plan {
	return pl.CompleteRun(pl.Run.Status, status.Failed(failed.Reason, failed.Message))
}

// CompleteRun plans to write the run's final status, without a retry. If the run may have an uncached pod, it plans to look for that pod first.
func (pl *Planner) CompleteRun(runStatus crds.TaskRunStatus, condition crds.Condition) Plan {
	if pl.MayHaveUncachedPod() {
		return confirmPodAbsent(condition)
	}
	return pl.PatchStatus("the run ends: "+condition.Reason, withRetryCount(pl.Run, pl.completedStatus(runStatus, condition)))
}

// withRetryCount substitutes $(context.task.retry-count) in the status.taskSpec of a completed attempt. The variable
// cannot be substituted sooner, because the pods of retries are built from status.taskSpec too.
func withRetryCount(run *crds.TaskRun, completed crds.TaskRunStatus) crds.TaskRunStatus {
	if run.Spec.Retries > 0 && completed.TaskSpec != nil {
		if spec, err := variables.Apply(variables.AttemptNumber(strconv.Itoa(layout.Attempt(run))), completed.TaskSpec); err == nil {
			completed.TaskSpec = spec
		}
	}
	return completed
}

// MayHaveUncachedPod reports whether the attempt's pod is missing from the cache but may exist. If
// so, the attempt must not complete yet, or its pod could run beside the next attempt's pod.
func (pl *Planner) MayHaveUncachedPod() bool {
	return pl.Pod == nil && !pl.PodFromServer && pl.Run.Status.TaskSpec != nil
}

func confirmPodAbsent(condition crds.Condition) Plan {
	return Plan{Why: "the attempt ends, and the cache has no pod of it: " + condition.Reason, FindPod: true}
}

func (pl *Planner) completedStatus(runStatus crds.TaskRunStatus, condition crds.Condition) crds.TaskRunStatus {
	out := Outcome{Status: runStatus, Condition: condition}
	for _, f := range pl.Config.Features {
		if f.End != nil {
			f.End(pl, &out)
		}
	}
	runStatus, condition = out.Status, out.Condition
	runStatus = pl.WithCondition(retrywait.Release(runStatus), condition)
	runStatus.Annotations = collect.Without(runStatus.Annotations, crds.StatusStoppedAttempt, crds.StatusPodSubmitted)
	if runStatus.StartTime == nil {
		runStatus.StartTime = pl.Clock.startTime()
	}
	runStatus.CompletionTime = timing.CompletionTime(pl.Clock.Now, *runStatus.StartTime)
	// Mark unfinished steps as terminated. As in Tekton, skip this after a config error, because
	// the step's waiting state names the missing object.
	if condition.Status == corev1.ConditionFalse && condition.Reason != string(crds.TaskRunReasonCreateContainerConfigError) {
		runStatus.Steps = status.TerminateSteps(runStatus.Steps, condition.Reason, *runStatus.CompletionTime)
	}
	return runStatus
}

// CompleteAttempt retries or completes the run. stop is an optional action that stops or deletes
// the pod. Normally the status is written first; otherwise, after a crash in between, the run would
// get a new pod. For a retry or an uncached pod, stop comes first, because no later reconcile would
// see that pod.
func (pl *Planner) CompleteAttempt(runStatus crds.TaskRunStatus, condition crds.Condition, stop Action) Plan {
	policy := retryPolicyOf(&pl.Observation)
	retried := condition.Status == corev1.ConditionFalse && pl.mayRetry()
	if retried {
		if why := policy.rejection(runStatus, pl.CauseOf(condition)); why != "" {
			retried = false
			condition.Message += "; not retried: " + why
		}
	}
	var p Plan
	if retried {
		p = policy.withInheritance(pl.retryAttempt(runStatus, condition))
		pl.Retried = !HasLookups(p)
	} else {
		p = pl.CompleteRun(runStatus, condition)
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

// retryAttempt records a failed attempt that another follows. If the attempt had a pod and the retry
// must wait, the attempt stays in the status until the backoff ends and the pod has stopped.
func (pl *Planner) retryAttempt(runStatus crds.TaskRunStatus, condition crds.Condition) Plan {
	if pl.MayHaveUncachedPod() {
		return confirmPodAbsent(condition)
	}
	failed := pl.completedStatus(runStatus, condition)
	policy := retryPolicyOf(&pl.Observation)
	attempts := append(slices.Clip(failed.RetriesStatus), failed)
	conditions := pl.WithCondition(runStatus, policy.toBeRetried(attempts)).Conditions
	next := retrywait.Hold(failed, conditions)
	// A pod may run although podName is empty, if it lost its owner reference before the status named it.
	if !pl.PodMayRunSteps() && (failed.PodName == "" || !pl.Clock.Now.Before(policy.retryTime(attempts))) {
		next = statusForRetry(&pl.Observation, failed, conditions)
	}
	if status.StepsStarted(failed.Steps) || pl.AttemptStarted() {
		next.Annotations = AnnotationsWithPVCsInUse(pl.Run, next.Annotations, pl.Config.Task.Workspaces)
	}
	p := pl.PatchStatus("the attempt failed and another follows: "+condition.Reason, next)
	p.Requeue = time.Millisecond
	return p
}

// statusForRetry moves a failed attempt to retriesStatus and resets the status for the next attempt.
// It omits a large taskSpec from retriesStatus, because all attempts have the same one.
func statusForRetry(o *Observation, failed crds.TaskRunStatus, conditions crds.Conditions) crds.TaskRunStatus {
	next := failed
	failed = failed.AsEarlierAttempt()
	failed.ObservedGeneration = o.Run.Generation
	if o.Run.Spec.Retries*encodedSize(failed.TaskSpec) > maxSpecCopyBytes {
		failed.TaskSpec = nil
	}
	next.RetriesStatus = append(slices.Clip(next.RetriesStatus), withRetryCount(o.Run, failed))
	next.Conditions, next.StartTime, next.CompletionTime, next.PodName = conditions, nil, nil, ""
	if o.Run.Status.TaskSpec == nil && o.Pod == nil {
		next.TaskSpec = nil // do not store the task, or the next attempt would skip the validation that just failed
	}
	next.Steps, next.Sidecars, next.Results, next.Artifacts = StepStatesForRetry(next.Steps), nil, nil, nil
	return next
}

func encodedSize(spec *crds.TaskSpec) int {
	raw, err := json.Marshal(spec)
	if err != nil {
		panic(err) // unreachable: the spec was decoded from JSON, so it can be encoded
	}
	return len(raw)
}
