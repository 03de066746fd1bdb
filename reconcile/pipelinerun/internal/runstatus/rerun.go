package runstatus

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"millrace/crds"
	"millrace/crds/reference"
	"millrace/reconcile/pipelinerun/internal/dag"
	"millrace/reconcile/rerun"
)

// describeReuse returns text for a rerun's condition. It lists the reused tasks, the successful tasks that ran again,
// and the results left out of status.results.
func (b *Builder) describeReuse(withheld []crds.PipelineRunResult) (message string) {
	if names := slices.Sorted(maps.Keys(b.DAG.Rerun.Reused)); len(names) > 0 {
		for i, name := range names {
			reused := b.DAG.Rerun.Reused[name]
			if slices.ContainsFunc(reused, func(c rerun.Child) bool { return c.Failed }) {
				names[i] += " (ignored failure)"
			} else if t := b.DAG.Task(name); t != nil && t.Matrix != nil {
				names[i] += fmt.Sprintf(" (%d of its combinations)", len(reused))
			}
		}
		source := cmp.Or(b.Run.Status.Annotations[crds.StatusContinues], b.Run.Annotations[crds.AnnotationRerunOf])
		message += fmt.Sprintf("; reused from PipelineRun %q: %s", source, rerun.List(names))
	}
	if why := b.Run.Status.Annotations[crds.StatusNotReused]; why != "" {
		message += "; reused nothing: " + why
	}
	repeats := make([]string, 0, len(b.DAG.Rerun.Steps))
	for _, step := range b.DAG.Rerun.Steps {
		repeats = append(repeats, fmt.Sprintf("%s (%s)", step.Task, step.Reason))
	}
	if len(repeats) > 0 {
		message += "; repeated after success: " + rerun.List(repeats)
	}
	if len(withheld) > 0 {
		names := make([]string, len(withheld))
		for i, r := range withheld {
			names[i] = r.Name
		}
		message += "; results moved to status.annotations[" + crds.StatusWithheld + "] because their provenance would lack the reused tasks: " +
			rerun.List(names)
	}
	return message
}

// withReusedTasks returns status.SkippedTasks plus the tasks that a rerun reused entirely. Otherwise the Tekton
// Dashboard would show those tasks as pending, because they have no TaskRun. Call it only when the run completes.
// Before that, the planner would treat them as really skipped, and skip the tasks that use their results.
func (b *Builder) withReusedTasks(status crds.PipelineRunStatus) []crds.SkippedTask {
	skipped := slices.Clip(status.SkippedTasks)
	for _, t := range b.DAG.Tasks {
		reused := b.DAG.Rerun.Reused[t.Name]
		if len(reused) > 0 && t.Recorded && t.State != dag.Skipped &&
			!slices.ContainsFunc(status.ChildReferences, func(r crds.ChildStatusReference) bool { return r.PipelineTaskName == t.Name }) {
			skipped = append(skipped, crds.SkippedTask{Name: t.Name, Reason: rerun.ReuseReason(reused)})
		}
	}
	return skipped
}

// shouldWithholdResult reports whether a result names an artifact that depends on reused tasks.
func (b *Builder) shouldWithholdResult(result string, refs []reference.Task) bool {
	if len(b.DAG.Rerun.Reused) == 0 || !rerun.IsSubject(result) || !rerun.ChainsWatches(b.Run) {
		return false
	}
	affected := b.DAG.AffectedByReuse()
	return slices.ContainsFunc(refs, func(r reference.Task) bool { return affected[b.DAG.Task(r.Task)] })
}
