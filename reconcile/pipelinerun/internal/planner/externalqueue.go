package planner

import (
	"slices"

	"millrace/crds"
	"millrace/internal/base/externalqueue"
)

// AwaitsAdmission reports whether a run is pending in another controller's queue.
func AwaitsAdmission(run *crds.PipelineRun) bool {
	return run.IsPending() && !run.HasStarted() && externalqueue.Controller(run) != ""
}

// admittedDuringUpload reports whether another controller's queue has admitted a run whose files are not there yet.
func admittedDuringUpload(run *crds.PipelineRun) bool {
	return run.Labels[crds.LabelUploading] != "" && run.Spec.Status == "" && !run.HasStarted() && externalqueue.Controller(run) != ""
}

// assuming returns a planner for a copy of the run that has another spec.status.
func (p *planner) assuming(specStatus crds.PipelineRunSpecStatus) *planner {
	other, run := *p, *p.Run
	run.Spec.Status, other.Run = specStatus, &run
	return &other
}

// awaitAdmission keeps a run pending, but lets it join its concurrency group, so that cancel-in-progress applies to it.
// An invalid run does not join. It fails only after admission, because its definitions may still change.
func (p *planner) awaitAdmission() Plan {
	const group = crds.AnnotationConcurrencyGroup
	plan := p.writeStatus("another controller queues the run", p.pendingStatus())
	switch admitted := p.assuming(""); {
	case p.Wait != nil:
		plan.Requeue = p.Wait.Retry
	case p.config.Concurrency.Joined(p.Run):
	case p.Run.Annotations[group] != "" || admitted.inheritedMetadata().Annotations[group] != "":
		start := admitted.startRun()
		if lookups := (Plan{Why: start.Why, Tasks: start.Tasks, Pipelines: start.Pipelines, Remote: start.Remote}); lookups.HasLookups() {
			return lookups
		}
		plan.Actions, plan.Requeue = append(slices.DeleteFunc(start.Actions, needsAdmission), plan.Actions...), start.Requeue
	}
	return p.withMetadataPatch(plan)
}

// needsAdmission reports whether an action does more than resolve a definition or join a concurrency group.
func needsAdmission(a Action) bool {
	switch a.(type) {
	case CreateRequest, PatchMetadata:
		return false
	default:
		return true
	}
}
