package pod

import (
	"path"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/crds/validation"
	"millrace/reconcile/taskrun/internal/layout"
)

func inWorkspace(dir string) bool { return isBelow(dir, crds.PathWorkspaces) }

func isBelow(dir, parent string) bool { return strings.HasPrefix(path.Clean(dir), parent+"/") }

// inWorkspaceVolume reports whether a step's workingDir is a subdirectory of the
// /workspace volume that none of the step's own mounts hides.
func inWorkspaceVolume(c corev1.Container) bool {
	dir := path.Clean(c.WorkingDir)
	return inWorkspace(dir) && !slices.ContainsFunc(c.VolumeMounts, func(m corev1.VolumeMount) bool {
		mountPath := validation.InContainer(m.MountPath)
		return dir == mountPath || isBelow(dir, mountPath)
	})
}

// workingDirInitializer returns the init container that creates working directories in the
// /workspace volume as the pod's user. As in Tekton, the runtime creates all others as root.
func (b builder) workingDirInitializer(steps []mergedStep, template crds.PodTemplate) []corev1.Container {
	var dirs []string
	for _, step := range steps {
		if inWorkspaceVolume(step.container) {
			dirs = appendOnce(dirs, escape(path.Clean(step.container.WorkingDir)))
		}
	}
	if len(dirs) == 0 {
		return nil
	}
	return []corev1.Container{{
		Name:            "working-dir-initializer",
		Image:           b.Config.EntrypointImage,
		ImagePullPolicy: b.Config.EntrypointPullPolicy,
		WorkingDir:      "/",
		Command:         []string{entrypointInImage, "mkdir"},
		Args:            dirs,
		VolumeMounts:    []corev1.VolumeMount{{Name: layout.VolumePrefix + "workspace", MountPath: crds.PathWorkspaces}},
		SecurityContext: b.securityContext(template),
	}}
}
