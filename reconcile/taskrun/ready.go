package taskrun

import (
	"context"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
)

// submitPod creates the pod. The webhook marks a pod without sidecars as ready, and
// crds.PolicySidecars rejects the pod if a sidecar is injected after that. submitPod then creates a
// pod that the webhook does not mark.
func submitPod(ctx context.Context, client Client, pod *corev1.Pod) (*corev1.Pod, error) {
	created, err := client.CreatePod(ctx, pod)
	if err == nil || !strings.Contains(err.Error(), "ValidatingAdmissionPolicy '"+crds.PolicySidecars+"'") {
		return created, err
	}
	pod = pod.DeepCopy()
	metav1.SetMetaDataAnnotation(&pod.ObjectMeta, crds.AnnotationNoSidecars, "false")
	return client.CreatePod(ctx, pod)
}
