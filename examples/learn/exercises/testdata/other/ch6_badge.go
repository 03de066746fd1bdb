package main

import (
	"context"
	"errors"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
)

func (c *Controller) Run(ctx context.Context) {
	for _, informer := range []*Informer{c.ConfigMaps, c.Pods} {
		go informer.Run(ctx)
	}
	for pods, configMaps := c.Pods.Synced(), c.ConfigMaps.Synced(); pods != nil || configMaps != nil; {
		select {
		case <-pods:
			pods = nil
		case <-configMaps:
			configMaps = nil
		case <-ctx.Done():
			return
		}
	}
	RunWorkers(ctx, c.Queue, 2, c.Reconcile)
}

func (c *Controller) enqueueOwner(old, current Object) {
	for _, object := range []Object{current, old} {
		if configMap, ok := object.(*corev1.ConfigMap); ok {
			for _, owner := range configMap.OwnerReferences {
				if owner.Controller != nil && *owner.Controller && owner.APIVersion+"/"+owner.Kind == "v1/Pod" {
					c.Queue.Add(configMap.Namespace + "/" + owner.Name)
				}
			}
		}
	}
}

// syncBadge names the badge after the pod, patches it, and reads it from the server after AlreadyExists.
func (c *Controller) syncBadge(ctx context.Context, pod *corev1.Pod, text string) error {
	api, name := c.Client.ConfigMaps(pod.Namespace), pod.Name+"-badge"
	badge, _ := c.ConfigMaps.Cache.Get(pod.Namespace + "/" + name).(*corev1.ConfigMap)
	if badge == nil {
		owner := metav1.NewControllerRef(pod, corev1.SchemeGroupVersion.WithKind("Pod"))
		_, err := api.Create(ctx, &corev1.ConfigMap{
			ObjectMeta: metav1.ObjectMeta{Name: name, OwnerReferences: []metav1.OwnerReference{*owner}}, Data: map[string]string{TextKey: text},
		}, metav1.CreateOptions{})
		if !apierrors.IsAlreadyExists(err) {
			return err
		}
		if badge, err = api.Get(ctx, name, metav1.GetOptions{}); err != nil {
			return err
		}
	}
	if !metav1.IsControlledBy(badge, pod) {
		return errors.New("the badge's name is taken")
	}
	if badge.Data[TextKey] == text {
		return nil
	}
	patch := fmt.Appendf(nil, `{"metadata":{"resourceVersion":%q},"data":{%q:%q}}`, badge.ResourceVersion, TextKey, text)
	_, err := api.Patch(ctx, name, types.MergePatchType, patch, metav1.PatchOptions{})
	return err
}
