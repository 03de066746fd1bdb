package taskrun

import (
	"context"
	"errors"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
)

// The first step waits for the tekton.dev/ready annotation, which it reads
// through the downward API. Only the created pod shows whether admission
// injected a sidecar. If there is none to wait for, the annotation is set right
// after the create, normally before the kubelet mounts the volume.

const (
	readyValue     = "READY"
	downwardVolume = volumePrefix + "downward"
	downwardDir    = "/tekton/downward"
	readyFile      = "ready"
)

// ReadyMarker is an optional extension of Client. With a Client that lacks it,
// sidecars are native and steps do not wait for injected ones.
type ReadyMarker interface {
	// MarkPodReady sets the tekton.dev/ready annotation if the pod still has that UID.
	MarkPodReady(ctx context.Context, key types.NamespacedName, uid types.UID) (resourceVersion string, err error)
}

// awaitsReady reports whether the pod is created without the annotation.
func (b blueprint) awaitsReady() bool {
	c := b.config
	return !c.noReadyMarker && !c.SkipSidecarReadiness && (!c.NoInjectedSidecars || len(b.spec.Sidecars) > 0)
}

func readyVolume() corev1.Volume {
	return corev1.Volume{Name: downwardVolume, VolumeSource: corev1.VolumeSource{DownwardAPI: &corev1.DownwardAPIVolumeSource{
		Items: []corev1.DownwardAPIVolumeFile{{
			Path:     readyFile,
			FieldRef: &corev1.ObjectFieldSelector{FieldPath: "metadata.annotations['" + annotationReady + "']"},
		}},
	}}}
}

func markedReady(pod *corev1.Pod) bool { return pod.Annotations[annotationReady] != "" }

// needsReadyMark reports whether the steps wait only for the annotation: every
// sidecar, declared or injected, is ready or has finished.
func needsReadyMark(pod *corev1.Pod) bool {
	if markedReady(pod) {
		return false
	}
	for _, c := range pod.Spec.Containers {
		status, _ := statusOf(pod.Status.ContainerStatuses, c.Name)
		if !isStep(c.Name) && c.Name != collectorName && !status.Ready && status.State.Terminated == nil {
			return false
		}
	}
	// The kubelet starts native sidecars before the steps, but ignores their readiness.
	for _, c := range pod.Spec.InitContainers {
		status, _ := statusOf(pod.Status.InitContainerStatuses, c.Name)
		finished := lastEnd(status) != nil && lastEnd(status).ExitCode == 0
		if goesOn(c) && c.ReadinessProbe != nil && !status.Ready && !finished {
			return false
		}
	}
	return true
}

func (r *Reconciler) markReady(ctx context.Context, key types.NamespacedName, a MarkPodReady) error {
	marker, ok := r.parts.Client.(ReadyMarker)
	if !ok {
		return errors.New("the pod waits for the ready annotation: implement ReadyMarker in the Client")
	}
	version, err := marker.MarkPodReady(ctx, types.NamespacedName{Namespace: key.Namespace, Name: a.Name}, a.UID)
	r.parts.Gate.Wrote(key, r.parts.Caches.Pods, version)
	return err
}
