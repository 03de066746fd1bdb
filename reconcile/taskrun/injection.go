package taskrun

import (
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Mode says how the entrypoint gets into the pods of runs.
type Mode string

const (
	// ModeAuto mounts the image, and copies where that turns out not to work.
	ModeAuto Mode = "auto"
	// ModeImageVolume mounts the image of the entrypoint (KEP-4639): nothing is
	// copied and no container runs before the steps.
	ModeImageVolume Mode = "image-volume"
	// ModeInitContainer has an init container copy the entrypoint, on any cluster.
	ModeInitContainer Mode = "init-container"
)

// fallbackFor is how long one failure of an image volume counts for all pods.
// Nodes get replaced; a cluster that has learned them is to be used so.
const fallbackFor = 10 * time.Minute

// An injector remembers, in ModeAuto, where image volumes do not work. Without that
// memory each run would find out by itself.
type injector struct {
	mu sync.Mutex
	// until is when to try image volumes again, by namespace. Admission policies apply to
	// one namespace, and a node's failure to metav1.NamespaceAll.
	until map[string]time.Time
}

func (i *injector) mode(configured Mode, namespace string, now time.Time) (mode Mode, mayFallBack bool) {
	if configured == ModeInitContainer || configured == ModeImageVolume {
		return configured, false
	}
	i.mu.Lock()
	defer i.mu.Unlock()
	if now.Before(i.until[namespace]) || now.Before(i.until[metav1.NamespaceAll]) {
		return ModeInitContainer, true
	}
	return ModeImageVolume, true
}

func (i *injector) fallBack(namespace string, now time.Time) {
	i.mu.Lock()
	defer i.mu.Unlock()
	if i.until == nil {
		i.until = map[string]time.Time{}
	}
	maps.DeleteFunc(i.until, func(_ string, until time.Time) bool { return until.Before(now) })
	i.until[namespace] = now.Add(fallbackFor)
}

// usesImageVolume tells by the pod itself, which may be older than this process.
func usesImageVolume(pod *corev1.Pod) bool {
	for _, volume := range pod.Spec.Volumes {
		if volume.Name == binVolume {
			return volume.Image != nil
		}
	}
	return false
}

// imageVolumeTrouble says why the entrypoint's image volume keeps the pod from
// starting; empty if it does not. A runtime that does not know image volumes
// fails to create the container, or starts it without the mount so that there is
// nothing to execute. A kubelet without the feature reports it only in events.
func imageVolumeTrouble(pod *corev1.Pod, events inquiry, c Config) string {
	switch {
	case podBegun(pod):
		return ""
	case lostImageVolume(pod):
		return "admission removed the image source of volume " + binVolume
	case !usesImageVolume(pod):
		return ""
	case events.pod == pod.UID && strings.Contains(events.trouble, `"`+binVolume+`" err=no volume plugin matched`):
		return events.trouble
	}
	for _, h := range holds(pod) {
		if h.reason == waitCreateError || h.reason == waitRunError {
			return h.reason + ": " + h.message
		}
		if h.isPull() && h.image != c.EntrypointImage && strings.Contains(h.message, c.EntrypointImage) {
			return h.reason + ": " + h.message
		}
	}
	for _, status := range slices.Concat(stepStatuses(pod), sidecarStatuses(pod)) {
		if t := lastEnd(status); t != nil && !hasRun(t) && strings.Contains(t.Message, entrypoint) {
			return t.Reason + ": " + t.Message
		}
	}
	return ""
}

// lostImageVolume reports whether the entrypoint's volume is an emptyDir that no init
// container fills. The API server defaults a volume without a source to emptyDir.
func lostImageVolume(pod *corev1.Pod) bool {
	fills := func(c corev1.Container) bool {
		return slices.ContainsFunc(c.VolumeMounts, func(m corev1.VolumeMount) bool { return m.Name == binVolume && !m.ReadOnly })
	}
	return !slices.ContainsFunc(pod.Spec.InitContainers, fills) &&
		slices.ContainsFunc(pod.Spec.Volumes, func(v corev1.Volume) bool { return v.Name == binVolume && v.EmptyDir != nil })
}

// mayRejectImageVolume reports whether the image volume could be why a pod was rejected.
// A policy's message is free text, so only a pod without that volume can confirm it.
func mayRejectImageVolume(err error) bool {
	if isQuotaExceeded(err) || apierrors.HasStatusCause(err, corev1.NamespaceTerminatingCause) ||
		strings.Contains(err.Error(), "error looking up service account") {
		return false
	}
	return apierrors.IsForbidden(err) || apierrors.IsInvalid(err) || apierrors.IsBadRequest(err) ||
		strings.Contains(err.Error(), "denied the request")
}
