package plan

import (
	"time"

	"millrace/crds"
)

// A Feature holds the pure hooks of an optional feature. A hook may be nil. The planner asks the features in the order of
// their list. If a hook returns a Plan and true, that plan replaces Tekton's, and no later feature is asked.
type Feature struct {
	// Hold keeps a run from starting. It is asked only before the run has a task or a pod, and a held run can still be cancelled.
	Hold func(*Planner) (Plan, bool)
	// Start is asked when the task is resolved, before each pod is built. It may change the status that is about to be written.
	Start func(*Planner, *crds.TaskRunStatus) (Plan, bool)
	// Report reads the feature's part of a completed pod's messages.
	Report func(*Planner, *Outcome)
	// Message changes the message of each new Succeeded condition.
	Message func(*Planner, string) string

	// The remaining hooks are for features whose containers or pods change the course of an attempt.

	// Override is asked before anything else, unless the run is Done, Broken or Ignored.
	Override func(*Planner) (Plan, bool)
	// ExtraTime extends the attempt's timeout. It is asked before State is set.
	ExtraTime func(*Planner) time.Duration
	// Progress adds to every status that is derived from the pod.
	Progress func(*Planner, crds.TaskRunStatus) crds.TaskRunStatus
	// Running changes the plan for a pod that is starting or running.
	Running func(*Planner, crds.TaskRunStatus, Plan) Plan
	// Stop delays the end of an attempt that has a pod.
	Stop func(*Planner, Outcome) (Plan, bool)
	// End changes the last status of every attempt, even one without a pod. Its Actions are ignored.
	End func(*Planner, *Outcome)
	// Revise changes the finished plan.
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
	looksUnstarted := pl.State == PodLost && pl.Run.Status.TaskSpec == nil // the cached run is stale, so Observe may have held it
	if pl.State != Unresolved && pl.State != Pending && !looksUnstarted {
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
