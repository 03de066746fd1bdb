package registryworkspaces

import (
	"cmp"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/api/reference"
	"millrace/internal/base/collect"
	"millrace/internal/engine/lostfiles"
	"millrace/internal/engine/pipelinerun/dag"
	"millrace/internal/engine/pipelinerun/expand"
	"millrace/internal/engine/pipelinerun/failure"
)

// workspaceInputs returns the contents of the run's registry workspaces when t starts. If t is nil, it returns their final contents.
// If d.NeededResults is not empty afterwards, the caller must read those results and call workspaceInputs again.
func workspaceInputs(d *dag.DAG, t *dag.Task) (none contents, _ *failure.Failure) {
	registry := crds.StoredRegistryWorkspaces(d.Scope.Run)
	if registry.Repository == "" {
		return none, nil
	}
	inputs, lost := crds.WorkspaceDigests{}, slices.Clip(registry.Lost)
	for _, w := range registry.Workspaces {
		// Search backward from t for the nearest tasks that used the workspace; their outputs include all earlier files. In a
		// rerun, continue past a reused task, because a task before it may have run again.
		digests := reusedDescendantOutputs(d, t, w.Name)
		visited := map[*dag.Task]bool{}
		for pending := predecessors(d, t); len(pending) > 0; pending = pending[1:] {
			if visited[pending[0]] {
				continue
			}
			visited[pending[0]] = true
			outputs, used, f := workspaceOutputs(d, pending[0], w.Name)
			if f != nil {
				return none, f
			}
			otherWorkspace := func(l crds.LostFiles) bool { return l.Workspace != w.Name }
			lost = append(lost, slices.DeleteFunc(lostFiles(d, pending[0], registry), otherWorkspace)...)
			digests = append(digests, outputs...)
			if (!used || d.HasEarlierChildren(pending[0])) && !pending[0].Final {
				pending = append(pending, predecessors(d, pending[0])...)
			}
		}
		if len(digests) == 0 {
			digests = slices.Clone(w.Inputs)
		}
		slices.Sort(digests)
		inputs[w.Name] = slices.Compact(digests)
	}
	return contents{Digests: inputs, Lost: lostfiles.Compact(lost)}, nil
}

// predecessors returns the tasks that come directly before t. If t is nil, it returns the last tasks of the run.
func predecessors(d *dag.DAG, t *dag.Task) (tasks []*dag.Task) {
	if t != nil && !t.Final {
		for _, i := range t.Needs {
			tasks = append(tasks, d.Tasks[i])
		}
		return tasks
	}
	needed := map[*dag.Task]bool{}
	for _, other := range d.Order {
		for _, i := range other.Needs {
			needed[d.Tasks[i]] = true
		}
	}
	tasks = collect.Filter(d.Order, func(other *dag.Task) bool { return !needed[other] })
	if t == nil {
		tasks = append(tasks, d.Finally()...)
	}
	return tasks
}

// workspaceOutputs returns the OCI digests of a workspace's contents after t's children ran. `used` is false if
// the children do not bind the workspace, or if they ended before their steps started.
func workspaceOutputs(d *dag.DAG, t *dag.Task, workspace string) (digests []string, used bool, _ *failure.Failure) {
	for _, r := range t.Runs {
		if r.Child == nil || !r.Child.Done() || r.Kind == crds.KindCustomRun {
			continue
		}
		results, known := d.ResultsOf(r.Name)
		if !known {
			used = true
			continue
		}
		if all, found := outputsIn(results); found {
			outputs, ok := all[workspace]
			digests, used = append(digests, outputs...), used || ok
		} else if r.Child.Status == corev1.ConditionTrue { // the child succeeded but has no digests, so later tasks would silently lack its files
			return nil, false, failure.New(crds.PipelineRunReasonFailed,
				"the workspace files of task %q are unknown, because %s %s was deleted or modified; run the pipeline again", t.Name, r.Kind, r.Name)
		}
	}
	return digests, used, nil
}

// lostFiles returns the workspace changes that t's children did not push to the registry. It includes the changes of earlier
// tasks that were already missing when the children started. The children's results must be in d.Results.
func lostFiles(d *dag.DAG, t *dag.Task, registry crds.RegistryWorkspaces) (lost []crds.LostFiles) {
	for _, r := range t.Runs {
		record, recorded := recordIn(d.Results[r.Name])
		_, pushed := outputsIn(d.Results[r.Name])
		unknown := ""
		switch {
		case r.Kind == crds.KindCustomRun, r.Child == nil && !d.Gone[r.Name]: // a child that is neither known nor deleted has yet to be created
		case r.Child == nil:
			unknown = "was deleted"
		case !r.Child.Done():
			unknown = "had not completed when its PipelineRun did"
		case !recorded && !pushed:
			unknown = "has no record of them"
		case d.HasEarlierChildren(t): // omit the losses of earlier tasks (record.Inherited), because a rerun may run those tasks again
			lost = append(lost, record.Lost...)
		default:
			lost = slices.Concat(lost, record.Inherited, record.Lost)
		}
		if unknown != "" {
			cause := fmt.Sprintf("the %s %s", r.Kind, unknown)
			lost = append(lost, lostfiles.Lose(t.Name+" ("+r.Name+")", cause, registry, writablePaths(d, t, registry))...)
		}
	}
	return lost
}

// writablePaths returns the paths that t may change in each registry workspace.
func writablePaths(d *dag.DAG, t *dag.Task, registry crds.RegistryWorkspaces) lostfiles.Paths {
	var referenced []string
	if t.TaskSpec != nil {
		for _, name := range expand.References(&t.TaskSpec.TaskSpec) {
			if w, ok := reference.Of("workspaces", name); ok {
				referenced = append(referenced, w.Name)
			}
		}
	}
	return lostfiles.WritablePaths(registry, t.PipelineTask, referenced, func(workspace string) string {
		binding, _ := d.Scope.Binding(workspace)
		return binding.SubPath
	})
}

// hasUnsavedFiles reports whether a running child may still push workspace changes to the registry.
func hasUnsavedFiles(d *dag.DAG) bool {
	registry := crds.StoredRegistryWorkspaces(d.Scope.Run)
	running := func(r dag.Run) bool {
		isActive := r.Child != nil && !r.Child.Done() && !r.Child.Deleting
		return isActive && r.Kind != crds.KindCustomRun
	}
	return registry.Repository != "" && slices.ContainsFunc(d.Tasks, func(t *dag.Task) bool {
		return slices.ContainsFunc(t.Runs, running) && len(writablePaths(d, t, registry)) > 0
	})
}

// workspaceFailure describes the first task that must fail the run, because its pull or push failed or it ran on incomplete workspace files.
// It returns "" if there is none. If d.NeededResults is not empty afterwards, the caller must read those results and call workspaceFailure again.
func workspaceFailure(d *dag.DAG) (first string) {
	registry := crds.StoredRegistryWorkspaces(d.Scope.Run)
	if len(registry.Workspaces) == 0 {
		return ""
	}
	for _, t := range d.Tasks {
		for _, r := range t.Runs {
			if r.Child == nil || !r.Child.Done() || r.Kind == crds.KindCustomRun {
				continue
			}
			succeeded := r.Kind == crds.KindTaskRun && r.Child.Status == corev1.ConditionTrue
			mayRunOnIncompleteFiles := t.Final || registry.AllowIncomplete
			if succeeded && !mayRunOnIncompleteFiles {
				continue
			}
			results, _ := d.ResultsOf(r.Name)
			record, _ := recordIn(results)
			// An unfinished pull or push is not a failure if only the child was cancelled. If this PipelineRun was cancelled too,
			// it is a failure, because the cancellation may come from an outer PipelineRun's timeout.
			interrupted := r.Child.WasCancelled() && !r.Child.TimedOut && !d.Scope.Run.IsCancelled()
			first = cmp.Or(first, record.DescribeFailure(t.Name, interrupted))
		}
	}
	return first
}

// reusedDescendantOutputs returns the workspace digests of the tasks after t that a rerun reuses. Such tasks exist if the original run ignored
// t's failure. Their digests include the files that t wrote in that run. t must start from them, or its old and new changes would conflict.
func reusedDescendantOutputs(d *dag.DAG, t *dag.Task, workspace string) (digests []string) {
	if t == nil || len(d.Earlier) == 0 {
		return nil
	}
	follows := map[*dag.Task]bool{}
	for _, other := range d.Order {
		follows[other] = d.AnyDependency(other, func(n *dag.Task) bool { return n == t || follows[n] })
		if follows[other] {
			for _, results := range d.Earlier[other.Name] {
				outputs, _ := outputsIn(results)
				digests = append(digests, outputs[workspace]...)
			}
		}
	}
	return digests
}
