package webhook

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"runtime/debug"
	"strconv"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/klog/v2"

	"millrace/internal/api/conversion"
	"millrace/internal/api/validation"
)

// These URL paths must match the webhook configurations and CRDs.
const (
	PathDefault  = "/default"
	PathValidate = "/validate"
	PathConvert  = "/convert"
)

// The trial overlay calls these paths to divide a cluster's runs between Millrace and Tekton. Its selectors decide which
// requests get there.
const (
	pathChooseMillrace = "/engine/millrace"
	pathChooseTekton   = "/engine/tekton"
	pathGuard          = "/engine/guard"
	pathKeepSpec       = "/engine/keep-spec"
	pathCancel         = "/engine/cancel"
)

// Config configures NewHandler. The zero value is usable.
type Config struct {
	// Options returns the cluster's current settings. Nil means Tekton's defaults.
	Options func() validation.Options
	// NamespaceOptions returns the settings of a namespace. If latest is true, they must include every change that the API server
	// has stored. Nil means that every namespace has the cluster's settings.
	NamespaceOptions func(namespace string, latest bool) (validation.Options, error)
	// SystemNamespace is the installation's namespace. Its ServiceAccounts may change a run's pipeline labels.
	SystemNamespace string
	// Limit is the maximum size of an AdmissionReview. The default is the API server's 3 MiB.
	Limit int64
	// ConversionLimit is the maximum size of a ConversionReview. The default, 32 MiB, fits a
	// kubectl page of 500 objects.
	ConversionLimit int64
	// AtOnce limits concurrent AdmissionReviews under 32 KiB, to bound memory. Larger ones and
	// ConversionReviews each have a separate limit of AtOnce/8. The default is 16.
	AtOnce int
	// GetRun reads a run's metadata from the API server. If Tekton is installed too, the webhook uses GetRun to stop Tekton from
	// writing the objects, such as PVCs, of a run that Millrace executes. If GetRun is nil, those objects are admitted.
	GetRun func(kind string, key types.NamespacedName) (metav1.Object, error)
	// Trace holds optional hooks.
	Trace Trace
}

// Trace holds hooks that run on the request's goroutine. Any of them may be nil.
type Trace struct {
	// Answered is called after each response, with its HTTP status code.
	Answered func(path string, code int, took time.Duration)
	// HandshakeFailed is called when a TLS handshake fails.
	HandshakeFailed func()
}

func (c Config) withDefaults() Config {
	if c.Options == nil {
		c.Options = func() validation.Options { return validation.Options{} }
	}
	if c.Limit == 0 {
		c.Limit = 3 << 20
	}
	if c.ConversionLimit == 0 {
		c.ConversionLimit = 32 << 20
	}
	if c.AtOnce == 0 {
		c.AtOnce = 16
	}
	if c.Trace.Answered == nil {
		c.Trace.Answered = func(string, int, time.Duration) {}
	}
	if c.Trace.HandshakeFailed == nil {
		c.Trace.HandshakeFailed = func() {}
	}
	return c
}

// NewHandler returns a handler for PathDefault, PathValidate, PathConvert and the trial overlay's paths.
func NewHandler(cfg Config) http.Handler {
	cfg = cfg.withDefaults()
	kinds := newKindTable()
	maxLarge := max(1, cfg.AtOnce/8)
	small, large, conversions := make(chan struct{}, cfg.AtOnce), make(chan struct{}, maxLarge), make(chan struct{}, maxLarge)
	mux := http.NewServeMux()
	add := func(path string, limit int64, small, large chan struct{}, handle func([]byte) (any, error)) {
		mux.Handle(path, &reviewHandler{path: path, maxBytes: limit, smallRequestSlots: small, largeRequestSlots: large, trace: cfg.Trace, handle: handle})
	}
	deciding := func(decide func(admissionRequest) admissionResult) func([]byte) (any, error) {
		return func(body []byte) (any, error) { return handleAdmission(body, decide, false) }
	}
	add(PathDefault, cfg.Limit, small, large, deciding(func(req admissionRequest) admissionResult {
		return withSafeCancellation(req, func(req admissionRequest) admissionResult { return cfg.applyDefaults(kinds, req) })
	}))
	add(PathValidate, cfg.Limit, small, large, deciding(func(req admissionRequest) admissionResult { return cfg.validate(kinds, req) }))
	add(pathChooseMillrace, cfg.Limit, small, large, deciding(func(req admissionRequest) admissionResult {
		return withoutResultsAnnotations(withDefaultRepository(setEngine(req, true), req, cfg.Options()), req)
	}))
	add(pathChooseTekton, cfg.Limit, small, large, deciding(func(req admissionRequest) admissionResult {
		return withoutResultsAnnotations(setEngine(req, false), req)
	}))
	add(pathGuard, cfg.Limit, small, large, func(body []byte) (any, error) {
		return handleAdmission(body, func(req admissionRequest) admissionResult { return guardDependent(req, cfg.GetRun) }, true)
	})
	add(pathKeepSpec, cfg.Limit, small, large, deciding(func(req admissionRequest) admissionResult {
		return cfg.withOptions(req, false, func(o validation.Options) admissionResult { return keepSpec(req, o.Defaults) })
	}))
	add(pathCancel, cfg.Limit, small, large, deciding(func(req admissionRequest) admissionResult { return admissionResult{patch: safeCancellation(req)} }))
	memo := new(conversion.Memo)
	add(PathConvert, cfg.ConversionLimit, conversions, conversions, func(body []byte) (any, error) { return handleConversion(memo, body, cfg.ConversionLimit) })
	return mux
}

// A reviewHandler serves one path, with size limits, concurrency limits and panic recovery.
type reviewHandler struct {
	path              string
	maxBytes          int64
	smallRequestSlots chan struct{} // semaphore for small requests
	largeRequestSlots chan struct{} // semaphore for large requests, held while the body is read
	trace             Trace
	handle            func(body []byte) (any, error) // any error is an *httpError
}

// smallRequestBytes is the body size from which a request counts as large. This much is read before
// a concurrency slot is taken, so a slow client cannot hold a slot for small requests.
const smallRequestBytes = 32 << 10

func (e *reviewHandler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	start := time.Now()
	code, body := e.respond(w, r)
	w.Header().Set("Content-Type", "application/json")
	w.Header().Set("Content-Length", strconv.Itoa(len(body))) // avoids chunked encoding, which needs more writes to the connection
	if code == http.StatusMethodNotAllowed {
		w.Header().Set("Allow", http.MethodPost)
	}
	w.WriteHeader(code)
	if _, err := w.Write(body); err != nil {
		klog.FromContext(r.Context()).V(2).Info("Client disconnected before the webhook responded", "path", e.path, "err", err)
	}
	e.trace.Answered(e.path, code, time.Since(start))
}

// respond builds the response. A panic fails only this request.
func (e *reviewHandler) respond(w http.ResponseWriter, r *http.Request) (code int, body []byte) {
	defer func() {
		if cause := recover(); cause != nil {
			klog.FromContext(r.Context()).Error(fmt.Errorf("panic: %v", cause), "Webhook request failed", "path", e.path, "stack", string(debug.Stack()))
			code, body = statusResponse(http.StatusInternalServerError, metav1.StatusReasonInternalError, "internal webhook error: see the controller's log")
		}
	}()
	raw, err := requestBody(w, r, e.maxBytes)
	if err != nil {
		return asHTTPError(err).response()
	}
	var review bytes.Buffer
	review.Grow(int(min(r.ContentLength, smallRequestBytes)) + bytes.MinRead)
	if err := readBody(&review, io.LimitReader(raw, smallRequestBytes)); err != nil {
		return asHTTPError(err).response()
	}
	slots := e.smallRequestSlots
	if review.Len() == smallRequestBytes {
		slots = e.largeRequestSlots
	}
	if acquireSlot(r.Context(), slots) != nil {
		return statusResponse(http.StatusServiceUnavailable, metav1.StatusReasonServiceUnavailable, "too many concurrent webhook requests; retry later")
	}
	defer func() { <-slots }()
	if err := readBody(&review, raw); err != nil {
		return asHTTPError(err).response()
	}
	result, err := e.handle(review.Bytes())
	if err != nil {
		return asHTTPError(err).response()
	}
	if body, err = json.Marshal(result); err != nil {
		return asHTTPError(err).response()
	}
	return http.StatusOK, body
}

func acquireSlot(ctx context.Context, slots chan<- struct{}) error {
	select {
	case slots <- struct{}{}:
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

func statusResponse(code int, reason metav1.StatusReason, message string) (int, []byte) {
	return code, mustMarshal(metav1.Status{
		APIVersion: "v1", Kind: "Status",
		Status: metav1.StatusFailure, Reason: reason, Code: int32(code), Message: strconv.Itoa(code) + ": " + message,
	})
}
