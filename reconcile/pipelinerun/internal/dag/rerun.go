package dag

import (
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"millrace/reconcile/internal/registryworkspaces"
	"millrace/reconcile/pipelinerun/internal/failure"
	"millrace/reconcile/pipelinerun/internal/runinfo"
	"millrace/reconcile/rerun"
)

// loadRerun reads from a rerun's status which children of the original run are reused.
func loadRerun(d *DAG) *failure.Failure {
	if !rerun.IsRerun(d.Scope.Run) {
		return nil
	}
	plan, err := rerun.Stored(d.Scope.Run)
	if err != nil {
		return failure.Invalid("%v; create the rerun again", err)
	}
	d.Rerun, d.Results = plan, maps.Clone(d.Results) // clone Results, because the results of reused children are added to it
	return nil
}

// reuses reports whether the run is a rerun that reuses any of t's children from the earlier run.
func reuses(d *DAG, t *Task) bool { return len(d.Rerun.Reused) > 0 && len(d.Rerun.Reused[t.Name]) > 0 }

// applyReusedChildren assigns the source run's children to a task that a rerun reuses. It waits for
// the task's dependencies, because a dependency that failed with onError: continue may run again.
func (d *DAG) applyReusedChildren(t *Task) *failure.Failure {
	if !reuses(d, t) || t.reusedRuns != nil {
		return nil
	}
	if !t.Recorded && d.anyDependency(t, func(n *Task) bool { return !n.State.Done() }) {
		return nil
	}
	d.LoadResults(t.Refs)
	combinations, f := d.Scope.Combinations(t.Node)
	if f != nil {
		return f
	}
	unmatched := slices.Clone(d.Rerun.Reused[t.Name])
	for i, combination := range combinations {
		values := rerun.MatrixValues(t.Matrix, combination)
		j := slices.IndexFunc(unmatched, func(old rerun.Child) bool { return maps.Equal(old.Matrix, values) })
		if j < 0 {
			continue
		}
		name := runinfo.ChildName(d.Scope.Run, t.Name, i, len(combinations))
		done := &Child{Kind: t.Kind(), Name: name, Status: corev1.ConditionTrue, Reason: unmatched[j].Reason}
		if unmatched[j].Failed {
			done.Status = corev1.ConditionFalse
		}
		t.reusedRuns = append(t.reusedRuns, Run{ChildStatusReference: t.childReference(t.Kind(), name), Child: done, alreadyInStatus: true})
		d.Results[name] = unmatched[j].Results
		unmatched = slices.Delete(unmatched, j, j+1)
	}
	if t.Recorded || len(t.reusedRuns) == len(combinations) {
		t.Runs, t.Recorded = slices.Concat(t.Runs, t.reusedRuns), true
		t.State = t.stateFromRuns()
	}
	return nil
}

// reusedDescendantOutputs returns the workspace digests of the tasks after t that a rerun reuses. Such tasks exist if the original run ignored
// t's failure. Their digests include the files that t wrote in that run. t must start from them, or its old and new changes would conflict.
func reusedDescendantOutputs(d *DAG, t *Task, workspace string) (digests []string) {
	if t == nil || len(d.Rerun.Reused) == 0 {
		return nil
	}
	follows := map[*Task]bool{}
	for _, other := range d.Order {
		if follows[other] = d.anyDependency(other, func(n *Task) bool { return n == t || follows[n] }); follows[other] {
			for _, child := range d.Rerun.Reused[other.Name] {
				outputs, _ := registryworkspaces.OutputsIn(child.Results)
				digests = append(digests, outputs[workspace]...)
			}
		}
	}
	return digests
}

// AffectedByReuse returns the reused tasks and all tasks downstream of them. It follows runAfter as
// well as result references, because data also flows through workspaces.
func (d *DAG) AffectedByReuse() map[*Task]bool {
	affected := map[*Task]bool{}
	for _, t := range d.Order {
		affected[t] = reuses(d, t) || d.anyDependency(t, func(n *Task) bool { return affected[n] })
	}
	for _, t := range d.Finally() {
		affected[t] = true
	}
	return affected
}
