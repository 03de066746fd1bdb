package tracing

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"os"
	"strconv"
	"strings"
	"time"

	resourcepb "go.opentelemetry.io/proto/otlp/resource/v1"
	tracepb "go.opentelemetry.io/proto/otlp/trace/v1"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
)

const (
	// requestTimeout is OTLP's default export timeout.
	requestTimeout = 10 * time.Second
	// maxExportAttempts limits the attempts to send one batch. The attempts span up to about a
	// minute, which is long enough for a collector to restart.
	maxExportAttempts = 4
	baseRetryDelay    = time.Second
	maxRetryDelay     = 10 * time.Second
	maxResponseBytes  = 64 << 10
)

// collectorClient is an OTLP/HTTP client that sends gzipped protobuf. It replaces otlptracehttp,
// which imports gRPC for ExportTraceServiceRequest and adds 5 MB to the binary. This client sends
// TracesData instead, which has the same wire format.
type collectorClient struct {
	url          string
	headers      http.Header
	otelResource *resourcepb.Resource // identifies this process
	client       *http.Client
	hooks        Trace
}

func newCollectorClient(cfg Config) (*collectorClient, error) {
	endpoint, err := cfg.collectorURL()
	if err != nil {
		return nil, err
	}
	headers, err := cfg.exportHeaders()
	if err != nil {
		return nil, err
	}
	resource, err := cfg.otelResource()
	if err != nil {
		return nil, err
	}
	headers.Set("Content-Type", "application/x-protobuf")
	headers.Set("Content-Encoding", "gzip")
	headers.Set("User-Agent", "millrace/"+cfg.Version)
	transport := cfg.Transport
	if transport == nil {
		if transport, err = newHTTPTransport(cfg.CertificateFile); err != nil {
			return nil, err
		}
	}
	client := &http.Client{Transport: transport, Timeout: requestTimeout, CheckRedirect: rejectRedirect}
	return &collectorClient{endpoint, headers, resource, client, cfg.Trace}, nil
}

func (c Config) collectorURL() (string, error) {
	text := cmp.Or(c.TracesEndpoint, c.Endpoint)
	endpoint, err := url.Parse(text)
	if err != nil || endpoint.Host == "" || endpoint.Scheme != "http" && endpoint.Scheme != "https" {
		return "", fmt.Errorf("endpoint %q: want http://host:port or https://host:port", text)
	}
	if c.TracesEndpoint == "" && !strings.HasSuffix(endpoint.Path, "/v1/traces") {
		endpoint = endpoint.JoinPath("v1/traces")
	}
	return endpoint.String(), nil
}

// exportHeaders returns the HTTP headers from Config.Headers and Config.HeadersFile.
func (c Config) exportHeaders() (http.Header, error) {
	headers, err := parseHeaders(c.Headers)
	if err != nil {
		return nil, fmt.Errorf("headers for the collector: %w", err)
	}
	if c.HeadersFile == "" {
		return headers, nil
	}
	text, err := os.ReadFile(c.HeadersFile)
	if err != nil {
		return nil, fmt.Errorf("headers for the collector: %w", err)
	}
	fromFile, err := parseHeaders(string(text))
	if err != nil {
		return nil, fmt.Errorf("headers for the collector: %s: %w", c.HeadersFile, err)
	}
	maps.Copy(headers, fromFile)
	return headers, nil
}

func parseHeaders(text string) (http.Header, error) {
	pairs, err := parseNameValuePairs(text, func(p nameValuePair) bool { return isHeaderName(p.name) && p.value != "" })
	headers := http.Header{}
	for _, p := range pairs {
		headers.Add(p.name, p.value)
	}
	return headers, err
}

// rejectRedirect stops the client from following redirects. Following one would leak the headers to
// another host and mistake its 200 for a successful export.
func rejectRedirect(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }

func newHTTPTransport(caFile string) (http.RoundTripper, error) {
	tlsConfig, err := newTLSConfig(caFile)
	if err != nil {
		return nil, err
	}
	return &http.Transport{
		Proxy:               http.ProxyFromEnvironment,
		TLSClientConfig:     tlsConfig,
		TLSHandshakeTimeout: requestTimeout,
		MaxConnsPerHost:     1,
		IdleConnTimeout:     time.Minute,
		ForceAttemptHTTP2:   true,
	}, nil
}

// isHeaderName reports whether name is a valid token (RFC 9110, 5.6.2). net/http would also reject
// it, but would put the name, which may be a secret, into the error.
func isHeaderName(name string) bool {
	return name != "" && !strings.ContainsFunc(name, func(r rune) bool {
		letter := 'a' <= r|0x20 && r|0x20 <= 'z'
		digit := '0' <= r && r <= '9'
		return !letter && !digit && !strings.ContainsRune("!#$%&'*+-.^_`|~", r)
	})
}

func newTLSConfig(file string) (*tls.Config, error) {
	if file == "" {
		return &tls.Config{MinVersion: tls.VersionTLS12}, nil
	}
	pem, err := os.ReadFile(file)
	if err != nil {
		return nil, fmt.Errorf("CA certificates for the collector: %w", err)
	}
	roots := x509.NewCertPool()
	if !roots.AppendCertsFromPEM(pem) {
		return nil, fmt.Errorf("CA certificates for the collector: %s holds no certificate", file)
	}
	return &tls.Config{MinVersion: tls.VersionTLS12, RootCAs: roots}, nil
}

// Start does nothing, because the client connects on demand.
func (*collectorClient) Start(context.Context) error { return nil }

// Stop closes idle connections.
func (c *collectorClient) Stop(context.Context) error {
	c.client.CloseIdleConnections()
	return nil
}

// UploadTraces sends spans and retries transient failures.
func (c *collectorClient) UploadTraces(ctx context.Context, spans []*tracepb.ResourceSpans) error {
	for _, resourceSpans := range spans {
		resourceSpans.Resource = c.otelResource
	}
	body, err := encodeSpans(spans)
	if err != nil {
		return err
	}
	pause := baseRetryDelay
	for n := 1; ; n++ {
		wait, err := c.postSpans(ctx, body)
		if err == nil || wait < 0 || n == maxExportAttempts {
			return err
		}
		select {
		case <-ctx.Done():
			return err
		case <-time.After(min(max(wait, pause), maxRetryDelay)):
			pause *= 2
		}
	}
}

func encodeSpans(spans []*tracepb.ResourceSpans) ([]byte, error) {
	raw, err := proto.Marshal(&tracepb.TracesData{ResourceSpans: spans})
	if err != nil {
		return nil, fmt.Errorf("encode spans: %w", err)
	}
	var b bytes.Buffer
	z := gzip.NewWriter(&b)
	_, err = z.Write(raw)
	if err = errors.Join(err, z.Close()); err != nil {
		return nil, fmt.Errorf("compress spans: %w", err)
	}
	return b.Bytes(), nil
}

// postSpans makes one export attempt. On error, wait is the collector's Retry-After, or negative if
// the error is not retryable (OTLP 1.9, "Failures").
func (c *collectorClient) postSpans(ctx context.Context, body []byte) (wait time.Duration, err error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, c.url, bytes.NewReader(body))
	if err != nil {
		return -1, err
	}
	req.Header = c.headers.Clone()
	resp, err := c.client.Do(req)
	if err != nil {
		return 0, err
	}
	defer resp.Body.Close()
	response, err := io.ReadAll(io.LimitReader(resp.Body, maxResponseBytes))
	switch code := resp.StatusCode; {
	case code < http.StatusMultipleChoices:
		c.hooks.reportDropped(Rejected, rejectedSpanCount(response))
		return 0, nil // The spans were accepted even if the response is truncated.
	case err != nil:
		return 0, err
	case code == http.StatusTooManyRequests, code == http.StatusBadGateway,
		code == http.StatusServiceUnavailable, code == http.StatusGatewayTimeout:
		seconds, _ := strconv.Atoi(resp.Header.Get("Retry-After"))
		return time.Duration(max(seconds, 0)) * time.Second, fmt.Errorf("collector %s returned %s", req.URL.Redacted(), resp.Status)
	default:
		return -1, fmt.Errorf("collector %s returned %s", req.URL.Redacted(), resp.Status)
	}
}

// rejectedSpanCount returns partial_success.rejected_spans from an ExportTraceServiceResponse, or 0 if
// the response cannot be parsed.
func rejectedSpanCount(response []byte) int {
	partial := seekProtoField(response, 1, protowire.BytesType)
	inner, n := protowire.ConsumeBytes(partial)
	if n < 0 {
		return 0
	}
	count, n := protowire.ConsumeVarint(seekProtoField(inner, 1, protowire.VarintType))
	if n < 0 {
		return 0
	}
	return int(min(count, maxBatchSize))
}

// seekProtoField returns the rest of a protobuf message, starting at the value of the given field.
// It returns nil if the field is absent.
func seekProtoField(message []byte, number protowire.Number, kind protowire.Type) []byte {
	for len(message) > 0 {
		num, typ, n := protowire.ConsumeTag(message)
		if n < 0 {
			return nil
		}
		if num == number && typ == kind {
			return message[n:]
		}
		m := protowire.ConsumeFieldValue(num, typ, message[n:])
		if m < 0 {
			return nil
		}
		message = message[n+m:]
	}
	return nil
}
