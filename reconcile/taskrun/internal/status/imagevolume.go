package status

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"millrace/reconcile/taskrun/internal/layout"
)

// UsesImageVolume reports whether the pod mounts the entrypoint as an image volume.
func UsesImageVolume(pod *corev1.Pod) bool {
	for _, volume := range pod.Spec.Volumes {
		if volume.Name == layout.BinVolume {
			return volume.Image != nil
		}
	}
	return false
}

// ImageVolumeFailure returns why the entrypoint's image volume prevents the pod from starting, or
// "". A runtime without image volumes fails to create the container, or starts it without the
// mount. A kubelet without the feature reports it only in an event.
func ImageVolumeFailure(pod *corev1.Pod, warningEvent, entrypointImage string) string {
	switch {
	case PodStarted(pod):
		return ""
	case lostImageVolume(pod):
		return "admission removed the image source of volume " + layout.BinVolume
	case !UsesImageVolume(pod):
		return ""
	case strings.Contains(warningEvent, `"`+layout.BinVolume+`" err=no volume plugin matched`):
		return warningEvent
	}
	for _, w := range waitingContainers(pod) {
		if w.reason == waitCreateError || w.reason == waitRunError {
			return w.reason + ": " + w.message
		}
		if w.isPullError() && w.image != entrypointImage && strings.Contains(w.message, entrypointImage) {
			return w.reason + ": " + w.message
		}
	}
	for _, status := range slices.Concat(stepStatuses(pod), sidecarStatuses(pod)) {
		if t := lastTermination(status); t != nil && !hasRun(t) && strings.Contains(t.Message, layout.Entrypoint) {
			return t.Reason + ": " + t.Message
		}
	}
	return ""
}

// lostImageVolume reports whether the entrypoint's volume is an emptyDir that no init
// container fills. The API server defaults a volume without a source to emptyDir.
func lostImageVolume(pod *corev1.Pod) bool {
	fills := func(c corev1.Container) bool {
		return slices.ContainsFunc(c.VolumeMounts, func(m corev1.VolumeMount) bool { return m.Name == layout.BinVolume && !m.ReadOnly })
	}
	return !slices.ContainsFunc(pod.Spec.InitContainers, fills) &&
		slices.ContainsFunc(pod.Spec.Volumes, func(v corev1.Volume) bool { return v.Name == layout.BinVolume && v.EmptyDir != nil })
}
