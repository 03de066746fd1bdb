package manager

import (
	"context"
	"errors"
	"slices"

	"golang.org/x/sync/errgroup"
	"k8s.io/client-go/rest"

	"millrace/indexer"
	"millrace/internal/controller/cloudevents"
	"millrace/internal/controller/config"
	"millrace/internal/controller/leader"
	"millrace/internal/controller/metrics"
	"millrace/internal/controller/runs"
	"millrace/internal/controller/settings"
	"millrace/internal/controller/tracing"
	"millrace/reconcile"
	"millrace/shard"
	"millrace/transform"
)

// Wiring builds informers and controllers in a scope. It must not start them.
// The manager calls it once, or with sharding each time the replica's range changes.
type Wiring func(*Scope)

// A Scope holds the informers and controllers for one range of namespaces, which is
// all namespaces unless sharding is on. Its caches start empty and its metrics at zero.
type Scope struct {
	Config      config.Config
	API         *Clients
	Transform   transform.Func // strips the fields that no reconciler reads
	Metrics     *metrics.Registry
	Tracer      *tracing.Tracer // nil if tracing is off
	CloudEvents *cloudevents.Sender
	// OthersSendCloudEvents reports whether another controller sends the runs' CloudEvents. The wiring may set it.
	OthersSendCloudEvents func() bool

	process           *process
	namespaceRange    shard.Range
	cancelOnLeaseLoss func(reconcile.Func) reconcile.Func
	standby           runs.Standby
	informers         []*Informer
	controllers       []*ControllerHooks
	otherPools        []*reconcile.Pool
	onTakeOver        []func()
}

// newScope creates a Scope and calls the Wiring. Cancelling leaseCtx cancels the scope's
// reconciles.
func newScope(leaseCtx context.Context, p *process, hashRange shard.Range) *Scope {
	s := &Scope{
		Config: p.cfg, API: p.clients, Transform: p.clients.Settings.Now().Transform(), Metrics: p.registry.Part(), Tracer: p.tracer,
		process: p, namespaceRange: hashRange,
		cancelOnLeaseLoss: func(fn reconcile.Func) reconcile.Func { return leader.While(leaseCtx, fn) },
	}
	s.CloudEvents = s.newCloudEventSender()
	p.wiring(s)
	return s
}

// NewTestScope wires a scope with default settings and starts no stage, so that a
// test can drive the stages itself. The clients are closed when ctx ends.
func NewTestScope(ctx context.Context, cfg config.Config, restConfig *rest.Config, wiring Wiring) (*Scope, error) {
	p, err := newProcess(cfg, restConfig, Host{}, wiring)
	if err != nil {
		return nil, err
	}
	context.AfterFunc(ctx, p.clients.close)
	p.clients.Settings = settings.New(settings.Trace{})
	return newScope(ctx, p, shard.Range{}), nil
}

// Leading is a predicate that is true once this replica is the leader. Handlers use it so that a
// standby replica keeps its caches warm and its queues empty.
func (s *Scope) Leading(c indexer.Change) bool { return s.standby.IsOver(c) }

// Informers returns the registered informers.
func (s *Scope) Informers() []Informer {
	all := make([]Informer, len(s.informers))
	for i, informer := range s.informers {
		all[i] = *informer
	}
	return all
}

func (s *Scope) workerPools() []*reconcile.Pool {
	all := make([]*reconcile.Pool, 0, len(s.controllers)+len(s.otherPools))
	for _, c := range s.controllers {
		all = append(all, c.pool)
	}
	return append(all, s.otherPools...)
}

// AddPool runs a pool that reconciles no kind of run while this replica leads. takeOver fills its queue first.
func (s *Scope) AddPool(pool *reconcile.Pool, takeOver func()) {
	s.otherPools, s.onTakeOver = append(s.otherPools, pool), append(s.onTakeOver, takeOver)
}

// prependEventHook makes each informer that has handlers call hook before them. hook may be nil.
func (s *Scope) prependEventHook(hook func(resource string)) {
	for _, c := range s.informers {
		if hook != nil && len(c.Handlers) > 0 {
			c.Handlers = slices.Insert(c.Handlers, 0, func(indexer.Change) { hook(c.Name()) })
		}
	}
}

func (s *Scope) startInformers(ctx context.Context, group *errgroup.Group) {
	for _, c := range s.informers {
		c.runWithCompression(ctx, group, s.Config.PackAfter)
	}
}

// TakeOver switches this replica from standby to leader, and enqueues every cached run.
func (s *Scope) TakeOver() {
	for _, c := range s.controllers {
		s.standby.TakeOver(c.activeRuns, c.queue)
	}
	for _, takeOver := range s.onTakeOver {
		takeOver()
	}
}

// Work calls TakeOver, and runs the worker pools until ctx is cancelled and they have drained. It
// also runs the pruner, and sends CloudEvents until the last worker has stopped.
func (s *Scope) Work(ctx context.Context) error {
	s.TakeOver()
	sending, stopSending := context.WithCancel(context.WithoutCancel(ctx))
	var sender errgroup.Group
	sender.Go(func() error { return s.CloudEvents.Run(sending) })
	group, ctx := errgroup.WithContext(ctx)
	group.Go(func() error {
		s.runPruner(ctx)
		return nil
	})
	pools := s.workerPools()
	errs := make([]error, len(pools))
	for i, pool := range pools {
		group.Go(func() error {
			errs[i] = pool.Run(ctx)
			return errs[i]
		})
	}
	_ = group.Wait() // it returns only the first error, but the drain timeouts of all pools expire together
	stopSending()
	return errors.Join(errors.Join(errs...), sender.Wait())
}
