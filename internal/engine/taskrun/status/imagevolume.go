package status

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/base/kubetext"
	"millrace/internal/formats/layout"
)

// UsesImageVolume reports whether the pod mounts the entrypoint as an image volume.
func UsesImageVolume(pod *corev1.Pod) bool {
	bin, _ := find(pod.Spec.Volumes, func(v corev1.Volume) bool { return v.Name == layout.BinVolume })
	return bin.Image != nil
}

// ImageVolumeFailure returns why the entrypoint's image volume keeps the pod from starting, or "".
// A container runtime without image volumes fails to create the container, or starts it without the
// mount. A kubelet without the feature reports the problem only in an event.
func ImageVolumeFailure(pod *corev1.Pod, warningEvent, entrypointImage string) string {
	switch {
	case PodStarted(pod):
		return ""
	case ImageVolumeWasStripped(pod):
		return "admission removed the image source of volume " + layout.BinVolume
	case !UsesImageVolume(pod):
		return ""
	case kubetext.LacksVolumePlugin(warningEvent, layout.BinVolume):
		return warningEvent
	}
	for _, w := range stuckContainers(pod) {
		pullsEntrypoint := w.isPullError() && w.image != entrypointImage && strings.Contains(w.message, entrypointImage)
		cannotMount := (w.reason == reasonCreateError || w.reason == reasonRunError) && kubetext.BlamesImageVolume(w.message, crds.PathBin)
		if cannotMount || pullsEntrypoint {
			return w.reason + ": " + w.message
		}
	}
	for _, status := range slices.Concat(stepStatuses(pod), sidecarStatuses(pod), InitContainerStatuses(pod)) {
		if t := lastTermination(status); t != nil && !ranBeforeTerminating(t) && strings.Contains(t.Message, layout.Entrypoint) {
			return t.Reason + ": " + t.Message
		}
	}
	return ""
}

// ImageVolumeWasStripped reports whether admission removed the source of the entrypoint's image
// volume. The API server then defaults the volume to an emptyDir, which no init container fills.
func ImageVolumeWasStripped(pod *corev1.Pod) bool {
	fills := func(c corev1.Container) bool {
		return slices.ContainsFunc(c.VolumeMounts, func(m corev1.VolumeMount) bool { return m.Name == layout.BinVolume && !m.ReadOnly })
	}
	return !slices.ContainsFunc(pod.Spec.InitContainers, fills) &&
		slices.ContainsFunc(pod.Spec.Volumes, func(v corev1.Volume) bool { return v.Name == layout.BinVolume && v.EmptyDir != nil })
}
