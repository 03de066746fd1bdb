package lostfiles

import (
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/engine/legacy"
)

// A Record holds the workspace problems of a completed child run. Lost lists only the changes that the child itself lost.
// Inherited lists those that it started without, which a rerun can repair even if it reuses the child.
type Record struct {
	crds.WorkspaceProblems

	Inherited []crds.LostFiles `json:"inherited,omitempty"`
}

// RecordOf returns the workspace problems of a completed TaskRun or nested PipelineRun. ok is false if the run uses
// no registry. It is also false for a PipelineRun that has children but stored no workspace problems in its status.
func RecordOf(run metav1.Object) (r Record, ok bool) {
	registry, _ := crds.RegistryWorkspacesOf(run.GetAnnotations(), nil)
	if _, assigned := run.GetAnnotations()[crds.AnnotationWorkspaceInputs]; !assigned || len(registry.Workspaces) == 0 {
		return r, assigned
	}
	switch run := run.(type) {
	case *crds.TaskRun:
		r.WorkspaceProblems, ok = crds.WorkspaceProblemsOf(run.Status.Annotations)
		if !ok && run.IsFailed() {
			failure, lostBy := legacy.WorkspaceProblems(run)
			r.WorkspaceProblems = crds.WorkspaceProblems{Failure: failure}
			if lostBy != nil {
				r.Lost = Lose(Author(run), lostBy.Message, registry, boundPaths(run, registry))
			}
		}
		ok = true
	case *crds.PipelineRun:
		r.WorkspaceProblems, ok = crds.WorkspaceProblemsOf(run.Status.Annotations)
		ok = ok || len(run.Status.ChildReferences) == 0
	}
	r.Inherited = registry.Lost
	r.Lost = slices.DeleteFunc(r.Lost, func(lost crds.LostFiles) bool {
		return slices.ContainsFunc(r.Inherited, func(other crds.LostFiles) bool { return other.Task == lost.Task && covers(other, lost) })
	})
	return r, ok
}

// DescribeFailure returns a message if a child run has a workspace problem that must fail its PipelineRun, and otherwise "".
// Set `interrupted` if the child was cancelled but its parent was not. An unfinished pull or push is then not a failure.
func (r Record) DescribeFailure(task string, interrupted bool) string {
	switch {
	case r.Failure != "" && !interrupted:
		return fmt.Sprintf("task %q: %s", task, r.Failure)
	case r.Incomplete != "":
		return fmt.Sprintf("task %q ran on incomplete files, so the run cannot succeed: %s", task, r.Incomplete)
	default:
		return ""
	}
}

// boundPaths returns the subPaths that a TaskRun binds in registry workspaces. It omits workspaces that the Task declares read-only.
func boundPaths(run *crds.TaskRun, registry crds.RegistryWorkspaces) Paths {
	paths := Paths{}
	for _, b := range run.Spec.Workspaces {
		if w := registry.Find(b.Name); w != nil && !isReadOnly(run.Status.TaskSpec, b.Name) {
			paths[w.Name] = append(paths[w.Name], volumePath(b.SubPath))
		}
	}
	return paths
}
