package pod

import (
	"path"
	"reflect"
	"slices"
	"strconv"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/api/validation"
	"millrace/internal/formats/layout"
	"millrace/internal/formats/podflag"
)

// absoluteWorkingDir resolves a relative workingDir against /workspace.
func absoluteWorkingDir(dir string) string {
	if dir == "" || path.IsAbs(dir) {
		return dir
	}
	return path.Join(crds.PathWorkspaces, dir)
}

// workingDirInitializers returns the init containers that create the steps' missing working directories in volumes. Without them, the
// container runtime would create the directories as root with mode 0755.
//
// Each directory is created with the image and security context of the first step that uses it, so that step's user owns it, as git
// requires. That user may also be the only one who can write to the parent directory. If the user cannot, see withImageUserFallbacks.
func workingDirInitializers(steps []corev1.Container, volumes []corev1.Volume) []corev1.Container {
	type location struct{ volume, subPath, mountPath, dir string }
	seen := map[location]bool{}
	var initializers []corev1.Container
	for _, step := range steps {
		dir := path.Clean(step.WorkingDir)
		mount, ok := MountAbove(dir, step.VolumeMounts)
		at := location{mount.Name, mount.SubPath, validation.InContainer(mount.MountPath), dir}
		if mount.SubPathExpr != "" {
			at.subPath = string(EncodeJSON([]any{mount.SubPathExpr, step.Env, step.EnvFrom}))
		}
		isWritable := ok && !mount.ReadOnly && !IsAlwaysReadOnly(mount.Name, volumes)
		if !isWritable || seen[at] {
			continue
		}
		seen[at] = true
		i := slices.IndexFunc(initializers, func(c corev1.Container) bool { return canCreateFor(c, step, mount) })
		if i < 0 {
			i, initializers = len(initializers), append(initializers, newWorkingDirInitializer(step, len(initializers)))
		}
		c := &initializers[i]
		c.Args = append(c.Args, EscapeDollars(dir))
		c.VolumeMounts = appendMissingMounts(c.VolumeMounts, []corev1.VolumeMount{mount})
		if mount.SubPathExpr != "" {
			c.Env, c.EnvFrom = step.Env, step.EnvFrom
		}
	}
	return initializers
}

// withImageUserFallbacks appends a copy of each init container that may be unable to write to a volume. The copy has no runAsUser, so it runs
// as the image's default user. That may be root, and a new PVC is often writable only by root. Call withImageUserFallbacks only if neither
// the pod template nor the controller sets a security context, so that no restriction is bypassed.
func withImageUserFallbacks(initializers []corev1.Container, volumes []corev1.Volume) []corev1.Container {
	mayBelongToRoot := func(m corev1.VolumeMount) bool {
		return !m.ReadOnly && !slices.ContainsFunc(volumes, func(v corev1.Volume) bool { return v.Name == m.Name && v.EmptyDir != nil })
	}
	for _, c := range initializers {
		sc := c.SecurityContext
		namesOtherUser := sc != nil && sc.RunAsUser != nil && *sc.RunAsUser != 0
		forbidsRoot := sc != nil && sc.RunAsNonRoot != nil && *sc.RunAsNonRoot
		if !namesOtherUser || forbidsRoot || !slices.ContainsFunc(c.VolumeMounts, mayBelongToRoot) {
			continue
		}
		fallback := *c.DeepCopy()
		fallback.Name = layout.WorkingDirInitializer + "-" + strconv.Itoa(len(initializers))
		fallback.SecurityContext.RunAsUser = nil
		initializers = append(initializers, fallback)
	}
	return initializers
}

// overflowFlags returns a flag with the termination message limit that a step would have without the init containers for working directories.
// The kubelet divides a pod's limit among all its containers, so those init containers would otherwise leave less room for results.
func overflowFlags(containers, initializers int) []string {
	without := min(terminationMessageLimit(containers-initializers), maxTerminationMessageBytes)
	if terminationMessageLimit(containers) >= without {
		return nil
	}
	return []string{podflag.OverflowUpTo, strconv.Itoa(without)}
}

func newWorkingDirInitializer(step corev1.Container, i int) corev1.Container {
	name := layout.WorkingDirInitializer
	if i > 0 {
		name += "-" + strconv.Itoa(i)
	}
	return corev1.Container{
		Name:            name,
		Image:           step.Image,
		ImagePullPolicy: step.ImagePullPolicy,
		SecurityContext: step.SecurityContext,
		Resources:       step.Resources, // the step's resources satisfy the namespace's quotas, and do not raise the pod's requests
		WorkingDir:      "/",
		Command:         []string{layout.Entrypoint, "mkdir"},
		VolumeMounts:    []corev1.VolumeMount{{Name: layout.BinVolume, MountPath: crds.PathBin, ReadOnly: true}},
	}
}

// canCreateFor reports whether an existing init container can also create the step's working directory. The init container must have
// the step's image and security context, and no other mount at, above or below the step's. The inner of two nested mounts would receive
// directories that are meant for the outer one, and would leave its mount point there.
func canCreateFor(initializer, step corev1.Container, mount corev1.VolumeMount) bool {
	conflicts := func(m corev1.VolumeMount) bool {
		a, b := validation.InContainer(m.MountPath), validation.InContainer(mount.MountPath)
		isNested := IsSubdirectory(a, b) || IsSubdirectory(b, a)
		return isNested || a == b && !reflect.DeepEqual(m, mount)
	}
	return initializer.Image == step.Image && reflect.DeepEqual(initializer.SecurityContext, step.SecurityContext) &&
		mount.SubPathExpr == "" && !slices.ContainsFunc(initializer.VolumeMounts, conflicts)
}

// MountAbove returns the innermost mount that contains dir. ok is false if there is none, or if dir
// is a mount point and therefore exists.
func MountAbove(dir string, mounts []corev1.VolumeMount) (mount corev1.VolumeMount, ok bool) {
	longest := 0
	for _, m := range mounts {
		switch at := validation.InContainer(m.MountPath); {
		case at == dir:
			return corev1.VolumeMount{}, false
		case IsSubdirectory(dir, at) && len(at) > longest:
			mount, longest = m, len(at)
		}
	}
	return mount, longest > 0
}

// IsAlwaysReadOnly reports whether the named volume is of a kind that no container can write to.
func IsAlwaysReadOnly(name string, volumes []corev1.Volume) bool {
	return slices.ContainsFunc(volumes, func(v corev1.Volume) bool {
		holdsAPIObject := v.ConfigMap != nil || v.Secret != nil || v.DownwardAPI != nil
		isReadOnly := holdsAPIObject || v.Projected != nil || v.Image != nil
		return v.Name == name && isReadOnly
	})
}
