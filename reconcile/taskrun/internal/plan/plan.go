// Package plan decides what one reconcile of a TaskRun does. Start with [New].
package plan

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"time"

	"millrace/crds"
	"millrace/internal/base/pure"
	"millrace/reconcile/internal/beside"
	"millrace/reconcile/taskrun/internal/failure"
	"millrace/reconcile/taskrun/internal/status"
)

// A Plan lists the actions of one reconcile, and the read or requeue that follows them.
type Plan struct {
	Why             string // explanation for logs and traces
	Actions         []Action
	Lookups         []string      // images to look up
	ReadLog         bool          // read the log of the results sidecar
	ReadTransferLog string        // read the log of this container, which pulls or pushes workspace files
	Inquire         bool          // read the pod's events
	FindPod         bool          // read the pod from the API server
	Requeue         time.Duration // delay until the next reconcile; 0 means wait for a watch event
}

// String formats the plan with one line for Why and one for each action, read and requeue.
func (p Plan) String() string {
	var out strings.Builder
	out.WriteString(p.Why)
	for _, action := range p.Actions {
		out.WriteString("\n  " + action.String())
	}
	for _, image := range p.Lookups {
		out.WriteString("\n  look up image " + image)
	}
	if p.ReadLog {
		out.WriteString("\n  read the log of the results")
	}
	if p.ReadTransferLog != "" {
		out.WriteString("\n  read the log of " + p.ReadTransferLog)
	}
	if p.Inquire {
		out.WriteString("\n  read the events of the pod")
	}
	if p.FindPod {
		out.WriteString("\n  look for the pod on the server")
	}
	if p.Requeue > 0 {
		out.WriteString("\n  look again in " + p.Requeue.String())
	}
	return out.String()
}

// NeedsRead reports whether the plan ends with a read, after which the caller must plan again.
func NeedsRead(p Plan) bool {
	return len(p.Lookups) > 0 || p.ReadLog || p.ReadTransferLog != "" || p.Inquire || p.FindPod
}

// New returns the plan for a run. It is a pure function and does not modify its arguments.
func New(o Observation, now time.Time, c Config) Plan {
	pl := planner{Observation: o, clock: newRunClock(o.Run, now, c), config: c}
	pl.clock.extension = timeoutExtension(&o, pl.clock)
	run := o.Run
	takeover, takesOver := planTakeover(&pl)
	switch {
	case run.DeletionTimestamp != nil:
		return Plan{Why: "the run is being deleted, and its pod with it"}
	case o.OtherManager != "":
		return Plan{Why: fmt.Sprintf("the run is managed by %q", o.OtherManager)}
	case run.IsDone():
		return pl.cleanUpCompletedRun()
	case o.DecodeErr != nil:
		return pl.failWithoutRetry(failure.Invalid("the TaskRun cannot be read; correct and recreate it: %v", o.DecodeErr))
	case o.StoreErr != nil && o.attemptStarted():
		return pl.failWithoutRetry(failure.Newf(crds.TaskRunReasonResultLargerThanAllowedLimit,
			"the run is too large to store with its results; make them smaller: %v", o.StoreErr))
	case o.StoreErr != nil:
		return pl.failWithoutRetry(failure.Invalid("the run is too large to store with status.taskSpec; make its task smaller: %v", o.StoreErr))
	case beside.SigningAnnotations(run) != nil:
		patch := PatchMetadata{Annotations: beside.SigningAnnotations(run)}
		return Plan{Why: "Tekton Chains must not sign the run", Actions: []Action{patch}, Requeue: time.Millisecond}
	case stoppedAttemptOf(run) != nil: // the attempt has already been stopped, so its timeout no longer applies
		return awaitSavedFiles(pl)
	case run.IsCancelled():
		return pl.stopAttempt(crds.TaskRunReasonCancelled, cancelMessage(run))
	case takesOver:
		return takeover
	case holdsFailedAttempt(run): // the attempt has already failed, so its timeout no longer applies
		return awaitRetryOfHeldAttempt(&pl)
	case pl.clock.timedOut(o.Pod):
		message := fmt.Sprintf("TaskRun %q failed to finish within %q", run.Name, pl.clock.timeout)
		return pl.stopAttempt(crds.TaskRunReasonTimedOut, message)
	case run.Labels[crds.LabelUploading] != "" && !run.HasStarted():
		return pl.awaitUpload()
	case run.IsPending() && !run.HasStarted():
		return pl.stayPending(run.Status)
	case retryPolicyOf(&pl.Observation).inBackoff(now):
		return pl.awaitRetry(run.Status, run.Status.RetriesStatus)
	case o.GroupWait != nil:
		return pl.awaitConcurrencySlot()
	default:
		return pl.planByPodOwnership()
	}
}

func cancelMessage(run *crds.TaskRun) string {
	return strings.TrimSpace(fmt.Sprintf("TaskRun %q was cancelled. %s", run.Name, run.Spec.StatusMessage))
}

// A planner computes one Plan from the arguments of New.
type planner struct {
	Observation

	clock  runClock
	config Config
}

func (pl planner) planByPodOwnership() Plan {
	switch podOwnership(pl.Pod, pl.Run) {
	case noPod:
		return pl.planWithoutPod()
	case ownedByRun:
		if p, waits := awaitTaskOfPod(&pl); waits {
			return p
		}
		return pl.updateStatusFromPod()
	case awaitingDeletion:
		return pl.awaitForeignPodDeletion()
	default:
		// The pod has another owner, or none. Do not retry: it may be this run's pod with the owner
		// reference removed, and a retry would run the steps a second time.
		return pl.failWithoutRetry(failure.Newf(crds.TaskRunReasonPodCreationFailed,
			"failed to create task run pod %q: there is a pod %q that does not belong to this run; delete it or choose another name for the run",
			pl.Run.Name, pl.Pod.Name))
	}
}

// awaitForeignPodDeletion waits until another owner's pod with the same name is deleted. It reports
// a long wait in the run's status, because a finalizer may block the deletion forever.
func (pl planner) awaitForeignPodDeletion() Plan {
	waited := pl.clock.now.Sub(pl.Run.CreationTimestamp.Time)
	p := Plan{Why: fmt.Sprintf("pod %s belongs to an earlier owner and awaits deletion", pl.Pod.Name)}
	if waited >= pl.config.ExplainPendingAfter {
		p = pl.patchStatus(p.Why, pl.withCondition(pl.Run.Status, status.InProgress(crds.TaskRunReasonPending, fmt.Sprintf(
			"a pod %q that does not belong to this run still exists; the run starts after it is deleted", pl.Pod.Name))))
	}
	p.Requeue = pure.Pause(waited)
	return p
}

func (pl planner) withCondition(runStatus crds.TaskRunStatus, condition crds.Condition) crds.TaskRunStatus {
	runStatus.Conditions = slices.Clone(runStatus.Conditions)
	runStatus.Conditions.Set(condition, pl.clock.now)
	if verified := pl.TaskLookup.Condition; verified != nil { // keep Succeeded first in the list, because the tkn CLI reads only the first condition
		runStatus.Conditions.Set(*verified, pl.clock.now)
	}
	return runStatus
}

// patchStatus returns a plan that writes the status if it has changed.
func (pl planner) patchStatus(why string, runStatus crds.TaskRunStatus) Plan {
	runStatus.ObservedGeneration = pl.Run.Status.ObservedGeneration // do not write the status only to update observedGeneration
	if sameStatus(pl.Run.Status, runStatus) {
		return Plan{Why: why}
	}
	runStatus.ObservedGeneration = pl.Run.Generation
	return Plan{Why: why, Actions: []Action{PatchStatus{runStatus}}}
}

// capDelayIfPodUncached limits the requeue delay to 10 s for an uncached pod, which gets no watch events.
func (pl planner) capDelayIfPodUncached(wait time.Duration) time.Duration {
	if pl.PodUncached {
		return pure.Soonest(wait, 10*time.Second)
	}
	return wait
}

// sameStatus reports whether two statuses have the same JSON encoding. It tries cheaper comparisons before it encodes them.
func sameStatus(a, b crds.TaskRunStatus) bool {
	if a.TaskSpec == b.TaskSpec {
		a.TaskSpec, b.TaskSpec = nil, nil
	}
	return reflect.DeepEqual(a, b) || (a.TaskSpec == nil) == (b.TaskSpec == nil) && pure.Same(a, b)
}
