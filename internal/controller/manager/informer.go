package manager

import (
	"runtime/debug"
	"slices"

	"millrace/fifo"
	"millrace/handler"
	"millrace/indexer"
	"millrace/internal/controller/metrics"
	"millrace/internal/controller/shard"
	"millrace/reconcile"
	"millrace/reflector"
	"millrace/wire"
)

// An Informer holds the stages of one resource's pipeline, from the reflector to
// the handlers. Without handlers it is only a cache.
type Informer struct {
	*indexer.Indexer

	FIFO      *fifo.FIFO
	Reflector *reflector.Reflector
	Packer    *indexer.Packer // compresses idle objects; nil if compression is off

	// Handlers run on every replica. LeaderHandlers run after them, and only on the leader, so that
	// a standby replica keeps its caches warm and its queues empty.
	Handlers, LeaderHandlers []func(indexer.Change)
	// Live selects objects that are in use and must stay uncompressed. Nil selects none.
	Live func(*wire.Object) bool
	// Optional means that the readiness probe does not wait for this cache to sync. The controller then keeps
	// working even if its RBAC rules come from an older release and do not allow this informer's watch.
	Optional bool

	leading        func(indexer.Change) bool
	beforeHandlers func(resource string) // Host.Handling, or nil
}

// AllHandlers returns the handlers to pass to Indexer.Run, in the order in which they must run.
func (c *Informer) AllHandlers() []func(indexer.Change) {
	handlers := slices.Clone(c.Handlers)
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

// An InformerConfig configures one informer's reflector, FIFO and indexer. The manager fills it in with the hooks
// for metrics, tracing and the debug page, and [Wiring.NewInformer] builds the informer from it.
type InformerConfig struct {
	Name      string // names the cache in logs and probes
	Reflector reflector.Config
	FIFO      fifo.Config
	Shard     shard.Range // the namespaces to cache; the zero value selects all
	OnForeign func()      // counts an object that was dropped because it is outside Shard

	watchStages func(*reflector.Reflector, *fifo.FIFO, *indexer.Indexer)
	scope       *Scope // nil for the manager's own informers, which outlive every scope
}

// InformerConfig returns the configuration of an informer that caches the scope's namespaces. The argument name is usually
// a resource, such as "pods". If a controller reconciles that resource, call [Scope.ControllerHooks] before this method.
func (s *Scope) InformerConfig(name string, source reflector.Config) InformerConfig {
	source.Namespace = s.Config.WatchNamespace
	for _, c := range s.controllers {
		if c.resource == name {
			source.Facets = slices.Concat(source.Facets, c.tracing.Facets(), s.prunerFacets(name))
		}
	}
	cfg := s.process.informerConfig(name, source, s.process.informerHooks(s.Metrics, name))
	cfg.FIFO.Transform, cfg.Shard, cfg.scope = s.transform, s.namespaceRange, s
	return cfg
}

func (p *process) informerConfig(name string, source reflector.Config, hooks metrics.Chain) InformerConfig {
	source.Pulse, source.Rand, source.Trace = p.clients.apiSuccessSignal, p.host.Random(name), hooks.Source
	return InformerConfig{Name: name, Reflector: source, FIFO: fifo.Config{Trace: hooks.FIFO}, OnForeign: hooks.Foreign, watchStages: hooks.Watch}
}

// informerHooks connects an informer to metrics, the debug page and tracing.
func (p *process) informerHooks(registry *metrics.Registry, name string) metrics.Chain {
	hooks, debugHooks := registry.Chain(name), p.inspector.Resource(name)
	watch := hooks.Watch
	hooks.Source = p.tracer.Resource(name).Source(debugHooks.Source(hooks.Source))
	hooks.Watch = func(source *reflector.Reflector, deltas *fifo.FIFO, store *indexer.Indexer) {
		watch(source, deltas, store)
		debugHooks.Attach(source, deltas, store)
	}
	return hooks
}

// Register combines a reflector, FIFO and indexer into an Informer, and adds it to the metrics and probes. All three must be built from cfg.
func (cfg InformerConfig) Register(source *reflector.Reflector, deltas *fifo.FIFO, store *indexer.Indexer) *Informer {
	cfg.watchStages(source, deltas, store)
	c := &Informer{Indexer: store, FIFO: deltas, Reflector: source}
	if cfg.scope != nil {
		cfg.scope.addInformer(c)
	}
	return c
}

func (s *Scope) addInformer(c *Informer) {
	c.leading = s.Leading
	if s.Config.Shards == 0 {
		c.beforeHandlers = s.process.host.Handling
	}
	if s.Config.PackAfter != 0 {
		c.Packer = indexer.NewPacker(c.Indexer, indexer.PackConfig{
			After: s.Config.PackAfter,
			Live:  func(o *wire.Object) bool { return c.Live != nil && c.Live(o) }, // a closure, because c.Live is set later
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
