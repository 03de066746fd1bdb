package failures

import (
	"slices"

	"millrace/crds"
	"millrace/internal/engine/pipelinerun/planner"
	"millrace/internal/engine/taskrun/planner"
)

// Tekton Chains copies the annotations of a completed run into its signed provenance, which may be public. So a run empties its list of
// failures before the write that completes it. Its pod keeps the list.

func clearInTaskRun(pl *plan.Planner, p plan.Plan) plan.Plan {
	if pl.Run.Annotations[crds.AnnotationFailures] == "" || pl.Run.IsDone() || pl.StoreErr != nil {
		return p
	}
	if i := slices.IndexFunc(p.Actions, func(a plan.Action) bool {
		write, ok := a.(plan.PatchStatus)
		return ok && (&crds.TaskRun{Status: write.Status}).IsDone()
	}); i >= 0 {
		p.Actions = slices.Insert(slices.Clone(p.Actions), i, plan.Action(plan.PatchMetadata{Annotations: map[string]string{crds.AnnotationFailures: ""}}))
	}
	return p
}

func clearInPipelineRun(pl *planner.Planner, p planner.Plan) planner.Plan {
	if i := planner.CompletionActionIndex(p); i >= 0 && pl.Run.Annotations[crds.AnnotationFailures] != "" {
		p.Actions = slices.Insert(p.Actions, i, planner.Action(planner.PatchMetadata{Annotations: map[string]string{crds.AnnotationFailures: ""}}))
	}
	return p
}
