package pod

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/api/validation"
	"millrace/internal/engine/taskrun/workspace"
	"millrace/internal/formats/layout"
)

// stepMounts returns two lists of mounts. own holds the step's volumeMounts and the workspaces named in step.workspaces. base holds the
// stepTemplate's volumeMounts and the other workspaces. A workspace in own removes any mount at its path from base.
func stepMounts(template []corev1.VolumeMount, step crds.Step, name string, workspaces []workspace.Mount) (base, own []corev1.VolumeMount, err error) {
	base, own = slices.Clone(template), slices.Clone(step.VolumeMounts)
	for _, m := range workspaces {
		if !m.Listed {
			base = append(base, m.VolumeMount)
		}
	}
	for _, m := range workspaces {
		if !m.Listed {
			continue
		}
		for i, other := range step.VolumeMounts { // if the step mounts the workspace's volume itself, default to the workspace's subPath
			if other.Name == m.Name && other.MountPath == m.MountPath {
				own[i].SubPath = cmp.Or(other.SubPath, m.SubPath)
			}
		}
		if own, err = addListedWorkspace(own, m, workspaces, name); err != nil {
			return nil, nil, err
		}
		base = slices.DeleteFunc(base, func(other corev1.VolumeMount) bool { return samePath(other, m.VolumeMount) })
	}
	return base, own, nil
}

// sidecarMounts returns a sidecar's volumeMounts plus its workspace mounts. As in Tekton, a workspace is skipped if
// its path is already mounted, unless sidecar.workspaces names that workspace.
func sidecarMounts(sidecar crds.Sidecar, name string, workspaces []workspace.Mount) ([]corev1.VolumeMount, error) {
	mounts := slices.Clone(sidecar.VolumeMounts)
	for i, m := range mounts { // a sidecar may read the volumes that hold the steps' state, but not write to them
		if m.Name == layout.VolumePrefix+"steps" {
			mounts[i].Name, mounts[i].ReadOnly = stepLinksVolumeName(0), true
		} else if strings.HasPrefix(m.Name, layout.VolumePrefix+"run-") {
			mounts[i].ReadOnly = true
		}
	}
	for _, m := range workspaces {
		if m.Listed {
			var err error
			if mounts, err = addListedWorkspace(mounts, m, workspaces, name); err != nil {
				return nil, err
			}
		} else {
			mounts = appendMissingMounts(mounts, []corev1.VolumeMount{m.VolumeMount})
		}
	}
	return mounts, nil
}

// addListedWorkspace adds m to a container's mounts. m is the mount of a workspace that the step or sidecar names in its workspaces field.
func addListedWorkspace(mounts []corev1.VolumeMount, m workspace.Mount, workspaces []workspace.Mount, container string) ([]corev1.VolumeMount, error) {
	i := slices.IndexFunc(mounts, func(other corev1.VolumeMount) bool { return samePath(other, m.VolumeMount) })
	if i < 0 {
		return append(mounts, m.VolumeMount), nil
	}
	isListed := slices.ContainsFunc(workspaces, func(w workspace.Mount) bool {
		return w.Listed && w.Workspace != m.Workspace && samePath(w.VolumeMount, m.VolumeMount)
	})
	switch other := &mounts[i]; {
	case other.Name == m.Name && other.SubPath == m.SubPath: // for example, a mount of $(workspaces.NAME.volume)
		other.ReadOnly = other.ReadOnly || m.ReadOnly
	case other.MountPath != m.MountPath && !isListed:
		// The paths differ only in spelling, as /a and /a/ do. Kubernetes accepts both mounts, but either could hide the other, so keep the workspace's.
		*other = m.VolumeMount
	default:
		return nil, fmt.Errorf("%s mounts workspace %q and another volume at %s: change one mountPath", container, m.Workspace, m.MountPath)
	}
	return mounts, nil
}

func samePath(a, b corev1.VolumeMount) bool {
	return validation.InContainer(a.MountPath) == validation.InContainer(b.MountPath)
}
