package pod

import (
	"cmp"
	"path"
	"reflect"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds/validation"
	"millrace/reconcile/taskrun/internal/layout"
)

// sharedVolumes names the volumes whose files depend on earlier tasks. A waiting pod must not change them, or hold on to a directory
// in them. But the node creates a container's subPaths, mount points and working directory when it starts the container.
//
// The general solution is an init container that waits for adoption, so that later containers start as in an ordinary pod. It is
// always one that the pod has anyway, because another container would leave less room for results.
type sharedVolumes map[string]bool

func sharedVolumesOf(pod *corev1.Pod) sharedVolumes {
	shared := sharedVolumes{}
	for _, v := range pod.Spec.Volumes {
		shared[v.Name] = v.EmptyDir == nil && !isAlwaysReadOnly(v.Name, pod.Spec.Volumes)
	}
	if pull := findContainer(pod, layout.PullContainer); pull != nil {
		for _, m := range pull.VolumeMounts {
			shared[m.Name] = !m.ReadOnly && m.Name != transferVolume
		}
	}
	return shared
}

func (shared sharedVolumes) changedByStartOf(c *corev1.Container) bool {
	return slices.ContainsFunc(c.VolumeMounts, func(m corev1.VolumeMount) bool {
		return shared[m.Name] && (m.SubPath != "" || m.SubPathExpr != "" || needsDirectoryBelow(c, m.MountPath))
	})
}

// SharesFiles reports whether an ordinary pod is prestarted only with crds.PrestartSharedFiles.
func SharesFiles(pod *corev1.Pod, openShift bool) bool {
	return findContainer(pod, layout.PullContainer) != nil || len(ClaimsWithFSGroup(pod, openShift)) > 0 ||
		slices.ContainsFunc(stepsOf(pod), sharedVolumesOf(pod).changedByStartOf)
}

// needsDirectoryBelow reports whether the container's working directory or a mount is below dir.
func needsDirectoryBelow(c *corev1.Container, dir string) bool {
	below := func(path string) bool {
		return isSubdirectory(validation.InContainer(path), validation.InContainer(dir))
	}
	return below(c.WorkingDir) || slices.ContainsFunc(c.VolumeMounts, func(m corev1.VolumeMount) bool { return below(m.MountPath) })
}

// deferVolumeChanges moves what the pod does to shared volumes behind its adoption, where possible.
func deferVolumeChanges(pod *corev1.Pod) {
	shared := sharedVolumesOf(pod)
	if deferTransfers(pod, shared) || !slices.ContainsFunc(stepsOf(pod), shared.changedByStartOf) {
		return
	}
	if changed := pod.DeepCopy(); shared.moveWorkingDirsToSteps(changed) {
		*pod = *changed
	} else if c := findContainer(pod, layout.WorkingDirInitializer); c != nil {
		awaitAdoption(c)
	}
}

func awaitAdoption(c *corev1.Container) {
	c.Command, c.VolumeMounts = append(c.Command, layout.AwaitFlag, lateValuesPath), append(c.VolumeMounts, lateValuesMount())
}

// moveWorkingDirsToSteps lets the steps' containers start early, and create and enter their working directories after adoption.
// Only root can create every directory that the container runtime could, and only the node knows an image's user. So the init
// containers check the user instead. If the result is false, the caller must discard the pod.
func (shared sharedVolumes) moveWorkingDirsToSteps(pod *corev1.Pod) bool {
	var initializers []*corev1.Container
	for i := range pod.Spec.InitContainers {
		if c := &pod.Spec.InitContainers[i]; strings.HasPrefix(c.Name, layout.WorkingDirInitializer) {
			c.Command, initializers = append(c.Command, layout.RequireRootFlag), append(initializers, c)
			c.Args = slices.DeleteFunc(c.Args, func(dir string) bool {
				mount, _ := mountAbove(strings.ReplaceAll(dir, "$$", "$"), c.VolumeMounts)
				return shared[mount.Name]
			})
			if !mayRunAsRoot(c.SecurityContext, pod.Spec.SecurityContext) {
				return false
			}
		}
	}
	for _, step := range stepsOf(pod) {
		mount, _ := mountAbove(path.Clean(step.WorkingDir), step.VolumeMounts)
		checked := slices.ContainsFunc(initializers, func(c *corev1.Container) bool {
			return c.Image == step.Image && reflect.DeepEqual(c.SecurityContext, step.SecurityContext)
		})
		mayGetShell := slices.Contains(step.Args, "-pause_dir") // the shell starts in the container's working directory
		if shared[mount.Name] && checked && !mount.ReadOnly && !mayGetShell && !strings.Contains(step.WorkingDir, "..") {
			step.Command, step.WorkingDir = append(step.Command, "-chdir", escapeDollars(path.Clean(step.WorkingDir))), "/"
		}
	}
	return !slices.ContainsFunc(stepsOf(pod), shared.changedByStartOf)
}

// mayRunAsRoot is also false for a step with its own group, because any step may be the one that creates a directory.
func mayRunAsRoot(c *corev1.SecurityContext, pod *corev1.PodSecurityContext) bool {
	c, pod = cmp.Or(c, &corev1.SecurityContext{}), cmp.Or(pod, &corev1.PodSecurityContext{})
	return *cmp.Or(c.RunAsUser, pod.RunAsUser, new(int64)) == 0 && !*cmp.Or(c.RunAsNonRoot, pod.RunAsNonRoot, new(bool)) &&
		c.RunAsGroup == nil && (c.Capabilities == nil || len(c.Capabilities.Drop) == 0)
}

// changesSharedVolume reports whether a waiting pod would create a PVC or a host path, or change a shared volume, before its adoption.
func changesSharedVolume(pod *corev1.Pod) bool {
	if slices.ContainsFunc(pod.Spec.Volumes, func(v corev1.Volume) bool { return v.Ephemeral != nil || createsHostPath(v.HostPath) }) {
		return true
	}
	shared := sharedVolumesOf(pod)
	for _, c := range pod.Spec.InitContainers {
		if changes := shared.changedByStartOf(&c); changes || slices.Contains(c.Command, layout.AwaitFlag) {
			return changes
		}
	}
	return slices.ContainsFunc(stepsOf(pod), shared.changedByStartOf)
}

// createsHostPath reports whether the node creates the path if it is missing. Without a type, the container runtime creates a directory.
func createsHostPath(v *corev1.HostPathVolumeSource) bool {
	creating := []corev1.HostPathType{corev1.HostPathUnset, corev1.HostPathDirectoryOrCreate, corev1.HostPathFileOrCreate}
	return v != nil && (v.Type == nil || slices.Contains(creating, *v.Type))
}

// ClaimsWithFSGroup returns the PVCs whose files the pod asks the kubelet to give to its fsGroup at every mount. For a waiting
// pod, the kubelet would change the modes of a running task's files, and miss the files that the task writes later.
func ClaimsWithFSGroup(pod *corev1.Pod, openShift bool) (names []string) {
	c := cmp.Or(pod.Spec.SecurityContext, &corev1.PodSecurityContext{})
	hasGroup := c.FSGroup != nil || openShift // on OpenShift, an SCC assigns an fsGroup
	for _, v := range pod.Spec.Volumes {
		if v.PersistentVolumeClaim != nil && hasGroup && (c.FSGroupChangePolicy == nil || *c.FSGroupChangePolicy != corev1.FSGroupChangeOnRootMismatch) {
			names = append(names, v.PersistentVolumeClaim.ClaimName)
		}
	}
	return names
}
