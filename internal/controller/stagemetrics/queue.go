package stagemetrics

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"k8s.io/apimachinery/pkg/types"

	"millrace/workqueue"
)

// Queue registers client-go's workqueue metrics. It returns the queue's hooks, and a function that
// the caller must call with the queue once it exists.
func (r *Registry) Queue(name string) (workqueue.Trace[types.NamespacedName], func(*workqueue.Queue[types.NamespacedName])) {
	labels := prometheus.Labels{"name": name}
	seconds := func(metric, help string) prometheus.Histogram {
		return r.Factory.NewHistogram(prometheus.HistogramOpts{Name: metric, Help: help, ConstLabels: labels,
			Buckets: prometheus.ExponentialBuckets(1e-5, 10, 9)}) // 10 µs to 1000 s
	}
	waited := seconds("workqueue_queue_duration_seconds", "How long in seconds an item stays in workqueue before being requested.")
	worked := seconds("workqueue_work_duration_seconds", "How long in seconds processing an item from workqueue takes.")
	trace := workqueue.Trace[types.NamespacedName]{
		OnGet:  func(_ types.NamespacedName, d time.Duration) { waited.Observe(d.Seconds()) },
		OnDone: func(_ types.NamespacedName, d time.Duration) { worked.Observe(d.Seconds()) },
	}
	desc := func(metric, help string) *prometheus.Desc { return prometheus.NewDesc(metric, help, nil, labels) }
	depth := desc("workqueue_depth", "Current depth of workqueue: keys that could run now.")
	adds := desc("workqueue_adds_total", "Total number of adds handled by workqueue.")
	retries := desc("workqueue_retries_total", "Total number of retries handled by workqueue.")
	unfinished := desc("workqueue_unfinished_work_seconds",
		"How many seconds of work has been done that is in progress and hasn't been observed by work_duration.")
	longest := desc("workqueue_longest_running_processor_seconds", "How many seconds has the longest running processor for workqueue been running.")
	stateDesc := func(state string) *prometheus.Desc {
		return prometheus.NewDesc("workqueue_keys", "Keys in the work queue, by state. Unlike workqueue_depth, this metric includes delayed keys.",
			nil, prometheus.Labels{"name": name, "state": state})
	}
	waiting, backingOff, ready, processing, dirty := stateDesc("waiting"), stateDesc("backing_off"),
		stateDesc("ready"), stateDesc("processing"), stateDesc("dirty")
	return trace, func(q *workqueue.Queue[types.NamespacedName]) {
		r.RegisterCollector(func(send func(*prometheus.Desc, prometheus.ValueType, float64)) {
			s := q.Stats()
			send(waiting, prometheus.GaugeValue, float64(s.Waiting))
			send(backingOff, prometheus.GaugeValue, float64(s.BackingOff))
			send(ready, prometheus.GaugeValue, float64(s.Ready))
			send(processing, prometheus.GaugeValue, float64(s.Processing))
			send(dirty, prometheus.GaugeValue, float64(s.Dirty))
			send(depth, prometheus.GaugeValue, float64(s.Ready+s.Dirty))
			send(adds, prometheus.CounterValue, float64(s.Adds))
			send(retries, prometheus.CounterValue, float64(s.Retries+s.Delays))
			send(unfinished, prometheus.GaugeValue, s.UnfinishedWork.Seconds())
			send(longest, prometheus.GaugeValue, s.LongestRunning.Seconds())
		}, waiting, backingOff, ready, processing, dirty, depth, adds, retries, unfinished, longest)
	}
}
