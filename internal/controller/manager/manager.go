// Package manager runs the controller process: API clients, startup checks, the
// metrics, health, debug and webhook servers, leader election and sharding.
//
// It does not decide what is watched or reconciled. The caller passes a [Wiring],
// which builds and starts the informer pipelines and worker pools of a [Scope].
package manager

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"
	"k8s.io/client-go/rest"
	"k8s.io/klog/v2"

	"millrace/indexer"
	"millrace/internal/controller/config"
	"millrace/internal/controller/inspect"
	"millrace/internal/controller/leader"
	"millrace/internal/controller/metrics"
	"millrace/internal/controller/probes"
	"millrace/internal/controller/settings"
	"millrace/internal/controller/shard"
	"millrace/internal/controller/tracing"
	"millrace/reconcile"
)

// Host lets a simulation replace the network and randomness. The zero value uses the real ones.
type Host struct {
	// Listen opens the metrics, debug and webhook ports.
	Listen func(ctx context.Context, network, address string) (net.Listener, error)
	// Random returns the source of backoff jitter for a resource's reflector.
	Random func(resource string) rand.Source
	// Handling is called on the informer's goroutine before it handles each change, unless sharding is on.
	Handling func(resource string)
	// OwnInformer is called with each informer that the manager builds for itself, so that a test can read its cache.
	OwnInformer func(*Informer)
	// Collector is the transport for exporting traces.
	Collector http.RoundTripper
	// Registry is the transport for looking up images, and for checking that workspace files still exist.
	Registry http.RoundTripper
}

func (m Host) withDefaults() Host {
	if m.Listen == nil {
		m.Listen = new(net.ListenConfig).Listen
	}
	if m.Random == nil {
		m.Random = func(string) rand.Source { return nil } // nil selects the reflector's default
	}
	return m
}

// process holds the state that lasts as long as the controller process. State that is rebuilt when
// the shard's namespace range changes belongs in a Scope.
type process struct {
	cfg        config.Config
	restConfig *rest.Config
	host       Host
	wiring     Wiring
	clients    *Clients
	registry   *metrics.Registry
	inspector  *inspect.Inspector
	tracer     *tracing.Tracer // nil if tracing is off

	metricsListener   net.Listener // serves /metrics, /healthz and /readyz
	currentProbes     atomic.Pointer[probes.Checks]
	settingsInformers []settingsInformer
	webhook           webhookServer

	currentScope    atomic.Pointer[Scope]        // nil while this replica has no namespaces assigned
	shardMember     atomic.Pointer[shard.Member] // nil unless sharding is on
	unshardedLeader *shard.Leader                // detects sharded replicas; nil if sharding is on

	electionStart    atomic.Pointer[time.Time] // when this replica began competing for a shard Lease
	shardBecameReady atomic.Bool               // stays true once set, so that a rebalance keeps the replica ready

	informersBlockedOnConversion sync.Map // set of informer names; see excludeBlockedOnConversion
}

// A runMode runs the controller either sharded or unsharded. It starts the informers, which run
// until cacheCtx is cancelled, and returns a function that runs the workers.
type runMode func(cacheCtx context.Context, group *errgroup.Group) func(ctx context.Context) error

// Run runs the controller until ctx is cancelled or a component fails. It opens its ports first and
// waits for an unavailable API server. On shutdown it drains the workers, releases the Lease and
// stops the informers, in that order.
func Run(ctx context.Context, cfg config.Config, restConfig *rest.Config, host Host, wiring Wiring) error {
	p, err := newProcess(cfg, restConfig, host, wiring)
	if err != nil {
		return err
	}
	defer p.clients.close()
	if p.metricsListener, err = p.host.Listen(ctx, "tcp", cfg.Bind); err != nil {
		return fmt.Errorf("--bind-address=%s: %w", cfg.Bind, err)
	}
	if p.webhook, err = p.newWebhookServer(ctx); err != nil {
		return err
	}
	if l := p.webhook.listener; l != nil {
		defer l.Close() // in case the webhook server never starts
	}
	mode := p.unshardedMode
	if cfg.Shards > 0 {
		mode = p.shardedMode
		p.inspector.Shared(p.ownedNamespaceFraction)
	}
	return p.run(ctx, mode())
}

func newProcess(cfg config.Config, restConfig *rest.Config, host Host, wiring Wiring) (p *process, err error) {
	p = &process{cfg: cfg, restConfig: restConfig, host: host.withDefaults(), wiring: wiring, registry: metrics.New()}
	p.inspector = inspect.New(cfg.Version, p.isLeading)
	if p.tracer, err = p.newTracer(); err != nil {
		return nil, fmt.Errorf("tracing: %w", err)
	}
	p.clients, err = newClients(cfg, restConfig, p.registry, p.tracer, host.Registry)
	return p, err
}

// run starts the servers, completes the startup steps, and then runs the informers and workers.
func (p *process) run(ctx context.Context, mode runMode) error {
	defer p.startTraceExport(ctx)() // the exporter stops last, so that it sends the final spans
	// The informers outlive ctx, because draining workers still read the caches.
	cacheCtx, stopCaches := context.WithCancel(context.WithoutCancel(ctx))
	defer stopCaches()
	group, cacheCtx := errgroup.WithContext(cacheCtx)
	start := newStartupRunner(p.clients.startupSteps(p.cfg))
	p.currentProbes.Store(start.probes(ctx))
	group.Go(func() error {
		return probes.Serve(cacheCtx, p.metricsListener, p.registry.Handler(), p.currentProbes.Load)
	})
	group.Go(func() error { return serveDebug(cacheCtx, p.cfg, p.restConfig, p.host, p.inspector.Handler()) })
	group.Go(func() error {
		defer stopCaches()
		runCtx, stop := context.WithCancel(ctx)
		defer stop()
		defer context.AfterFunc(cacheCtx, stop)() // stop when any component fails
		if !start.run(runCtx) || !p.awaitTektonRemoval(runCtx, start) {
			return nil
		}
		p.publishConfigMaps(runCtx)
		runWorkers := p.startComponents(cacheCtx, group, mode)
		p.currentProbes.Store(p.probes(ctx))
		if !awaitValidSettings(runCtx, p.clients.Settings) {
			return nil
		}
		return runWorkers(runCtx)
	})
	return group.Wait()
}

// startComponents starts the informers and the webhook, and returns the function that runs the
// workers.
func (p *process) startComponents(cacheCtx context.Context, group *errgroup.Group, mode runMode) func(ctx context.Context) error {
	for _, name := range settings.Names() {
		p.settingsInformers = append(p.settingsInformers, p.watchConfigMap(name))
	}
	runWorkers := mode(cacheCtx, group)
	for _, c := range p.settingsInformers {
		p.startSettingsInformer(cacheCtx, group, c)
	}
	p.watchNamespaceSettings(cacheCtx, group)
	group.Go(func() error {
		p.clients.Resolvers.CheckSettingsUntil(cacheCtx)
		return nil
	})
	p.webhook.run(cacheCtx, group)
	return runWorkers
}

// unshardedMode caches all namespaces at all times, and runs the workers while this replica leads.
func (p *process) unshardedMode() runMode {
	p.unshardedLeader = shard.NewLeader(p.shardLeases(), p.cfg.RetryPeriod/2)
	setLeaderMetric := func(bool) {}
	if p.cfg.LeaderElect {
		setLeaderMetric = p.registry.Leader(leader.LeaseName) // the gauge is 0 until the workers start
	}
	return func(cacheCtx context.Context, group *errgroup.Group) func(context.Context) error {
		s := newScope(p, shard.Range{})
		s.start(cacheCtx, group)
		return func(ctx context.Context) error {
			return leader.Repeat(ctx, func(held context.Context, onLost context.CancelCauseFunc) error {
				lead := func(ctx context.Context) error {
					setLeaderMetric(true)
					defer setLeaderMetric(false)
					return s.lead(ctx, held)
				}
				if !p.cfg.LeaderElect {
					return leader.UnlessStopped(ctx, lead)(ctx)
				}
				work := leader.UnlessStopped(ctx, leader.AfterShards(p.unshardedLeader.AwaitUnclaimed, lead))
				return leader.Run(ctx, p.electionTiming(), p.clients.leaderLock, work, onLost)
			})
		}
	}
}

// startTraceExport exports spans in the background. stop waits for the final flush.
func (p *process) startTraceExport(ctx context.Context) (stop func()) {
	if p.tracer == nil {
		return func() {}
	}
	ctx, cancel := context.WithCancel(context.WithoutCancel(ctx))
	var exporter errgroup.Group
	exporter.Go(func() error { return p.tracer.Run(ctx) })
	return func() {
		cancel()
		if err := exporter.Wait(); err != nil {
			klog.FromContext(ctx).Error(err, "Cannot flush trace spans at shutdown")
		}
	}
}

func (p *process) newTracer() (*tracing.Tracer, error) {
	cfg := p.cfg.Tracing
	if cfg.Off() {
		return nil, nil //nolint:nilnil // A nil Tracer disables tracing.
	}
	cfg.Version, cfg.Namespace, cfg.Pod = p.cfg.Version, p.cfg.Namespace, p.cfg.PodName
	cfg.Trace, cfg.Transport = p.registry.Tracing(), p.host.Collector
	return tracing.New(cfg)
}

func (p *process) isLeading() bool {
	s := p.currentScope.Load()
	return s != nil && s.Leading(indexer.Change{})
}

// ownedNamespaceFraction returns the fraction of the namespace hash space that this replica owns.
func (p *process) ownedNamespaceFraction() float64 {
	s := p.currentScope.Load()
	if s == nil || !p.isLeading() {
		return 0
	}
	return s.namespaceRange.Fraction()
}

func (p *process) electionTiming() leader.Timing {
	return leader.Timing{LeaseDuration: p.cfg.LeaseDuration, RenewDeadline: p.cfg.RenewDeadline, RetryPeriod: p.cfg.RetryPeriod}
}

func (p *process) probes(ctx context.Context) *probes.Checks {
	return &probes.Checks{
		Ready: func() error { return p.checkReady(ctx) },
		Live: func() error {
			informers, pools := p.informersAndPools()
			return livenessCheck(informers, pools...)()
		},
	}
}

// checkReady is the readiness check. With sharding, it waits until the caches of this replica's
// first namespace range have synced, which paces a rolling update. It ignores later ranges: a
// rebalance would otherwise make all replicas unready at once, leaving the webhook no endpoints.
func (p *process) checkReady(ctx context.Context) error {
	s := p.currentScope.Load()
	informers, shardingErr := p.unshardedInformers(), error(nil)
	if !p.shardBecameReady.Load() {
		if s != nil {
			required := slices.DeleteFunc(s.Informers(), func(c *Informer) bool { return c.Optional })
			informers = append(p.excludeBlockedOnConversion(required), informers...)
		}
		shardingErr = p.checkShardingReady()
	}
	err := errors.Join(readinessCheck(ctx, informers...)(), shardingErr, invalidSettingError(p.clients.Settings), p.webhook.checkReady())
	if member := p.shardMember.Load(); err == nil && member != nil && (s != nil || member.Led()) {
		p.shardBecameReady.Store(true)
	}
	return err
}

func (p *process) informersAndPools() (informers []*Informer, pools []*reconcile.Pool) {
	informers = p.unshardedInformers()
	if s := p.currentScope.Load(); s != nil {
		return append(s.Informers(), informers...), s.Pools()
	}
	return informers, nil
}

func (p *process) unshardedInformers() (informers []*Informer) {
	for _, c := range p.settingsInformers {
		if !c.Optional {
			informers = append(informers, c.Informer)
		}
	}
	return informers
}
