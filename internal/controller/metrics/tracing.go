package metrics

import (
	"github.com/prometheus/client_golang/prometheus"

	"millrace/internal/controller/stagemetrics"
	"millrace/internal/controller/tracing"
)

// Tracing returns the hooks of the span exporter. Call it only if tracing is enabled.
func (r *Registry) Tracing() tracing.Trace {
	delivered := r.Factory.NewCounter(prometheus.CounterOpts{
		Name: "tracing_spans_delivered_total",
		Help: "Trace spans that the OpenTelemetry collector acknowledged.",
	})
	dropped := r.Factory.NewCounterVec(prometheus.CounterOpts{
		Name: "tracing_spans_dropped_total",
		Help: "Spans dropped, by reason: full (queue), undelivered (after retries), rejected (by the collector) or forgotten (too many span links).",
	}, []string{"reason"})
	stagemetrics.InitSeriesAtZero(dropped, tracing.Full, tracing.Undelivered, tracing.Rejected, tracing.Forgotten)
	return tracing.Trace{
		Delivered: func(spans int) { delivered.Add(float64(spans)) },
		Dropped:   func(reason tracing.Loss, spans int) { dropped.WithLabelValues(string(reason)).Add(float64(spans)) },
	}
}
