// Foo is the classic sample controller, built on Millrace's informer pipeline. A Foo owns a Deployment
// and a Service, and reports their state in its status. Run it with `make demo-foo`.
//
//	foos ──────── spec changed ─────────────────┐
//	deployments ─ spec or availability changed ─┼─▶ work queue ──▶ reconcile ──▶ children, status
//	services ──── changed, other than status ───┘
//
// This file wires the informers. foo.go has the API type and the reconciler.
package main

import (
	"context"
	"errors"
	"os"
	"os/signal"
	"slices"
	"syscall"
	"time"

	"golang.org/x/sync/errgroup"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/klog/v2"

	"millrace/fifo"
	"millrace/handler"
	"millrace/indexer"
	"millrace/predicate"
	"millrace/reconcile"
	"millrace/reflector"
	"millrace/transform"
	"millrace/wire"
	"millrace/workqueue"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	config, err := clientcmd.BuildConfigFromFlags("", os.Getenv("KUBECONFIG")) // empty selects the in-cluster configuration
	if err == nil {
		err = run(ctx, config)
	}
	if err != nil {
		klog.Exit("foo: ", err)
	}
}

// A watchedResource pairs a resource's cache, used for reads, with its client, used for writes.
type watchedResource struct {
	client  rest.Interface
	name    string
	cache   *indexer.Indexer
	byOwner *indexer.Index[types.UID] // finds a Foo's children by owner UID
}

func run(ctx context.Context, config *rest.Config) error {
	config = rest.CopyConfig(config)
	config.QPS = -1 // no client-side rate limit; the reflector has its own backoff
	builtIn, builtInErr := kubernetes.NewForConfig(config)
	config.APIPath, config.GroupVersion, config.NegotiatedSerializer = "/apis", new(fooVersion()), scheme.Codecs.WithoutConversion()
	custom, customErr := rest.RESTClientFor(config)
	if err := errors.Join(builtInErr, customErr); err != nil {
		return err
	}
	// The queue holds keys, because a queued object would go stale. It merges duplicate keys, and
	// retries failures with an exponential backoff that depends on the error.
	queue := workqueue.New(workqueue.Config[types.NamespacedName]{Name: "foos"})
	group, ctx := errgroup.WithContext(ctx)
	var sources []reconcile.Source
	// The reflector lists and watches, and relists after 410 Gone. The FIFO merges pending events
	// per object. The indexer updates the cache and then calls the handler.
	watch := func(client rest.Interface, name string, cfg reflector.Config, handle func(indexer.Change)) watchedResource {
		cache := indexer.New(name)
		byOwner := indexer.AddIndex(cache, "owner", indexer.OwnerUID)
		deltas := fifo.New(cache, fifo.Config{Transform: transform.Default()})
		source := reflector.New(client, name, deltas, cfg)
		sources = append(sources, reconcile.Source{Name: name, Synced: cache.Synced(), LastError: source.LastError})
		group.Go(func() error { return source.Run(ctx) })
		group.Go(func() error { return cache.Run(ctx, deltas, handle) })
		return watchedResource{client, name, cache, byOwner}
	}

	// Enqueue a Foo when its spec changes, but not for its own status updates. A resync enqueues
	// every cached Foo without contacting the API server, so it cannot recover a missed event.
	specChanged := predicate.Or(predicate.GenerationChanged, predicate.NoGeneration)
	foos := watch(custom, "foos", reflector.Config{Kind: "Foo", ResyncPeriod: 30 * time.Second},
		handler.When(specChanged, handler.Enqueue("foos", queue)))
	// A change to a child enqueues its owner. A facet extracts one field without decoding the
	// object.
	observed, available := wire.NewFacet("status.observedGeneration"), wire.NewFacet("status.availableReplicas")
	deployments := watch(builtIn.AppsV1().RESTClient(), "deployments", reflector.Config{Kind: "Deployment", Facets: []wire.Facet{observed, available}},
		handler.When(predicate.Or(specChanged, facetsChanged(observed, available)), handler.EnqueueOwner("deployments", fooKind().GroupKind(), queue)))
	services := watch(builtIn.CoreV1().RESTClient(), "services", reflector.Config{Kind: "Service"},
		handler.When(predicate.Dependent, handler.EnqueueOwner("services", fooKind().GroupKind(), queue)))

	// Workers wait until the caches have synced. With an empty cache, every child would look
	// missing.
	r := &reconciler{foos: foos, deployments: deployments, services: services, gate: reconcile.NewGate()}
	pool := reconcile.NewPool("foo", queue, r.reconcile, reconcile.PoolConfig{Workers: 4, Gate: r.gate, Sources: sources})
	group.Go(func() error { return pool.Run(ctx) })
	return group.Wait()
}

// facetsChanged matches adds, deletes, and updates that change one of the given fields.
func facetsChanged(facets ...wire.Facet) predicate.Func {
	return func(c indexer.Change) bool {
		return c.Old == nil || c.New == nil || slices.ContainsFunc(facets, func(f wire.Facet) bool {
			oldValue, _ := c.Old.Facet(f)
			newValue, _ := c.New.Facet(f)
			return oldValue != newValue
		})
	}
}
