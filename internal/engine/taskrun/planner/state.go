package planner

import (
	"fmt"
	"slices"

	"millrace/crds"
	"millrace/internal/engine/taskrun/failure"
	"millrace/internal/engine/taskrun/status"
	"millrace/internal/engine/timing"
	"millrace/internal/formats/layout"
)

// A State says where a run is in its life. Besides Run and PodLookup, its Observation has the fields that are named here.
type State int

// A plain run is Unresolved, HasPod and Done in turn. It is NeedsPod for a retry, or if its pod was rejected.
const (
	Unresolved State = iota // the run has no status.taskSpec yet; it has Definitions and PodInputs
	NeedsPod                // the attempt has not started a step, and has no pod; it has PodInputs
	HasPod                  // the attempt has its own pod; it has PodDetails, and Definitions if status.taskSpec is missing
	Done                    // the run has completed

	Pending       // spec.status keeps the run from starting
	Stopping      // the attempt's pod has been stopped, and its last report ends the attempt
	Cancelled     // spec.status ends the run
	TimedOut      // the attempt has exceeded its timeout
	AttemptFailed // the status holds a failed attempt, until its pod has stopped and its backoff has ended
	RetryBackoff  // the failed attempt is in retriesStatus, and the next one is not due
	PodLost       // the attempt's pod is gone, and may have started a step
	PodNameTaken  // another owner's pod has the name of the attempt's pod
	Broken        // the run has a DecodeErr or a StoreErr
	Ignored       // the run is being deleted, or another controller manages it
)

// state returns the first state that applies.
func (pl *Planner) state() State {
	switch run := pl.Run; {
	case run.DeletionTimestamp != nil, !Manages(pl.Config.ManagedBy, run):
		return Ignored
	case run.IsDone():
		return Done
	case pl.DecodeErr != nil, pl.StoreErr != nil:
		return Broken
	case StoppedAttemptOf(run) != nil:
		return Stopping
	case run.IsCancelled() && !pl.completedBeforeParentDeadline():
		return Cancelled
	case HoldsFailedAttempt(run): // the attempt has already failed, so its timeout no longer applies
		return AttemptFailed
	case pl.Clock.TimedOut(pl.Pod):
		return TimedOut
	case run.IsPending() && !run.HasStarted():
		return Pending
	case retryPolicyOf(&pl.Observation).inBackoff(pl.Clock.Now):
		return RetryBackoff
	default:
		return pl.podState()
	}
}

// completedBeforeParentDeadline reports whether the run was cancelled at a deadline of its PipelineRun, although its steps had ended.
// A pod that failed during its deletion does not count: an earlier reconcile may have deleted it, and then failed to write the status.
func (pl *Planner) completedBeforeParentDeadline() bool {
	hasCurrentPod := !HoldsFailedAttempt(pl.Run) && pl.OwnsPod()
	return !pl.isCancelledByUser() && hasCurrentPod && pl.completedInTime(pl.Pod) && !status.FailedByDeletion(pl.Pod)
}

func (o *Observation) podState() State {
	switch {
	case o.OwnsPod():
		return HasPod
	case o.Pod != nil:
		return PodNameTaken
	case o.AttemptStarted():
		return PodLost
	case o.Run.Status.TaskSpec != nil:
		return NeedsPod
	default:
		return Unresolved
	}
}

// Manages reports whether a controller that handles these values of spec.managedBy handles the run.
func Manages(managedBy []string, run *crds.TaskRun) bool {
	return slices.Contains(managedBy, managerOf(run)) || len(managedBy) == 0 && managerOf(run) == crds.ManagedBy
}

func managerOf(run *crds.TaskRun) string {
	if run.Spec.ManagedBy == nil || *run.Spec.ManagedBy == "" {
		return crds.ManagedBy
	}
	return *run.Spec.ManagedBy
}

func (pl *Planner) ignore() Plan {
	if pl.Run.DeletionTimestamp != nil {
		return Plan{Why: "the run is being deleted, and its pod with it"}
	}
	return Plan{Why: fmt.Sprintf("the run is managed by %q", managerOf(pl.Run))}
}

func (pl *Planner) failBrokenRun() Plan {
	switch {
	case pl.DecodeErr != nil:
		return pl.FailWithoutRetry(failure.Invalid("the TaskRun cannot be read; correct and recreate it: %v", pl.DecodeErr))
	case pl.AttemptStarted():
		return pl.FailWithoutRetry(failure.Newf(crds.TaskRunReasonResultLargerThanAllowedLimit,
			"the run is too large to store with its results; make them smaller: %v", pl.StoreErr))
	default:
		return pl.FailWithoutRetry(failure.Invalid("the run is too large to store with status.taskSpec; make its task smaller: %v", pl.StoreErr))
	}
}

// handleForeignPod fails the run, unless the pod that has its pod's name is about to be deleted. It reports
// a long wait in the run's status, because a finalizer may block the deletion forever.
func (pl *Planner) handleForeignPod() Plan {
	if pl.PodHasOtherOwner() {
		// Do not retry: it may be this run's pod with the owner reference removed, and a retry would run the steps a second time.
		return pl.FailWithoutRetry(failure.Newf(crds.TaskRunReasonPodCreationFailed,
			"failed to create task run pod %q: there is a pod %q that does not belong to this run; delete it or choose another name for the run",
			pl.Run.Name, pl.Pod.Name))
	}
	waited := pl.Clock.Now.Sub(pl.Run.CreationTimestamp.Time)
	p := Plan{Why: fmt.Sprintf("pod %s belongs to an earlier owner and awaits deletion", pl.Pod.Name)}
	if waited >= pl.Config.ExplainPendingAfter {
		runStatus := pl.Run.Status
		// The pod may be the run's own with a changed owner. Its status cannot yet rule out that its steps have started.
		if layout.RunUID(pl.Pod) != pl.Run.UID && !pl.AttemptStarted() {
			runStatus = withoutSubmission(runStatus)
		}
		p = pl.PatchStatus(p.Why, pl.WithCondition(runStatus, status.InProgress(crds.TaskRunReasonPending, fmt.Sprintf(
			"a pod %q that does not belong to this run still exists; the run starts after it is deleted", pl.Pod.Name))))
	}
	p.Requeue = timing.Pause(waited)
	return p
}
