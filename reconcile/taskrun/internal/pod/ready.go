package pod

import (
	corev1 "k8s.io/api/core/v1"

	"millrace/reconcile/taskrun/internal/layout"
)

// The first step waits for the tekton.dev/ready annotation, which it reads
// through the downward API. Only the created pod shows whether admission
// injected a sidecar. If there is none to wait for, the annotation is set right
// after the create, normally before the kubelet mounts the volume.

const (
	downwardVolume = layout.VolumePrefix + "downward"
	downwardDir    = "/tekton/downward"
	readyFile      = "ready"
)

// awaitsReady reports whether the pod is created without the annotation.
func (b builder) awaitsReady() bool {
	c := b.Config
	return !c.NoReadyMarker && !c.SkipSidecarReadiness && (!c.NoInjectedSidecars || len(b.Spec.Sidecars) > 0)
}

func readyVolume() corev1.Volume {
	return corev1.Volume{Name: downwardVolume, VolumeSource: corev1.VolumeSource{DownwardAPI: &corev1.DownwardAPIVolumeSource{
		Items: []corev1.DownwardAPIVolumeFile{{
			Path:     readyFile,
			FieldRef: &corev1.ObjectFieldSelector{FieldPath: "metadata.annotations['" + layout.AnnotationReady + "']"},
		}},
	}}}
}
