package main

import (
	"context"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func (c *Controller) register(ctx context.Context, pod *corev1.Pod) (_ *corev1.Pod, err error) {
	if !slices.Contains(pod.Finalizers, Finalizer) {
		pod = pod.DeepCopy()
		pod.Finalizers = slices.Insert(pod.Finalizers, 0, Finalizer)
		pod, err = c.Client.Pods(pod.Namespace).Update(ctx, pod, metav1.UpdateOptions{})
	}
	if err == nil {
		err = c.Directory.Register(ctx, Key(pod))
	}
	return pod, err
}

func (c *Controller) unregister(ctx context.Context, pod *corev1.Pod) (err error) {
	if i := slices.Index(pod.Finalizers, Finalizer); i >= 0 {
		pod = pod.DeepCopy()
		pod.Finalizers = slices.Delete(pod.Finalizers, i, i+1)
		if err = c.Directory.Unregister(ctx, Key(pod)); err == nil {
			_, err = c.Client.Pods(pod.Namespace).Update(ctx, pod, metav1.UpdateOptions{})
		}
	}
	return err
}
