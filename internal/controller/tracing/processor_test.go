package tracing

import (
	"context"
	"encoding/pem"
	"errors"
	"net/http"
	"net/http/httptest"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	sdktrace "go.opentelemetry.io/otel/sdk/trace"
	sdktest "go.opentelemetry.io/otel/sdk/trace/tracetest"
	"go.opentelemetry.io/otel/trace"

	"millrace/test/util/require"
	"millrace/test/util/tracetest"
)

// exporter adapts a function to the OpenTelemetry SpanExporter interface.
type exporter func(ctx context.Context, spans []sdktrace.ReadOnlySpan) error

func (e exporter) ExportSpans(ctx context.Context, spans []sdktrace.ReadOnlySpan) error {
	return e(ctx, spans)
}

func (exporter) Shutdown(context.Context) error { return nil }

func span() sdktrace.ReadOnlySpan {
	return sdktest.SpanStub{SpanContext: trace.NewSpanContext(trace.SpanContextConfig{
		TraceID: trace.TraceID{1}, SpanID: trace.SpanID{1}, TraceFlags: trace.FlagsSampled,
	})}.Snapshot()
}

// runProcessor calls scenario with a batch processor running. It returns how many spans were dropped and delivered, and how long the shutdown took.
func runProcessor(t *testing.T, collector exporter, scenario func(s *batchProcessor)) (losses map[Loss]int, delivered int, end time.Duration) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		losses = map[Loss]int{}
		var mu sync.Mutex
		s := newBatchProcessor(collector, Trace{
			Delivered: func(n int) { mu.Lock(); delivered += n; mu.Unlock() },
			Dropped:   func(reason Loss, n int) { mu.Lock(); losses[reason] += n; mu.Unlock() },
		})
		ctx, cancel := context.WithCancel(t.Context())
		ended := make(chan struct{})
		go func() { s.exportLoop(ctx); close(ended) }()
		scenario(s)
		stopped := time.Now()
		cancel()
		<-ended
		end = time.Since(stopped)
	})
	return losses, delivered, end
}

// Guarantee 8: a collector that hangs never blocks span creation, and delays shutdown only by flushTimeout. Lost spans are counted.
func TestHangingCollectorDoesNotBlockSpanCreationOrShutdown(t *testing.T) {
	const made = 10_000
	losses, delivered, end := runProcessor(t, func(ctx context.Context, _ []sdktrace.ReadOnlySpan) error {
		<-ctx.Done()
		return ctx.Err()
	}, func(s *batchProcessor) {
		begun := time.Now()
		for range made {
			s.OnEnd(span())
		}
		if took := time.Since(begun); took != 0 { // The fake clock advances only if OnEnd blocks.
			t.Errorf("the spans took %v", took)
		}
		synctest.Wait()
	})
	if end != flushTimeout {
		t.Errorf("shutdown took %v, want %v", end, flushTimeout)
	}
	if losses[Full]+losses[Undelivered] != made || delivered != 0 || losses[Full] < made-maxQueuedSpans-maxBatchSize-1 {
		t.Errorf("%d delivered, lost: %v, of %d", delivered, losses, made)
	}
}

// Guarantee 7: the queue of spans that await export has a fixed size.
func TestSpanExportQueueIsBounded(t *testing.T) {
	s := newBatchProcessor(exporter(nil), Trace{})
	for range maxQueuedSpans + 100 {
		s.OnEnd(span())
	}
	if len(s.queue) != maxQueuedSpans {
		t.Errorf("%d spans wait", len(s.queue))
	}
}

// A full batch is exported immediately. A partial batch is exported after batchInterval or at shutdown.
func TestSpansAreBatched(t *testing.T) {
	var sent []int
	losses, delivered, _ := runProcessor(t, func(_ context.Context, spans []sdktrace.ReadOnlySpan) error {
		sent = append(sent, len(spans))
		return nil
	}, func(s *batchProcessor) {
		for range maxBatchSize + 3 {
			s.OnEnd(span())
		}
		time.Sleep(batchInterval)
		synctest.Wait()
		for range 2 * maxBatchSize {
			s.OnEnd(span())
		}
		s.OnEnd(span())
	})
	require.Equal(t, sent, []int{maxBatchSize, 3, maxBatchSize, maxBatchSize, 1})
	if delivered != 3*maxBatchSize+4 || len(losses) != 0 {
		t.Errorf("%d delivered, lost: %v", delivered, losses)
	}
}

func TestFailedSpanBatchIsCountedAndExportContinues(t *testing.T) {
	n := 0
	losses, delivered, _ := runProcessor(t, func(context.Context, []sdktrace.ReadOnlySpan) error {
		if n++; n == 1 {
			return errors.New("400")
		}
		return nil
	}, func(s *batchProcessor) {
		s.OnEnd(span())
		time.Sleep(batchInterval)
		synctest.Wait()
		s.OnEnd(span())
		s.OnEnd(span())
	})
	if losses[Undelivered] != 1 || delivered != 2 {
		t.Errorf("%d delivered, lost: %v", delivered, losses)
	}
}

// upload calls UploadTraces once, against a collector that returns the given responses in order. It returns how many requests the collector got.
func upload(t *testing.T, cfg Config, list ...func(http.ResponseWriter)) (asked int, err error) {
	t.Helper()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		answer := list[min(asked, len(list)-1)]
		asked++
		answer(w)
	}))
	defer server.Close()
	cfg.Endpoint = server.URL
	c, err := newCollectorClient(cfg)
	require.NoError(t, err)
	err = c.UploadTraces(t.Context(), nil)
	return asked, errors.Join(err, c.Stop(t.Context()))
}

func code(n int) func(http.ResponseWriter) {
	return func(w http.ResponseWriter) { w.WriteHeader(n) }
}

func TestSpanExportIsRetriedAfterHTTP503ButNotHTTP400(t *testing.T) {
	if asked, err := upload(t, Config{}, code(http.StatusServiceUnavailable), code(http.StatusOK)); asked != 2 || err != nil {
		t.Errorf("asked %d times: %v", asked, err)
	}
	if asked, err := upload(t, Config{}, code(http.StatusBadRequest)); asked != 1 || err == nil {
		t.Errorf("after HTTP 400 the request was sent %d times: %v", asked, err)
	}
}

// Following a redirect could mistake a login page's 200 for success, or leak secret headers to another host.
func TestRedirectIsNotFollowed(t *testing.T) {
	elsewhere := 0
	other := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { elsewhere++ }))
	defer other.Close()
	for _, status := range []int{http.StatusMovedPermanently, http.StatusFound, http.StatusTemporaryRedirect} {
		asked, err := upload(t, Config{}, func(w http.ResponseWriter) {
			w.Header().Set("Location", other.URL+"/login")
			w.WriteHeader(status)
		})
		if asked != 1 || err == nil || elsewhere != 0 {
			t.Errorf("%d: asked %d times, and %d times elsewhere: %v", status, asked, elsewhere, err)
		}
	}
}

// An OTLP 200 response can report rejected spans. The bytes 0a 02 08 03 encode partial_success{rejected_spans: 3}.
func TestRejectedSpansAreCounted(t *testing.T) {
	lost := 0
	cfg := Config{Trace: Trace{Dropped: func(reason Loss, n int) {
		if reason == Rejected {
			lost += n
		}
	}}}
	answer := func(body string) func(http.ResponseWriter) {
		return func(w http.ResponseWriter) { _, _ = w.Write([]byte(body)) }
	}
	for _, body := range []string{"\x0a\x02\x08\x03", "", "\x0a", "\x0a\x02\x08", "\xff\xff", "no protobuf"} {
		if _, err := upload(t, cfg, answer(body)); err != nil {
			t.Errorf("an upload that is answered with %q returned %v, want nil", body, err)
		}
	}
	if lost != 3 {
		t.Errorf("%d spans are reported as rejected, want 3", lost)
	}
}

// As the OTLP 1.9 specification requires, /v1/traces is appended to Config.Endpoint, but Config.TracesEndpoint is used unchanged.
func TestCollectorURLEndsInV1TracesUnlessATracesEndpointIsSet(t *testing.T) {
	for want, cfg := range map[string]Config{
		"http://c:4318/v1/traces":       {Endpoint: "http://c:4318"},
		"http://c:4319/v1/traces":       {Endpoint: "http://c:4319/"},
		"https://c/otlp/v1/traces":      {Endpoint: "https://c/otlp"},
		"https://c/v1/traces":           {Endpoint: "https://c/v1/traces"},
		"https://vendor/api/v0.2/spans": {Endpoint: "http://c:4318", TracesEndpoint: "https://vendor/api/v0.2/spans"},
		"http://c:4320":                 {TracesEndpoint: "http://c:4320"},
	} {
		if got, err := cfg.collectorURL(); got != want || err != nil {
			t.Errorf("%+v: %q, %v, want %q", cfg, got, err, want)
		}
		if tracer, err := New(cfg); tracer == nil || err != nil || cfg.Off() {
			t.Errorf("%+v is off: %v", cfg, err)
		}
	}
}

// Headers and HeadersFile are merged. If both set the same header, the file wins.
func TestHeadersFileOverridesHeaders(t *testing.T) {
	cfg := Config{Headers: "authorization=Bearer%20old, X-Tenant=ci", HeadersFile: require.TempFile(t, "file", "Authorization=Bearer%20new\n")}
	got, err := cfg.exportHeaders()
	if err != nil || len(got) != 2 || got.Get("Authorization") != "Bearer new" || len(got.Values("Authorization")) != 1 || got.Get("X-Tenant") != "ci" {
		t.Errorf("got the headers %v and the error %v, want only Authorization: Bearer new and X-Tenant: ci", got, err)
	}
}

// Config.ServiceName overrides Config.ResourceAttributes, which overrides the defaults. The OpenTelemetry SDK must not read OTEL_* variables itself.
func TestConfiguredServiceNameAndResourceAttributesOverrideDefaults(t *testing.T) {
	t.Setenv("OTEL_RESOURCE_ATTRIBUTES", "nobody=asked,service.name=sdk")
	t.Setenv("OTEL_SERVICE_NAME", "sdk")
	for name, c := range map[string]struct {
		cfg  Config
		want []string
	}{
		"defaults": {Config{}, []string{"service.name=millrace"}},
		"built-in": {Config{Version: "v1", Pod: "p", Namespace: "n"},
			[]string{"service.name=millrace", "service.version=v1", "service.instance.id=p", "k8s.namespace.name=n", "k8s.pod.name=p"}},
		"attributes": {Config{Version: "v1", ResourceAttributes: "deployment.environment.name=pro%2Cd, service.version=v2,service.name=builds,empty="},
			[]string{"service.name=builds", "service.version=v2", "deployment.environment.name=pro,d"}},
		"a name": {Config{ResourceAttributes: "service.name=builds", ServiceName: "ci"}, []string{"service.name=ci"}},
	} {
		collector := tracetest.New()
		defer collector.Close()
		c.cfg.Endpoint, c.cfg.Transport, c.cfg.SamplingRatePerMillion = collector.URL, collector, 1e6
		tracer, err := New(c.cfg)
		require.NoError(t, err)
		_, span := tracer.otelTracer.Start(t.Context(), "span")
		span.End()
		flush(t, tracer)
		if got := collector.Services(); !slices.Equal(got, c.want) {
			t.Errorf("%s: the span is from %q, want %q", name, got, c.want)
		}
	}
}

func TestSpansAreExportedWithCustomCAAndHeaders(t *testing.T) {
	behind := tracetest.New()
	defer behind.Close()
	server := httptest.NewTLSServer(behind)
	defer server.Close()
	authorities := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})
	cfg := Config{
		Endpoint:        server.URL,
		CertificateFile: require.TempFile(t, "file", string(authorities)),
		HeadersFile:     require.TempFile(t, "file", "Authorization=Bearer%20abc, X-Tenant = ci\n"),
	}
	c, err := newCollectorClient(cfg)
	require.NoError(t, err)
	require.NoError(t, c.UploadTraces(t.Context(), nil))
	if got := behind.Headers(); len(got) != 1 || got[0].Get("Authorization") != "Bearer abc" || got[0].Get("X-Tenant") != "ci" {
		t.Errorf("the collector was sent %v", got)
	}
}
