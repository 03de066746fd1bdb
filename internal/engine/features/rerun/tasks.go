package rerun

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/api/reference"
	"millrace/internal/base/collect"
	"millrace/internal/base/notes"
	"millrace/internal/engine/pipelinerun/dag"
	"millrace/internal/engine/pipelinerun/expand"
	"millrace/internal/engine/pipelinerun/failure"
	"millrace/internal/engine/pipelinerun/runinfo"
	"millrace/internal/engine/pipelinerun/runstatus"
	"millrace/internal/engine/rerunplan"
	"millrace/internal/formats/runmessage"
)

// loadRerun reads from a run's status which children of the earlier run are reused. The DAG's note is that rerunplan.Plan.
func loadRerun(d *dag.DAG) *failure.Failure {
	if !rerunplan.IsRerun(d.Scope.Run) {
		return nil
	}
	stored, err := rerunplan.Stored(d.Scope.Run)
	if err != nil {
		return failure.Invalid("%v; create the rerun again", err)
	}
	d.Notes.Put(stored)
	d.Earlier, d.Results = resultsOf(stored), maps.Clone(d.Results) // clone Results, because the results of reused children are added to it
	keepNumbers(d, stored)
	return nil
}

// keepNumbers numbers the children of each matrix whose reused children are numbered. The names order its results, and other reused
// tasks have relied on that order.
func keepNumbers(d *dag.DAG, stored rerunplan.Plan) {
	for task, reused := range stored.Reused {
		t := d.Task(task)
		if t != nil && len(reused) > 0 && !slices.Contains(runinfo.EntryChildNames(reused[0].PipelineRun, t.PipelineTask), reused[0].Name) {
			t.KeepNumbers()
		}
	}
}

func resultsOf(stored rerunplan.Plan) map[string][][]crds.TaskRunResult {
	results := map[string][][]crds.TaskRunResult{}
	for task, reused := range stored.Reused {
		for _, child := range reused {
			results[task] = append(results[task], child.Results)
		}
	}
	return results
}

// supplyChildren assigns the source run's children to a task. It waits for the task's dependencies,
// because a dependency that failed with onError: continue may run again.
func supplyChildren(d *dag.DAG, t *dag.Task) *failure.Failure {
	if !t.Recorded && d.AnyDependency(t, func(n *dag.Task) bool { return !n.State.Done() }) {
		return nil
	}
	d.LoadResults(t.Refs)
	combinations, f := d.Scope.Combinations(t.Node)
	if f != nil {
		return f
	}
	var matched []*dag.Child
	names := d.ChildNames(t, len(combinations))
	unmatched := slices.Clone(notes.Get[rerunplan.Plan](d.Notes).Reused[t.Name])
	for i, combination := range combinations {
		values := rerunplan.MatrixValues(t.Matrix, combination)
		j := slices.IndexFunc(unmatched, func(old rerunplan.Child) bool { return maps.Equal(old.Matrix, values) })
		if j < 0 {
			continue
		}
		name := names[i]
		done := &dag.Child{Kind: t.Kind(), Name: name, Status: corev1.ConditionTrue, Reason: unmatched[j].Reason}
		if unmatched[j].Failed {
			done.Status = corev1.ConditionFalse
		}
		matched, d.Results[name] = append(matched, done), unmatched[j].Results
		unmatched = slices.Delete(unmatched, j, j+1)
	}
	d.Supply(t, matched, len(combinations))
	return nil
}

// affectedByReuse returns the reused tasks and all tasks downstream of them. It follows runAfter as
// well as result references, because data also flows through workspaces.
func affectedByReuse(d *dag.DAG) map[*dag.Task]bool {
	affected := map[*dag.Task]bool{}
	for _, t := range d.Order {
		affected[t] = d.HasEarlierChildren(t) || d.AnyDependency(t, func(n *dag.Task) bool { return affected[n] })
	}
	for _, t := range d.Finally() {
		affected[t] = true
	}
	return affected
}

// report tells in the run's status what was reused.
func report(b *runstatus.Builder, r *runstatus.Report) {
	if r.Final {
		delete(r.Status.Annotations, crds.StatusSourcePipeline)
	}
	if b.DAG == nil {
		return
	}
	stored := notes.Get[rerunplan.Plan](b.DAG.Notes)
	var withheld []crds.PipelineRunResult
	if r.Final && len(stored.Reused) > 0 {
		withheld = withholdResults(b, &r.Status)
		r.Status.SkippedTasks = withReusedTasks(b, stored, r.Status)
	}
	if r.Regular {
		r.Condition.Message += describeReuse(b, stored, withheld)
	}
}

// withholdResults moves each result that names an artifact and depends on reused tasks to a status annotation.
func withholdResults(b *runstatus.Builder, final *crds.PipelineRunStatus) (withheld []crds.PipelineRunResult) {
	if !rerunplan.ChainsWatches(b.Run) {
		return nil
	}
	affected, tainted := affectedByReuse(b.DAG), map[string]bool{}
	for _, declared := range b.DAG.Scope.Spec.Results {
		_, refs := expand.PipelineResult(declared.Value)
		tainted[declared.Name] = slices.ContainsFunc(refs, func(r reference.Task) bool { return affected[b.DAG.Task(r.Task)] })
	}
	var kept []crds.PipelineRunResult
	for _, result := range final.Results {
		if tainted[result.Name] && rerunplan.IsSubject(result.Name) {
			withheld = append(withheld, result)
		} else {
			kept = append(kept, result)
		}
	}
	if len(withheld) > 0 {
		raw, err := json.Marshal(withheld)
		if err != nil {
			panic(err) // encoding strings as JSON cannot fail
		}
		final.Results, final.Annotations[crds.StatusWithheld] = kept, string(raw)
	}
	return withheld
}

// describeReuse returns text for a rerun's condition. It lists the reused tasks, the successful tasks that ran again,
// and the results left out of status.results.
func describeReuse(b *runstatus.Builder, stored rerunplan.Plan, withheld []crds.PipelineRunResult) (message string) {
	if names := slices.Sorted(maps.Keys(stored.Reused)); len(names) > 0 {
		for i, name := range names {
			reused := stored.Reused[name]
			if slices.ContainsFunc(reused, func(c rerunplan.Child) bool { return c.Failed }) {
				names[i] += " (ignored failure)"
			} else if t := b.DAG.Task(name); t != nil && t.Matrix != nil {
				names[i] += fmt.Sprintf(" (%d of its combinations)", len(reused))
			}
		}
		source := cmp.Or(b.Run.Status.Annotations[crds.StatusContinues], b.Run.Annotations[crds.AnnotationRerunOf])
		message += runmessage.ReusedTasks.Format(source, collect.List(names))
	}
	if why := b.Run.Status.Annotations[crds.StatusNotReused]; why != "" {
		message += runmessage.ReusedNothing.Format(why)
	}
	repeats := make([]string, 0, len(stored.Steps))
	for _, step := range stored.Steps {
		repeats = append(repeats, fmt.Sprintf("%s (%s)", step.Task, step.Reason))
	}
	if len(repeats) > 0 {
		message += runmessage.RepeatedTasks.Format(collect.List(repeats))
	}
	if len(withheld) > 0 {
		names := make([]string, len(withheld))
		for i, r := range withheld {
			names[i] = r.Name
		}
		message += "; results moved to status.annotations[" + crds.StatusWithheld + "] because their provenance would lack the reused tasks: " +
			collect.List(names)
	}
	return message
}

// withReusedTasks returns status.SkippedTasks plus the tasks that a rerun reused entirely. Otherwise the Tekton
// Dashboard would show those tasks as pending, because they have no TaskRun. Call it only when the run completes.
// Before that, the planner would treat them as really skipped, and skip the tasks that use their results.
func withReusedTasks(b *runstatus.Builder, stored rerunplan.Plan, status crds.PipelineRunStatus) []crds.SkippedTask {
	skipped := slices.Clip(status.SkippedTasks)
	for _, t := range b.DAG.Tasks {
		reused := stored.Reused[t.Name]
		isReused := len(reused) > 0 && t.Recorded && t.State != dag.Skipped
		if isReused && !slices.ContainsFunc(status.ChildReferences, func(r crds.ChildStatusReference) bool { return r.PipelineTaskName == t.Name }) {
			skipped = append(skipped, crds.SkippedTask{Name: t.Name, Reason: rerunplan.ReuseReason(reused)})
		}
	}
	return skipped
}
