package manager

import (
	"context"
	"runtime/debug"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"
	"k8s.io/client-go/rest"

	"millrace/fifo"
	"millrace/indexer"
	"millrace/internal/controller/inspect"
	"millrace/internal/controller/metrics"
	"millrace/internal/controller/tracing"
	"millrace/reconcile"
	"millrace/reflector"
	"millrace/transform"
	"millrace/wire"
)

// An Informer holds the stages of one resource's pipeline, from the reflector to
// the handlers. Without handlers it is only a cache.
type Informer struct {
	*indexer.Indexer

	FIFO      *fifo.FIFO
	Reflector *reflector.Reflector
	Handlers  []func(indexer.Change)
	// Live selects objects that are in use and must stay uncompressed. Nil selects none.
	Live func(*wire.Object) bool
	// Optional means that the replica is ready without this cache, so that an installation whose
	// RBAC rules predate the informer keeps working.
	Optional bool
}

// newInformer builds an informer for an object that the manager itself watches,
// such as a settings ConfigMap. It is not sharded.
func newInformer(client rest.Interface, resource string, strip transform.Func, hooks metrics.Chain, cfg reflector.Config) Informer {
	c := Informer{Indexer: indexer.New(resource)}
	c.FIFO = fifo.New(c.Indexer, fifo.Config{Transform: strip, Trace: hooks.FIFO})
	cfg.Trace, cfg.Room = hooks.Source, c.FIFO.Room
	c.Reflector = reflector.New(client, resource, c.FIFO, cfg)
	hooks.Watch(c.Reflector, c.FIFO, c.Indexer)
	return c
}

// newInformerHooks connects an informer to metrics, the debug page and tracing.
func newInformerHooks(registry *metrics.Registry, inspector *inspect.Inspector, tracer *tracing.Tracer, resource string) metrics.Chain {
	trace, debugHooks := registry.Chain(resource), inspector.Resource(resource)
	watch := trace.Watch
	trace.Source = tracer.Resource(resource).Source(debugHooks.Source(trace.Source))
	trace.Watch = func(source *reflector.Reflector, f *fifo.FIFO, store *indexer.Indexer) {
		watch(source, f, store)
		debugHooks.Attach(source, f, store)
	}
	return trace
}

// run starts the reflector and the indexer. extraHandlers run after c.Handlers.
func (c Informer) run(ctx context.Context, group *errgroup.Group, extraHandlers ...func(indexer.Change)) {
	handlers := slices.Concat(c.Handlers, extraHandlers)
	group.Go(func() error { return c.Reflector.Run(ctx) })
	group.Go(func() error { return c.Run(ctx, c.FIFO, handlers...) })
}

// Source returns the informer's sync state, so that a worker pool can wait for the cache.
func (c Informer) Source() reconcile.Source {
	return reconcile.Source{Name: c.Name(), Synced: c.Synced(), LastError: c.Reflector.LastError}
}

// runWithCompression is like run, and also compresses objects that have been unused for the given
// time.
func (c Informer) runWithCompression(ctx context.Context, group *errgroup.Group, after time.Duration) {
	if after == 0 {
		c.run(ctx, group)
		return
	}
	trace := indexer.PackTrace{Swept: freeOSMemoryAfterCompression()}
	packer := indexer.NewPacker(c.Indexer, indexer.PackConfig{After: after, Live: c.Live, Trace: trace})
	c.run(ctx, group, packer.Handle)
	group.Go(func() error { return packer.Run(ctx) })
}

// freeOSMemoryAfterCompression returns a hook that releases memory to the OS each time cache
// compression has freed 32 MiB. The Go runtime would otherwise keep that memory for a long time.
func freeOSMemoryAfterCompression() func(indexer.Sweep) {
	const threshold = 32 << 20
	freed := int64(0)
	return func(s indexer.Sweep) {
		if freed += s.Freed; freed > threshold {
			debug.FreeOSMemory()
			freed = 0
		}
	}
}
