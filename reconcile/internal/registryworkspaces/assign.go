package registryworkspaces

import (
	"cmp"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
)

// Files describes what a run's registry workspaces contain at one point in the pipeline, such as the start of a task.
type Files struct {
	Digests crds.WorkspaceDigests // nil if the run uses no registry
	Lost    []crds.LostFiles      // the changes of earlier tasks that are missing from Digests
}

// Store decides which workspaces of a starting run pass through a registry, and writes that decision to the run's status.
// It writes nothing for a rerun, which keeps the original run's decision: the reused tasks' files are in that run's registry.
func Store(run *crds.PipelineRun, isRerun bool) error {
	registry, err := crds.RegistryWorkspacesOf(run.Annotations, run.Spec.Workspaces)
	if registry.Repository != "" && !isRerun {
		run.Status.Annotations[crds.AnnotationWorkspaceInputs] = registry.String()
	}
	return err
}

// Assign sets a child run's crds.AnnotationWorkspaceInputs, which lists the child's registry workspaces and the digests to pull.
// A child without such workspaces gets an empty list, which later tells the parent that the child had no files to push or lose.
func Assign(annotations map[string]string, parent crds.RegistryWorkspaces, files Files, bindings []crds.WorkspacePipelineTaskBinding, isFinally bool) {
	if parent.Repository == "" {
		return
	}
	child := crds.RegistryWorkspaces{Repository: parent.Repository, AllowIncomplete: parent.AllowIncomplete || isFinally}
	for _, w := range parent.Workspaces {
		assigned := crds.RegistryWorkspace{Name: w.Name, Inputs: files.Digests[w.Name]}
		for _, binding := range bindings {
			if slices.Contains(w.Bindings, pipelineWorkspace(binding)) {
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
}

// CheckCustomTask returns an error if a custom task binds a registry workspace, because the task would get an empty directory.
func CheckCustomTask(parent crds.RegistryWorkspaces, bindings []crds.WorkspacePipelineTaskBinding) error {
	for _, binding := range bindings {
		if name := pipelineWorkspace(binding); parent.Find(name) != nil {
			return fmt.Errorf("a custom task cannot use the workspace %q, which passes through a registry; set the run's annotation %s to %q",
				name, crds.AnnotationWorkspaceRepository, crds.NoWorkspaceRepository)
		}
	}
	return nil
}

// pipelineWorkspace returns the name of the pipeline's workspace that a task binds.
func pipelineWorkspace(b crds.WorkspacePipelineTaskBinding) string {
	return cmp.Or(b.Workspace, b.Name)
}

// Bind returns a TaskRun's registry workspaces, and a copy of bindings in which those workspaces are emptyDirs. It omits a
// workspace that is listed in the run's annotation but not bound. That can happen if a user copies a child run and edits it.
func Bind(run *crds.TaskRun, bindings []crds.WorkspaceBinding) (crds.RegistryWorkspaces, []crds.WorkspaceBinding, error) {
	registry, err := crds.RegistryWorkspacesOf(run.Annotations, run.Spec.Workspaces)
	if len(registry.Workspaces) == 0 {
		return registry, bindings, err
	}
	bindings = slices.Clone(bindings)
	bound := map[string]bool{}
	for i, b := range bindings {
		if w := registry.Find(b.Name); w != nil {
			bindings[i], bound[w.Name] = AsEmptyDir(b), true
		}
	}
	registry.Workspaces = slices.DeleteFunc(registry.Workspaces, func(w crds.RegistryWorkspace) bool { return !bound[w.Name] })
	return registry, bindings, nil
}

// AsEmptyDir returns a binding with the same name and subPath, whose volume is an emptyDir.
func AsEmptyDir(b crds.WorkspaceBinding) crds.WorkspaceBinding {
	return crds.WorkspaceBinding{Name: b.Name, SubPath: b.SubPath, EmptyDir: &corev1.EmptyDirVolumeSource{}}
}
