package stagemetrics

import (
	"net/http"
	"strconv"
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

// Transport returns a wrapper for rest.Config.Wrap that counts and times requests. client-go's own
// metrics hook is unsuitable because it is global. The duration ends at the response headers, so
// watches do not distort it.
func (r *Registry) Transport() func(http.RoundTripper) http.RoundTripper {
	t := instrumentedTransport{
		requestCount: r.Factory.NewCounterVec(prometheus.CounterOpts{
			Name: "rest_client_requests_total",
			Help: "Number of HTTP requests, partitioned by status code, method, and host.",
		}, []string{"code", "method", "host"}),
		requestDuration: r.Factory.NewHistogramVec(prometheus.HistogramOpts{
			Name:    "rest_client_request_duration_seconds",
			Help:    "Request latency in seconds, until the response's headers. Broken down by verb, and host.",
			Buckets: []float64{0.005, 0.025, 0.1, 0.25, 0.5, 1, 2, 4, 8, 15, 30, 60},
		}, []string{"verb", "host"}),
	}
	return func(next http.RoundTripper) http.RoundTripper {
		t := t
		t.next = next
		return t
	}
}

type instrumentedTransport struct {
	requestCount    *prometheus.CounterVec
	requestDuration *prometheus.HistogramVec
	next            http.RoundTripper
}

func (t instrumentedTransport) RoundTrip(req *http.Request) (*http.Response, error) {
	start := time.Now()
	resp, err := t.next.RoundTrip(req)
	code := "<error>" // client-go's label value for a request that got no response
	if err == nil {
		code = strconv.Itoa(resp.StatusCode)
	}
	t.requestCount.WithLabelValues(code, req.Method, req.URL.Host).Inc()
	t.requestDuration.WithLabelValues(req.Method, req.URL.Host).Observe(time.Since(start).Seconds())
	return resp, err
}

// WrappedRoundTripper lets client-go reach the underlying transport to close idle connections.
func (t instrumentedTransport) WrappedRoundTripper() http.RoundTripper { return t.next }
