package tracing

import (
	"net/http"
	"strings"

	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/codes"
	"go.opentelemetry.io/otel/propagation"
	"go.opentelemetry.io/otel/trace"
)

// Transport returns a wrapper for rest.Config.Wrap, or nil if tracing is disabled. The wrapper
// emits a span for each API request of a sampled reconcile, and sends the W3C trace context to the
// API server. The span ends when the response headers arrive.
func (t *Tracer) Transport() func(http.RoundTripper) http.RoundTripper {
	if t == nil {
		return nil
	}
	return func(next http.RoundTripper) http.RoundTripper { return tracingTransport{t.otelTracer, next} }
}

type tracingTransport struct {
	otelTracer trace.Tracer
	next       http.RoundTripper
}

func (r tracingTransport) RoundTrip(req *http.Request) (*http.Response, error) {
	ctx := req.Context()
	if !trace.SpanContextFromContext(ctx).IsSampled() {
		return r.next.RoundTrip(req)
	}
	resource := resourceFromPath(req.URL.Path)
	ctx, span := r.otelTracer.Start(ctx, req.Method+" "+resource, trace.WithSpanKind(trace.SpanKindClient), trace.WithAttributes(
		attribute.String("http.request.method", req.Method),
		attribute.String("server.address", req.URL.Host),
		attribute.String("url.path", req.URL.Path),
		attribute.String("millrace.resource", resource),
	))
	defer span.End()
	req = req.Clone(ctx)
	propagation.TraceContext{}.Inject(ctx, propagation.HeaderCarrier(req.Header))
	resp, err := r.next.RoundTrip(req)
	if err != nil {
		span.SetStatus(codes.Error, truncateError(err.Error()))
		return resp, err
	}
	span.SetAttributes(attribute.Int("http.response.status_code", resp.StatusCode))
	if resp.StatusCode >= http.StatusBadRequest {
		span.SetStatus(codes.Error, resp.Status)
	}
	return resp, nil
}

// WrappedRoundTripper lets client-go find the underlying transport.
func (r tracingTransport) WrappedRoundTripper() http.RoundTripper { return r.next }

// resourceFromPath returns the resource and subresource of an API path, such as pods or
// taskruns/status. It returns "" for other paths.
func resourceFromPath(path string) string {
	segments := strings.Split(strings.Trim(path, "/"), "/")
	switch {
	case len(segments) > 2 && segments[0] == "api": // core group: api/v1/…
		segments = segments[2:]
	case len(segments) > 3 && segments[0] == "apis": // named group: apis/group/v1/…
		segments = segments[3:]
	default:
		return ""
	}
	if len(segments) > 2 && segments[0] == "namespaces" {
		segments = segments[2:]
	}
	if len(segments) > 2 { // The path ends in resource/name/subresource.
		return segments[0] + "/" + segments[2]
	}
	return segments[0]
}
