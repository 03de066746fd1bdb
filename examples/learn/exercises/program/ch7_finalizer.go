package main

import (
	"context"
	"encoding/json"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
)

// register adds the finalizer before it adds the pod to c.Directory. In the other order, a pod deleted in between would stay in c.Directory.
func (c *Controller) register(ctx context.Context, pod *corev1.Pod) (*corev1.Pod, error) {
	if !slices.Contains(pod.Finalizers, Finalizer) {
		var err error
		if pod, err = c.setFinalizers(ctx, pod, append(slices.Clone(pod.Finalizers), Finalizer)); err != nil {
			return nil, err
		}
	}
	return pod, c.Directory.Register(ctx, Key(pod))
}

// unregister removes the pod from c.Directory and then removes the finalizer.
func (c *Controller) unregister(ctx context.Context, pod *corev1.Pod) error {
	if !slices.Contains(pod.Finalizers, Finalizer) {
		return nil
	}
	if err := c.Directory.Unregister(ctx, Key(pod)); err != nil {
		return err
	}
	others := slices.DeleteFunc(slices.Clone(pod.Finalizers), func(name string) bool { return name == Finalizer })
	_, err := c.setFinalizers(ctx, pod, others)
	return err
}

// setFinalizers replaces all of the pod's finalizers. The patch includes the resourceVersion, so it fails with 409 Conflict if the pod has changed.
func (c *Controller) setFinalizers(ctx context.Context, pod *corev1.Pod, finalizers []string) (*corev1.Pod, error) {
	patch, err := json.Marshal(map[string]any{"metadata": map[string]any{"resourceVersion": pod.ResourceVersion, "finalizers": finalizers}})
	if err != nil {
		return nil, err
	}
	return c.Client.Pods(pod.Namespace).Patch(ctx, pod.Name, types.MergePatchType, patch, metav1.PatchOptions{})
}
