package runstatus

import (
	"fmt"
	"maps"
	"slices"

	"millrace/crds"
	"millrace/crds/reference"
	"millrace/reconcile/pipelinerun/internal/dag"
	"millrace/reconcile/rerun"
)

// describeReuse lists a rerun's reused tasks, repeated tasks and withheld results.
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
		message += fmt.Sprintf("; reused from PipelineRun %q: %s", b.Run.Annotations[crds.AnnotationRerunOf], rerun.List(names))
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

// withReusedTasks adds a rerun's fully reused tasks to the skipped tasks, because the Dashboard shows a task without a TaskRun as
// pending unless it is skipped. Call it only on completion. While a run is in progress, a listed task counts as skipped, and so do
// the tasks that use its results.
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
