package children

import (
	"fmt"
	"slices"

	"millrace/crds"
	"millrace/reconcile/pipelinerun/internal/runinfo"
)

// assignRegistryWorkspaces tells a child which of its bindings pass through the registry, and which files they start from.
// Every child of such a run gets the annotation, so that the parent can tell a child without outputs from one that lost them.
func (b *Builder) assignRegistryWorkspaces(annotations map[string]string, req Request, workspaces []crds.WorkspacePipelineTaskBinding) {
	if b.registry.Repository == "" {
		return
	}
	child := crds.RegistryWorkspaces{Repository: b.registry.Repository, AllowIncomplete: b.registry.AllowIncomplete || req.Task.Final}
	for _, w := range b.registry.Workspaces {
		assigned := crds.RegistryWorkspace{Name: w.Name, Inputs: req.WorkspaceInputs[w.Name]}
		for _, binding := range workspaces {
			if slices.Contains(w.Bindings, runinfo.WorkspaceName(binding)) {
				assigned.Bindings = append(assigned.Bindings, binding.Name)
			}
		}
		if len(assigned.Bindings) > 0 {
			child.Workspaces = append(child.Workspaces, assigned)
		}
	}
	for _, lost := range req.LostFiles {
		if slices.ContainsFunc(child.Workspaces, func(w crds.RegistryWorkspace) bool { return w.Name == lost.Workspace }) {
			child.Lost = append(child.Lost, lost)
		}
	}
	annotations[crds.AnnotationWorkspaceInputs] = child.String()
}

// rejectRegistryWorkspaces fails a custom task that would get an empty directory instead of the workspace's files.
func (b *Builder) rejectRegistryWorkspaces(workspaces []crds.WorkspacePipelineTaskBinding) error {
	for _, w := range workspaces {
		if name := runinfo.WorkspaceName(w); b.registry.Find(name) != nil {
			return fmt.Errorf("a custom task cannot use the workspace %q, which passes through a registry; set the run's annotation %s to %q",
				name, crds.AnnotationWorkspaceRepository, crds.NoWorkspaceRepository)
		}
	}
	return nil
}
