// Package peer sets up client-go as the baseline of the benchmarks: an informer with default settings.
//
// The informer does the same work as Millrace's: it has typed objects, a transform that strips the same fields, a namespace
// index, a handler that enqueues keys, and a worker that drains the queue.
package peer

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	coreinformers "k8s.io/client-go/informers/core/v1" //nolint:depguard // The benchmarks compare Millrace with this package.
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/cache"    //nolint:depguard // The benchmarks compare Millrace with this package.
	"k8s.io/client-go/util/workqueue" //nolint:depguard // The benchmarks compare Millrace with this package.

	"millrace/bench/server"
)

// A Chain is a running client-go informer with a workqueue.
type Chain struct {
	Informer cache.SharedIndexInformer

	registration cache.ResourceEventHandlerRegistration
	calls        atomic.Int64
	queue        keyQueue
	cancel       context.CancelFunc
	parts        sync.WaitGroup

	mu      sync.Mutex
	version string        // resourceVersion of the last handled event
	wanted  string        // resourceVersion that Reached is waiting for
	reached chan struct{} // closed when the event with the awaited resourceVersion has been handled
}

// Start starts an informer that watches resource r on the server at url.
func Start(ctx context.Context, url string, r server.Resource) (*Chain, error) {
	c, err := start(ctx, url, r, newQueue())
	if err != nil {
		return nil, err
	}
	c.parts.Go(func() { work(c.queue, func(types.NamespacedName) {}) })
	return c, nil
}

type keyQueue = workqueue.TypedRateLimitingInterface[types.NamespacedName]

func newQueue() keyQueue {
	return workqueue.NewTypedRateLimitingQueue(workqueue.DefaultTypedControllerRateLimiter[types.NamespacedName]())
}

// start starts an informer that adds keys to queue. Unlike Start, it starts no worker to take them out.
func start(ctx context.Context, url string, r server.Resource, queue keyQueue) (*Chain, error) {
	informer, err := newInformer(url, r)
	if err != nil {
		return nil, err
	}
	c := &Chain{
		Informer: informer,
		queue:    queue,
	}
	if err := informer.SetTransform(Transform); err != nil {
		return nil, err
	}
	if c.registration, err = informer.AddEventHandler(c.handler(keyOf(r))); err != nil {
		return nil, err
	}
	ctx, c.cancel = context.WithCancel(ctx)
	c.parts.Go(func() { informer.RunWithContext(ctx) })
	return c, nil
}

func newInformer(url string, r server.Resource) (cache.SharedIndexInformer, error) {
	byNamespace := cache.Indexers{cache.NamespaceIndex: cache.MetaNamespaceIndexFunc}
	if r == server.Pods {
		client, err := Clientset(url)
		if err != nil {
			return nil, err
		}
		ofRuns := func(o *metav1.ListOptions) { o.LabelSelector = "tekton.dev/taskRun" }
		return coreinformers.NewFilteredPodInformer(client, metav1.NamespaceAll, 0, byNamespace, ofRuns), nil
	}
	client, err := RunClient(url)
	if err != nil {
		return nil, err
	}
	lw := cache.NewListWatchFromClient(client, string(r), metav1.NamespaceAll, fields.Everything())
	return cache.NewSharedIndexInformerWithOptions(lw, exampleOf(r), cache.SharedIndexInformerOptions{Indexers: byNamespace}), nil
}

func exampleOf(r server.Resource) runtime.Object {
	if r == server.PipelineRuns {
		return &PipelineRun{}
	}
	return &TaskRun{}
}

// Clientset returns a Kubernetes clientset that uses protobuf.
func Clientset(url string) (*kubernetes.Clientset, error) {
	cfg := &rest.Config{Host: url, QPS: -1}
	cfg.Insecure = strings.HasPrefix(url, "https:") // the benchmark server has a self-signed certificate
	cfg.ContentType = "application/vnd.kubernetes.protobuf"
	cfg.AcceptContentTypes = "application/vnd.kubernetes.protobuf,application/json"
	client, err := kubernetes.NewForConfig(cfg)
	if err != nil {
		return nil, fmt.Errorf("client-go's client: %w", err)
	}
	return client, nil
}

// Transform strips managedFields and the last-applied annotation, as Millrace's default transform does.
func Transform(o any) (any, error) {
	meta, ok := o.(metav1.Object)
	if !ok {
		return o, nil // a DeletedFinalStateUnknown tombstone has no fields to strip
	}
	meta.SetManagedFields(nil)
	delete(meta.GetAnnotations(), corev1.LastAppliedConfigAnnotation)
	return o, nil
}

// handler returns an event handler that enqueues keys and records the latest resourceVersion.
func (c *Chain) handler(key func(metav1.Object) types.NamespacedName) cache.ResourceEventHandler {
	see := func(o any) {
		c.calls.Add(1)
		meta, ok := o.(metav1.Object)
		if !ok {
			return
		}
		c.queue.Add(key(meta))
		c.note(meta.GetResourceVersion())
	}
	return cache.ResourceEventHandlerFuncs{
		AddFunc:    see,
		UpdateFunc: func(_, o any) { see(o) },
		DeleteFunc: see,
	}
}

// keyOf returns the workqueue key function for r: a run's own key, or the key of a pod's TaskRun.
func keyOf(r server.Resource) func(metav1.Object) types.NamespacedName {
	if r != server.Pods {
		return func(o metav1.Object) types.NamespacedName {
			return types.NamespacedName{Namespace: o.GetNamespace(), Name: o.GetName()}
		}
	}
	return func(o metav1.Object) types.NamespacedName {
		owner := metav1.GetControllerOfNoCopy(o)
		if owner == nil || owner.Kind != "TaskRun" {
			return types.NamespacedName{}
		}
		return types.NamespacedName{Namespace: o.GetNamespace(), Name: owner.Name}
	}
}

func (c *Chain) note(version string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.version = version
	if c.reached != nil && version == c.wanted {
		close(c.reached)
		c.reached = nil
	}
}

// work reconciles keys until the queue shuts down.
func work(queue keyQueue, reconcile func(types.NamespacedName)) {
	for {
		key, down := queue.Get()
		if down {
			return
		}
		reconcile(key)
		queue.Forget(key)
		queue.Done(key)
	}
}

// Synced waits until the handler has seen the first list.
func (c *Chain) Synced(ctx context.Context) error {
	select {
	case <-c.registration.HasSyncedChecker().Done():
		return nil
	case <-ctx.Done():
		return fmt.Errorf("wait for client-go's cache to sync: %w", ctx.Err())
	}
}

// Reached waits until the handler receives the event with the given resourceVersion, and so all earlier events.
func (c *Chain) Reached(ctx context.Context, version string) error {
	c.mu.Lock()
	if c.version == version {
		c.mu.Unlock()
		return nil
	}
	reached := make(chan struct{})
	c.wanted, c.reached = version, reached
	c.mu.Unlock()
	select {
	case <-reached:
		return nil
	case <-ctx.Done():
		return fmt.Errorf("wait for client-go to reach resourceVersion %s: %w", version, ctx.Err())
	}
}

// Calls returns the number of event handler calls.
func (c *Chain) Calls() int64 { return c.calls.Load() }

// Len returns the number of objects in the store.
func (c *Chain) Len() int { return len(c.Informer.GetStore().ListKeys()) }

// Stop stops the informer and waits for its goroutines.
func (c *Chain) Stop() error {
	c.cancel()
	c.queue.ShutDown()
	c.parts.Wait()
	return nil
}
