package taskrun

import (
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
)

// Each step has volumes that no other container can write. Its run volume
// holds its post file, exit code and results. Its steps volume holds its
// own copy of the links in /tekton/steps, which saves an init container. A script
// has a volume to itself, because /tekton/scripts must hold only scripts.

// linksDir is where the entrypoint writes what the step sees in /tekton/steps.
const linksDir = "/tekton/links"

// scriptSourceDir is where the entrypoint writes what the step sees in /tekton/scripts.
const scriptSourceDir = "/tekton/script-source"

func scriptVolume(step int) string { return volumePrefix + "script-" + strconv.Itoa(step) }
func runVolume(step int) string    { return volumePrefix + "run-" + strconv.Itoa(step) }
func stepsVolume(step int) string  { return volumePrefix + "steps-" + strconv.Itoa(step) }
func runDirOf(step int) string     { return runDir + "/" + strconv.Itoa(step) }

// runMounts mounts the run volumes of all steps read-only.
func (b blueprint) runMounts() []corev1.VolumeMount {
	mounts := make([]corev1.VolumeMount, len(b.spec.Steps))
	for i := range mounts {
		mounts[i] = corev1.VolumeMount{Name: runVolume(i), MountPath: runDirOf(i), ReadOnly: true}
	}
	return mounts
}

// internalMounts returns the mounts that the controller adds to step i.
func (b blueprint) internalMounts(i int) []corev1.VolumeMount {
	run := b.runMounts()
	run[i].ReadOnly = false
	mounts := append([]corev1.VolumeMount{
		{Name: binVolume, MountPath: binDir, ReadOnly: true},
		{Name: volumePrefix + "workspace", MountPath: workspaceDir},
		{Name: volumePrefix + "home", MountPath: homeDir},
		{Name: volumePrefix + "results", MountPath: resultsDir},
		{Name: stepsVolume(i), MountPath: stepsDir, ReadOnly: true},
		{Name: stepsVolume(i), MountPath: linksDir},
	}, run...)
	if b.spec.Steps[i].Script != "" {
		mounts = append(mounts,
			corev1.VolumeMount{Name: scriptVolume(i), MountPath: scriptsDir, ReadOnly: true},
			corev1.VolumeMount{Name: scriptVolume(i), MountPath: scriptSourceDir})
	}
	if i == 0 && b.awaitsReady() {
		mounts = append(mounts, corev1.VolumeMount{Name: downwardVolume, MountPath: downwardDir, ReadOnly: true})
	}
	return mounts
}

// stepList is the value of the entrypoint's -steps flag.
func (b blueprint) stepList() string {
	names := make([]string, len(b.spec.Steps))
	for i, step := range b.spec.Steps {
		names[i] = containerName(step, i)
	}
	return strings.Join(names, ",")
}
