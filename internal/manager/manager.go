// Package manager runs the controller process: API clients, startup checks, the
// metrics, health, debug and webhook servers, leader election and sharding.
//
// It does not decide what is watched or reconciled. The caller passes a [Wiring],
// which builds informer pipelines and worker pools in a [Scope].
package manager

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	"k8s.io/klog/v2"

	"millrace/indexer"
	"millrace/internal/config"
	"millrace/internal/inspect"
	"millrace/internal/leader"
	"millrace/internal/metrics"
	"millrace/internal/settings"
	"millrace/internal/tracing"
	"millrace/reconcile"
	"millrace/reflector"
	"millrace/shard"
	"millrace/wire"
)

// Host is what the program takes from the machine that it runs on. Its zero
// value is that machine; a simulation hands in one without sockets and luck.
type Host struct {
	// Listen opens the port of /metrics, /healthz and /readyz. Default: TCP.
	Listen func(ctx context.Context, network, address string) (net.Listener, error)
	// Random is a source of jitter for the chain of a resource. Default: the
	// system's.
	Random func(resource string) rand.Source
	// Handling is called before a change of a resource is handled, by the goroutine
	// that handles it. Default: nothing.
	Handling func(resource string)
	// Collector is how a collector of traces is reached. Default: by TCP.
	Collector http.RoundTripper
}

func (m Host) withDefaults() Host {
	if m.Listen == nil {
		m.Listen = new(net.ListenConfig).Listen
	}
	if m.Random == nil {
		m.Random = func(string) rand.Source { return nil } // which is the reflector's default
	}
	return m
}

// program is what a process has once, whatever its share of the work.
type program struct {
	cfg      config.Config
	rc       *rest.Config
	on       Host
	wiring   Wiring
	api      *Clients
	registry *metrics.Registry
	shown    *inspect.Inspector
	traces   *tracing.Tracer // nil if tracing is off

	listener net.Listener // of /metrics, /healthz and /readyz
	probing  atomic.Pointer[probes]
	settings []settingsChain
	hook     hook

	share  atomic.Pointer[Scope] // nil while this replica has none
	member *shard.Member         // nil if there is one share, of everything
	leader *shard.Leader         // nil if there are several

	contends  atomic.Pointer[time.Time] // since when, for the Lease of a shard
	hasShared atomic.Bool               // it has been ready with a share of its own: see ready

	neededConversion sync.Map // names of informers: see withoutAwaitingConversion
}

// work is what live lets this process do: it starts what has to live as long as the
// caches, and returns what is to be done while ctx lives, which returns when it is.
type work func(caching context.Context, parts *errgroup.Group) func(ctx context.Context) error

// Run is the program: it returns nil when ctx has ended and all that it started
// has returned, or the error of the first part that failed. It opens its ports before
// it asks the API server for anything, and one that is away is no failure.
//
// It ends in this order: workers take no more keys, and finish those in hand;
// the Lease is given back; the caches, on which the workers lean to the last,
// stop following the server.
func Run(ctx context.Context, cfg config.Config, rc *rest.Config, on Host, wiring Wiring) error {
	p, err := newProgram(cfg, rc, on, wiring)
	if err != nil {
		return err
	}
	defer p.api.close()
	if p.listener, err = p.on.Listen(ctx, "tcp", cfg.Bind); err != nil {
		return fmt.Errorf("--bind-address=%s: %w", cfg.Bind, err)
	}
	mayWork, lose := context.WithCancelCause(context.WithoutCancel(ctx))
	defer lose(nil)
	if p.hook, err = newHook(ctx, cfg, p.api, p.registry, p.on, p.from); err != nil {
		return err
	}
	if l := p.hook.listener; l != nil {
		defer l.Close() // who has served there has closed it already
	}
	work := p.all
	if cfg.Shards > 0 {
		work = p.some
		p.shown.Shared(p.part)
	}
	return p.live(ctx, work(mayWork, lose))
}

func newProgram(cfg config.Config, rc *rest.Config, on Host, wiring Wiring) (p *program, err error) {
	p = &program{cfg: cfg, rc: rc, on: on.withDefaults(), wiring: wiring, registry: metrics.New()}
	p.shown = inspect.New(cfg.Version, p.leads)
	if p.traces, err = p.tracer(); err != nil {
		return nil, fmt.Errorf("tracing: %w", err)
	}
	p.api, err = newClients(cfg, rc, p.registry, p.traces)
	return p, err
}

// live starts all parts, and waits for them: what there is once, and the work, as soon as
// is learned what it goes by.
func (p *program) live(ctx context.Context, work work) error {
	defer p.deliver(ctx)() // when all who make spans have returned
	// Sources and caches live until the workers are done with them.
	caching, stopCaching := context.WithCancel(context.WithoutCancel(ctx))
	defer stopCaching()
	parts, caching := errgroup.WithContext(caching)
	start := newStart(p.api.questions(p.cfg, p.registry))
	p.probing.Store(start.probes(ctx))
	parts.Go(func() error { return serve(caching, p.listener, p.registry.Handler(), p.probing.Load) })
	parts.Go(func() error { return serveDebug(caching, p.cfg, p.rc, p.on, p.shown.Handler()) })
	parts.Go(func() error {
		defer stopCaching()
		toldOrFailed, stop := context.WithCancel(ctx)
		defer stop()
		defer context.AfterFunc(caching, stop)() // a part that fails takes the others with it
		if !start.learn(toldOrFailed) {
			return nil
		}
		p.publishConfigMaps(toldOrFailed)
		working := p.begin(caching, parts, work)
		p.probing.Store(p.probes(ctx))
		if !awaitGood(toldOrFailed, p.api.Settings) {
			return nil
		}
		return working(toldOrFailed)
	})
	return parts.Wait()
}

// begin wires by what was learned, and starts that among the parts. Work begins by
// starting the caches that it needs.
func (p *program) begin(caching context.Context, parts *errgroup.Group, work work) func(ctx context.Context) error {
	for _, name := range settings.Names() {
		p.settings = append(p.settings, p.settingsOf(name))
	}
	working := work(caching, parts)
	for _, c := range p.settings {
		c.keep(caching, parts, p.api.Settings)
	}
	p.hook.run(caching, parts)
	return working
}

// all is the work of one share of everything, while this process leads. Its caches are
// warm all the time.
func (p *program) all(mayWork context.Context, lose context.CancelCauseFunc) work {
	p.leader = shard.NewLeader(p.shardLeases(), p.cfg.RetryPeriod/2)
	leads := func(bool) {}
	if p.cfg.LeaderElect {
		leads = p.registry.Leader(leader.LeaseName) // 0 from the start on: nobody leads who waits, for whatever
	}
	return func(caching context.Context, parts *errgroup.Group) func(context.Context) error {
		s := newScope(mayWork, p, shard.Range{})
		s.interpose(p.on.Handling)
		p.share.Store(s)
		s.keep(caching, parts)
		return func(ctx context.Context) error {
			if !p.cfg.LeaderElect {
				return leader.UnlessStopped(ctx, s.Work)(ctx)
			}
			work := func(ctx context.Context) error {
				leads(true)
				defer leads(false)
				return s.Work(ctx)
			}
			return leader.Run(ctx, p.cfg, p.api.lock, leader.UnlessStopped(ctx, leader.AfterShards(p.leader, work)), lose)
		}
	}
}

// deliver has the spans delivered until stop is called, which returns when the last of
// them is, or has to be given up.
func (p *program) deliver(ctx context.Context) (stop func()) {
	if p.traces == nil {
		return func() {}
	}
	ctx, cancel := context.WithCancel(context.WithoutCancel(ctx))
	var delivering errgroup.Group
	delivering.Go(func() error { return p.traces.Run(ctx) })
	return func() {
		cancel()
		if err := delivering.Wait(); err != nil {
			klog.FromContext(ctx).Error(err, "Spans are lost")
		}
	}
}

// tracer is nil if no collector is named.
func (p *program) tracer() (*tracing.Tracer, error) {
	cfg := p.cfg.Tracing
	if cfg.Off() {
		return nil, nil //nolint:nilnil // A nil Tracer is one that is off.
	}
	cfg.Version, cfg.Namespace, cfg.Pod = p.cfg.Version, p.cfg.Namespace, p.cfg.PodName
	cfg.Trace, cfg.Transport = p.registry.Tracing(), p.on.Collector
	return tracing.New(cfg)
}

// leads tells whether this process does the work.
func (p *program) leads() bool {
	s := p.share.Load()
	return s != nil && s.Leading(indexer.Change{})
}

// part is how much of the namespaces' hashes this process has.
func (p *program) part() float64 {
	s := p.share.Load()
	if s == nil {
		return 0
	}
	return s.of.Fraction()
}

// from is what all sources are asked in the same way.
func (p *program) from(resource, kind string, format wire.Format) reflector.Config {
	return reflector.Config{Kind: kind, Namespace: p.cfg.WatchNamespace, Format: format, Pulse: p.api.pulse, Rand: p.on.Random(resource)}
}

// settingsOf is the chain of one of the ConfigMaps with the settings. They wake nobody:
// what they say by then is what the next reconcile goes by.
func (p *program) settingsOf(name string) settingsChain {
	asked := p.from("configmaps", "ConfigMap", wire.Protobuf)
	asked.Namespace, asked.FieldSelector = p.cfg.Namespace, "metadata.name="+name
	c := newInformer(p.api.Core, "configmaps", p.api.Settings.Now().Transform(), observe(p.registry, p.shown, p.traces, "configmaps/"+name), asked)
	return newSettingsChain(c, types.NamespacedName{Namespace: p.cfg.Namespace, Name: name}, p.api.configMaps[name])
}

// probes are what the kubelet is answered, until ctx ends and after it.
func (p *program) probes(ctx context.Context) *probes {
	return &probes{
		ready: func() error { return p.ready(ctx) },
		live: func() error {
			chains, pools := p.parts()
			return liveness(chains, pools...)()
		},
	}
}

// ready is why this replica may not be sent to. Its first share of the namespaces has to
// be at work, so that an update waits for it; but not those that come later. They change
// for all replicas at once, and each of them serves the webhook all the time. So it is
// where a leader goes, and all begin.
func (p *program) ready(ctx context.Context) error {
	s := p.share.Load()
	chains, changes := p.onceChains(), error(nil)
	if !p.hasShared.Load() {
		if s != nil {
			chains = append(p.withoutAwaitingConversion(s.Informers()), chains...)
		}
		changes = p.shared()
	}
	err := errors.Join(readiness(ctx, chains...)(), changes, notGood(p.api.Settings), p.hook.ready())
	if err == nil && p.member != nil && (s != nil || p.member.Led()) {
		p.hasShared.Store(true)
	}
	return err
}

// parts are the chains and the pools that there are now.
func (p *program) parts() (chains []Informer, pools []*reconcile.Pool) {
	chains = p.onceChains()
	if s := p.share.Load(); s != nil {
		return append(s.Informers(), chains...), s.pools()
	}
	return chains, nil
}

// onceChains are those that there are once, whatever the share.
func (p *program) onceChains() (chains []Informer) {
	for _, c := range p.settings {
		chains = append(chains, c.Informer)
	}
	return chains
}
