package planner

import (
	"millrace/crds"
	"millrace/internal/base/notes"
	"millrace/internal/engine/pipelinerun/dag"
	"millrace/internal/engine/pipelinerun/failure"
	"millrace/internal/engine/pipelinerun/runinfo"
	"millrace/internal/engine/pipelinerun/scope"
)

// A Feature holds the planning hooks of an optional feature. A hook may be nil. The planner calls the features in the order
// of their list. One reconcile may plan several times, so a hook must be pure: it does no I/O, and copies a map or slice
// of the Observation before it changes one.
//
// If a hook returns a Plan and true, that plan replaces Tekton's, and that hook of the later features is not called.
type Feature struct {
	// Hold is called only while the run is Unresolved or Pending. It returns a plan and true to keep the run from starting.
	// Any request to stop a held run cancels it. The PipelineRun's event filter ignores most changes to its metadata,
	// so a hold that waits for one must set Plan.Requeue.
	Hold func(*Planner) (Plan, bool)

	// Written is called when the Pipeline is loaded. It returns the pipeline that the run executes, which is a copy if it differs.
	Written func(*crds.PipelineRun, *crds.PipelineSpec) *crds.PipelineSpec

	// Prepare is called next, before the pipeline is validated. It receives a copy of the run with its first
	// status, and may add to that status. The status is written only if the run starts or fails. A Failure fails the run.
	Prepare func(*Planner, *crds.PipelineRun) *failure.Failure

	// Start is called last before a valid run starts. s has the substituted pipeline, and written is the pipeline as its
	// author wrote it. Start returns a plan and true to do something else first, such as a lookup. It may also add to
	// s.Run.Status.Annotations, which belong to the first status.
	Start func(p *Planner, s *scope.Scope, written *crds.PipelineSpec) (Plan, bool)

	// The remaining hooks are for features that change the course of a run.

	// Override is called before Hold and Tekton's rules, unless the run is Done, Broken or Ignored. It returns a plan
	// and true to decide the next step itself.
	Override func(*Planner) (Plan, bool)

	// BeforeTask is called for each task that is ready, before its children are built. It may add notes, which the hooks of
	// children.Feature get in their Request. If it adds any, the task waits for DAG.NeededResults. A Failure fails the run.
	BeforeTask func(*dag.DAG, *dag.Task, *notes.Set) *failure.Failure

	// Stop is called before a cancelled or timed-out run completes. It returns what the run must wait for, or "". The run then
	// cancels its children, quotes that text in its condition, and stays incomplete. Later plans call Stop again.
	Stop func(*Planner) string

	// Revise is called last, for a run that is Unresolved, Running or CancelledEarly, unless Override or Hold has returned
	// a plan. It receives the plan as the earlier features left it, and returns the plan to perform.
	Revise func(*Planner, Plan) Plan
}

// askFeatures returns the plan of the first feature that overrides or holds the run.
func (p *Planner) askFeatures() (Plan, bool) {
	if p.State == Done || p.State == Broken || p.State == Ignored {
		return Plan{}, false
	}
	if plan, ok := p.firstPlan(func(f *Feature) func(*Planner) (Plan, bool) { return f.Override }); ok {
		return plan, true
	}
	if p.State != Unresolved && p.State != Pending {
		return Plan{}, false
	}
	plan, held := p.firstPlan(func(f *Feature) func(*Planner) (Plan, bool) { return f.Hold })
	if held && runinfo.IsEndingGracefully(p.Run) {
		return p.FailEarly(p.StatusBuilder().Cancelled()), true
	}
	return plan, held
}

func (p *Planner) firstPlan(hookOf func(*Feature) func(*Planner) (Plan, bool)) (Plan, bool) {
	for i := range p.Config.Features {
		if hook := hookOf(&p.Config.Features[i]); hook != nil {
			if plan, ok := hook(p); ok {
				return plan, true
			}
		}
	}
	return Plan{}, false
}

func (p *Planner) notesForTask(t *dag.Task) (notes.Set, *failure.Failure) {
	var all notes.Set
	for _, feature := range p.Config.Features {
		if feature.BeforeTask != nil {
			if f := feature.BeforeTask(p.DAG, t, &all); f != nil {
				return nil, f
			}
		}
	}
	return all, nil
}

func (p *Planner) revised(plan Plan) Plan {
	for _, f := range p.Config.Features {
		if f.Revise != nil {
			plan = f.Revise(p, plan)
		}
	}
	return plan
}
