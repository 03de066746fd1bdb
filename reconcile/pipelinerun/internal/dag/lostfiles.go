package dag

import (
	"encoding/json"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/crds/reference"
	"millrace/reconcile/internal/workspacefiles"
	"millrace/reconcile/pipelinerun/internal/expand"
	"millrace/reconcile/pipelinerun/internal/runinfo"
)

// problemsResultName names a pseudo-result that holds a child's workspacefiles.Record.
const problemsResultName = "(workspace problems)"

// WithWorkspaceProblems adds a child's record to its results. An empty record shows that a failed child lost nothing.
func WithWorkspaceProblems(results []crds.TaskRunResult, record workspacefiles.Record, failed bool) []crds.TaskRunResult {
	raw, err := json.Marshal(record)
	if err != nil {
		panic(err) // encoding strings as JSON cannot fail
	}
	if string(raw) == "{}" && !failed {
		return results
	}
	return append(slices.Clip(results), crds.TaskRunResult{Name: problemsResultName, Value: crds.NewString(string(raw))})
}

// WorkspaceProblemsIn returns the record that WithWorkspaceProblems added.
func WorkspaceProblemsIn(results []crds.TaskRunResult) (record workspacefiles.Record, found bool) {
	i := slices.IndexFunc(results, func(result crds.TaskRunResult) bool { return result.Name == problemsResultName })
	return record, i >= 0 && json.Unmarshal([]byte(results[i].Value.StringVal), &record) == nil
}

// lostFiles returns the changes that t's children lost or started without. Their results must have been read.
func lostFiles(d *DAG, t *Task, registry crds.RegistryWorkspaces) (lost []crds.LostFiles) {
	for _, r := range t.Runs {
		record, recorded := WorkspaceProblemsIn(d.Results[r.Name])
		_, pushed := outputsIn(d.Results[r.Name])
		unknown := ""
		switch {
		case r.Kind == crds.KindCustomRun, r.Child == nil && !d.Gone[r.Name]: // the latter is about to be created
		case r.Child == nil:
			unknown = "was deleted"
		case !r.Child.Done():
			unknown = "had not completed when its PipelineRun did"
		case !recorded && !pushed:
			unknown = "has no record of them"
		case reuses(d, t): // the tasks before it may have run again
			lost = append(lost, record.Lost...)
		default:
			lost = slices.Concat(lost, record.Inherited, record.Lost)
		}
		if unknown != "" {
			cause := fmt.Sprintf("the %s %s", r.Kind, unknown)
			lost = append(lost, workspacefiles.Lose(t.Name+" ("+r.Name+")", cause, registry, writablePaths(d, t, registry))...)
		}
	}
	return lost
}

// writablePaths returns the paths that t may change in each workspace, as far as the pipeline shows them.
func writablePaths(d *DAG, t *Task, registry crds.RegistryWorkspaces) map[string][]string {
	paths := map[string][]string{}
	var spec *crds.TaskSpec
	if t.TaskSpec != nil {
		spec = &t.TaskSpec.TaskSpec
	}
	for _, b := range bindingsOf(t) {
		name := runinfo.WorkspaceName(b)
		if w := registry.Find(name); w != nil && !workspacefiles.IsReadOnly(spec, b.Name) {
			binding, _ := d.Scope.Binding(name)
			paths[w.Name] = append(paths[w.Name], workspacefiles.Path(binding.SubPath, b.SubPath))
		}
	}
	return paths
}

// bindingsOf returns t's workspaces, and those that an embedded task may get without binding them.
func bindingsOf(t *Task) []crds.WorkspacePipelineTaskBinding {
	if t.TaskSpec == nil {
		return t.Workspaces
	}
	all := slices.Clip(t.Workspaces)
	add := func(name string) {
		if !slices.ContainsFunc(all, func(b crds.WorkspacePipelineTaskBinding) bool { return b.Name == name }) {
			all = append(all, crds.WorkspacePipelineTaskBinding{Name: name})
		}
	}
	for _, declared := range t.TaskSpec.Workspaces {
		add(declared.Name)
	}
	for _, name := range expand.References(&t.TaskSpec.TaskSpec) {
		if w, ok := reference.Of("workspaces", name); ok {
			add(w.Name)
		}
	}
	return all
}

// HasUnsavedFiles reports whether a running child may still push changes.
func HasUnsavedFiles(d *DAG) bool {
	registry := crds.StoredRegistryWorkspaces(d.Scope.Run)
	running := func(r Run) bool {
		return r.Child != nil && !r.Child.Done() && !r.Child.Deleting && r.Kind != crds.KindCustomRun
	}
	return registry.Repository != "" && slices.ContainsFunc(d.Tasks, func(t *Task) bool {
		return slices.ContainsFunc(t.Runs, running) && len(writablePaths(d, t, registry)) > 0
	})
}

// WorkspaceFailure describes the first task that could not move its files or ran on incomplete ones, or returns "". The
// run must then not succeed. If NeededResults is not empty afterwards, the caller must read those results and call it again.
func WorkspaceFailure(d *DAG) (first string) {
	registry := crds.StoredRegistryWorkspaces(d.Scope.Run)
	if len(registry.Workspaces) == 0 {
		return ""
	}
	for _, t := range d.Tasks {
		for _, r := range t.Runs {
			if r.Child == nil || !r.Child.Done() || r.Kind == crds.KindCustomRun ||
				r.Kind == crds.KindTaskRun && r.Child.Status == corev1.ConditionTrue && !t.Final && !registry.AllowIncomplete {
				continue
			}
			results, known := d.Results[r.Name]
			if !known {
				d.neededResults[r.Name] = true
			}
			record, _ := WorkspaceProblemsIn(results)
			// A cancellation that interrupts a transfer is no failure. Only the parent of a cancelled run knows whether it was a timeout.
			interrupted := r.Child.wasCancelled() && !r.Child.TimedOut && !d.Scope.Run.IsCancelled()
			switch {
			case first != "":
			case record.Failure != "" && !interrupted:
				first = fmt.Sprintf("task %q: %s", t.Name, record.Failure)
			case record.Incomplete != "":
				first = fmt.Sprintf("task %q ran on incomplete files, so the run cannot succeed: %s", t.Name, record.Incomplete)
			}
		}
	}
	return first
}
