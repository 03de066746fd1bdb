package informer

import (
	"context"
	"fmt"
	"net"

	"github.com/prometheus/client_golang/prometheus"
	"golang.org/x/sync/errgroup"
	"k8s.io/klog/v2"

	"millrace/internal/controller/probes"
	"millrace/internal/controller/stagemetrics"
)

// Serve makes [Group.Run] serve metrics and probes over HTTP on address, such as ":8080". An empty address serves nothing.
// Call it before Run.
//
//   - /metrics has the group's metrics and those of Prometheus's default registry, or else the registry given to RegisterMetrics.
//   - /healthz is [Group.Stuck].
//   - /readyz is [Group.Ready]. A standby that can access the Lease is ready, or a rolling update would never stop the old leader.
func (g *Group) Serve(address string) {
	g.mustNotHaveStarted("Serve")
	g.address = address
}

// RegisterMetrics makes [Group.Run] register the collectors that Millrace itself uses, such as workqueue_depth and
// informer_store_objects. It is for a program that has its own registry or HTTP server; Serve works without it. Call it before Run.
//
// An informer's label is its resource, and a controller's is its kind in lower case. A second one with that label gets the suffix -2.
func (g *Group) RegisterMetrics(registerer prometheus.Registerer) {
	g.mustNotHaveStarted("RegisterMetrics")
	g.registerer = registerer
}

// metricLabel returns a value for a label that no other informer or controller of the group has.
func (g *Group) metricLabel(label, value string) string {
	key := label + "=" + value
	g.metricLabels[key]++
	if n := g.metricLabels[key]; n > 1 {
		return fmt.Sprint(value, "-", n)
	}
	return value
}

// whileServing calls work, and exports the metrics and probes until work has returned.
func (g *Group) whileServing(ctx context.Context, work func(context.Context) error) error {
	if g.registerer != nil {
		if err := g.registerer.Register(g.metrics.Prometheus); err != nil {
			return fmt.Errorf("RegisterMetrics: %w; give each group its own registry, or its own label with prometheus.WrapRegistererWith", err)
		}
		defer g.registerer.Unregister(g.metrics.Prometheus)
	}
	if g.address == "" {
		return work(ctx)
	}
	listener, err := new(net.ListenConfig).Listen(ctx, "tcp", g.address)
	if err != nil {
		return fmt.Errorf("serve metrics and probes: %w; pass a free address, such as :8080, to Group.Serve", err)
	}
	klog.FromContext(ctx).Info("Serving metrics and probes", "address", listener.Addr())

	gatherer, isRegistry := g.registerer.(prometheus.Gatherer)
	if !isRegistry {
		gatherer = prometheus.Gatherers{prometheus.DefaultGatherer, g.metrics.Prometheus}
	}
	checks := &probes.Checks{Ready: g.readyOrStandby, Live: g.Stuck}
	serving, stopServing := context.WithCancel(context.WithoutCancel(ctx)) // the probes must also pass while reconciles finish
	all, ctx := errgroup.WithContext(ctx)
	all.Go(func() error {
		return probes.Serve(serving, listener, stagemetrics.Handler(gatherer.Gather), func() *probes.Checks { return checks })
	})
	all.Go(func() error {
		defer stopServing()
		return work(ctx)
	})
	return all.Wait()
}

func (g *Group) readyOrStandby() error {
	if !g.isStandby() {
		return g.Ready()
	}
	if denial := g.election.denial.Load(); denial != nil {
		return denial
	}
	return nil
}
