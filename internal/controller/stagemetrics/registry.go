// Package stagemetrics has the Prometheus collectors that any controller needs: those of the informer stages, the work
// queue, the worker pool, leader election and the API client. Millrace and package informer both register them.
//
// Names match those of client-go and controller-runtime, so existing dashboards work. There is no global state.
package stagemetrics

import (
	"net/http"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
	"github.com/prometheus/client_golang/prometheus/promhttp"
	dto "github.com/prometheus/client_model/go"
)

// A Registry holds metrics and is safe for concurrent use. Each method registers the series of one component, and either
// returns hooks for that component or reads it at scrape time. Registering a series twice panics.
type Registry struct {
	Prometheus *prometheus.Registry
	Factory    promauto.Factory // registers with Prometheus
}

// New returns an empty Registry.
func New() *Registry {
	r := prometheus.NewRegistry()
	return &Registry{Prometheus: r, Factory: promauto.With(r)}
}

// Handler serves what gather returns.
func Handler(gather prometheus.GathererFunc) http.Handler {
	// Gather for one client at a time. On a busy node, many at once would delay the renewal of the Lease until it is lost.
	turn := make(chan struct{}, 1)
	return promhttp.HandlerFor(prometheus.GathererFunc(func() ([]*dto.MetricFamily, error) {
		turn <- struct{}{}
		defer func() { <-turn }()
		return gather()
	}), promhttp.HandlerOpts{EnableOpenMetrics: true})
}

// NewCounter registers a counter with constant labels.
func (r *Registry) NewCounter(name, help string, labels prometheus.Labels) prometheus.Counter {
	return r.Factory.NewCounter(prometheus.CounterOpts{Name: name, Help: help, ConstLabels: labels})
}

// NewCounterVec registers a counter with constant labels and one variable label.
func (r *Registry) NewCounterVec(name, help string, labels prometheus.Labels, variableLabel string) *prometheus.CounterVec {
	return r.Factory.NewCounterVec(prometheus.CounterOpts{Name: name, Help: help, ConstLabels: labels}, []string{variableLabel})
}

// InitSeriesAtZero creates each series at zero, so that rate() sees the first increment.
func InitSeriesAtZero[V ~string](c *prometheus.CounterVec, labelValues ...V) {
	for _, v := range labelValues {
		c.WithLabelValues(string(v))
	}
}

// RegisterCollector registers a function that reads metric values at each scrape.
func (r *Registry) RegisterCollector(read func(send func(*prometheus.Desc, prometheus.ValueType, float64)), descs ...*prometheus.Desc) {
	r.Prometheus.MustRegister(funcCollector{descs, read})
}

type funcCollector struct {
	descs      []*prometheus.Desc
	readValues func(send func(*prometheus.Desc, prometheus.ValueType, float64))
}

func (c funcCollector) Describe(ch chan<- *prometheus.Desc) {
	for _, d := range c.descs {
		ch <- d
	}
}

func (c funcCollector) Collect(ch chan<- prometheus.Metric) {
	c.readValues(func(d *prometheus.Desc, kind prometheus.ValueType, v float64) {
		ch <- prometheus.MustNewConstMetric(d, kind, v)
	})
}
