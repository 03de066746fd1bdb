package pod

import (
	"path"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/crds/validation"
	"millrace/reconcile/taskrun/internal/layout"
)

// Each step has volumes that no other container can write. The run volume holds its post file, exit
// code and results. The steps volume holds its own copy of the /tekton/steps links, which saves an
// init container. A script has a separate volume, because /tekton/scripts must hold only scripts.

// linksDir is the writable mount of the step's read-only /tekton/steps.
const linksDir = "/tekton/links"

// scriptSourceDir is the writable mount of the step's read-only /tekton/scripts.
const scriptSourceDir = "/tekton/script-source"

func scriptVolume(step int) string { return layout.VolumePrefix + "script-" + strconv.Itoa(step) }
func runVolume(step int) string    { return layout.VolumePrefix + "run-" + strconv.Itoa(step) }
func stepsVolume(step int) string  { return layout.VolumePrefix + "steps-" + strconv.Itoa(step) }
func stepRunDir(step int) string   { return crds.PathRun + "/" + strconv.Itoa(step) }

// runMounts mounts the run volumes of all steps read-only.
func (b builder) runMounts() []corev1.VolumeMount {
	mounts := make([]corev1.VolumeMount, len(b.Spec.Steps))
	for i := range mounts {
		mounts[i] = corev1.VolumeMount{Name: runVolume(i), MountPath: stepRunDir(i), ReadOnly: true}
	}
	return mounts
}

// internalMounts returns the mounts that the controller adds to step i.
func (b builder) internalMounts(i int) []corev1.VolumeMount {
	run := b.runMounts()
	run[i].ReadOnly = false
	mounts := append([]corev1.VolumeMount{
		{Name: layout.BinVolume, MountPath: crds.PathBin, ReadOnly: true},
		{Name: layout.VolumePrefix + "workspace", MountPath: crds.PathWorkspaces},
		{Name: layout.VolumePrefix + "home", MountPath: crds.PathHome},
		{Name: layout.VolumePrefix + "results", MountPath: crds.PathResults},
		{Name: stepsVolume(i), MountPath: crds.PathSteps, ReadOnly: true},
		{Name: stepsVolume(i), MountPath: linksDir},
	}, run...)
	if b.Spec.Steps[i].Script != "" {
		mounts = append(mounts,
			corev1.VolumeMount{Name: scriptVolume(i), MountPath: crds.PathScripts, ReadOnly: true},
			corev1.VolumeMount{Name: scriptVolume(i), MountPath: scriptSourceDir})
	}
	if i == 0 && b.awaitsReady() {
		mounts = append(mounts, corev1.VolumeMount{Name: downwardVolume, MountPath: downwardDir, ReadOnly: true})
	}
	return mounts
}

// sidecarScriptsVolume is separate, because a sidecar runs beside the steps, maybe as another user.
const sidecarScriptsVolume = layout.VolumePrefix + "sidecar-scripts"

func (b builder) internalVolumes() []corev1.Volume {
	bin := emptyDir(layout.BinVolume)
	if b.ImageVolume {
		bin.VolumeSource = corev1.VolumeSource{Image: &corev1.ImageVolumeSource{
			Reference:  b.Config.EntrypointImage,
			PullPolicy: b.Config.EntrypointPullPolicy,
		}}
	}
	volumes := []corev1.Volume{bin}
	for _, name := range []string{"workspace", "home", "results"} {
		volumes = append(volumes, emptyDir(layout.VolumePrefix+name))
	}
	for i := range b.Spec.Steps {
		volumes = append(volumes, emptyDir(runVolume(i)), emptyDir(stepsVolume(i)))
		if b.Spec.Steps[i].Script != "" {
			volumes = append(volumes, emptyDir(scriptVolume(i)))
		}
	}
	if b.awaitsReady() {
		volumes = append(volumes, readyVolume())
	}
	if slices.ContainsFunc(b.Spec.Sidecars, func(s crds.Sidecar) bool { return s.Script != "" }) {
		volumes = append(volumes, emptyDir(sidecarScriptsVolume))
	}
	return volumes
}

func emptyDir(name string) corev1.Volume {
	return corev1.Volume{Name: name, VolumeSource: corev1.VolumeSource{EmptyDir: &corev1.EmptyDirVolumeSource{}}}
}

func duplicateVolume(volumes []corev1.Volume) string {
	seen := map[string]bool{}
	for _, volume := range volumes {
		if seen[volume.Name] {
			return volume.Name
		}
		seen[volume.Name] = true
	}
	return ""
}

// withMounts appends the extra mounts whose paths are not in use.
func withMounts(mounts, extra []corev1.VolumeMount) []corev1.VolumeMount {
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
