package metrics

import (
	"millrace/internal/controller/stagemetrics"
	"millrace/internal/formats/waitingpod"
)

// Prestart registers the counter of waiting pods and returns the function that increments it.
func (r *Registry) Prestart() func(waitingpod.Outcome) {
	pods := r.NewCounterVec("prestart_pods_total", "Pods that were requested before their task was ready to run (prestarted), by outcome.", nil, "outcome")
	for _, outcome := range waitingpod.Outcomes() {
		stagemetrics.InitSeriesAtZero(pods, string(outcome))
	}
	return func(outcome waitingpod.Outcome) { pods.WithLabelValues(string(outcome)).Inc() }
}
