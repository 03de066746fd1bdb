package planner

import (
	"time"

	"millrace/crds"
)

// A Feature holds the planning hooks of an optional feature. A hook may be nil. The planner calls the features in the order
// of their list. One reconcile may plan several times, so a hook must be pure: it does no I/O, and copies a map or slice
// of the Observation before it changes one.
//
// If a hook returns a Plan and true, that plan replaces Tekton's, and that hook of the later features is not called.
type Feature struct {
	// Hold is called only before the run has a Task or a pod. It returns a plan and true to keep the run from starting.
	// That plan should write only the status. A held run can still be cancelled.
	Hold func(*Planner) (Plan, bool)

	// Start is called when the Task is resolved, before each pod is built. It may change the status that is about to be
	// written. It returns a plan and true to do something else instead of creating the pod.
	Start func(*Planner, *crds.TaskRunStatus) (Plan, bool)

	// Report is called when the pod has completed and Tekton's outcome is computed. It reads the feature's part of the
	// pod's messages. It may change the outcome's status and condition, and add actions.
	Report func(*Planner, *Outcome)

	// Message is called for each Succeeded condition that the planner sets. It receives the message as the earlier
	// features left it, and returns the message to store.
	Message func(*Planner, string) string

	// The remaining hooks are for features whose containers or pods change the course of an attempt.

	// Override is called before Hold and Tekton's rules, unless the run is Done, Broken or Ignored. It returns a plan
	// and true to decide the next step itself.
	Override func(*Planner) (Plan, bool)

	// ExtraTime is called first in each plan, before Planner.State is set. The results of all features are added to
	// the attempt's timeout.
	ExtraTime func(*Planner) time.Duration

	// Progress is called whenever a status is derived from the pod, before the steps' states are copied into it.
	// It returns that status with the feature's additions.
	Progress func(*Planner, crds.TaskRunStatus) crds.TaskRunStatus

	// Running is called for a pod that is starting or running, and is not being deleted. It receives the result of
	// Progress and the plan so far, and returns the plan to use.
	Running func(*Planner, crds.TaskRunStatus, Plan) Plan

	// Stop is called before an attempt that has a pod ends with this outcome. It returns a plan and true to delay the end,
	// for example while a helper container finishes. Later plans call it again, so it must eventually return false.
	Stop func(*Planner, Outcome) (Plan, bool)

	// End is called for the last status of every attempt, even one without a pod. It may change the outcome's status
	// and condition. The outcome's Actions are ignored.
	End func(*Planner, *Outcome)

	// Revise is called last, for every plan except the one that rejects an invalid new run. It receives the plan as the
	// earlier features left it, and returns the plan to perform. It may add or replace actions, or return another plan, such
	// as a read that must come first. Planner.Built, Planner.Retried and [Planner.FailureWrite] tell it what the plan does.
	Revise func(*Planner, Plan) Plan
}

// An Outcome is how an attempt ends.
type Outcome struct {
	Status    crds.TaskRunStatus
	Condition crds.Condition
	Actions   []Action // precede the status write
}

// askFeatures returns the plan of the first feature that overrides or holds the run.
func (pl *Planner) askFeatures() (Plan, bool) {
	if pl.State == Done || pl.State == Broken || pl.State == Ignored {
		return Plan{}, false
	}
	if p, ok := pl.firstPlan(func(f *Feature) func(*Planner) (Plan, bool) { return f.Override }); ok {
		return p, true
	}
	if pl.State != Unresolved && pl.State != Pending {
		return Plan{}, false
	}
	return pl.firstPlan(func(f *Feature) func(*Planner) (Plan, bool) { return f.Hold })
}

func (pl *Planner) firstPlan(hookOf func(*Feature) func(*Planner) (Plan, bool)) (Plan, bool) {
	for i := range pl.Config.Features {
		if hook := hookOf(&pl.Config.Features[i]); hook != nil {
			if p, ok := hook(pl); ok {
				return p, true
			}
		}
	}
	return Plan{}, false
}

func (pl *Planner) extraTime() (extra time.Duration) {
	for _, f := range pl.Config.Features {
		if f.ExtraTime != nil {
			extra += f.ExtraTime(pl)
		}
	}
	return extra
}

// delayedEnd returns the plan of the first feature that keeps an attempt from ending now.
func (pl *Planner) delayedEnd(out Outcome) (Plan, bool) {
	for _, f := range pl.Config.Features {
		if f.Stop != nil {
			if p, ok := f.Stop(pl, out); ok {
				return p, true
			}
		}
	}
	return Plan{}, false
}

func (pl *Planner) revised(p Plan) Plan {
	for _, f := range pl.Config.Features {
		if f.Revise != nil {
			p = f.Revise(pl, p)
		}
	}
	return p
}

// FailureWrite returns the index of the action with which p fails the run for good, and that action's status. The index is -1 if there is none.
func (pl *Planner) FailureWrite(p Plan) (index int, _ crds.TaskRunStatus) {
	for i, action := range p.Actions {
		if write, ok := action.(PatchStatus); ok && !pl.Run.IsDone() && (&crds.TaskRun{Status: write.Status}).IsFailed() {
			return i, write.Status
		}
	}
	return -1, crds.TaskRunStatus{}
}
