package metrics

import (
	"strconv"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"millrace/internal/controller/webhook"
)

// Webhook returns the hooks of the webhook server. The webhook label holds the request path.
func (r *Registry) Webhook() webhook.Trace {
	requests := r.Factory.NewCounterVec(prometheus.CounterOpts{
		Name: "controller_runtime_webhook_requests_total",
		Help: "Total number of admission requests by HTTP status code.",
	}, []string{"webhook", "code"})
	seconds := r.Factory.NewHistogramVec(prometheus.HistogramOpts{
		Name:    "controller_runtime_webhook_latency_seconds",
		Help:    "Histogram of the latency of processing admission requests.",
		Buckets: []float64{0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10},
	}, []string{"webhook"})
	handshakes := r.Factory.NewCounter(prometheus.CounterOpts{
		Name: "webhook_tls_handshake_errors_total",
		Help: "Failed TLS handshakes, for example from an API server that does not trust the certificate.",
	})
	for _, path := range []string{webhook.PathDefault, webhook.PathValidate, webhook.PathConvert} {
		requests.WithLabelValues(path, "200") // start at zero, so that rate() sees the first request
		seconds.WithLabelValues(path)
	}
	return webhook.Trace{
		Answered: func(path string, code int, took time.Duration) {
			requests.WithLabelValues(path, strconv.Itoa(code)).Inc()
			seconds.WithLabelValues(path).Observe(took.Seconds())
		},
		HandshakeFailed: handshakes.Inc,
	}
}

// Certificate exports the expiry time of the serving certificate, or 0 if there is none.
func (r *Registry) Certificate(expires func() time.Time) {
	r.Factory.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "webhook_certificate_expiry_timestamp_seconds",
		Help: "Unix time at which the webhook's certificate expires. Millrace renews the certificate when a third of its lifetime remains.",
	}, func() float64 {
		expiry := expires()
		if expiry.IsZero() {
			return 0
		}
		return float64(expiry.Unix())
	})
}
