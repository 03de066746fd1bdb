package failures

import (
	"slices"

	"millrace/crds"
	"millrace/internal/engine/pipelinerun/planner"
	taskplanner "millrace/internal/engine/taskrun/planner"
)

// Tekton Chains copies the annotations of a completed run into its signed provenance, which may be public. So a run empties its list of
// failures before the write that completes it. Its pod keeps the list.

func clearInTaskRun(pl *taskplanner.Planner, p taskplanner.Plan) taskplanner.Plan {
	if pl.Run.Annotations[crds.AnnotationFailures] == "" || pl.Run.IsDone() || pl.StoreErr != nil {
		return p
	}
	if i := slices.IndexFunc(p.Actions, func(a taskplanner.Action) bool {
		write, ok := a.(taskplanner.PatchStatus)
		return ok && (&crds.TaskRun{Status: write.Status}).IsDone()
	}); i >= 0 {
		patch := taskplanner.PatchMetadata{Annotations: map[string]string{crds.AnnotationFailures: ""}}
		p.Actions = slices.Insert(slices.Clone(p.Actions), i, taskplanner.Action(patch))
	}
	return p
}

func clearInPipelineRun(pl *planner.Planner, p planner.Plan) planner.Plan {
	if i := planner.CompletionActionIndex(p); i >= 0 && pl.Run.Annotations[crds.AnnotationFailures] != "" {
		p.Actions = slices.Insert(p.Actions, i, planner.Action(planner.PatchMetadata{Annotations: map[string]string{crds.AnnotationFailures: ""}}))
	}
	return p
}
