package tracing

import (
	"context"
	"net/http"

	"go.opentelemetry.io/otel/exporters/otlp/otlptrace"
	"go.opentelemetry.io/otel/sdk/resource"
	sdktrace "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/trace"
)

// Config configures a Tracer. The zero value disables tracing.
type Config struct {
	// Endpoint is the base URL of an OTLP/HTTP collector, such as http://collector:4318. As with
	// OTEL_EXPORTER_OTLP_ENDPOINT, /v1/traces is appended.
	Endpoint string
	// TracesEndpoint is the full URL for spans, like OTEL_EXPORTER_OTLP_TRACES_ENDPOINT. It
	// overrides Endpoint.
	TracesEndpoint string
	// Headers are sent with each export request. The format is that of OTEL_EXPORTER_OTLP_HEADERS:
	// URL-encoded name=value pairs, separated by commas or newlines.
	Headers string
	// HeadersFile names a file of headers that override those in Headers. New reads it once.
	HeadersFile string
	// CertificateFile names a PEM file of CA certificates. Default: the system's CAs.
	CertificateFile string
	// SamplingRatePerMillion is the sampling rate for runs without a parent span context. Other
	// runs follow their parent's sampling decision.
	SamplingRatePerMillion int
	// Version, Namespace and Pod identify this process in spans. Empty values are omitted.
	Version, Namespace, Pod string
	// ServiceName sets service.name. Default: the value in ResourceAttributes, or millrace.
	ServiceName string
	// ResourceAttributes has the format of OTEL_RESOURCE_ATTRIBUTES and overrides Version,
	// Namespace and Pod. Attributes with an empty value are omitted.
	ResourceAttributes string
	// Trace holds optional hooks that count exported and dropped spans.
	Trace Trace
	// Transport replaces the default HTTP transport, which uses CertificateFile and the proxy from
	// the environment.
	Transport http.RoundTripper
}

// Trace holds optional hooks that observe a Tracer. They may be called from any goroutine,
// including while the Tracer's locks are held.
type Trace struct {
	// Delivered is called with the number of spans that the collector acknowledged.
	Delivered func(spans int)
	// Dropped is called with the number of spans that were lost and the reason.
	Dropped func(reason Loss, spans int)
}

// Loss is the reason why a span was dropped.
type Loss string

// The reasons for dropping spans.
const (
	// Full means that the export queue was full.
	Full Loss = "full"
	// Undelivered means that all export attempts failed or that the process exited first.
	Undelivered Loss = "undelivered"
	// Rejected means that the collector received the spans but rejected them. These spans are also
	// reported to Trace.Delivered.
	Rejected Loss = "rejected"
	// Forgotten means that a span link was discarded because too many links were pending.
	Forgotten Loss = "forgotten"
)

func (t Trace) reportDelivered(n int) {
	if t.Delivered != nil && n > 0 {
		t.Delivered(n)
	}
}

func (t Trace) reportDropped(reason Loss, n int) {
	if t.Dropped != nil && n > 0 {
		t.Dropped(reason, n)
	}
}

// Tracer creates and exports spans. A nil Tracer means that tracing is disabled: its methods do
// nothing and return hooks unchanged.
type Tracer struct {
	otelTracer   trace.Tracer
	sampler      sdktrace.Sampler
	processor    *batchProcessor
	hooks        Trace
	latestEvents latestEventCache
	resources    resourceRegistry
}

// Off reports whether tracing is disabled because no endpoint is set.
func (c Config) Off() bool { return c.Endpoint == "" && c.TracesEndpoint == "" }

// Check validates the Config without reading any files. Errors never include header contents.
func (c Config) Check() error {
	c.HeadersFile = ""
	if _, err := c.exportHeaders(); err != nil {
		return err
	}
	if _, err := c.otelResource(); err != nil || c.Off() {
		return err
	}
	_, err := c.collectorURL()
	return err
}

// New returns a Tracer, or nil if cfg has no endpoint. It opens no connection; Run exports the
// spans.
func New(cfg Config) (*Tracer, error) {
	if cfg.Off() {
		return nil, nil //nolint:nilnil // A nil Tracer means that tracing is disabled.
	}
	client, err := newCollectorClient(cfg)
	if err != nil {
		return nil, err
	}
	t := &Tracer{
		sampler:   sdktrace.TraceIDRatioBased(float64(cfg.SamplingRatePerMillion) / 1e6),
		hooks:     cfg.Trace,
		processor: newBatchProcessor(otlptrace.NewUnstarted(client), cfg.Trace),
	}
	provider := sdktrace.NewTracerProvider(
		sdktrace.WithSampler(sdktrace.ParentBased(t.sampler)),
		sdktrace.WithIDGenerator(idGenerator{}),
		sdktrace.WithResource(resource.Empty()), // UploadTraces sets the resource.
		sdktrace.WithSpanProcessor(t.processor),
	)
	t.otelTracer = provider.Tracer("millrace", trace.WithInstrumentationVersion(cfg.Version))
	return t, nil
}

// Run exports spans until ctx is done and then flushes for at most two seconds. It always returns
// nil. Call it once.
func (t *Tracer) Run(ctx context.Context) error {
	if t == nil {
		return nil
	}
	t.processor.exportLoop(ctx)
	return nil
}

// idGenerator returns random span IDs, unless the context sets them with withFixedIDs.
type idGenerator struct{}

type fixedIDsContextKey struct{}

// withFixedIDs makes spans that are started with the returned context use the IDs of span.
func withFixedIDs(ctx context.Context, span trace.SpanContext) context.Context {
	return context.WithValue(ctx, fixedIDsContextKey{}, span)
}

// NewIDs returns the IDs for a root span.
func (idGenerator) NewIDs(ctx context.Context) (trace.TraceID, trace.SpanID) {
	if span, ok := ctx.Value(fixedIDsContextKey{}).(trace.SpanContext); ok {
		return span.TraceID(), span.SpanID()
	}
	return randomTraceID(), randomSpanID()
}

// NewSpanID returns the ID for a child span.
func (idGenerator) NewSpanID(ctx context.Context, _ trace.TraceID) trace.SpanID {
	if span, ok := ctx.Value(fixedIDsContextKey{}).(trace.SpanContext); ok {
		return span.SpanID()
	}
	return randomSpanID()
}
