package stagemetrics

import (
	"slices"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"millrace/reflector"
	"millrace/wire"
)

func (r *Registry) reflectorMetrics(resource string) (reflector.Trace, func([]Stages)) {
	labels := prometheus.Labels{"resource": resource}
	events := r.NewCounterVec("informer_events_total", "Watch events passed to the FIFO, by type.", labels, "type")
	relists := r.NewCounterVec("informer_relists_total", "Times the informer listed all objects, by cause. The first list has cause=start.", labels, "cause")
	failures := r.NewCounterVec("informer_failures_total", "Failed list and watch requests, by reflector state.", labels, "state")
	InitSeriesAtZero(events, wire.Added, wire.Modified, wire.Deleted, wire.Bookmark)
	InitSeriesAtZero(relists, reflector.CauseStart, reflector.CauseExpired, reflector.CauseRewound, reflector.CauseSilent,
		reflector.CauseGap, reflector.CauseStuck, reflector.CauseMissing, reflector.CauseRejected)
	InitSeriesAtZero(failures, reflector.WatchListing.String(), reflector.Listing.String(), reflector.Watching.String(), reflector.Probing.String())
	rejected := r.NewCounter("informer_refused_objects_total", "Objects that the informer could not parse or cache.", labels)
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
	return trace, func(parts []Stages) {
		r.RegisterCollector(func(send func(*prometheus.Desc, prometheus.ValueType, float64)) {
			var keys int
			var ages []float64
			for _, part := range parts {
				status := part.Reflector.Status()
				keys += status.Quarantined
				if !status.LastEvent.IsZero() {
					ages = append(ages, time.Since(status.LastEvent).Seconds())
				}
			}
			send(quarantined, prometheus.GaugeValue, float64(keys))
			if len(ages) > 0 {
				send(age, prometheus.GaugeValue, slices.Max(ages))
			}
		}, quarantined, age)
	}
}
