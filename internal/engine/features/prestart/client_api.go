package prestart

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
)

// Client makes the Manager's API calls. It does not retry.
type Client interface {
	CreatePod(ctx context.Context, pod *corev1.Pod, dryRun bool) (*corev1.Pod, error)
	// DeletePod deletes a pod at once. It returns a Conflict if the pod has changed.
	DeletePod(ctx context.Context, pod *corev1.Pod) error
	GetClaim(ctx context.Context, key types.NamespacedName) (*corev1.PersistentVolumeClaim, error)
	ReadInputs(ctx context.Context, admitted *corev1.Pod) (Inputs, error)
}

// APIClient implements Client with REST calls. It never retries, because a retry would block a worker.
type APIClient struct{ Core rest.Interface }

// CreatePod implements Client.
func (c APIClient) CreatePod(ctx context.Context, pod *corev1.Pod, dryRun bool) (*corev1.Pod, error) {
	request := c.Core.Post().MaxRetries(0).Namespace(pod.Namespace).Resource("pods")
	if dryRun {
		request = request.Param("dryRun", metav1.DryRunAll)
	}
	created := &corev1.Pod{}
	return created, request.Body(pod).Do(ctx).Into(created)
}

// DeletePod implements Client. A waiting pod has nothing to shut down, and during a grace period it
// would keep its quota and its room on the node.
func (c APIClient) DeletePod(ctx context.Context, pod *corev1.Pod) error {
	return c.Core.Delete().MaxRetries(0).Namespace(pod.Namespace).Resource("pods").Name(pod.Name).Body(&metav1.DeleteOptions{
		GracePeriodSeconds: new(int64(0)),
		Preconditions:      &metav1.Preconditions{UID: &pod.UID, ResourceVersion: &pod.ResourceVersion},
	}).Do(ctx).Error()
}

// GetClaim implements Client.
func (c APIClient) GetClaim(ctx context.Context, key types.NamespacedName) (*corev1.PersistentVolumeClaim, error) {
	claim := &corev1.PersistentVolumeClaim{}
	return claim, c.Core.Get().MaxRetries(0).Namespace(key.Namespace).Resource("persistentvolumeclaims").Name(key.Name).Do(ctx).Into(claim)
}

// ReadInputs implements Client.
func (c APIClient) ReadInputs(ctx context.Context, admitted *corev1.Pod) (Inputs, error) {
	return ReadInputs(ctx, c.Core, admitted)
}
