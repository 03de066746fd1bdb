package metrics

import "millrace/internal/engine/features/prestart"

// Prestart registers the counter of waiting pods and returns the function that increments it.
func (r *Registry) Prestart() func(prestart.Outcome) {
	pods := r.newCounterVec("prestart_pods_total", "Pods that were requested before their task was ready to run (prestarted), by outcome.", nil, "outcome")
	for _, outcome := range prestart.Outcomes() {
		initSeriesAtZero(pods, string(outcome))
	}
	return func(outcome prestart.Outcome) { pods.WithLabelValues(string(outcome)).Inc() }
}
