package informer

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"sync/atomic"

	"github.com/prometheus/client_golang/prometheus"
	"golang.org/x/sync/errgroup"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"

	"millrace/internal/controller/probes"
	"millrace/internal/controller/stagemetrics"
	"millrace/reconcile"
)

// A Group runs informers and controllers that share a connection to one API server. Create it with NewGroup.
type Group struct {
	config     *rest.Config
	httpClient *http.Client
	configErr  error // if set, config and httpClient are unusable

	metrics      *stagemetrics.Registry
	metricLabels map[string]int        // how many informers or controllers have asked for each label
	registerer   prometheus.Registerer // set by RegisterMetrics
	address      string                // set by Serve
	election     *election             // set by ElectLeader

	informers   []*stages
	controllers []*Controller
	started     atomic.Bool // once true, the slices above do not change, and each controller has its pool
}

// NewGroup returns an empty Group. If config is nil, it uses the files in $KUBECONFIG, or ~/.kube/config, or the pod's
// service account. [Group.Run] returns any error in the configuration.
func NewGroup(config *rest.Config) *Group {
	g := &Group{metrics: stagemetrics.New(), metricLabels: map[string]int{}}
	if err := g.connect(config); err != nil {
		g.configErr = fmt.Errorf("configure the API client: %w", err)
	}
	return g
}

func defaultKubeconfig() clientcmd.ClientConfig {
	return clientcmd.NewNonInteractiveDeferredLoadingClientConfig(clientcmd.NewDefaultClientConfigLoadingRules(), nil)
}

func (g *Group) connect(config *rest.Config) (err error) {
	if config == nil {
		config, err = defaultKubeconfig().ClientConfig()
	}
	if clientcmd.IsEmptyConfig(err) {
		return errors.New("no cluster is configured; set KUBECONFIG to a kubeconfig file, or run in a pod")
	} else if err != nil {
		return err
	}
	g.config = rest.CopyConfig(config)
	// A rate limiter would delay relists, and a timeout would drop every watch. The reflector and the pool have their own.
	g.config.QPS, g.config.RateLimiter, g.config.Timeout = -1, nil, 0
	g.config.ContentConfig = rest.ContentConfig{NegotiatedSerializer: scheme.Codecs.WithoutConversion()}
	if g.config.UserAgent == "" {
		g.config.UserAgent = rest.DefaultKubernetesUserAgent()
	}
	g.config.Wrap(g.metrics.Transport())
	g.httpClient, err = rest.HTTPClientFor(g.config)
	return err
}

func (g *Group) clientFor(version schema.GroupVersion) (rest.Interface, error) {
	if g.configErr != nil {
		return nil, g.configErr
	}
	config := rest.CopyConfig(g.config)
	config.GroupVersion, config.APIPath = &version, "/apis"
	if version.Group == "" {
		config.APIPath = "/api"
	}
	return rest.RESTClientForConfigAndClient(config, g.httpClient)
}

func (g *Group) mustNotHaveStarted(function string) {
	if g.started.Load() {
		panic("informer: " + function + " was called after Group.Run")
	}
}

// Run runs the informers and controllers until ctx is done, and then lets running reconciles finish. Call it once.
//
// It retries server and network errors. It returns an error for an invalid configuration, if an initial list still fails after
// Config.SyncTimeout, if it loses the Lease of [Group.ElectLeader], and for the reasons of [reconcile.Pool.Run].
func (g *Group) Run(ctx context.Context) error {
	g.mustNotHaveStarted("Group.Run")
	if g.configErr != nil {
		return g.configErr
	}
	var sources []reconcile.Source
	for _, s := range g.informers {
		if s.err != nil {
			return s.err
		}
		for _, p := range s.pipelines {
			sources = append(sources, reconcile.Source{Name: p.String(), Synced: p.cache.Synced(), LastError: p.reflector.LastError})
		}
	}
	for _, c := range g.controllers {
		c.createPool(sources)
	}
	g.started.Store(true)
	return g.whileServing(ctx, func(ctx context.Context) error { return g.whileLeading(ctx, g.runStages) })
}

func (g *Group) runStages(ctx context.Context) error {
	// The caches outlive ctx, because reconciles that are finishing still read them.
	cacheCtx, stopCaches := context.WithCancel(context.WithoutCancel(ctx))
	defer stopCaches()
	all, ctx := errgroup.WithContext(ctx)
	for _, s := range g.informers {
		for _, p := range s.pipelines {
			all.Go(func() error { return p.runReflector(cacheCtx) })
			all.Go(func() error { return p.cache.Run(cacheCtx, p.deltas, s.handle) })
		}
	}
	all.Go(func() error {
		defer stopCaches()
		var pools errgroup.Group
		for _, c := range g.controllers {
			pools.Go(func() error { return c.pool.Run(ctx) })
		}
		<-ctx.Done()
		return pools.Wait()
	})
	return all.Wait()
}

// Ready is a readiness check. It returns an error until Run has synced every cache. With [Group.ElectLeader], that happens
// only on the leader.
func (g *Group) Ready() error {
	if !g.started.Load() {
		return errors.New("the informers have not started")
	}
	var errs []error
	for _, s := range g.informers {
		errs = append(errs, s.checkSynced())
	}
	return errors.Join(errs...)
}

// Stuck is a liveness check. It returns an error if a reflector, a handler or a worker is blocked, so that only a restart helps.
// An unavailable API server does not cause an error.
func (g *Group) Stuck() error {
	if !g.started.Load() {
		return nil
	}
	var errs []error
	for _, s := range g.informers {
		for _, p := range s.pipelines {
			errs = append(errs, probes.InformerStuck(p.reflector, p.deltas, p.String()))
		}
	}
	for _, c := range g.controllers {
		errs = append(errs, c.pool.Stuck())
	}
	return errors.Join(errs...)
}
