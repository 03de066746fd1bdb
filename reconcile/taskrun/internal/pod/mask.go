package pod

import (
	"path"
	"reflect"
	"slices"
	"strconv"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/crds/validation"
	"millrace/reconcile/taskrun/internal/layout"
)

// This file tells each step where its secrets are. The program entrypoint/mask reads and masks them.

const (
	maskProgramPathInImage = "/mask"
	maskStateDir           = "/tekton/mask"
	maskStateVolume        = layout.VolumePrefix + "mask"
	publicFilesDir         = "/tekton/mask-public"
	stepMountsDir          = "/tekton/mask-steps"
	secretCopyPrefix       = "MILLRACE_SECRET_"
	accountTokenPath       = "/var/run/secrets/kubernetes.io/serviceaccount/token" //nolint:gosec // a path, not a credential
)

// masksSecrets reports whether the steps' logs are masked. An invalid annotation that validation has not seen turns masking on.
func (b podBuilder) masksSecrets() bool {
	for _, pattern := range b.Config.RequireMaskSecrets {
		if matches, err := path.Match(pattern, b.Run.Namespace); matches || err != nil {
			return true
		}
	}
	value, set := b.Run.Annotations[crds.AnnotationMaskSecrets]
	return set && value != "false" || !set && b.Config.MaskSecrets
}

// addMasking makes every step mask the secrets that its container is given. It gives no step a secret that it did not have.
func (b podBuilder) addMasking(pod *corev1.PodSpec) {
	if !b.masksSecrets() {
		return
	}
	state := emptyDir(maskStateVolume)
	state.EmptyDir.Medium = corev1.StorageMediumMemory
	pod.Volumes = append(pod.Volumes, state)
	for i := range b.Spec.Steps {
		c := &pod.Containers[i]
		copySecretVariables(c)
		args := []string{"filter"}
		if i == len(b.Spec.Steps)-1 {
			args = append(args, "-last")
		}
		var flags []string
		for _, arg := range slices.Concat(args, secretPathArgs(pod, c), []string{accountTokenPath}) {
			flags = append(flags, "-mask", escapeDollars(arg))
		}
		c.Args = prependFlags(c.Args, flags...)
		c.VolumeMounts = append(slices.Clip(c.VolumeMounts), corev1.VolumeMount{Name: maskStateVolume, MountPath: maskStateDir})
	}
}

// addSecretScan lets the container that saves caches look for the secrets of all steps. That container runs none of the task's code.
// It returns the flags that turn the check on.
func addSecretScan(pod *corev1.PodSpec, steps []corev1.Container, save *corev1.Container) (flags []string) {
	var all corev1.Container
	for _, step := range steps {
		all.Env, all.EnvFrom = appendNew(all.Env, step.Env...), appendNew(all.EnvFrom, step.EnvFrom...)
		for _, m := range step.VolumeMounts {
			if slices.ContainsFunc(pod.Volumes, func(v corev1.Volume) bool { return v.Name == m.Name && holdsSecrets(v) }) {
				all.VolumeMounts = appendNew(all.VolumeMounts, corev1.VolumeMount{Name: m.Name, SubPath: m.SubPath, ReadOnly: true})
			}
		}
	}
	for i := range all.VolumeMounts {
		all.VolumeMounts[i].MountPath = path.Join(stepMountsDir, strconv.Itoa(i))
	}
	originals, originalSources := len(all.Env), len(all.EnvFrom)
	copySecretVariables(&all)
	command := []string{maskProgramPathInImage, "scan", "-state=" + maskStateDir}
	for _, word := range slices.Concat(command, secretPathArgs(pod, &all), []string{accountTokenPath}) {
		flags = append(flags, "-mask", word)
	}
	save.Env, save.EnvFrom = append(save.Env, all.Env[originals:]...), append(save.EnvFrom, all.EnvFrom[originalSources:]...)
	registered := corev1.VolumeMount{Name: maskStateVolume, MountPath: maskStateDir, ReadOnly: true}
	save.VolumeMounts = append(append(save.VolumeMounts, all.VolumeMounts...), registered)
	return flags
}

func appendNew[T any](list []T, elements ...T) []T {
	for _, element := range elements {
		if !slices.ContainsFunc(list, func(other T) bool { return reflect.DeepEqual(other, element) }) {
			list = append(list, element)
		}
	}
	return list
}

// copySecretVariables repeats each variable that comes from a Secret under a name with secretCopyPrefix. Nothing else shows
// which variables envFrom has set, and a later entry in env may override the original.
func copySecretVariables(c *corev1.Container) {
	copies := 0
	nextPrefix := func() string {
		copies++
		return secretCopyPrefix + strconv.Itoa(copies) + "_"
	}
	for _, variable := range c.Env {
		if variable.ValueFrom != nil && variable.ValueFrom.SecretKeyRef != nil {
			variable.Name = nextPrefix() + variable.Name
			c.Env = append(slices.Clip(c.Env), variable)
		}
	}
	for _, source := range c.EnvFrom {
		if source.SecretRef != nil {
			source.Prefix = nextPrefix() + source.Prefix
			c.EnvFrom = append(slices.Clip(c.EnvFrom), source)
		}
	}
}

// secretPathArgs returns the mask program's arguments for the container's mounts that hold secrets.
//
// Only the kubelet knows which files of a projected volume come from which source. If such a volume also has other
// sources, secretPathArgs mounts a copy with only those, so that the program can tell the files apart.
func secretPathArgs(pod *corev1.PodSpec, c *corev1.Container) []string {
	var flags, paths []string
	for _, mount := range c.VolumeMounts {
		i := slices.IndexFunc(pod.Volumes, func(v corev1.Volume) bool { return v.Name == mount.Name })
		if i < 0 || !holdsSecrets(pod.Volumes[i]) {
			continue
		}
		dir := validation.InContainer(mount.MountPath)
		paths = append(paths, dir)
		projected := pod.Volumes[i].Projected.DeepCopy()
		if projected == nil {
			continue
		}
		if projected.Sources = slices.DeleteFunc(projected.Sources, projectsSecret); len(projected.Sources) == 0 {
			continue
		}
		mount.Name, mount.MountPath = maskStateVolume+"-public-"+strconv.Itoa(i), path.Join(publicFilesDir, strconv.Itoa(len(paths)))
		if !slices.ContainsFunc(pod.Volumes, func(v corev1.Volume) bool { return v.Name == mount.Name }) {
			pod.Volumes = append(pod.Volumes, corev1.Volume{Name: mount.Name, VolumeSource: corev1.VolumeSource{Projected: projected}})
		}
		c.VolumeMounts = append(slices.Clip(c.VolumeMounts), mount)
		flags = append(flags, "-public="+dir+"="+mount.MountPath)
	}
	return append(flags, paths...)
}

func holdsSecrets(v corev1.Volume) bool {
	return v.Secret != nil || v.Projected != nil && slices.ContainsFunc(v.Projected.Sources, projectsSecret)
}

func projectsSecret(source corev1.VolumeProjection) bool {
	return source.Secret != nil || source.ServiceAccountToken != nil || source.PodCertificate != nil
}
