package planner

import (
	"slices"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/engine/controls"
	"millrace/internal/engine/pipelinerun/dag"
	"millrace/internal/engine/pipelinerun/runstatus"
	"millrace/internal/formats/runmessage"
)

// unstoredDecisions returns the status annotations that the controls need to store before any child
// is cancelled or created. The children alone would not tell a restarted process which task failed
// first, or that a matrix has more combinations.
func (p *Planner) unstoredDecisions() map[string]string {
	if t := dag.FirstFailure(p.DAG); t != nil {
		return map[string]string{crds.StatusFailedFirst: t.Name}
	}
	return dag.UnstoredMatrixSizes(p.DAG)
}

// storeThenAdvance plans to write status annotations, followed by the actions that they lead to.
func (p *Planner) storeThenAdvance(annotations map[string]string) Plan {
	run := *p.Run
	run.Status.Annotations = collect.Merged(run.Status.Annotations, annotations)
	p.Run, p.Confirmed = &run, true // if the cached run is stale, the status write fails with a conflict
	plan := p.advanceRun()
	plan.Actions = p.afterStatusWrite(plan.Actions)
	return plan
}

// afterStatusWrite puts a write of p.Run's status before actions, unless they start with it.
func (p *Planner) afterStatusWrite(actions []Action) []Action {
	if len(actions) > 0 {
		if first, ok := actions[0].(PatchStatus); ok && runstatus.Equal(first.Status, p.Run.Status) {
			return actions
		}
	}
	return slices.Insert(actions, 0, Action(PatchStatus{p.Run.Status}))
}

// lookUpAllChildren returns a Plan that lists the children from the API server, or an empty Plan if that is not needed.
// The cache may lack a child that a previous leader created. Parallelism limits must count that child, and fail fast
// must cancel it. If the run ends early, finally tasks must wait for that child instead of treating its task as skipped.
func (p *Planner) lookUpAllChildren(plan Plan) Plan {
	mayHaveUnknownChild := func(t *dag.Task) bool { return !t.Final && (!t.Recorded || t.Matrix != nil) }
	countsChildren := p.DAG.Controls.HasLimits() || p.DAG.EndsEarly() && slices.ContainsFunc(p.DAG.Tasks, mayHaveUnknownChild)
	needsAll := p.DAG.FailedFirst != "" || plan.createsChild() && countsChildren
	if p.AllChildrenKnown || !needsAll {
		return Plan{}
	}
	var kinds []string
	for _, t := range p.DAG.Tasks {
		if !slices.Contains(kinds, t.Kind()) {
			kinds = append(kinds, t.Kind())
		}
	}
	return Plan{Why: "the next step depends on all children, and some may be uncached", Kinds: kinds}
}

// siblingFailedMessage returns the status message of a child that fail fast cancels.
func siblingFailedMessage(failedTask string) string {
	return runmessage.SiblingFailed.Format(failedTask)
}

// leavesChildrenRunning reports whether, as in Tekton, this failure lets running children finish.
func leavesChildrenRunning(o *Observation, reason crds.PipelineRunReason) bool {
	switch reason {
	case crds.PipelineRunReasonCELEvaluationFailed, crds.PipelineRunReasonCreateRunFailed, crds.PipelineRunReasonFailedValidation:
		return o.DecodeErr == nil && !controls.Of(o.Run).FailFast
	default:
		return false
	}
}
