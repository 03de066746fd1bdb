package metrics

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"millrace/reflector"
	"millrace/wire"
)

func (r *Registry) reflectorMetrics(resource string) (reflector.Trace, func(*reflector.Reflector)) {
	labels := prometheus.Labels{"resource": resource}
	events := r.newCounterVec("informer_events_total", "Watch events passed to the FIFO, by type.", labels, "type")
	relists := r.newCounterVec("informer_relists_total", "Times the informer listed all objects, by cause. The first list has cause=start.", labels, "cause")
	failures := r.newCounterVec("informer_failures_total", "Failed list and watch requests, by reflector state.", labels, "state")
	initSeriesAtZero(events, wire.Added, wire.Modified, wire.Deleted, wire.Bookmark)
	initSeriesAtZero(relists, reflector.CauseStart, reflector.CauseExpired, reflector.CauseRewound, reflector.CauseSilent,
		reflector.CauseGap, reflector.CauseStuck, reflector.CauseMissing, reflector.CauseRejected)
	initSeriesAtZero(failures, reflector.WatchListing.String(), reflector.Listing.String(), reflector.Watching.String(), reflector.Probing.String())
	rejected := r.newCounter("informer_refused_objects_total", "Objects that the informer could not parse or cache.", labels)
	trace := reflector.Trace{
		Event:   func(t wire.EventType) { events.WithLabelValues(string(t)).Inc() },
		Listed:  func(l reflector.List) { relists.WithLabelValues(string(l.Cause)).Inc() },
		Failed:  func(f reflector.Failure) { failures.WithLabelValues(f.In.String()).Inc() },
		Refused: func(reflector.Refusal) { rejected.Inc() },
	}
	age := prometheus.NewDesc("informer_last_event_age_seconds",
		"Seconds since the last watch event. Bookmarks arrive once a minute.", nil, labels)
	quarantined := prometheus.NewDesc("quarantined_keys",
		"Objects whose latest version the informer could not cache, and will fetch again.", nil, labels)
	return trace, func(source *reflector.Reflector) {
		r.registerCollector(func(send func(*prometheus.Desc, prometheus.ValueType, float64)) {
			status := source.Status()
			send(quarantined, prometheus.GaugeValue, float64(status.Quarantined))
			if last := status.LastEvent; !last.IsZero() {
				send(age, prometheus.GaugeValue, time.Since(last).Seconds())
			}
		}, quarantined, age)
	}
}

func (r *Registry) newCounterVec(name, help string, labels prometheus.Labels, variableLabel string) *prometheus.CounterVec {
	return r.factory.NewCounterVec(prometheus.CounterOpts{Name: name, Help: help, ConstLabels: labels}, []string{variableLabel})
}

// initSeriesAtZero creates each series at zero, so that rate() sees the first increment.
func initSeriesAtZero[V ~string](c *prometheus.CounterVec, labelValues ...V) {
	for _, v := range labelValues {
		c.WithLabelValues(string(v))
	}
}

func (r *Registry) newCounter(name, help string, labels prometheus.Labels) prometheus.Counter {
	return r.factory.NewCounter(prometheus.CounterOpts{Name: name, Help: help, ConstLabels: labels})
}
