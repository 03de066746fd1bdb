package manager

import (
	"context"
	"slices"
	"sync"

	"golang.org/x/sync/errgroup"
	"k8s.io/client-go/rest"

	"millrace/indexer"
	"millrace/internal/controller/cloudevents"
	"millrace/internal/controller/config"
	"millrace/internal/controller/leader"
	"millrace/internal/controller/metrics"
	"millrace/internal/controller/prune"
	"millrace/internal/controller/runs"
	"millrace/internal/controller/settings"
	"millrace/internal/controller/shard"
	"millrace/internal/controller/tracing"
	"millrace/reconcile"
)

// A Wiring builds the informers and controllers of a scope, and starts the informers. Without sharding, the manager calls it once.
// With sharding, it calls it whenever the replica's namespace range changes. The manager calls runWorkers
// once, when this replica first becomes the leader. To drain the workers, it cancels the context that it passed to runWorkers.
type Wiring func(ctx context.Context, group *errgroup.Group, scope *Scope) (runWorkers func(context.Context) error)

// A Scope holds the informers and controllers for one range of namespaces, which is
// all namespaces unless sharding is on. Its caches start empty and its metrics at zero.
type Scope struct {
	Config      config.Config
	API         *Clients
	Metrics     *metrics.Registry
	Tracer      *tracing.Tracer // nil if tracing is off
	CloudEvents *cloudevents.Sender
	// OthersSendCloudEvents reports whether Tekton's events controller sends the runs' CloudEvents instead of Millrace. The [Wiring] may set it.
	OthersSendCloudEvents func() bool

	process        *process
	namespaceRange shard.Range
	term           leader.Term
	workers        *workers
	pruneTrace     func() prune.Trace // registers the metrics in the first term
	standby        runs.Standby
	informers      []*Informer
	controllers    []*ControllerHooks
	otherPools     []*reconcile.Pool
	onTakeOver     []func()
	onStepDown     []func()
}

// newScope returns an empty Scope.
func newScope(p *process, hashRange shard.Range) *Scope {
	s := &Scope{
		Config: p.cfg, API: p.clients, Metrics: p.registry.Part(), Tracer: p.tracer,
		process: p, namespaceRange: hashRange,
	}
	s.CloudEvents, s.pruneTrace = s.newCloudEventSender(), sync.OnceValue(s.Metrics.Pruner)
	return s
}

// start calls the Wiring, which builds the scope's informers and controllers. The informers run until cacheCtx is cancelled.
func (s *Scope) start(cacheCtx context.Context, group *errgroup.Group) {
	s.workers = newWorkers(cacheCtx, group, s.process.wiring(cacheCtx, group, s))
	s.process.currentScope.Store(s)
}

// NewTestScope returns an empty scope with default settings, so that a test can build
// and drive the informers and workers itself. The clients are closed when ctx ends.
func NewTestScope(ctx context.Context, cfg config.Config, restConfig *rest.Config) (*Scope, error) {
	p, err := newProcess(cfg, restConfig, Host{}, nil)
	if err != nil {
		return nil, err
	}
	context.AfterFunc(ctx, p.clients.close)
	p.clients.Settings = settings.New(settings.Trace{})
	s := newScope(p, shard.Range{})
	s.term.Begin(ctx)
	return s, nil
}

// Leading is a predicate that is true while this replica is the leader.
func (s *Scope) Leading(c indexer.Change) bool { return s.standby.IsLeader(c) }

// OnlyWhileLeading wraps fn so that it runs only while this replica holds its Lease. Losing the Lease cancels the reconciles in flight.
func (s *Scope) OnlyWhileLeading(fn reconcile.Func) reconcile.Func { return s.term.Guard(fn) }

// Shard returns the range of namespaces that this replica caches. Without sharding, it selects all.
func (s *Scope) Shard() shard.Range { return s.namespaceRange }

// Informers returns a copy of the list of informers, which the caller may change.
func (s *Scope) Informers() []*Informer { return slices.Clone(s.informers) }

// Pools returns the registered worker pools.
func (s *Scope) Pools() []*reconcile.Pool {
	all := make([]*reconcile.Pool, 0, len(s.controllers)+len(s.otherPools))
	for _, c := range s.controllers {
		all = append(all, c.pool)
	}
	return append(all, s.otherPools...)
}

// AddPool registers an extra worker pool, besides those for TaskRuns and PipelineRuns. Like every pool, it cancels its reconciles if the
// leader Lease is lost. The function takeOver is called when this replica becomes the leader, and must fill the queue.
func (s *Scope) AddPool(queue *Queue, fn reconcile.Func, cfg reconcile.PoolConfig, takeOver func()) {
	s.otherPools = append(s.otherPools, reconcile.NewPool(queue.Name(), queue, s.term.Guard(fn), cfg))
	s.onTakeOver = append(s.onTakeOver, takeOver)
}
