package taskrun

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/reconcile/taskrun/internal/pod"
)

// A podAdmitter is an optional extension of Client that returns a pod as admission would change it, without storing it.
type podAdmitter interface {
	admitPod(ctx context.Context, built *corev1.Pod) (*corev1.Pod, error)
}

func (c *APIClient) admitPod(ctx context.Context, built *corev1.Pod) (*corev1.Pod, error) {
	admitted := &corev1.Pod{}
	request := c.coreClient.Post().MaxRetries(0).Namespace(built.Namespace).Resource("pods").Param("dryRun", metav1.DryRunAll)
	return admitted, request.Body(built).Do(ctx).Into(admitted)
}

// keepCPUBesideInjectedSidecar restores a pod's lowered CPU requests if admission would inject a sidecar, which could
// otherwise starve the steps.
func keepCPUBesideInjectedSidecar(ctx context.Context, client Client, built *corev1.Pod) (*corev1.Pod, error) {
	admitter, ok := client.(podAdmitter)
	if !ok || built.Annotations[crds.AnnotationFullCPU] == "" {
		return built, nil
	}
	admitted, err := admitter.admitPod(ctx, built)
	if err != nil || countConcurrentContainers(admitted) == countConcurrentContainers(built) {
		return built, err
	}
	return pod.WithFullCPU(built), nil
}

// countConcurrentContainers counts a pod's containers and native sidecars.
func countConcurrentContainers(p *corev1.Pod) int {
	count := len(p.Spec.Containers)
	for _, c := range p.Spec.InitContainers {
		if c.RestartPolicy != nil {
			count++
		}
	}
	return count
}
