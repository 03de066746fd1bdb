package lostfiles

import (
	"cmp"
	"path"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
)

// Paths maps the name of a registry workspace to directories in that workspace. Each directory is absolute, and "/" is the volume's root.
type Paths map[string][]string

// volumePath joins subPaths into one directory, in the form that Paths uses. If a subPath contains a variable, volumePath returns
// the root, because the variable's value may name any part of the volume.
func volumePath(subPaths ...string) string {
	joined := "/" + path.Join(subPaths...)
	if strings.Contains(joined, "$(") {
		return "/"
	}
	return path.Clean(joined)
}

// MountedPaths returns the paths that a pod's containers mount, and those among them that are not read-only.
func MountedPaths(registry crds.RegistryWorkspaces, volumeName func(crds.RegistryWorkspace) string, mounts []corev1.VolumeMount) (mounted, writable Paths) {
	mounted, writable = Paths{}, Paths{}
	for _, w := range registry.Workspaces {
		volume := volumeName(w)
		for _, m := range mounts {
			if m.Name != volume {
				continue
			}
			dir := volumePath(m.SubPath, m.SubPathExpr)
			mounted[w.Name] = append(mounted[w.Name], dir)
			if !m.ReadOnly {
				writable[w.Name] = append(writable[w.Name], dir)
			}
		}
	}
	return mounted, writable
}

// WritablePaths returns the paths that a pipeline task may change, judging only by the Pipeline's spec. If the task is embedded, `referenced`
// holds the NAME of each $(workspaces.NAME...) in it. runSubPath returns the subPath with which the PipelineRun binds a workspace.
func WritablePaths(registry crds.RegistryWorkspaces, task *crds.PipelineTask, referenced []string, runSubPath func(workspace string) string) Paths {
	bindings := slices.Clip(task.Workspaces)
	var spec *crds.TaskSpec
	if task.TaskSpec != nil { // an embedded task also gets the workspaces that it uses without binding them
		spec = &task.TaskSpec.TaskSpec
		add := func(name string) {
			if !slices.ContainsFunc(bindings, func(b crds.WorkspacePipelineTaskBinding) bool { return b.Name == name }) {
				bindings = append(bindings, crds.WorkspacePipelineTaskBinding{Name: name})
			}
		}
		for _, declared := range spec.Workspaces {
			add(declared.Name)
		}
		for _, name := range referenced {
			add(name)
		}
	}
	paths := Paths{}
	for _, b := range bindings {
		name := cmp.Or(b.Workspace, b.Name)
		if w := registry.Find(name); w != nil && !isReadOnly(spec, b.Name) {
			paths[w.Name] = append(paths[w.Name], volumePath(runSubPath(name), b.SubPath))
		}
	}
	return paths
}

// isReadOnly reports whether a task declares a workspace as read-only. spec may be nil.
func isReadOnly(spec *crds.TaskSpec, workspace string) bool {
	return spec != nil && slices.ContainsFunc(spec.Workspaces, func(d crds.WorkspaceDeclaration) bool { return d.Name == workspace && d.ReadOnly })
}
