package reflector

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"os"
	"strings"
	"sync"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	"k8s.io/apimachinery/pkg/types"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	"k8s.io/client-go/rest"
	"k8s.io/klog/v2"

	"millrace/test/util/testserver"
	"millrace/wire"
)

// TestMain removes apimachinery's rate-limiting error handler. That handler records the real time at process
// start, so under synctest, whose clock starts in 2000, its first call would sleep for decades.
func TestMain(m *testing.M) {
	utilruntime.ErrorHandlers = utilruntime.ErrorHandlers[:1] //nolint:reassign // The variable is exported so that callers can replace it.
	os.Exit(m.Run())
}

// A scenario runs one reflector against a scripted server, using client-go's REST client over in-memory HTTP
// connections. Requests, sink calls and trace hooks go into one log with fake-clock timestamps, which tests
// compare with the expected text. Unlike the model API server, a script can send any bytes at any time.
type scenario struct {
	t       testing.TB
	began   time.Time
	r       *Reflector
	stop    context.CancelFunc
	stopped chan error
	network *testserver.Listener

	mu         sync.Mutex
	lines      []string
	script     []response
	dialBlocks bool   // dials block instead of connecting or failing
	refuse     string // name of the object that the sink rejects
	urls       []url.Values
	accept     []string
	paths      []string
	dials      int
	active     int // number of requests in flight
	most       int // maximum requests in flight when the test ends; 0 means 1
	commit     func()
}

// runScenario runs a test function against a scripted server. Unless cfg.Rand is set, backoffs and watch timeouts have no jitter.
func runScenario(t *testing.T, cfg Config, script []response, test func(*scenario)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		t.Helper()
		s := serve(t, script)
		s.begin(cfg)
		test(s)
		s.end()
	})
}

// begin starts the reflector.
func (s *scenario) begin(cfg Config) {
	s.t.Helper()
	s.beginWith(s, cfg)
}

// beginWith starts the reflector with a custom sink.
func (s *scenario) beginWith(sink Sink, cfg Config) {
	s.t.Helper()
	if cfg.Rand == nil {
		cfg.Rand = zero{}
	}
	s.trace(&cfg.Trace)
	ctx, cancel := context.WithCancel(quietContext(s.t))
	s.stop = cancel
	s.r = New(s.client(), "pods", sink, cfg)
	go func() { s.stopped <- s.r.Run(ctx) }()
}

// serve starts a fake API server that replies with the scripted responses in order.
func serve(t *testing.T, script []response) *scenario {
	t.Helper()
	s := newScenario(t, script)
	s.network = testserver.Serve(t, s)
	return s
}

func newScenario(tb testing.TB, script []response) *scenario {
	tb.Helper()
	return &scenario{t: tb, began: time.Now(), script: script, refuse: "bad", stopped: make(chan error, 1)}
}

// quietContext returns a context whose logger discards all output.
func quietContext(tb testing.TB) context.Context {
	tb.Helper()
	return klog.NewContext(tb.Context(), klog.Logger{})
}

// end stops the reflector, and fails the test unless Run returns immediately.
func (s *scenario) end() {
	s.t.Helper()
	synctest.Wait()
	if got, limit := s.openRequests(), max(s.most, 1); got > limit {
		s.t.Errorf("%d requests are open at the end of the test, want at most %d", got, limit)
	}
	at := time.Now()
	s.stop()
	if err := <-s.stopped; err != nil {
		s.t.Errorf("Run returned %v after its context ended, want nil", err)
	}
	if took := time.Since(at); took != 0 {
		s.t.Errorf("Run took %v to return after its context ended", took)
	}
	s.wantState(Stopped)
}

func (s *scenario) wantState(want State) {
	s.t.Helper()
	if got := s.r.State(); got != want {
		s.t.Errorf("after %v the state is %v, want %v", time.Since(s.began), got, want)
	}
}

// wantLastError checks the text of the reflector's LastError. If want is empty, there must be no error.
func (s *scenario) wantLastError(want string) {
	s.t.Helper()
	if err := s.r.LastError(); (err == nil) != (want == "") || err != nil && err.Error() != want {
		s.t.Errorf("after %v LastError is %v, want %q", time.Since(s.began), err, want)
	}
}

// wantRequests checks the number of requests since the start.
func (s *scenario) wantRequests(want int) {
	s.t.Helper()
	s.mu.Lock()
	defer s.mu.Unlock()
	if got := len(s.urls); got != want {
		s.t.Errorf("%d requests in %v, want %d", got, time.Since(s.began), want)
	}
}

func (s *scenario) openRequests() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.active
}

// after advances the clock by d, compares the scenario's log of requests and sink calls with want, and then clears that log.
func (s *scenario) after(d time.Duration, want string) {
	s.t.Helper()
	time.Sleep(d)
	synctest.Wait()
	s.mu.Lock()
	got := strings.Join(s.lines, "\n")
	s.mu.Unlock()
	if diff := cmp.Diff(unindent(want), got); diff != "" {
		s.t.Errorf("the log after %v (-want +got):\n%s", time.Since(s.began), diff)
	}
	s.forget()
}

func unindent(text string) string {
	var lines []string
	for line := range strings.Lines(text) {
		if line = strings.TrimSpace(line); line != "" {
			lines = append(lines, line)
		}
	}
	return strings.Join(lines, "\n")
}

func (s *scenario) logf(format string, args ...any) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.lines = append(s.lines, fmt.Sprintf("%v %s", time.Since(s.began), strings.Join(strings.Fields(fmt.Sprintf(format, args...)), " ")))
}

// trace installs hooks that write to the scenario's log. If the test has already set t.Failed or t.Moved, that hook still runs.
func (s *scenario) trace(t *Trace) {
	failed := t.Failed
	t.Failed = func(f Failure) {
		s.logf("failed %d, wait %v", f.Failures, f.Wait)
		if failed != nil {
			failed(f)
		}
	}
	t.Listed = func(l List) {
		if l.Cause != CauseStart {
			s.logf("relisted: %s", l.Cause)
		}
	}
	t.Refused = func(r Refusal) { s.logf("refused %s %s", r.Event, r.Key.Name) }
	t.Quarantined = func(f Refusal) { s.logf("quarantined %s", f.Key.Name) }
	t.Released = func(q Quarantined) { s.logf("released %s", q.Key.Name) }
	t.Sharded = func(sharded bool) { s.logf("sharded: %v", sharded) }
	if t.Moved == nil {
		t.Moved = func(_, to State) {
			if to == Suspended {
				s.logf("suspended")
			}
		}
	}
}

// client returns a REST client for the fake server.
func (s *scenario) client() *rest.RESTClient {
	return clientFor(s.t, &rest.Config{Host: "http://api", Dial: s.dial})
}

// clientFor returns a core/v1 REST client without a rate limit.
func clientFor(tb testing.TB, cfg *rest.Config) *rest.RESTClient {
	tb.Helper()
	scheme := runtime.NewScheme()
	metav1.AddToGroupVersion(scheme, schema.GroupVersion{Version: "v1"})
	cfg.APIPath, cfg.QPS = "/api", -1
	cfg.GroupVersion = &schema.GroupVersion{Version: "v1"}
	cfg.NegotiatedSerializer = serializer.NewCodecFactory(scheme).WithoutConversion()
	client, err := rest.RESTClientFor(cfg)
	if err != nil {
		tb.Fatal(err)
	}
	return client
}

// dial connects to the fake server, and logs a refused connection.
func (s *scenario) dial(ctx context.Context, network, address string) (net.Conn, error) {
	s.mu.Lock()
	s.dials++
	s.mu.Unlock()
	if s.dialBlocks {
		select { // the transport keeps dialing after the request is cancelled
		case <-ctx.Done():
		case <-s.t.Context().Done():
		}
		return nil, context.Canceled
	}
	conn, err := s.network.Dial(ctx, network, address)
	if errors.Is(err, syscall.ECONNREFUSED) {
		s.logf("connection refused")
	}
	return conn, err
}

// pass advances the clock by d, and clears the scenario's log of requests and sink calls without checking it.
func (s *scenario) pass(d time.Duration) {
	time.Sleep(d)
	synctest.Wait()
	s.forget()
}

func (s *scenario) forget() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.lines = nil
}

// stopRejecting makes the sink accept the object named "bad".
func (s *scenario) stopRejecting() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.refuse = ""
}

// ServeHTTP sends the next scripted response. After the last one, it sends only headers and keeps the response
// open.
func (s *scenario) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	q := r.URL.Query()
	s.logf("%s", describe(q))
	s.mu.Lock()
	s.urls, s.accept, s.paths = append(s.urls, q), append(s.accept, r.Header.Get("Accept")), append(s.paths, r.URL.Path)
	s.active++
	defer s.answered()
	next := response{open}
	if len(s.script) > 0 {
		next, s.script = s.script[0], s.script[1:]
	}
	s.mu.Unlock()
	for _, act := range next {
		if r.Context().Err() != nil {
			return
		}
		act(w, r)
	}
}

func (s *scenario) answered() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.active--
}

// describe summarizes a request for the log.
func describe(q url.Values) string {
	words := []string{"LIST"}
	switch {
	case q.Has("sendInitialEvents"):
		words[0] = "WATCHLIST"
	case q.Has("watch"):
		words[0] = "WATCH"
	case q.Get("resourceVersionMatch") == "Exact":
		words = append(words, "of", q.Get("fieldSelector"))
	case !q.Has("limit"):
		words = append(words, "whole")
	}
	if q.Has("shardSelector") {
		words = append(words, "shard")
	}
	if rv := q.Get("resourceVersion"); rv != "" {
		words = append(words, "rv="+rv)
	}
	if c := q.Get("continue"); c != "" {
		words = append(words, "continue="+c)
	}
	return strings.Join(words, " ")
}

// A response is a sequence of server actions. The HTTP response ends cleanly after the last one.
type response []act

type act func(http.ResponseWriter, *http.Request)

func flush(w http.ResponseWriter) {
	_ = http.NewResponseController(w).Flush()
}

// send returns an action that writes and flushes raw text.
func send(text string) act {
	return func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		_, _ = io.WriteString(w, text)
		flush(w)
	}
}

// event returns an action that sends one JSON watch event.
func event(kind, object string) act {
	return send(fmt.Sprintf(`{"type":%q,"object":%s}`+"\n", kind, object))
}

// headers sends the response headers without a body.
func headers(w http.ResponseWriter, _ *http.Request) {
	flush(w)
}

// open sends the headers and keeps the response open until the client disconnects.
func open(w http.ResponseWriter, r *http.Request) {
	headers(w, r)
	<-r.Context().Done()
}

// hang sends nothing, not even headers, until the client disconnects.
func hang(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() }

// reset breaks the connection.
func reset(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }

// pause returns an action that waits for d.
func pause(d time.Duration) act {
	return func(_ http.ResponseWriter, r *http.Request) {
		select {
		case <-time.After(d):
		case <-r.Context().Done():
		}
	}
}

// fail returns an action that sends an HTTP error with the given body.
func fail(code int, status string) act {
	return func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		w.WriteHeader(code)
		_, _ = io.WriteString(w, status)
	}
}

// status returns the JSON of a failure Status. The details may be empty.
func status(code int, reason, message, details string) string {
	if details != "" {
		details = `,"details":` + details
	}
	return fmt.Sprintf(`{"kind":"Status","apiVersion":"v1","metadata":{},"status":"Failure","message":%q,"reason":%q,"code":%d%s}`,
		message, reason, code, details)
}

var (
	expiredStatus = status(410, "Expired", "too old resource version: 10 (99)", "")
	noWatchList   = status(422, "Invalid",
		"sendInitialEvents: Forbidden: sendInitialEvents is forbidden for watch unless the WatchList feature gate is enabled", "")
	tooLargeNow = status(504, "Timeout", "Too large resource version: 10, current: 7",
		`{"causes":[{"reason":"ResourceVersionTooLarge","message":"Too large resource version"}],"retryAfterSeconds":1}`)
)

// pod returns the JSON of a minimal pod.
func pod(name, resourceVersion string) string {
	return fmt.Sprintf(`{"kind":"Pod","apiVersion":"v1","metadata":{"name":%q,"namespace":"default","uid":"uid-%s","resourceVersion":%q}}`,
		name, name, resourceVersion)
}

// bookmark returns the JSON object of a BOOKMARK event.
func bookmark(resourceVersion string) string {
	return fmt.Sprintf(`{"kind":"Pod","apiVersion":"v1","metadata":{"resourceVersion":%q,`+
		`"creationTimestamp":null},"spec":{"containers":null},"status":{}}`, resourceVersion)
}

// endOfInitial sends the bookmark that ends a streaming list's initial events.
func endOfInitial(resourceVersion string) act {
	return event("BOOKMARK", fmt.Sprintf(`{"kind":"Pod","apiVersion":"v1","metadata":{"resourceVersion":%q,`+
		`"creationTimestamp":null,"annotations":{"k8s.io/initial-events-end":"true"}}}`, resourceVersion))
}

// list sends one page of a list, with next as its continue token.
func list(resourceVersion, next string, items ...string) act {
	meta := fmt.Sprintf(`"resourceVersion":%q`, resourceVersion)
	if next != "" {
		meta += fmt.Sprintf(`,"continue":%q`, next)
	}
	return send(fmt.Sprintf(`{"kind":"PodList","apiVersion":"v1","metadata":{%s},"items":[%s]}`+"\n", meta, strings.Join(items, ",")))
}

// zero is a rand.Source that always returns 0, which disables jitter.
type zero struct{}

func (zero) Uint64() uint64 { return 0 }

// The following methods implement Sink by logging each call.

func (s *scenario) Begin() { s.logf("begin") }
func (s *scenario) Commit(rv string) {
	s.logf("commit %s", rv)
	if s.commit != nil {
		s.commit()
	}
}
func (s *scenario) Abort()                      { s.logf("abort") }
func (s *scenario) Bookmark(rv string)          { s.logf("bookmark %s", rv) }
func (s *scenario) Resync()                     { s.logf("resync") }
func (s *scenario) Item(o *wire.Object) error   { return s.take("item", o) }
func (s *scenario) Add(o *wire.Object) error    { return s.take("add", o) }
func (s *scenario) Update(o *wire.Object) error { return s.take("update", o) }
func (s *scenario) Delete(o *wire.Object) error { return s.take("delete", o) }

func (s *scenario) Found(o *wire.Object) error    { return s.take("found", o) }
func (s *scenario) Gone(key types.NamespacedName) { s.logf("gone %s", key.Name) }
func (s *scenario) Keep(key types.NamespacedName) { s.logf("keep %s", key.Name) }

var errRefused = errors.New("injected sink error")

func (s *scenario) take(what string, o *wire.Object) error {
	s.mu.Lock()
	refused := s.refuse == o.Key().Name
	s.mu.Unlock()
	if refused {
		return errRefused
	}
	s.logf("%s %s@%s", what, o.Key().Name, o.ResourceVersion())
	return nil
}
