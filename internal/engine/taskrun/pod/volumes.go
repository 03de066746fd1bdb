package pod

import (
	"path"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/api/validation"
	"millrace/internal/formats/layout"
)

// Each step has up to three volumes that no other container can write. The "run" volume holds the
// step's completion file, exit code and results. The "steps" volume holds the /tekton/steps
// symlinks; each step creates its own, so no init container is needed. The "script" volume holds
// the step's script.

// stepLinksDir is a second, writable mount of the volume that a step sees at /tekton/steps.
const stepLinksDir = "/tekton/links"

// writableScriptDir is a second, writable mount of the volume that a step sees at /tekton/scripts.
const writableScriptDir = "/tekton/script-source"

func scriptVolumeName(step int) string    { return layout.VolumePrefix + "script-" + strconv.Itoa(step) }
func stepRunVolumeName(step int) string   { return layout.VolumePrefix + "run-" + strconv.Itoa(step) }
func stepLinksVolumeName(step int) string { return layout.VolumePrefix + "steps-" + strconv.Itoa(step) }
func stepRunDir(step int) string          { return crds.PathRun + "/" + strconv.Itoa(step) }

// RunVolumeMounts returns read-only mounts of the /tekton/run/N volumes of all steps.
func (in Input) RunVolumeMounts() []corev1.VolumeMount {
	mounts := make([]corev1.VolumeMount, len(in.Spec.Steps))
	for i := range mounts {
		mounts[i] = corev1.VolumeMount{Name: stepRunVolumeName(i), MountPath: stepRunDir(i), ReadOnly: true}
	}
	return mounts
}

// internalMounts returns the mounts that the controller adds to step i.
func (b podBuilder) internalMounts(i int) []corev1.VolumeMount {
	run := b.RunVolumeMounts()
	run[i].ReadOnly = false
	mounts := append([]corev1.VolumeMount{
		{Name: layout.BinVolume, MountPath: crds.PathBin, ReadOnly: true},
		{Name: layout.VolumePrefix + "workspace", MountPath: crds.PathWorkspaces},
		{Name: layout.VolumePrefix + "home", MountPath: crds.PathHome},
		{Name: layout.VolumePrefix + "results", MountPath: crds.PathResults},
		{Name: layout.VolumePrefix + "artifacts", MountPath: artifactsDir},
		{Name: stepLinksVolumeName(i), MountPath: crds.PathSteps, ReadOnly: true},
		{Name: stepLinksVolumeName(i), MountPath: stepLinksDir},
	}, run...)
	if b.Spec.Steps[i].Script != "" {
		mounts = append(mounts,
			corev1.VolumeMount{Name: scriptVolumeName(i), MountPath: crds.PathScripts, ReadOnly: true},
			corev1.VolumeMount{Name: scriptVolumeName(i), MountPath: writableScriptDir})
	}
	if i == 0 && b.waitsForReadyAnnotation() {
		mounts = append(mounts, corev1.VolumeMount{Name: downwardAPIVolume, MountPath: downwardAPIDir, ReadOnly: true})
	}
	return mounts
}

// sidecarScriptsVolume holds sidecar scripts. Steps do not share it, as their user may differ.
const sidecarScriptsVolume = layout.VolumePrefix + "sidecar-scripts"

func (b podBuilder) internalVolumes() []corev1.Volume {
	bin := EmptyDir(layout.BinVolume)
	if b.ImageVolume {
		bin.VolumeSource = corev1.VolumeSource{Image: &corev1.ImageVolumeSource{
			Reference:  b.Config.EntrypointImage,
			PullPolicy: b.Config.EntrypointPullPolicy,
		}}
	}
	volumes := []corev1.Volume{bin}
	for _, name := range []string{"workspace", "home", "results", "artifacts"} {
		volumes = append(volumes, EmptyDir(layout.VolumePrefix+name))
	}
	for i := range b.Spec.Steps {
		volumes = append(volumes, EmptyDir(stepRunVolumeName(i)), EmptyDir(stepLinksVolumeName(i)))
		if b.Spec.Steps[i].Script != "" {
			volumes = append(volumes, EmptyDir(scriptVolumeName(i)))
		}
	}
	if b.waitsForReadyAnnotation() {
		volumes = append(volumes, AnnotationVolume(downwardAPIVolume, readyAnnotationFile, crds.AnnotationReady))
	}
	if slices.ContainsFunc(b.Spec.Sidecars, func(s crds.Sidecar) bool { return s.Script != "" }) {
		volumes = append(volumes, EmptyDir(sidecarScriptsVolume))
	}
	return volumes
}

// EmptyDir returns a volume on the node's disk, without a size limit.
func EmptyDir(name string) corev1.Volume {
	return corev1.Volume{Name: name, EmptyDir: &corev1.EmptyDirVolumeSource{}}
}

func findDuplicateVolumeName(volumes []corev1.Volume) string {
	seen := map[string]bool{}
	for _, volume := range volumes {
		if seen[volume.Name] {
			return volume.Name
		}
		seen[volume.Name] = true
	}
	return ""
}

// appendMissingMounts appends each extra mount, unless one of mounts already has its path.
func appendMissingMounts(mounts, extra []corev1.VolumeMount) []corev1.VolumeMount {
	taken := map[string]bool{}
	for _, mount := range mounts {
		taken[validation.InContainer(mount.MountPath)] = true
	}
	all := slices.Clip(mounts)
	for _, mount := range extra {
		if !taken[validation.InContainer(mount.MountPath)] {
			all = append(all, mount)
		}
	}
	return all
}

func isBelowWorkspaceDir(dir string) bool { return IsSubdirectory(dir, crds.PathWorkspaces) }

// IsSubdirectory reports whether dir is below parent, which must be a clean path. A directory is not its own subdirectory.
func IsSubdirectory(dir, parent string) bool { return strings.HasPrefix(path.Clean(dir), parent+"/") }

// DownwardAPIFiles returns the files that a volume gets from the downward API.
func DownwardAPIFiles(volume corev1.Volume) []corev1.DownwardAPIVolumeFile {
	if volume.DownwardAPI != nil {
		return volume.DownwardAPI.Items
	}
	var files []corev1.DownwardAPIVolumeFile
	if volume.Projected != nil {
		for _, source := range volume.Projected.Sources {
			if source.DownwardAPI != nil {
				files = append(files, source.DownwardAPI.Items...)
			}
		}
	}
	return files
}

// HoldsSecrets reports whether a volume has a Secret, a token or a private key.
func HoldsSecrets(v corev1.Volume) bool {
	if v.CSI != nil { // the drivers of the Secrets Store and of OpenShift's shared Secrets
		return v.CSI.Driver == "secrets-store.csi.k8s.io" || v.CSI.VolumeAttributes["sharedSecret"] != ""
	}
	return v.Secret != nil || v.Projected != nil && slices.ContainsFunc(v.Projected.Sources, ProjectsSecret)
}

// ProjectsSecret is like HoldsSecrets, for one source of a projected volume.
func ProjectsSecret(source corev1.VolumeProjection) bool {
	return source.Secret != nil || source.ServiceAccountToken != nil || source.PodCertificate != nil
}
