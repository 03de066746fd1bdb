package planner

import (
	"millrace/crds"
	"millrace/internal/base/notes"
	"millrace/internal/engine/pipelinerun/dag"
	"millrace/internal/engine/pipelinerun/failure"
	"millrace/internal/engine/pipelinerun/runinfo"
	"millrace/internal/engine/pipelinerun/scope"
)

// A Feature holds the planning hooks of an optional feature. A hook may be nil. The planner asks the features in the order
// of their list. If a hook returns a Plan and true, that plan replaces Tekton's, and no later feature is asked.
type Feature struct {
	// Hold keeps a run from starting. It is asked only while the run is Unresolved or Pending. Any request to stop a held run cancels it.
	// The PipelineRun's event filter ignores most changes to its metadata, so a hold that waits for one must set Plan.Requeue.
	Hold func(*Planner) (Plan, bool)
	// Prepare adds to the first status of a run that may be about to start.
	Prepare func(*Planner, *crds.PipelineRun) *failure.Failure
	// Start is asked last before a valid run starts. s has the substituted pipeline, and written is the pipeline as its author wrote it.
	Start func(p *Planner, s *scope.Scope, written *crds.PipelineSpec) (Plan, bool)

	// The remaining hooks are for features that change the course of a run.

	// Override is asked before anything else, unless the run is Done, Broken or Ignored.
	Override func(*Planner) (Plan, bool)
	// BeforeTask adds notes for children.Feature.Annotate. If it adds any, the task waits for DAG.NeededResults.
	BeforeTask func(*dag.DAG, *dag.Task, *notes.Set) *failure.Failure
	// Stop returns what a cancelled or timed-out run must wait for after it has cancelled its children, or "".
	Stop func(*Planner) string
	// Revise changes the plan of a run that is Unresolved, Running or CancelledEarly.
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
