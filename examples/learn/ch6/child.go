// Package ch6 creates one ConfigMap per pod, although its caches lag behind the server.
package ch6

import (
	"context"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	typedv1 "k8s.io/client-go/kubernetes/typed/core/v1"

	"millrace/examples/learn/ch2"
	"millrace/examples/learn/ch3"
	"millrace/examples/learn/ch5"
)

// A Controller combines the stages of chapters 2 to 5. Its two switches are this chapter's fixes.
type Controller struct {
	Client    typedv1.CoreV1Interface
	Namespace string
	Logf      func(format string, args ...any)

	DeterministicNames bool
	WaitForSync        bool
}

// Run reconciles pods until ctx is done.
func (c Controller) Run(ctx context.Context) {
	queue := ch5.NewQueue(ctx, func(time.Duration) {})
	pods := ch3.NewInformer(c.Client.RESTClient(), c.Namespace, "pods", func(d ch2.Delta) {
		queue.Add(d.Object.GetName())
	})
	children := ch3.NewInformer(c.Client.RESTClient(), c.Namespace, "configmaps", func(d ch2.Delta) {
		if owner := metav1.GetControllerOf(d.Object); owner != nil {
			queue.Add(owner.Name)
		}
	})
	var wg sync.WaitGroup
	defer wg.Wait()
	wg.Go(func() { pods.Run(ctx) })
	wg.Go(func() { children.Run(ctx) })
	if c.WaitForSync {
		for _, informer := range []*ch3.Informer{pods, children} {
			select {
			case <-informer.FIFO.Synced:
			case <-ctx.Done():
				return
			}
		}
	}
	queue.Work(func(key string) error { return c.reconcile(ctx, pods.Cache, children.Cache, key) })
}

func (c Controller) reconcile(ctx context.Context, pods, children *ch2.Indexer, key string) error {
	pod := pods.Get(key)
	if pod == nil {
		c.Logf("reconcile: %s was deleted", key)
		return nil
	}
	for _, child := range children.List() {
		if metav1.IsControlledBy(child, pod) {
			c.Logf("reconcile: %s has a child", key)
			return nil
		}
	}
	child := &corev1.ConfigMap{}
	child.OwnerReferences = []metav1.OwnerReference{*metav1.NewControllerRef(pod, corev1.SchemeGroupVersion.WithKind("Pod"))}
	if c.DeterministicNames {
		child.Name = "pod-" + string(pod.GetUID())
	} else {
		child.GenerateName = "pod-"
	}
	_, err := c.Client.ConfigMaps(c.Namespace).Create(ctx, child, metav1.CreateOptions{})
	if apierrors.IsAlreadyExists(err) {
		c.Logf("reconcile: create returns AlreadyExists")
		return nil
	}
	if err == nil {
		c.Logf("reconcile: creates a child")
	}
	return err
}
