package layout

import (
	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
)

// Annotations of prestarted pods.
const (
	// AnnotationPodHash is the hash of a waiting pod as the controller built it.
	AnnotationPodHash = "millrace.dev/pod-hash"
	// AnnotationLateValues releases the steps of an adopted pod, and holds the arguments and
	// environment values that differ from its spec.
	AnnotationLateValues = "millrace.dev/late-values"
)

// IsWaiting reports whether the pod was prestarted and no TaskRun has adopted it. The waiting label
// alone does not show that, because a pod inherits its run's labels.
func IsWaiting(pod *corev1.Pod) bool {
	return pod.Labels[crds.LabelWaiting] == "true" && pod.Labels[LabelTaskRunUID] == ""
}

// WasAdopted reports whether a TaskRun's pod was prestarted.
func WasAdopted(pod *corev1.Pod) bool { return pod.Annotations[AnnotationLateValues] != "" }
