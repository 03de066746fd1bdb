// Package masking tells each step where its secrets are. The program entrypoint/mask reads them, and hides them in the log.
package masking

import (
	"cmp"
	"path"
	"slices"
	"strconv"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/crds/validation"
	"millrace/reconcile/internal/taskrun"
	"millrace/reconcile/internal/taskrun/layout"
	"millrace/reconcile/internal/taskrun/pod"
)

// TaskRuns attaches the feature to the TaskRun reconciler.
func TaskRuns() taskrun.Feature { return taskrun.Feature{Pod: pod.Feature{Add: addToPod}} }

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
func masksSecrets(d *pod.Draft) bool {
	for _, pattern := range d.Config.RequireMaskSecrets {
		if matches, err := path.Match(pattern, d.Run.Namespace); matches || err != nil {
			return true
		}
	}
	value, set := d.Run.Annotations[crds.AnnotationMaskSecrets]
	return set && value != "false" || !set && d.Config.MaskSecrets
}

// addToPod makes every step mask the secrets that its container is given. It gives no step a secret that it did not have.
func addToPod(d *pod.Draft) (a pod.Addition) {
	if !masksSecrets(d) {
		return a
	}
	state := pod.EmptyDir(maskStateVolume)
	state.EmptyDir.Medium = corev1.StorageMediumMemory
	a.Programs = []string{maskProgramPathInImage}
	for i, c := range d.Steps {
		args := []string{"filter"}
		if i == len(d.Steps)-1 {
			args = append(args, "-last")
		}
		step, secretArgs := findSecrets(d, c)
		for _, arg := range append(args, secretArgs...) {
			step.Flags = append(step.Flags, "-mask", pod.EscapeDollars(arg))
		}
		step.Volumes = slices.Insert(step.Volumes, 0, state)
		step.Mounts = append(step.Mounts, corev1.VolumeMount{Name: maskStateVolume, MountPath: maskStateDir})
		a.Steps = append(a.Steps, step)
	}
	return a
}

// Scan returns what a trailing container needs to look for the secrets of all steps. That container must run none of the task's code.
func Scan(d *pod.Draft) (scan pod.StepAddition) {
	if !masksSecrets(d) {
		return scan
	}
	var all corev1.Container
	for _, step := range d.Steps {
		all.Env, all.EnvFrom = pod.AppendNew(all.Env, step.Env...), pod.AppendNew(all.EnvFrom, step.EnvFrom...)
		for _, m := range step.VolumeMounts {
			if pod.HoldsSecrets(d.Volume(m.Name)) {
				all.VolumeMounts = pod.AppendNew(all.VolumeMounts, corev1.VolumeMount{Name: m.Name, SubPath: m.SubPath, ReadOnly: true})
			}
		}
	}
	for i := range all.VolumeMounts {
		all.VolumeMounts[i].MountPath = path.Join(stepMountsDir, strconv.Itoa(i))
	}
	scan, secretArgs := findSecrets(d, all)
	for _, word := range append([]string{maskProgramPathInImage, "scan", "-state=" + maskStateDir}, secretArgs...) {
		scan.Flags = append(scan.Flags, "-mask", word)
	}
	scan.Mounts = slices.Concat(all.VolumeMounts, scan.Mounts, []corev1.VolumeMount{{Name: maskStateVolume, MountPath: maskStateDir, ReadOnly: true}})
	return scan
}

// findSecrets returns the mask program's arguments for the container's mounts that hold secrets, and what the container needs besides.
//
// Only the kubelet knows which files of a projected volume come from which source. If such a volume also has other
// sources, the container gets a copy with only those, so that the program can tell the files apart.
func findSecrets(d *pod.Draft, c corev1.Container) (a pod.StepAddition, args []string) {
	a.Env, a.EnvFrom = copySecretVariables(c)
	var paths []string
	for _, mount := range c.VolumeMounts {
		i := slices.IndexFunc(d.Volumes, func(v corev1.Volume) bool { return v.Name == mount.Name })
		if i < 0 || !pod.HoldsSecrets(d.Volumes[i]) {
			continue
		}
		dir := validation.InContainer(mount.MountPath)
		paths = append(paths, dir)
		public := cmp.Or(d.Volumes[i].Projected.DeepCopy(), &corev1.ProjectedVolumeSource{})
		public.Sources = slices.DeleteFunc(public.Sources, pod.ProjectsSecret)
		if len(public.Sources) == 0 {
			continue
		}
		mount.Name, mount.MountPath = maskStateVolume+"-public-"+strconv.Itoa(i), path.Join(publicFilesDir, strconv.Itoa(len(paths)))
		a.Volumes = pod.AppendNew(a.Volumes, corev1.Volume{Name: mount.Name, VolumeSource: corev1.VolumeSource{Projected: public}})
		a.Mounts = append(a.Mounts, mount)
		args = append(args, "-public="+dir+"="+mount.MountPath)
	}
	return a, slices.Concat(args, paths, []string{accountTokenPath})
}

// copySecretVariables repeats each variable that comes from a Secret under a name with secretCopyPrefix. Nothing else shows
// which variables envFrom has set, and a later entry in env may override the original.
func copySecretVariables(c corev1.Container) (env []corev1.EnvVar, from []corev1.EnvFromSource) {
	nextPrefix := func() string { return secretCopyPrefix + strconv.Itoa(len(env)+len(from)+1) + "_" }
	for _, variable := range c.Env {
		if variable.ValueFrom != nil && variable.ValueFrom.SecretKeyRef != nil {
			variable.Name = nextPrefix() + variable.Name
			env = append(env, variable)
		}
	}
	for _, source := range c.EnvFrom {
		if source.SecretRef != nil {
			source.Prefix = nextPrefix() + source.Prefix
			from = append(from, source)
		}
	}
	return env, from
}

// Masks reports whether the pod's steps hide their secrets.
func Masks(p *corev1.Pod) bool {
	return slices.ContainsFunc(p.Spec.Volumes, func(v corev1.Volume) bool { return v.Name == maskStateVolume })
}
