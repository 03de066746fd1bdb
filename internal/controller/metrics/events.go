package metrics

import "github.com/prometheus/client_golang/prometheus"

// Events returns a function that counts a Kubernetes Event as sent, or as dropped for a reason.
func (r *Registry) Events() func(priority, result string) {
	sent := r.Factory.NewCounterVec(prometheus.CounterOpts{
		Name: "kubernetes_events_sent_total",
		Help: "Kubernetes Events written, by priority: final (warnings and Succeeded) or progress.",
	}, []string{"priority"})
	dropped := r.Factory.NewCounterVec(prometheus.CounterOpts{
		Name: "kubernetes_events_dropped_total",
		Help: "Kubernetes Events dropped, by reason: queue_full, rate_limited or error.",
	}, []string{"priority", "reason"})
	for _, priority := range []string{"final", "progress"} {
		sent.WithLabelValues(priority)
		for _, reason := range []string{"queue_full", "rate_limited", "error"} {
			dropped.WithLabelValues(priority, reason)
		}
	}
	return func(priority, result string) {
		if result == "sent" {
			sent.WithLabelValues(priority).Inc()
		} else {
			dropped.WithLabelValues(priority, result).Inc()
		}
	}
}
