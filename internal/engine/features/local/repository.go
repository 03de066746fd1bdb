package local

import (
	"slices"

	"millrace/crds"
	"millrace/internal/engine/pipelinerun/runinfo"
)

// passRepository binds crds.WorkspaceRepository to every task of a run that has it, because any of them may clone.
// The tasks are then scheduled, and get their files from a registry, as for any workspace.
func passRepository(run *crds.PipelineRun, written *crds.PipelineSpec) *crds.PipelineSpec {
	isBound := slices.ContainsFunc(run.Spec.Workspaces, func(b crds.WorkspaceBinding) bool { return b.Name == crds.WorkspaceRepository })
	isDeclared := slices.ContainsFunc(written.Workspaces, func(w crds.PipelineWorkspaceDeclaration) bool { return w.Name == crds.WorkspaceRepository })
	if !isBound || isDeclared {
		return written
	}
	spec := *written
	spec.Workspaces = append(slices.Clip(spec.Workspaces), crds.PipelineWorkspaceDeclaration{Name: crds.WorkspaceRepository})
	spec.Tasks, spec.Finally = slices.Clone(spec.Tasks), slices.Clone(spec.Finally)
	for _, tasks := range [][]crds.PipelineTask{spec.Tasks, spec.Finally} {
		for i := range tasks {
			if t := &tasks[i]; !runinfo.IsCustomTask(t) {
				t.Workspaces = append(slices.Clip(t.Workspaces), crds.WorkspacePipelineTaskBinding{Name: crds.WorkspaceRepository})
			}
		}
	}
	return &spec
}
