package main

import (
	"context"

	corev1 "k8s.io/api/core/v1"
)

// Every entry in c.Directory must be removed again, even if the controller is down when its pod is deleted. Finalizer
// makes that possible. Other controllers add their own finalizers at any time, and those must stay.

// register is called for a pod that wants a badge. It adds Finalizer to the pod, and the pod's Key to c.Directory.
// It returns the newest version of the pod that it has seen, so that later writes do not conflict.
func (c *Controller) register(ctx context.Context, pod *corev1.Pod) (*corev1.Pod, error) {
	return pod, nil
}

// unregister is called for a pod that is being deleted or has no BadgeAnnotation. If the pod has Finalizer, unregister removes the pod's Key
// from c.Directory, and removes Finalizer from the pod. The pod's badge stays until the pod is gone.
func (c *Controller) unregister(ctx context.Context, pod *corev1.Pod) error {
	return nil
}
