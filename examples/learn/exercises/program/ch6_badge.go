package main

import (
	"context"
	"fmt"
	"sync"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Run runs both informers and two workers until ctx is done.
func (c *Controller) Run(ctx context.Context) {
	var informers sync.WaitGroup
	defer informers.Wait()
	informers.Go(func() { c.Pods.Run(ctx) })
	informers.Go(func() { c.ConfigMaps.Run(ctx) })
	// Wait for both caches to sync. Until then, an object that is missing from a cache may exist on the API server.
	for _, informer := range []*Informer{c.Pods, c.ConfigMaps} {
		select {
		case <-informer.Synced():
		case <-ctx.Done():
			return
		}
	}
	RunWorkers(ctx, c.Queue, 2, c.Reconcile)
}

// enqueueOwner enqueues the pod that controls a ConfigMap. It checks both old and current, because an update may have changed the owner.
func (c *Controller) enqueueOwner(old, current Object) {
	for _, child := range []Object{old, current} {
		if child == nil {
			continue
		}
		if owner := metav1.GetControllerOf(child); owner != nil && owner.APIVersion == "v1" && owner.Kind == "Pod" {
			c.Queue.Add(child.GetNamespace() + "/" + owner.Name)
		}
	}
}

// syncBadge creates or updates the pod's badge.
func (c *Controller) syncBadge(ctx context.Context, pod *corev1.Pod, text string) error {
	// The name comes from the pod's UID. The API server therefore rejects a second badge for this pod, and a recreated pod gets a new badge.
	name := "badge-" + string(pod.UID)
	api := c.Client.ConfigMaps(pod.Namespace)
	badge, cached := c.ConfigMaps.Cache.Get(pod.Namespace + "/" + name).(*corev1.ConfigMap)
	switch {
	case !cached:
		badge = &corev1.ConfigMap{Name: name, Data: map[string]string{TextKey: text}}
		badge.OwnerReferences = []metav1.OwnerReference{{APIVersion: "v1", Kind: "Pod", Name: pod.Name, UID: pod.UID, Controller: new(true)}}
		_, err := api.Create(ctx, badge, metav1.CreateOptions{})
		return err
	case !metav1.IsControlledBy(badge, pod):
		return fmt.Errorf("ConfigMap %s does not belong to this pod; delete it", name)
	case badge.Data[TextKey] == text:
		return nil
	}
	badge = badge.DeepCopy()
	badge.Data = map[string]string{TextKey: text}
	_, err := api.Update(ctx, badge, metav1.UpdateOptions{})
	return err
}
