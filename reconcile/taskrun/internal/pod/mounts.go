package pod

import (
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/reconcile/taskrun/internal/layout"
	"millrace/reconcile/taskrun/internal/workspace"
)

// A mountConflictError means that a container lists a workspace at the path of another of its mounts.
type mountConflictError struct {
	container string
	mount     workspace.Mount
}

func (e mountConflictError) Error() string {
	return fmt.Sprintf("%s mounts workspace %q and another volume at %s: change one mountPath", e.container, e.mount.Workspace, e.mount.MountPath)
}

// stepMounts adds the workspaces to the mounts of the stepTemplate and of a step. A workspace that the step lists
// belongs to the step, and so overrides the template and the shared workspaces.
func stepMounts(template []corev1.VolumeMount, step crds.Step, name string, workspaces []workspace.Mount) (base, own []corev1.VolumeMount, err error) {
	base, own = slices.Clone(template), slices.Clone(step.VolumeMounts)
	for _, m := range workspaces {
		switch i := indexOfMountPath(own, m.MountPath); {
		case !m.Listed:
			base = append(base, m.VolumeMount)
		case i < 0:
			own = append(own, m.VolumeMount)
		case own[i].Name == m.Name && i < len(step.VolumeMounts): // the step mounts $(workspaces.NAME.volume) itself
			own[i] = mergeMount(m.VolumeMount, own[i])
		default:
			return nil, nil, mountConflictError{name, m}
		}
	}
	return base, own, nil
}

// sidecarMounts adds the workspaces to a sidecar's mounts. As in Tekton, an earlier mount at the same path replaces a
// shared workspace, but not one that the sidecar lists.
func sidecarMounts(sidecar crds.Sidecar, name string, workspaces []workspace.Mount) ([]corev1.VolumeMount, error) {
	mounts := slices.Clone(sidecar.VolumeMounts)
	for i, m := range mounts { // a sidecar may watch the steps' state, but not change it
		if m.Name == layout.VolumePrefix+"steps" {
			mounts[i].Name, mounts[i].ReadOnly = stepLinksVolumeName(0), true
		} else if strings.HasPrefix(m.Name, layout.VolumePrefix+"run-") {
			mounts[i].ReadOnly = true
		}
	}
	for _, m := range workspaces {
		switch i := indexOfMountPath(mounts, m.MountPath); {
		case i < 0:
			mounts = append(mounts, m.VolumeMount)
		case m.Listed && (mounts[i].Name != m.Name || i >= len(sidecar.VolumeMounts)):
			return nil, mountConflictError{name, m}
		}
	}
	return mounts, nil
}

// indexOfMountPath compares paths as written, as Kubernetes does. Of two spellings of one path, the later mount is on top.
func indexOfMountPath(mounts []corev1.VolumeMount, path string) int {
	return slices.IndexFunc(mounts, func(m corev1.VolumeMount) bool { return m.MountPath == path })
}
