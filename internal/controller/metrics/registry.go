// Package metrics exports Prometheus metrics. Each method registers the series of one
// component, and either returns hooks for that component or reads it at scrape time.
//
// Names match those of client-go, controller-runtime and Tekton, so existing dashboards work.
// Only Tekton's run metrics have object names as labels, and their series are capped.
// There is no global state, so simulations can run several controllers in one process.
package metrics

import (
	"net/http"
	"sync/atomic"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/promauto"
	"github.com/prometheus/client_golang/prometheus/promhttp"
	dto "github.com/prometheus/client_model/go"
)

// A Registry holds one process's metrics and is safe for concurrent use. Registering a series twice
// panics.
type Registry struct {
	registry      *prometheus.Registry
	factory       promauto.Factory
	childRegistry atomic.Pointer[prometheus.Registry] // the registry most recently returned by Part, or nil
}

// New returns a Registry with the metrics of the Go runtime and the process.
func New() *Registry {
	r := prometheus.NewRegistry()
	r.MustRegister(
		collectors.NewGoCollector(),
		collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}),
		collectors.NewBuildInfoCollector(),
	)
	return &Registry{registry: r, factory: promauto.With(r)}
}

// Part returns a child Registry for components that can be recreated, such as a shard's informers.
// It replaces the previous child, whose series are reset.
func (r *Registry) Part() *Registry {
	part := prometheus.NewRegistry()
	r.childRegistry.Store(part)
	return &Registry{registry: part, factory: promauto.With(part)}
}

// Handler serves the metrics, including those of the current child registry (see Part).
func (r *Registry) Handler() http.Handler {
	// Gather for one client at a time. On a busy node, many at once would delay the renewal of the Lease until it is lost.
	turn := make(chan struct{}, 1)
	return promhttp.HandlerFor(prometheus.GathererFunc(func() ([]*dto.MetricFamily, error) {
		turn <- struct{}{}
		defer func() { <-turn }()
		all := prometheus.Gatherers{r.registry}
		if part := r.childRegistry.Load(); part != nil {
			all = append(all, part)
		}
		return all.Gather()
	}), promhttp.HandlerOpts{EnableOpenMetrics: true})
}
