package pod

import (
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/crds/validation"
	"millrace/reconcile/taskrun/internal/layout"
)

// runDirs provides the directories /tekton/run/N. Step N keeps its completion file, exit code and results there,
// and the other containers may only read them.
//
// With a volume for each directory, the mounts grow with the square of the steps. Most pods therefore have one shared
// volume. A step mounts all directories read-only, and its own directory on top of that.
type runDirs struct {
	steps  int
	shared bool
}

const (
	// minStepsToShare is the number of steps from which the shared volume saves enough mounts to be worth two subPaths per step.
	minStepsToShare = 4

	sharedRunVolume = layout.VolumePrefix + "run"
	runVolumePrefix = sharedRunVolume + "-"
	// sharedRunRoot is the subPath that holds the directories. No container mounts the whole volume, because Kata Containers
	// keeps a whole emptyDir in its virtual machine and a subPath on the host, so the two would show different files.
	sharedRunRoot = "dirs"
)

// newRunDirs chooses the volumes. A pod that asks for a RuntimeClass gets separate ones, because Kata Containers does not
// support subPath. So does a task that depends on Tekton's layout.
func newRunDirs(spec *crds.TaskSpec, inputs resolvedPodInputs) runDirs {
	steps := len(spec.Steps)
	return runDirs{steps, steps >= minStepsToShare && inputs.template.RuntimeClassName == nil && !usesRunLayout(spec, inputs.steps)}
}

// usesRunLayout reports whether a task names /tekton/run or one of its volumes. Such a task may create files or
// mount points there, which the shared volume's read-only mount would prevent.
func usesRunLayout(spec *crds.TaskSpec, steps []mergedStep) bool {
	text := string(encodeJSON(spec))
	return strings.Contains(text, crds.PathRun) || strings.Contains(text, runVolumePrefix) || slices.ContainsFunc(steps, func(step mergedStep) bool {
		return slices.ContainsFunc(step.container.VolumeMounts, func(m corev1.VolumeMount) bool {
			return strings.HasPrefix(validation.InContainer(m.MountPath)+"/", crds.PathRun+"/")
		})
	})
}

func stepRunDir(step int) string { return crds.PathRun + "/" + strconv.Itoa(step) }

func (d runDirs) paths() []string {
	paths := make([]string, d.steps)
	for i := range paths {
		paths[i] = stepRunDir(i)
	}
	return paths
}

func (d runDirs) volumes() []corev1.Volume {
	if d.shared {
		return []corev1.Volume{emptyDir(sharedRunVolume)}
	}
	volumes := make([]corev1.Volume, d.steps)
	for i := range volumes {
		volumes[i] = emptyDir(d.mount(i).Name)
	}
	return volumes
}

// mount returns a read-only mount of one step's directory.
func (d runDirs) mount(step int) corev1.VolumeMount {
	if d.shared {
		return corev1.VolumeMount{Name: sharedRunVolume, SubPath: sharedRunRoot + "/" + strconv.Itoa(step), MountPath: stepRunDir(step), ReadOnly: true}
	}
	return corev1.VolumeMount{Name: runVolumePrefix + strconv.Itoa(step), MountPath: stepRunDir(step), ReadOnly: true}
}

// allMounts returns read-only mounts that show all directories.
func (d runDirs) allMounts() []corev1.VolumeMount {
	if d.shared {
		return []corev1.VolumeMount{{Name: sharedRunVolume, SubPath: sharedRunRoot, MountPath: crds.PathRun, ReadOnly: true}}
	}
	mounts := make([]corev1.VolumeMount, d.steps)
	for i := range mounts {
		mounts[i] = d.mount(i)
	}
	return mounts
}

// stepMounts is like allMounts, but the step can write to its own directory.
func (d runDirs) stepMounts(step int) []corev1.VolumeMount {
	mounts, own := d.allMounts(), d.mount(step)
	own.ReadOnly = false
	if d.shared {
		return append(mounts, own)
	}
	mounts[step] = own
	return mounts
}
