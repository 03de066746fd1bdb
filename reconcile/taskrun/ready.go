package taskrun

import (
	"context"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/reconcile/taskrun/internal/layout"
	"millrace/reconcile/taskrun/internal/status"
)

// submitPod creates the pod. The ready annotation lets the first step start. A pod without sidecars is created with it, which saves a later patch.
// If a webhook injects a sidecar, the admission policy crds.PolicySidecars rejects that pod, and submitPod retries without the annotation.
// Setting the annotation in a mutating webhook would make the API server call the other webhooks twice.
func submitPod(ctx context.Context, parts *Parts, pod *corev1.Pod) (*corev1.Pod, error) {
	first := pod
	if installed := parts.SidecarPolicyInstalled; installed != nil && status.NeedsReadyAnnotation(pod) && !hasSidecar(pod) && installed() {
		first = pod.DeepCopy()
		first.Annotations[crds.AnnotationReady], first.Annotations[crds.AnnotationNoSidecars] = crds.ReadyValue, "true"
	}
	created, err := parts.Client.CreatePod(ctx, first)
	if err == nil || !strings.Contains(err.Error(), "ValidatingAdmissionPolicy '"+crds.PolicySidecars+"'") {
		return created, err
	}
	pod = pod.DeepCopy()
	metav1.SetMetaDataAnnotation(&pod.ObjectMeta, crds.AnnotationNoSidecars, "false")
	return parts.Client.CreatePod(ctx, pod)
}

// hasSidecar reports whether any container but a step may run alongside the steps. The policy in
// manifests/base/policy.yaml makes the same test.
func hasSidecar(pod *corev1.Pod) bool {
	return slices.ContainsFunc(pod.Spec.Containers, func(c corev1.Container) bool { return !layout.IsStep(c.Name) }) ||
		slices.ContainsFunc(pod.Spec.InitContainers, func(c corev1.Container) bool { return c.RestartPolicy != nil })
}
