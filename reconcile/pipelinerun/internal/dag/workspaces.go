package dag

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/reconcile/internal/workspacefiles"
	"millrace/reconcile/pipelinerun/internal/failure"
)

// workspacesResultName names a pseudo-result that holds a child's crds.WorkspaceDigests. Like artifactsResultName, it is
// read with the child's results, and a rerun stores it with them.
const workspacesResultName = "(workspaces)"

// WithWorkspaceOutputs adds the outputs in a child's status annotations to its results.
func WithWorkspaceOutputs(results []crds.TaskRunResult, annotations, statusAnnotations map[string]string) []crds.TaskRunResult {
	if annotations[crds.AnnotationWorkspaceInputs] == "" {
		return results
	}
	outputs, ok := statusAnnotations[crds.StatusWorkspaceOutputs]
	if assigned, err := crds.RegistryWorkspacesOf(annotations, nil); err == nil && len(assigned.Workspaces) == 0 {
		outputs, ok = "{}", true
	}
	if !ok {
		return results
	}
	return append(slices.Clip(results), crds.TaskRunResult{Name: workspacesResultName, Value: crds.NewString(outputs)})
}

// Files is the content of a run's registry workspaces. Digests is nil if the run uses no registry.
type Files struct {
	Digests crds.WorkspaceDigests
	Lost    []crds.LostFiles
}

// WorkspaceInputs returns the files that t starts from, or the run's final files if t is nil.
// If NeededResults is not empty afterwards, the caller must read those results and call it again.
func WorkspaceInputs(d *DAG, t *Task) (Files, *failure.Failure) {
	registry := crds.StoredRegistryWorkspaces(d.Scope.Run)
	if registry.Repository == "" {
		return Files{}, nil
	}
	inputs, lost := crds.WorkspaceDigests{}, slices.Clip(registry.Lost)
	for _, w := range registry.Workspaces {
		// A task's outputs include its inputs, so the search ends at the nearest tasks that used the workspace. It goes
		// past a reused task, which may follow an ignored failure that has run again.
		digests := reusedDescendantOutputs(d, t, w.Name)
		visited := map[*Task]bool{}
		for pending := predecessors(d, t); len(pending) > 0; pending = pending[1:] {
			if visited[pending[0]] {
				continue
			}
			visited[pending[0]] = true
			outputs, used, f := workspaceOutputs(d, pending[0], w.Name)
			if f != nil {
				return Files{}, f
			}
			otherWorkspace := func(l crds.LostFiles) bool { return l.Workspace != w.Name }
			lost = append(lost, slices.DeleteFunc(lostFiles(d, pending[0], registry), otherWorkspace)...)
			if digests = append(digests, outputs...); (!used || reuses(d, pending[0])) && !pending[0].Final {
				pending = append(pending, predecessors(d, pending[0])...)
			}
		}
		if len(digests) == 0 {
			digests = slices.Clone(w.Inputs)
		}
		slices.Sort(digests)
		inputs[w.Name] = slices.Compact(digests)
	}
	return Files{inputs, workspacefiles.Compact(lost)}, nil
}

func outputsIn(results []crds.TaskRunResult) (_ crds.WorkspaceDigests, found bool) {
	i := slices.IndexFunc(results, func(result crds.TaskRunResult) bool { return result.Name == workspacesResultName })
	if i < 0 {
		return nil, false
	}
	return crds.ParseWorkspaceDigests(results[i].Value.StringVal), true
}

// predecessors returns the tasks that come directly before t, or before the end of the run if t is nil.
func predecessors(d *DAG, t *Task) (tasks []*Task) {
	if t != nil && !t.Final {
		for _, i := range t.Needs {
			tasks = append(tasks, d.Tasks[i])
		}
		return tasks
	}
	needed := map[*Task]bool{}
	for _, other := range d.Order {
		for _, i := range other.Needs {
			needed[d.Tasks[i]] = true
		}
	}
	tasks = slices.DeleteFunc(slices.Clone(d.Order), func(other *Task) bool { return needed[other] })
	if t == nil {
		tasks = append(tasks, d.Finally()...)
	}
	return tasks
}

// workspaceOutputs returns what t's children left in a workspace. used is false if they did not get as far as their steps,
// or do not bind it.
func workspaceOutputs(d *DAG, t *Task, workspace string) (digests []string, used bool, _ *failure.Failure) {
	for _, r := range t.Runs {
		if r.Child == nil || !r.Child.Done() || r.Kind == crds.KindCustomRun {
			continue
		}
		results, known := d.Results[r.Name]
		if !known {
			d.neededResults[r.Name], used = true, true
			continue
		}
		if all, found := outputsIn(results); found {
			outputs, ok := all[workspace]
			digests, used = append(digests, outputs...), used || ok
		} else if r.Child.Status == corev1.ConditionTrue { // continuing would silently drop its files
			return nil, false, failure.New(crds.PipelineRunReasonFailed,
				"the workspace files of task %q are unknown, because %s %s was deleted or modified; run the pipeline again", t.Name, r.Kind, r.Name)
		}
	}
	return digests, used, nil
}
