package tracing

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"math/rand/v2"

	sdktrace "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/trace"

	"go.opentelemetry.io/otel/propagation"
	"k8s.io/apimachinery/pkg/types"
)

// runTrace identifies the span that covers a whole TaskRun or PipelineRun.
//
// The IDs derive from the run's UID, so every replica computes the same trace and, unlike Tekton,
// need not store it in the run's status. The UID is hashed because the sampler needs random bits.
type runTrace struct {
	runSpanContext trace.SpanContext
	// parent is the span context that the run's creator supplied, if any.
	parent trace.SpanContext
}

// traceForRun returns the trace of the run with the given UID. If parent is valid, the run inherits
// its sampling decision. Otherwise the sampling rate is applied to the trace ID.
func (t *Tracer) traceForRun(uid types.UID, parent trace.SpanContext) runTrace {
	sum := sha256.Sum256([]byte(uid))
	c := trace.SpanContextConfig{TraceID: trace.TraceID(sum[:16]), SpanID: trace.SpanID(sum[16:24])}
	if parent.IsValid() {
		c.TraceID, c.TraceFlags, c.TraceState = parent.TraceID(), parent.TraceFlags(), parent.TraceState()
	} else if t.sampler.ShouldSample(sdktrace.SamplingParameters{TraceID: c.TraceID}).Decision == sdktrace.RecordAndSample {
		c.TraceFlags = trace.FlagsSampled
	}
	return runTrace{trace.NewSpanContext(c), parent}
}

// parseSpanAnnotation parses Tekton's span context annotation, a JSON object of W3C headers such as
// {"traceparent":"00-…"}. Malformed input gives an invalid span context.
func parseSpanAnnotation(annotation string) trace.SpanContext {
	headers := propagation.MapCarrier{}
	if json.Unmarshal([]byte(annotation), &headers) != nil {
		return trace.SpanContext{}
	}
	return trace.SpanContextFromContext(propagation.TraceContext{}.Extract(context.Background(), headers))
}

// formatSpanAnnotation is the inverse of parseSpanAnnotation.
func formatSpanAnnotation(span trace.SpanContext) (string, bool) {
	headers := propagation.MapCarrier{}
	propagation.TraceContext{}.Inject(trace.ContextWithSpanContext(context.Background(), span), headers)
	text, err := json.Marshal(headers)
	return string(text), err == nil && span.IsValid()
}

func parseTraceparent(traceparent string) trace.SpanContext {
	headers := propagation.MapCarrier{"traceparent": traceparent}
	return trace.SpanContextFromContext(propagation.TraceContext{}.Extract(context.Background(), headers))
}

func randomTraceID() (id trace.TraceID) {
	for !id.IsValid() {
		binary.BigEndian.PutUint64(id[:8], rand.Uint64())
		binary.BigEndian.PutUint64(id[8:], rand.Uint64())
	}
	return id
}

func randomSpanID() (id trace.SpanID) {
	for !id.IsValid() {
		binary.BigEndian.PutUint64(id[:], rand.Uint64())
	}
	return id
}
