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
	"millrace/internal/inspect"
	"millrace/internal/metrics"
	"millrace/internal/tracing"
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

// observe is what hears of the chain of a resource: metrics, whoever asks at /debug,
// and tracing.
func observe(registry *metrics.Registry, shown *inspect.Inspector, traces *tracing.Tracer, resource string) metrics.Chain {
	seen, show := registry.Chain(resource), shown.Resource(resource)
	watch := seen.Watch
	seen.Source = traces.Resource(resource).Source(show.Source(seen.Source))
	seen.Watch = func(source *reflector.Reflector, f *fifo.FIFO, store *indexer.Indexer) {
		watch(source, f, store)
		show.Attach(source, f, store)
	}
	return seen
}

// run starts both ends of the chain; also are handlers behind its own.
func (c Informer) run(ctx context.Context, parts *errgroup.Group, also ...func(indexer.Change)) {
	handlers := slices.Concat(c.Handlers, also)
	parts.Go(func() error { return c.Reflector.Run(ctx) })
	parts.Go(func() error { return c.Run(ctx, c.FIFO, handlers...) })
}

// Source is the cache as a pool waits for it.
func (c Informer) Source() reconcile.Source {
	return reconcile.Source{Name: c.Name(), Synced: c.Synced(), LastError: c.Reflector.LastError}
}

// runPacked is run, and packs what nobody reads and nobody is at work for.
func (c Informer) runPacked(ctx context.Context, parts *errgroup.Group, after time.Duration) {
	if after == 0 {
		c.run(ctx, parts)
		return
	}
	returned := indexer.PackTrace{Swept: giveBack()}
	packer := indexer.NewPacker(c.Indexer, indexer.PackConfig{After: after, Live: c.Live, Trace: returned})
	c.run(ctx, parts, packer.Handle)
	parts.Go(func() error { return packer.Run(ctx) })
}

// giveBack returns the memory to the system that packing has freed, after each sweep
// until which it was much. Left to itself the runtime keeps for long what it once had in
// use: after a start with fifty thousand runs, more than they take then.
func giveBack() func(indexer.Sweep) {
	const much = 32 << 20
	freed := int64(0)
	return func(s indexer.Sweep) {
		if freed += s.Freed; freed > much {
			debug.FreeOSMemory()
			freed = 0
		}
	}
}
