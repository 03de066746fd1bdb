package metrics

import "millrace/internal/engine/waitingpod"

// Prestart registers the counter of waiting pods and returns the function that increments it.
func (r *Registry) Prestart() func(waitingpod.Outcome) {
	pods := r.newCounterVec("prestart_pods_total", "Pods that were requested before their task was ready to run (prestarted), by outcome.", nil, "outcome")
	for _, outcome := range waitingpod.Outcomes() {
		initSeriesAtZero(pods, string(outcome))
	}
	return func(outcome waitingpod.Outcome) { pods.WithLabelValues(string(outcome)).Inc() }
}
