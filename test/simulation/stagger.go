package simulation

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"

	"k8s.io/klog/v2"

	"millrace/test/simulation/schedule"
)

// staggered is an http.RoundTripper that adds a tiny, reproducible delay to each request. It has the purpose of [sequenced].
type staggered struct {
	next http.RoundTripper
	seed schedule.Seed
}

// RoundTrip sends the request after its delay, unless it is cancelled first.
func (s staggered) RoundTrip(req *http.Request) (*http.Response, error) {
	delay := s.seed.Between(time.Nanosecond, 100*time.Microsecond, append([]string{"stagger"}, identify(req)...)...)
	return sendAfter(time.After(delay), s.next, req)
}

// identify returns what distinguishes a request from the others that a process sends at the same instant.
func identify(req *http.Request) []string {
	caller, _ := klog.FromContext(req.Context()).GetSink().(callerSink)
	return []string{caller.values, req.Method, req.URL.String(), eventBody(req)}
}

// eventBody returns the body of a request that writes a Kubernetes Event. Two Events from one reconcile can differ only in their bodies, so the
// body is needed to give the two requests different delays.
func eventBody(req *http.Request) string {
	if req.GetBody == nil || !strings.Contains(req.URL.Path, "/events") {
		return ""
	}
	body, err := req.GetBody()
	if err != nil {
		return ""
	}
	defer body.Close()
	text, _ := io.ReadAll(body) // reading an in-memory body cannot fail
	return string(text)
}

// callerSink is a log sink that stores the logger's key-value pairs, which identify the controller and the object being reconciled.
type callerSink struct {
	klog.LogSink

	values string
}

// withCallers returns a context whose logger remembers its key-value pairs. RoundTrip reads the pairs to tell which reconcile sent a request.
func withCallers(ctx context.Context) context.Context {
	log := klog.FromContext(ctx)
	return klog.NewContext(ctx, log.WithSink(callerSink{LogSink: log.GetSink()}))
}

// WithValues implements klog.LogSink.
func (s callerSink) WithValues(pairs ...any) klog.LogSink {
	return callerSink{s.LogSink.WithValues(pairs...), s.values + fmt.Sprintln(pairs...)}
}
