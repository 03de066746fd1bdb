package prestart

import (
	"cmp"
	"path"
	"reflect"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"millrace/internal/api/validation"
	"millrace/internal/engine/taskrun/pod"
	"millrace/internal/formats/layout"
	"millrace/internal/formats/podflag"
)

// sharedVolumes names the volumes whose files depend on earlier tasks. A waiting pod must not change them, or hold on to a directory
// in them. But the node creates a container's subPaths, mount points and working directory when it starts the container.
//
// The general solution is an init container that waits for adoption, so that later containers start as in an ordinary pod. It is
// always one that the pod has anyway, because another container would leave less room for results.
type sharedVolumes map[string]bool

func sharedVolumesOf(built pod.Output) sharedVolumes {
	shared, volumes := sharedVolumes{}, built.Pod.Spec.Volumes
	for _, v := range volumes {
		shared[v.Name] = v.EmptyDir == nil && !pod.IsAlwaysReadOnly(v.Name, volumes)
	}
	for _, w := range built.Workspaces.Registry.Workspaces {
		shared[built.Workspaces.VolumeName(w)] = true
	}
	return shared
}

func (shared sharedVolumes) changedByStartOf(c *corev1.Container) bool {
	return slices.ContainsFunc(c.VolumeMounts, func(m corev1.VolumeMount) bool {
		hasSubPath := m.SubPath != "" || m.SubPathExpr != ""
		return shared[m.Name] && (hasSubPath || needsDirectoryBelow(c, m.MountPath))
	})
}

// needsDirectoryBelow reports whether the container's working directory or a mount is below dir.
func needsDirectoryBelow(c *corev1.Container, dir string) bool {
	below := func(path string) bool {
		return pod.IsSubdirectory(validation.InContainer(path), validation.InContainer(dir))
	}
	return below(c.WorkingDir) || slices.ContainsFunc(c.VolumeMounts, func(m corev1.VolumeMount) bool { return below(m.MountPath) })
}

// deferChanges moves what the steps' containers do to shared volumes behind the pod's adoption, where possible.
func (shared sharedVolumes) deferChanges(p *corev1.Pod, additions []pod.Addition) {
	if !slices.ContainsFunc(stepsOf(p), shared.changedByStartOf) {
		return
	}
	changed := p.DeepCopy()
	if shared.moveWorkingDirsToSteps(changed, additions) {
		*p = *changed
	} else if c := findContainer(p, layout.WorkingDirInitializer); c != nil {
		awaitAdoption(c)
	}
}

func awaitAdoption(c *corev1.Container) {
	c.Command, c.VolumeMounts = append(c.Command, podflag.Await, lateValuesPath), append(c.VolumeMounts, lateValuesMount())
}

// moveWorkingDirsToSteps lets the steps' containers start early, and create and enter their working directories after adoption.
// Only root can create every directory that the container runtime could, and only the node knows an image's user. So the init
// containers check the user instead. If the result is false, the caller must discard the pod.
func (shared sharedVolumes) moveWorkingDirsToSteps(p *corev1.Pod, additions []pod.Addition) bool {
	var initializers []*corev1.Container
	for i := range p.Spec.InitContainers {
		if c := &p.Spec.InitContainers[i]; strings.HasPrefix(c.Name, layout.WorkingDirInitializer) {
			c.Command, initializers = append(c.Command, podflag.RequireRoot), append(initializers, c)
			c.Args = shared.withoutSharedDirs(c, stepsOf(p))
			if !mayRunAsRoot(c.SecurityContext, p.Spec.SecurityContext) {
				return false
			}
		}
	}
	for i, step := range stepsOf(p) {
		mount, _ := pod.MountAbove(path.Clean(step.WorkingDir), step.VolumeMounts)
		checked := slices.ContainsFunc(initializers, func(c *corev1.Container) bool {
			return c.Image == step.Image && reflect.DeepEqual(c.SecurityContext, step.SecurityContext)
		})
		fixed := slices.ContainsFunc(additions, func(a pod.Addition) bool { return len(a.Steps) > 0 && a.Steps[i].NeedsWorkingDir })
		inSharedVolume := shared[mount.Name] && !mount.ReadOnly && !strings.Contains(step.WorkingDir, "..")
		if inSharedVolume && checked && !fixed {
			step.Command, step.WorkingDir = append(step.Command, podflag.Chdir, pod.EscapeDollars(path.Clean(step.WorkingDir))), "/"
		}
	}
	return !slices.ContainsFunc(stepsOf(p), shared.changedByStartOf)
}

// withoutSharedDirs returns the initializer's arguments without the working directories that it would create in shared volumes.
func (shared sharedVolumes) withoutSharedDirs(initializer *corev1.Container, steps []*corev1.Container) []string {
	args := initializer.Args
	for _, step := range steps {
		dir := path.Clean(step.WorkingDir)
		if mount, _ := pod.MountAbove(dir, initializer.VolumeMounts); shared[mount.Name] {
			args = slices.DeleteFunc(args, func(arg string) bool { return arg == pod.EscapeDollars(dir) })
		}
	}
	return args
}

// mayRunAsRoot is also false for a step with its own group, because any step may be the one that creates a directory.
func mayRunAsRoot(c *corev1.SecurityContext, p *corev1.PodSecurityContext) bool {
	c, p = cmp.Or(c, &corev1.SecurityContext{}), cmp.Or(p, &corev1.PodSecurityContext{})
	allowsRoot := *cmp.Or(c.RunAsUser, p.RunAsUser, new(int64)) == 0 && !*cmp.Or(c.RunAsNonRoot, p.RunAsNonRoot, new(bool))
	dropsCapabilities := c.Capabilities != nil && len(c.Capabilities.Drop) > 0
	return allowsRoot && c.RunAsGroup == nil && !dropsCapabilities
}

// changedEarlyBy reports whether a waiting pod would change a shared volume before its adoption.
func (shared sharedVolumes) changedEarlyBy(p *corev1.Pod) bool {
	for _, c := range p.Spec.InitContainers {
		if changes := shared.changedByStartOf(&c); changes || slices.Contains(c.Command, podflag.Await) {
			return changes
		}
	}
	return slices.ContainsFunc(stepsOf(p), shared.changedByStartOf)
}

// isCreatedForPod reports whether creating the pod also creates a PVC, or a path on the node.
func isCreatedForPod(v corev1.Volume) bool { return v.Ephemeral != nil || createsHostPath(v.HostPath) }

// createsHostPath reports whether the node creates the path if it is missing. Without a type, the container runtime creates a directory.
func createsHostPath(v *corev1.HostPathVolumeSource) bool {
	creating := []corev1.HostPathType{corev1.HostPathUnset, corev1.HostPathDirectoryOrCreate, corev1.HostPathFileOrCreate}
	return v != nil && (v.Type == nil || slices.Contains(creating, *v.Type))
}

// claimsWithFSGroup returns the PVCs whose files the pod asks the kubelet to give to its fsGroup at every mount. For a waiting
// pod, the kubelet would change the modes of a running task's files, and miss the files that the task writes later.
func claimsWithFSGroup(p *corev1.Pod, openShift bool) (names []string) {
	c := cmp.Or(p.Spec.SecurityContext, &corev1.PodSecurityContext{})
	hasGroup := c.FSGroup != nil || openShift // on OpenShift, an SCC assigns an fsGroup
	atEveryMount := c.FSGroupChangePolicy == nil || *c.FSGroupChangePolicy != corev1.FSGroupChangeOnRootMismatch
	for _, v := range p.Spec.Volumes {
		if v.PersistentVolumeClaim != nil && hasGroup && atEveryMount {
			names = append(names, v.PersistentVolumeClaim.ClaimName)
		}
	}
	return names
}
