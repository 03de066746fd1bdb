package registryworkspaces

import (
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/base/notes"
	"millrace/internal/engine/pipelinerun/children"
	"millrace/internal/engine/pipelinerun/dag"
	"millrace/internal/engine/pipelinerun/failure"
	"millrace/internal/engine/pipelinerun/planner"
	"millrace/internal/engine/pipelinerun/runinfo"
	"millrace/internal/engine/pipelinerun/runstatus"
	"millrace/internal/engine/rerunplan"
)

// contents describes what a run's registry workspaces contain at one point in the pipeline, such as the start of a task.
type contents struct {
	Digests crds.WorkspaceDigests // nil if the run uses no registry
	Lost    []crds.LostFiles      // the changes of earlier tasks that are missing from Digests
}

// store decides which workspaces of a starting run pass through a registry, and writes that decision to the run's status.
// It writes nothing for a rerun, which keeps the original run's decision: the reused tasks' files are in that run's registry.
func store(_ *planner.Planner, run *crds.PipelineRun) *failure.Failure {
	registry, err := crds.RegistryWorkspacesOf(run.Annotations, run.Spec.Workspaces)
	if err != nil {
		return failure.Invalid("%v", err)
	}
	if registry.Repository != "" && !rerunplan.IsRerun(run) {
		run.Status.Annotations[crds.AnnotationWorkspaceInputs] = registry.String()
	}
	return nil
}

// assign sets a child run's crds.AnnotationWorkspaceInputs, which lists the child's registry workspaces and the digests to pull.
// A child without such workspaces gets an empty list, which later tells the parent that the child had no files to push or lose.
func assign(b *children.Builder, req children.Request, kind string, annotations map[string]string, bindings []crds.WorkspacePipelineTaskBinding) error {
	parent, files := b.Registry, notes.Get[contents](req.Notes)
	if parent.Repository == "" || kind == crds.KindCustomRun {
		return checkCustomTask(parent, bindings)
	}
	child := crds.RegistryWorkspaces{Repository: parent.Repository, AllowIncomplete: parent.AllowIncomplete || req.Task.Final}
	for _, w := range parent.Workspaces {
		assigned := crds.RegistryWorkspace{Name: w.Name, Inputs: files.Digests[w.Name]}
		for _, binding := range bindings {
			if slices.Contains(w.Bindings, runinfo.WorkspaceName(binding)) {
				assigned.Bindings = append(assigned.Bindings, binding.Name)
			}
		}
		if len(assigned.Bindings) > 0 {
			child.Workspaces = append(child.Workspaces, assigned)
		}
	}
	for _, lost := range files.Lost {
		if slices.ContainsFunc(child.Workspaces, func(w crds.RegistryWorkspace) bool { return w.Name == lost.Workspace }) {
			child.Lost = append(child.Lost, lost)
		}
	}
	annotations[crds.AnnotationWorkspaceInputs] = child.String()
	return nil
}

// checkCustomTask returns an error if a custom task binds a registry workspace, because the task would get an empty directory.
func checkCustomTask(parent crds.RegistryWorkspaces, bindings []crds.WorkspacePipelineTaskBinding) error {
	for _, binding := range bindings {
		if name := runinfo.WorkspaceName(binding); parent.Find(name) != nil {
			return fmt.Errorf("a custom task cannot use the workspace %q, which passes through a registry; set the run's annotation %s to %q",
				name, crds.AnnotationWorkspaceRepository, crds.NoWorkspaceRepository)
		}
	}
	return nil
}

func noteInputs(d *dag.DAG, t *dag.Task, all *notes.Set) *failure.Failure {
	files, f := workspaceInputs(d, t)
	if files.Digests != nil {
		all.Put(files)
	}
	return f
}

// awaitUnsavedFiles waits for the children that save their files, which takes a bounded time. It does not wait if no
// task or download can follow, because a user cancelled the whole run.
func awaitUnsavedFiles(p *planner.Planner) string {
	if (!p.Run.IsCancelled() || runinfo.IsNested(p.Run)) && hasUnsavedFiles(p.DAG) {
		return "its tasks are saving their workspace files"
	}
	return ""
}

// reportWorkspaces adds the workspaces' final digests, lost changes and first failure to the status of a completing run. Such a failure
// fails the run. A nested run that was not cancelled gets PipelineRunReasonWorkspaceFailed, which fails its parent despite onError: continue.
func reportWorkspaces(b *runstatus.Builder, r *runstatus.Report) {
	if !r.Final || b.DAG == nil || b.DAG.Scope == nil {
		return
	}
	files, f := workspaceInputs(b.DAG, nil)
	if f != nil && r.Regular { // otherwise an earlier failure is the one to report
		r.Condition = runstatus.ConditionForFailure(f)
	}
	if files.Digests == nil {
		return
	}
	problems := crds.WorkspaceProblems{Lost: files.Lost, Failure: workspaceFailure(b.DAG)}
	r.Status.Annotations = collect.Merged(r.Status.Annotations, map[string]string{
		crds.StatusWorkspaceOutputs: files.Digests.String(), crds.StatusWorkspaceProblems: problems.String(),
	})
	b.NeedsResults = true
	if problems.Failure == "" {
		return
	}
	reason := crds.PipelineRunReason(r.Condition.Reason)
	switch {
	case runinfo.IsNested(b.Run) && reason != crds.PipelineRunReasonCancelled:
		reason = crds.PipelineRunReasonWorkspaceFailed
	case r.Condition.Status == corev1.ConditionTrue:
		reason = crds.PipelineRunReasonFailed
	}
	r.Condition = runstatus.FailedCondition(reason, r.Condition.Message+"; "+problems.Failure)
}
