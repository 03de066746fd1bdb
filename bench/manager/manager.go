// Package manager runs a controller on a controller-runtime cache, which is either the stock cache or crcache.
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
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/rest"
	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"millrace/bench/peer"
	"millrace/bench/server"
	"millrace/crcache"
)

// A Controller reads an object from its cache once for each of the object's events. It has no work queue, which would merge
// a different number of events for each cache.
type Controller struct {
	cache   cache.Cache
	options Options
	stop    func() error
	calls   atomic.Int64
	version atomic.Value // the resourceVersion of the latest event
	err     atomic.Pointer[error]
}

// Options configures a Controller.
type Options struct {
	Config    crcache.Config
	Resource  server.Resource // pods by default
	Transform toolscache.TransformFunc
}

func (o Options) newObject() client.Object {
	object, _ := o.newObjectAndList()
	return object
}

func (o Options) newObjectAndList() (client.Object, client.ObjectList) {
	switch o.Resource {
	case server.ConfigMaps:
		return &corev1.ConfigMap{}, &corev1.ConfigMapList{}
	case server.TaskRuns:
		return &peer.TaskRun{}, &peer.TaskRunList{}
	default:
		return &corev1.Pod{}, &corev1.PodList{}
	}
}

// Start starts a controller on the stock cache or on crcache, and waits until it has handled the initial list.
func Start(ctx context.Context, url string, stock bool, options Options) (*Controller, error) {
	create := options.Config.For(options.newObject())
	if stock {
		create = cache.New
	}
	tekton, scheme := schema.GroupVersion{Group: "tekton.dev", Version: "v1"}, runtime.NewScheme()
	scheme.AddKnownTypes(tekton, &peer.TaskRun{}, &peer.TaskRunList{})
	metav1.AddToGroupVersion(scheme, tekton)
	if err := corev1.AddToScheme(scheme); err != nil {
		return nil, err
	}
	mapper := meta.NewDefaultRESTMapper(nil)
	mapper.Add(corev1.SchemeGroupVersion.WithKind("Pod"), meta.RESTScopeNamespace)
	mapper.Add(corev1.SchemeGroupVersion.WithKind("ConfigMap"), meta.RESTScopeNamespace)
	mapper.Add(tekton.WithKind("TaskRun"), meta.RESTScopeNamespace)
	config := &rest.Config{Host: url, Insecure: true}
	objects, err := create(config, cache.Options{Scheme: scheme, Mapper: mapper, DefaultTransform: options.Transform})
	if err != nil {
		return nil, err
	}
	informer, err := objects.GetInformer(ctx, options.newObject())
	if err != nil {
		return nil, err
	}
	c := &Controller{cache: objects, options: options}
	handler, err := informer.AddEventHandler(toolscache.ResourceEventHandlerFuncs{
		AddFunc:    func(o any) { c.handle(ctx, o) },
		UpdateFunc: func(_, o any) { c.handle(ctx, o) },
	})
	if err != nil {
		return nil, err
	}
	running, cancel := context.WithCancel(ctx)
	done := make(chan error, 1)
	go func() { done <- objects.Start(running) }()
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
	changed, _ := o.(client.Object)
	key, read := client.ObjectKeyFromObject(changed), c.options.newObject()
	if err := c.cache.Get(ctx, key, read); err != nil || read.GetName() != key.Name || len(read.GetManagedFields()) == 0 {
		c.err.Store(new(fmt.Errorf("get the whole object %s: %w", key, err)))
	}
	c.calls.Add(1)
	c.version.Store(changed.GetResourceVersion())
}

// ListAll reads all objects, and returns their number.
func (c *Controller) ListAll(ctx context.Context) (int, error) {
	_, list := c.options.newObjectAndList()
	err := c.cache.List(ctx, list)
	return meta.LenList(list), err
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
