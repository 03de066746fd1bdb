package layout

import (
	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
)

// IsWaiting reports whether the pod was prestarted and no TaskRun has adopted it. The waiting label
// alone does not show that, because a pod inherits its run's labels.
func IsWaiting(pod *corev1.Pod) bool {
	return pod.Labels[crds.LabelWaiting] == "true" && pod.Labels[LabelTaskRunUID] == ""
}

// WasAdopted reports whether a TaskRun's pod was prestarted.
func WasAdopted(pod *corev1.Pod) bool { return pod.Annotations[crds.AnnotationLateValues] != "" }
