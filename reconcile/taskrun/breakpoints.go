package taskrun

import (
	"slices"
	"strconv"

	corev1 "k8s.io/api/core/v1"
)

const (
	debugDir    = "/tekton/debug"
	debugVolume = volumePrefix + "debug-"
)

// addBreakpoints gives each step of a debugged run a volume for its debug scripts.
// Validation ensures that any breakpoints include onFailure.
func (b blueprint) addBreakpoints(pod *corev1.PodSpec) {
	debug := b.run.Spec.Debug
	if debug == nil || debug.Breakpoints == nil {
		return
	}
	for i, step := range b.spec.Steps {
		c, volume := &pod.Containers[i], debugVolume+strconv.Itoa(i)
		pod.Volumes = append(pod.Volumes, emptyDir(volume))
		c.VolumeMounts = append(c.VolumeMounts, corev1.VolumeMount{Name: volume, MountPath: debugDir})
		c.Args = withFlags(c.Args, "-debug_dir", debugDir)
		if slices.Contains(debug.Breakpoints.BeforeSteps, stepName(step, i)) {
			c.Args = withFlags(c.Args, "-debug_before_step")
		}
	}
}
