package manager

import (
	"context"
	"runtime/debug"
	"slices"

	"golang.org/x/sync/errgroup"
	"k8s.io/client-go/rest"

	"millrace/fifo"
	"millrace/handler"
	"millrace/indexer"
	"millrace/internal/controller/metrics"
	"millrace/internal/controller/stagemetrics"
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
	Packer    *indexer.Packer // compresses idle objects; nil if compression is off

	// EveryReplicaHandlers also run on a standby. LeaderHandlers run after them, and only on the leader, so that
	// a standby replica keeps its caches warm and its queues empty.
	EveryReplicaHandlers, LeaderHandlers []func(indexer.Change)
	// KeepUncompressed selects the objects that are in use, which the Packer must skip. Nil selects none.
	KeepUncompressed func(*wire.Object) bool
	// Optional means that the readiness probe does not wait for this cache to sync. The controller then keeps
	// working even if its RBAC rules come from an older release and do not allow this informer's watch.
	Optional bool

	leading        func(indexer.Change) bool
	beforeHandlers func(resource string) // Host.Handling, or nil
}

// AddLeaderHandler appends a handler to LeaderHandlers. Call it before the informer starts.
func (c *Informer) AddLeaderHandler(handle func(indexer.Change)) {
	c.LeaderHandlers = append(c.LeaderHandlers, handle)
}

// AllHandlers returns the handlers to pass to Indexer.Run, in the order in which they must run.
func (c *Informer) AllHandlers() []func(indexer.Change) {
	handlers := slices.Clone(c.EveryReplicaHandlers)
	for _, handle := range c.LeaderHandlers {
		handlers = append(handlers, handler.When(c.leading, handle))
	}
	if c.beforeHandlers != nil && len(handlers) > 0 {
		handlers = slices.Insert(handlers, 0, func(indexer.Change) { c.beforeHandlers(c.Name()) })
	}
	if c.Packer != nil {
		handlers = append(handlers, c.Packer.Handle)
	}
	return handlers
}

// Sources returns the sync states of informers, so that a worker pool can wait for their caches.
func Sources(informers ...*Informer) []reconcile.Source {
	sources := make([]reconcile.Source, len(informers))
	for i, c := range informers {
		sources[i] = reconcile.Source{Name: c.Name(), Synced: c.Synced(), LastError: c.Reflector.LastError}
	}
	return sources
}

// InformerHooks connect one informer of a scope to metrics, tracing and the debug page.
type InformerHooks struct {
	FIFO      fifo.Trace // for fifo.Config.Trace
	OnForeign func()     // counts an object that was dropped because it is outside [Scope.Shard]

	scope *Scope
	name  string
	chain stagemetrics.Chain
}

// InformerHooks returns the hooks for an informer. The name is usually a resource, such as "pods".
// If a controller reconciles that resource, call [Scope.ControllerHooks] before this method.
func (s *Scope) InformerHooks(name string) InformerHooks {
	chain := s.process.informerHooks(s.Metrics, name)
	return InformerHooks{FIFO: chain.FIFO, OnForeign: chain.Foreign, scope: s, name: name, chain: chain}
}

// AddTo adds the hooks to a reflector's configuration. For a kind of run, it also adds the facets that tracing and cleanup read.
func (h InformerHooks) AddTo(source reflector.Config) reflector.Config {
	for _, c := range h.scope.controllers {
		if c.resource == h.name {
			source.Facets = slices.Concat(source.Facets, c.tracing.Facets(), h.scope.prunerFacets(h.name))
		}
	}
	return h.scope.process.addReflectorHooks(source, h.name, h.chain)
}

func (p *process) addReflectorHooks(source reflector.Config, name string, hooks stagemetrics.Chain) reflector.Config {
	source.Recovery = p.clients.apiSuccessSignal
	source.Rand = p.host.Random(name)
	source.Trace = hooks.Source
	return source
}

// informerHooks connects an informer to metrics, the debug page and tracing.
func (p *process) informerHooks(registry *metrics.Registry, name string) stagemetrics.Chain {
	hooks, debugHooks := registry.Chain(name), p.inspector.Resource(name)
	watch := hooks.Watch
	hooks.Source = p.tracer.Resource(name).Source(debugHooks.Source(hooks.Source))
	hooks.Watch = func(parts ...stagemetrics.Stages) {
		watch(parts...)
		for _, part := range parts {
			debugHooks.Attach(part.Reflector, part.FIFO, part.Indexer)
		}
	}
	return hooks
}

// AddInformer adds an informer to [Scope.Informers], the metrics and the probes, and gives it a Packer. Its stages must be built with hooks.
func (s *Scope) AddInformer(c *Informer, hooks InformerHooks) {
	hooks.chain.Watch(stagemetrics.Stages{Reflector: c.Reflector, FIFO: c.FIFO, Indexer: c.Indexer})
	c.leading = s.Leading
	if s.Config.Shards == 0 {
		c.beforeHandlers = s.process.host.Handling
	}
	if s.Config.PackAfter != 0 {
		c.Packer = indexer.NewPacker(c.Indexer, indexer.PackConfig{
			After: s.Config.PackAfter,
			Live:  func(o *wire.Object) bool { return c.KeepUncompressed != nil && c.KeepUncompressed(o) }, // a closure, because the field is set later
			Trace: indexer.PackTrace{Swept: freeOSMemoryAfterCompression()},
		})
	}
	s.informers = append(s.informers, c)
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

// newOwnInformer builds an informer for objects that the manager itself reads, such as a settings ConfigMap.
// It belongs to no scope, so it has no shard filter, leader handlers or Packer.
func (p *process) newOwnInformer(client rest.Interface, resource string, source reflector.Config, strip transform.Func, hooks stagemetrics.Chain) *Informer {
	c := &Informer{Indexer: indexer.New(resource)}
	c.FIFO = fifo.New(c.Indexer, fifo.Config{Transform: strip, Trace: hooks.FIFO})
	source.Room = c.FIFO.Room
	c.Reflector = reflector.New(client, resource, c.FIFO, p.addReflectorHooks(source, resource, hooks))
	hooks.Watch(stagemetrics.Stages{Reflector: c.Reflector, FIFO: c.FIFO, Indexer: c.Indexer})
	if p.host.OwnInformer != nil {
		p.host.OwnInformer(c)
	}
	return c
}

// startOwnInformer starts the goroutines of an informer from newOwnInformer.
func startOwnInformer(ctx context.Context, group *errgroup.Group, c *Informer) {
	group.Go(func() error { return c.Reflector.Run(ctx) })
	group.Go(func() error { return c.Run(ctx, c.FIFO, c.EveryReplicaHandlers...) })
}
