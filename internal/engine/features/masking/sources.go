package masking

import (
	"cmp"
	"path"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/api/validation"
	"millrace/internal/engine/taskrun/pod"
	"millrace/internal/formats/podflag"
	"millrace/internal/formats/secretmarks"
)

// This file finds the ways in which a container gets secrets.

const (
	publicFilesDir   = "/tekton/mask-public"
	accountTokenPath = "/var/run/secrets/kubernetes.io/serviceaccount/token" //nolint:gosec // a path, not a credential
)

// isGivenSecrets reports whether a container has a Secret or a login. The ServiceAccount's API token does not count, because almost every pod has it.
func isGivenSecrets(d *pod.Draft, c corev1.Container) bool {
	return pod.HasSecretVariables(c) || slices.ContainsFunc(c.VolumeMounts, func(m corev1.VolumeMount) bool { return pod.HoldsSecrets(d.Volume(m.Name)) })
}

// passedSecrets returns the secrets that the results of earlier tasks have put in the run's spec, in pieces that fit in an argument.
func passedSecrets(run *crds.TaskRun) (pieces []string) {
	const maxPieceBytes = 32 << 10
	for _, secret := range secretmarks.Parse(run.Annotations[crds.AnnotationSecretMarks]).Find(run.Spec) {
		for piece := range slices.Chunk([]byte(strings.ReplaceAll(secret, "\x00", "\n")), maxPieceBytes) {
			pieces = append(pieces, strings.ToValidUTF8(string(piece), ""))
		}
	}
	return pieces
}

// findSecrets returns the mask program's arguments for the passed secrets and for the container's mounts that hold
// secrets, and what the container needs besides.
//
// Only the kubelet knows which files of a projected volume come from which source. If such a volume also has other
// sources, the container gets a copy with only those, so that the program can tell the files apart.
func findSecrets(d *pod.Draft, c corev1.Container, passed []string) (a pod.StepAddition, args []string) {
	for _, value := range passed {
		args = append(args, podflag.MaskValue+"="+value)
	}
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
		mount.Name, mount.MountPath = pod.MaskStateVolume+"-public-"+strconv.Itoa(i), path.Join(publicFilesDir, strconv.Itoa(len(paths)))
		a.Volumes = pod.AppendNew(a.Volumes, corev1.Volume{Name: mount.Name, Projected: public})
		a.Mounts = append(a.Mounts, mount)
		args = append(args, podflag.MaskPublic+"="+dir+"="+mount.MountPath)
	}
	return a, slices.Concat(args, paths, []string{accountTokenPath})
}
