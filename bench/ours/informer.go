// Package ours sets up Millrace for the benchmarks: one informer pipeline, wired as in main.go,
// and a worker that drains its queue.
package ours

import (
	"context"
	"fmt"
	"strings"
	"sync/atomic"

	"golang.org/x/sync/errgroup"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"

	"millrace/bench/server"
	"millrace/crds"
	"millrace/fifo"
	"millrace/handler"
	"millrace/indexer"
	"millrace/reflector"
	"millrace/transform"
	"millrace/wire"
	"millrace/workqueue"
)

// A Chain is a running Millrace informer pipeline.
type Chain struct {
	Objects *indexer.Indexer

	source *reflector.Reflector
	calls  atomic.Int64
	queue  *workqueue.Queue[types.NamespacedName]
	cancel context.CancelFunc
	parts  *errgroup.Group
}

// Start starts an informer pipeline that watches resource r on the server at url.
func Start(ctx context.Context, url string, r server.Resource) (*Chain, error) {
	c, err := start(ctx, url, r, newQueue())
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithCancel(ctx)
	stopPipeline := c.cancel
	c.cancel = func() {
		stopPipeline()
		cancel()
	}
	c.parts.Go(func() error {
		work(ctx, c.queue, func(types.NamespacedName) {})
		return nil
	})
	return c, nil
}

func newQueue() *workqueue.Queue[types.NamespacedName] {
	return workqueue.New(workqueue.Config[types.NamespacedName]{Name: "taskrun", Namespace: namespaceOf})
}

// start starts an informer that adds keys to queue. Unlike Start, it starts no worker to take them out.
func start(ctx context.Context, url string, r server.Resource, queue *workqueue.Queue[types.NamespacedName]) (*Chain, error) {
	client, err := Client(url, r)
	if err != nil {
		return nil, err
	}
	c := &Chain{
		Objects: indexer.New(string(r)),
		queue:   queue,
	}
	f := fifo.New(c.Objects, fifo.Config{Transform: transform.Default()})
	cfg := sourceConfig(r)
	cfg.Room = f.Room
	c.source = reflector.New(client, string(r), f, cfg)
	handle := Handler(r, c.queue)

	ctx, c.cancel = context.WithCancel(ctx)
	c.parts, ctx = errgroup.WithContext(ctx)
	c.parts.Go(func() error { return c.source.Run(ctx) })
	c.parts.Go(func() error {
		return c.Objects.Run(ctx, f, func(change indexer.Change) {
			c.calls.Add(1)
			handle(change)
		})
	})
	return c, nil
}

// Handler returns the event handler for r. It enqueues a run's own key, or the key of a pod's TaskRun.
func Handler(r server.Resource, q *workqueue.Queue[types.NamespacedName]) func(indexer.Change) {
	if r != server.Pods {
		return handler.Enqueue(string(r), q)
	}
	gone := func(c indexer.Change) bool { return c.Type == indexer.Deleted }
	return handler.EnqueueOwner(string(r), schema.GroupKind{Group: crds.Group, Kind: crds.KindTaskRun}, q, gone)
}

func sourceConfig(r server.Resource) reflector.Config {
	if r != server.Pods {
		return reflector.Config{}
	}
	return reflector.Config{Format: wire.Protobuf, LabelSelector: "tekton.dev/taskRun"}
}

// Client returns a REST client for r's API group, configured like the controller's.
func Client(url string, r server.Resource) (rest.Interface, error) {
	cfg := &rest.Config{Host: url, QPS: -1, APIPath: "/apis"}
	cfg.Insecure = strings.HasPrefix(url, "https:") // the benchmark server has a self-signed certificate
	cfg.GroupVersion = &schema.GroupVersion{Group: crds.Group, Version: crds.Version}
	if r == server.Pods {
		cfg.APIPath, cfg.GroupVersion = "/api", &schema.GroupVersion{Version: "v1"}
	}
	cfg.NegotiatedSerializer = scheme.Codecs.WithoutConversion()
	client, err := rest.RESTClientFor(cfg)
	if err != nil {
		return nil, fmt.Errorf("create Millrace's REST client: %w", err)
	}
	return client, nil
}

func namespaceOf(k types.NamespacedName) string { return k.Namespace }

// work reconciles keys until ctx is cancelled.
func work(ctx context.Context, queue *workqueue.Queue[types.NamespacedName], reconcile func(types.NamespacedName)) {
	for {
		key, _, err := queue.Get(ctx)
		if err != nil {
			return
		}
		reconcile(key)
		queue.Forget(key)
		queue.Done(key)
	}
}

// Synced waits until the initial list is stored and its keys are enqueued.
func (c *Chain) Synced(ctx context.Context) error {
	select {
	case <-c.Objects.Synced():
		return nil
	case <-ctx.Done():
		return fmt.Errorf("wait for Millrace's cache to sync: %w", ctx.Err())
	}
}

// Reached waits until the store has processed all events up to the given resourceVersion.
func (c *Chain) Reached(ctx context.Context, version string) error {
	return c.Objects.WaitFor(ctx, version)
}

// Calls returns the number of event handler calls.
func (c *Chain) Calls() int64 { return c.calls.Load() }

// Len returns the number of objects in the store.
func (c *Chain) Len() int { return c.Objects.Stats().Objects }

// Stop stops the pipeline and waits for its goroutines.
func (c *Chain) Stop() error {
	c.cancel()
	return c.parts.Wait()
}
