package main

import (
	"context"

	corev1 "k8s.io/api/core/v1"
)

// Read controller.go first. It calls the functions of chapters 6 to 9. For the client's methods, run:
//
//	go doc k8s.io/client-go/kubernetes/typed/core/v1 ConfigMapInterface

// Run runs the informers c.Pods and c.ConfigMaps. When both have synced, it runs two workers, which pass the keys in
// c.Queue to c.Reconcile. It returns when ctx is done.
func (c *Controller) Run(ctx context.Context) {
}

// enqueueOwner is an informer handler for ConfigMaps. Either old or current may be nil. If a pod controls either of them, add that
// pod's key to c.Queue.
func (c *Controller) enqueueOwner(old, current Object) {
}

// syncBadge makes sure that pod has exactly one badge: a ConfigMap in the pod's namespace whose Data[TextKey] is text.
//
//   - You choose the badge's name. Give the badge an owner reference that names the pod as its controller.
//   - Read from c.ConfigMaps.Cache, which holds *corev1.ConfigMap values, and write with c.Client.
//   - Write only if something must change, and return any error, even AlreadyExists, so that the pod is retried.
//   - Keep the labels and other metadata that users add to the badge.
//   - If a ConfigMap with the badge's name exists and the pod does not control it, leave it alone and return an error.
func (c *Controller) syncBadge(ctx context.Context, pod *corev1.Pod, text string) error {
	return nil
}
