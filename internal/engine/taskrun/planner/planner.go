// Package planner decides the next step of a TaskRun. Start with [Next].
package planner

import (
	"reflect"
	"slices"
	"strings"
	"time"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/engine/controls"
	"millrace/internal/engine/taskrun/pod"
	"millrace/internal/engine/taskrun/status"
	"millrace/internal/engine/taskrun/taskspec"
	"millrace/internal/engine/timing"
)

// A Plan lists the actions of one reconcile, and the read or requeue that follows them.
type Plan struct {
	Why     string // explanation for logs and traces
	Actions []Action
	Images  []string      // images to look up
	ReadLog bool          // read the log that holds the results
	Inquire bool          // read the pod's events
	FindPod bool          // read the pod from the API server
	Requeue time.Duration // delay until the next reconcile; 0 means wait for a watch event
}

// String formats the plan with one line for Why and one for each action, read and requeue.
func (p Plan) String() string {
	var out strings.Builder
	out.WriteString(p.Why)
	for _, action := range p.Actions {
		out.WriteString("\n  " + action.String())
	}
	for _, image := range p.Images {
		out.WriteString("\n  look up image " + image)
	}
	if p.ReadLog {
		out.WriteString("\n  read the log of the results")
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

// HasLookups reports whether the plan ends with a lookup, after which the caller must plan again.
func HasLookups(p Plan) bool {
	looksUpPod := p.ReadLog || p.Inquire || p.FindPod
	return len(p.Images) > 0 || looksUpPod
}

// Next returns the next step for a run. It is a pure function and does not modify its arguments.
func Next(o Observation, now time.Time, c Config) Plan {
	pl := &Planner{Observation: o, Clock: newClock(o.Run, now, c), Config: c}
	if o.succeededBeforeDeletion() {
		pl.Pod, pl.PodFromServer = o.DeletedPod, true
	}
	pl.Clock.extension = pl.extraTime()
	pl.State = pl.state()
	if pl.State == Unresolved || pl.State == Pending {
		if failed := taskspec.CheckNew(o.Run, o.Task); failed != nil {
			return withMetadataFirst(inheritedMetadata(&o, c.Pod), pl.FailWithoutRetry(failed))
		}
	}

	p, held := pl.askFeatures()
	if !held {
		p = pl.planForState()
	}
	return pl.withPlacement(pl.revised(p))
}

// A Planner computes one Plan from the arguments of Next. Features use its methods to build their own plans.
type Planner struct {
	Observation
	State  State
	Clock  Clock
	Config Config

	// Cause replaces the cause that the pod shows when the retry policy is applied. A feature sets it if it has stopped the pod.
	Cause *controls.Cause

	// These fields tell Feature.Revise what the plan does.
	Built   *pod.Output // the pod that the plan creates, and the PVCs that precede it
	Retried bool        // the plan ends an attempt that another follows
}

// planForState holds Tekton's rules. A plain run needs only the first four cases.
func (pl *Planner) planForState() Plan {
	switch pl.State {
	case Unresolved:
		return pl.resolveAndStart()
	case NeedsPod:
		return pl.createNextPod()
	case HasPod:
		return pl.updateStatusFromPod()
	case Done:
		return pl.cleanUpCompletedRun()

	case Pending:
		return pl.StayPending(pl.Run.Status)
	case Stopping:
		return pl.endStoppedAttempt()
	case Cancelled, TimedOut:
		reason, message := pl.StopReason()
		return pl.StopAttempt(reason, message+previousStatusSuffix(pl.Run.Succeeded()))
	case AttemptFailed:
		return awaitRetryOfHeldAttempt(pl)
	case RetryBackoff:
		return pl.awaitRetry(pl.Run.Status, pl.Run.Status.RetriesStatus)
	case PodLost:
		return pl.failLostPod()
	case PodNameTaken:
		return pl.handleForeignPod()
	case Broken:
		return pl.failBrokenRun()
	default:
		return pl.ignore()
	}
}

// WithCondition returns the status with a new Succeeded condition.
func (pl *Planner) WithCondition(runStatus crds.TaskRunStatus, condition crds.Condition) crds.TaskRunStatus {
	for _, f := range pl.Config.Features {
		if f.Message != nil {
			condition.Message = f.Message(pl, condition.Message)
		}
	}
	runStatus.Conditions = slices.Clone(runStatus.Conditions)
	runStatus.Conditions.Set(condition, pl.Clock.Now)
	if verified := pl.TaskLookup.Condition; verified != nil { // keep Succeeded first in the list, because the tkn CLI reads only the first condition
		runStatus.Conditions.Set(*verified, pl.Clock.Now)
	}
	return runStatus
}

// PatchStatus returns a plan that writes the status if it has changed.
func (pl *Planner) PatchStatus(why string, runStatus crds.TaskRunStatus) Plan {
	if status.StepsStarted(runStatus.Steps) {
		runStatus.Annotations = collect.Without(runStatus.Annotations, crds.StatusPodSubmitted)
	}
	runStatus.ObservedGeneration = pl.Run.Status.ObservedGeneration // do not write the status only to update observedGeneration
	if sameStatus(pl.Run.Status, runStatus) {
		return Plan{Why: why}
	}
	runStatus.ObservedGeneration = pl.Run.Generation
	return Plan{Why: why, Actions: []Action{PatchStatus{runStatus}}}
}

// CapDelayIfPodUncached limits the requeue delay to 10 s for an uncached pod, which gets no watch events.
func (pl *Planner) CapDelayIfPodUncached(wait time.Duration) time.Duration {
	if pl.PodUncached {
		return timing.Soonest(wait, 10*time.Second)
	}
	return wait
}

// sameStatus reports whether two statuses have the same JSON encoding. It tries cheaper comparisons before it encodes them.
func sameStatus(a, b crds.TaskRunStatus) bool {
	if a.TaskSpec == b.TaskSpec {
		a.TaskSpec, b.TaskSpec = nil, nil
	}
	return reflect.DeepEqual(a, b) || (a.TaskSpec == nil) == (b.TaskSpec == nil) && collect.Same(a, b)
}
