// Package metrics exports Millrace's Prometheus metrics. It adds those of the runs and the features to package stagemetrics.
//
// Names match those of Tekton, so existing dashboards work.
// Only Tekton's run metrics have object names as labels, and their series are capped.
// There is no global state, so simulations can run several controllers in one process.
package metrics

import (
	"net/http"
	"sync/atomic"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	dto "github.com/prometheus/client_model/go"

	"millrace/internal/controller/stagemetrics"
)

// A Registry holds one process's metrics and is safe for concurrent use. Registering a series twice
// panics.
type Registry struct {
	*stagemetrics.Registry

	childRegistry atomic.Pointer[prometheus.Registry] // the registry most recently returned by Part, or nil
}

// New returns a Registry with the metrics of the Go runtime and the process.
func New() *Registry {
	r := &Registry{Registry: stagemetrics.New()}
	r.Prometheus.MustRegister(
		collectors.NewGoCollector(),
		collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}),
		collectors.NewBuildInfoCollector(),
	)
	return r
}

// Part returns a child Registry for components that can be recreated, such as a shard's informers.
// It replaces the previous child, whose series are reset.
func (r *Registry) Part() *Registry {
	part := &Registry{Registry: stagemetrics.New()}
	r.childRegistry.Store(part.Prometheus)
	return part
}

// Handler serves the metrics, including those of the current child registry (see Part).
func (r *Registry) Handler() http.Handler {
	return stagemetrics.Handler(func() ([]*dto.MetricFamily, error) {
		all := prometheus.Gatherers{r.Prometheus}
		if part := r.childRegistry.Load(); part != nil {
			all = append(all, part)
		}
		return all.Gather()
	})
}
