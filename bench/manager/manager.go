// Package manager runs a pod controller on a controller-runtime cache, which is either the stock cache or crcache.
package manager

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"millrace/crcache"
)

// A Controller reads a pod from its cache once for each of the pod's events. It has no work queue, which would merge
// a different number of events for each cache.
type Controller struct {
	cache   cache.Cache
	stop    func() error
	calls   atomic.Int64
	version atomic.Value // the resourceVersion of the latest event
	err     atomic.Pointer[error]
}

// Start starts a controller and waits until it has handled the initial list. A nil config selects the stock cache.
func Start(ctx context.Context, url string, config *crcache.Config) (*Controller, error) {
	create := cache.New
	if config != nil {
		create = config.For(&corev1.Pod{})
	}
	mapper := meta.NewDefaultRESTMapper(nil)
	mapper.Add(corev1.SchemeGroupVersion.WithKind("Pod"), meta.RESTScopeNamespace)
	pods, err := create(&rest.Config{Host: url, TLSClientConfig: rest.TLSClientConfig{Insecure: true}}, cache.Options{Mapper: mapper})
	if err != nil {
		return nil, err
	}
	informer, err := pods.GetInformer(ctx, &corev1.Pod{})
	if err != nil {
		return nil, err
	}
	c := &Controller{cache: pods}
	handler, err := informer.AddEventHandler(toolscache.ResourceEventHandlerFuncs{
		AddFunc:    func(o any) { c.handle(ctx, o) },
		UpdateFunc: func(_, o any) { c.handle(ctx, o) },
	})
	if err != nil {
		return nil, err
	}
	running, cancel := context.WithCancel(ctx)
	done := make(chan error, 1)
	go func() { done <- pods.Start(running) }()
	c.stop = sync.OnceValue(func() error {
		cancel()
		return <-done
	})
	if !toolscache.WaitFor(ctx, "", handler.HasSyncedChecker()) {
		return nil, errors.Join(errors.New("the cache did not sync"), c.Stop())
	}
	return c, nil
}

func (c *Controller) handle(ctx context.Context, o any) {
	pod, _ := o.(*corev1.Pod)
	if _, err := c.Get(ctx, client.ObjectKeyFromObject(pod)); err != nil {
		c.err.Store(&err)
	}
	c.calls.Add(1)
	c.version.Store(pod.ResourceVersion)
}

// Get reads one pod.
func (c *Controller) Get(ctx context.Context, key types.NamespacedName) (*corev1.Pod, error) {
	var pod corev1.Pod
	if err := c.cache.Get(ctx, key, &pod); err != nil || pod.Name != key.Name || len(pod.ManagedFields) == 0 {
		return nil, fmt.Errorf("get the whole pod %s: %w", key, err)
	}
	return &pod, nil
}

// List reads the pods that match a selector.
func (c *Controller) List(ctx context.Context, selector labels.Selector) ([]corev1.Pod, error) {
	var list corev1.PodList
	err := c.cache.List(ctx, &list, client.MatchingLabelsSelector{Selector: selector})
	return list.Items, err
}

// Calls returns the number of event handler calls.
func (c *Controller) Calls() int64 { return c.calls.Load() }

// Reached waits until the latest event has the given resourceVersion.
func (c *Controller) Reached(ctx context.Context, version string) error {
	for c.version.Load() != version {
		select {
		case <-ctx.Done():
			return fmt.Errorf("wait for resourceVersion %s: %w", version, ctx.Err())
		case <-time.After(100 * time.Millisecond):
		}
	}
	return nil
}

// Stop stops the cache. It returns an error if any of the handler's reads has failed.
func (c *Controller) Stop() error {
	if failed := c.err.Load(); failed != nil {
		return errors.Join(*failed, c.stop())
	}
	return c.stop()
}
