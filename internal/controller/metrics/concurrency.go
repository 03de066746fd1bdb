package metrics

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

// Concurrency exports the number of runs that wait in concurrency groups. It returns a function
// that records a run's wait time. Group names are unbounded, so they are not a label.
func (r *Registry) Concurrency(resource string, queued func() int) (waited func(time.Duration)) {
	labels := prometheus.Labels{"resource": resource}
	r.Factory.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "concurrency_queued_runs", Help: "Runs that are queued because their concurrency group is full.", ConstLabels: labels,
	}, func() float64 { return float64(queued()) })
	seconds := r.Factory.NewHistogram(prometheus.HistogramOpts{
		Name: "concurrency_wait_seconds", Help: "Seconds that a run was queued in its concurrency group.", ConstLabels: labels,
		Buckets: []float64{1, 10, 60, 300, 900, 3600, 14400, 86400},
	})
	return func(d time.Duration) { seconds.Observe(d.Seconds()) }
}
