// Package ch1 replaces polling with a list and a watch.
package ch1

import (
	"context"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/apimachinery/pkg/watch"
	typedv1 "k8s.io/client-go/kubernetes/typed/core/v1"
)

// Poll downloads every pod at every tick.
func Poll(ctx context.Context, pods typedv1.PodInterface, ticks <-chan time.Time, handle func([]corev1.Pod)) error {
	for range ticks {
		list, err := pods.List(ctx, metav1.ListOptions{})
		if err != nil {
			return err
		}
		handle(list.Items)
	}
	return nil
}

// Watch reports every pod and then every change, and starts over after an error.
func Watch(ctx context.Context, pods typedv1.PodInterface, handle func(watch.EventType, *corev1.Pod)) {
	wait.UntilWithContext(ctx, func(ctx context.Context) { _ = listAndWatch(ctx, pods, handle) }, 100*time.Millisecond)
}

func listAndWatch(ctx context.Context, pods typedv1.PodInterface, handle func(watch.EventType, *corev1.Pod)) error {
	list, err := pods.List(ctx, metav1.ListOptions{})
	if err != nil {
		return err
	}
	for _, pod := range list.Items {
		handle(watch.Added, &pod)
	}
	version := list.ResourceVersion
	for { // A watch can close at any time. The next one resumes from version.
		w, err := pods.Watch(ctx, metav1.ListOptions{ResourceVersion: version})
		if err != nil {
			return err
		}
		for event := range w.ResultChan() {
			pod, ok := event.Object.(*corev1.Pod)
			if !ok { // an ERROR event, such as 410 Gone
				w.Stop()
				return apierrors.FromObject(event.Object)
			}
			handle(event.Type, pod)
			version = pod.ResourceVersion
		}
	}
}
