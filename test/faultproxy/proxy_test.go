package faultproxy_test

import (
	"bufio"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/test/faultproxy"
	"millrace/test/simulation"
	"millrace/test/simulation/apiserver"
)

// A server is a fake upstream that accepts every request and records those that are not watches.
type server struct {
	mu     sync.Mutex
	done   []string
	events chan string // the events to send on watches
}

func (s *server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if r.URL.Query().Get("watch") != "true" {
		s.mu.Lock()
		s.done = append(s.done, r.Method+" "+r.URL.Path)
		s.mu.Unlock()
		w.Header().Set("Content-Type", "application/json")
		fmt.Fprintf(w, `{"metadata":{"name":"a","resourceVersion":"7"},"query":%q}`, r.URL.RawQuery) //nolint:errcheck // the client may have disconnected
		return
	}
	w.Header().Set("Content-Type", "application/json")
	flush := http.NewResponseController(w).Flush
	flush() //nolint:errcheck // the client may have disconnected
	for {
		select {
		case e, ok := <-s.events:
			if !ok {
				return
			}
			io.WriteString(w, e+"\n") //nolint:errcheck // the client may have disconnected
			flush()                   //nolint:errcheck // the client may have disconnected
		case <-r.Context().Done():
			return
		}
	}
}

func (s *server) received() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.done)
}

// A fixture connects a client to a fake server through the proxy, over HTTP/2.
type fixture struct {
	*faultproxy.Proxy

	t       *testing.T
	server  *server
	client  *http.Client
	signals chan syscall.Signal
}

func newFixture(t *testing.T) *fixture {
	t.Helper()
	w := &fixture{t: t, server: &server{events: make(chan string)}, signals: make(chan syscall.Signal, 10)}
	upstream := httptest.NewUnstartedServer(w.server)
	upstream.EnableHTTP2 = true
	upstream.StartTLS()
	t.Cleanup(upstream.Close)
	to, err := url.Parse(upstream.URL)
	if err != nil {
		t.Fatal(err)
	}
	front, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	w.Proxy, err = faultproxy.New(faultproxy.Config{
		Server: to, Transport: upstream.Client().Transport, Listener: front, Actor: "a", Signal: func(s syscall.Signal) { w.signals <- s },
	})
	if err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan error)
	go func() { ended <- w.Run(ctx) }()
	t.Cleanup(func() {
		stop()
		if err := <-ended; err != nil {
			t.Error(err)
		}
	})
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(w.CABundle())
	w.client = &http.Client{Transport: &http.Transport{ForceAttemptHTTP2: true, TLSClientConfig: &tls.Config{RootCAs: roots}}, Timeout: time.Minute}
	return w
}

const pods = "/api/v1/namespaces/blue/pods"

// send makes a request and returns the status code and body, or 0 and the error text.
func (w *fixture) send(method, path, body string) (int, string) {
	w.t.Helper()
	return w.sendContext(w.t.Context(), method, path, body)
}

// sendContext is like send, but gives up when ctx is cancelled.
func (w *fixture) sendContext(ctx context.Context, method, path, body string) (int, string) {
	w.t.Helper()
	req, err := http.NewRequestWithContext(ctx, method, w.URL()+path, strings.NewReader(body))
	if err != nil {
		w.t.Fatal(err)
	}
	resp, err := w.client.Do(req)
	if err != nil {
		return 0, err.Error()
	}
	defer resp.Body.Close()
	if resp.ProtoMajor != 2 {
		w.t.Errorf("got %s, want HTTP/2", resp.Proto)
	}
	text, err := io.ReadAll(resp.Body)
	if err != nil {
		return 0, err.Error()
	}
	return resp.StatusCode, string(text)
}

func podNamed(name string) string {
	return fmt.Sprintf(`{"kind":"Pod","apiVersion":"v1","metadata":{"name":%q,"namespace":"blue"}}`, name)
}

func TestRequestsThatMatchNoFaultAreForwardedUnchanged(t *testing.T) {
	w := newFixture(t)
	w.Plan(faultproxy.Fault{On: faultproxy.Selector{Verb: "create", Resource: "pods"}, Verdict: apiserver.Verdict{Reject: faultproxy.Expired()}})
	if code, text := w.send("GET", pods+"/a?x=1", ""); code != 200 || !strings.Contains(text, `"x=1"`) {
		t.Errorf("%d %s", code, text)
	}
	if code, text := w.send("POST", pods, podNamed("a")); code != 410 || !strings.Contains(text, "too old resource version") {
		t.Errorf("%d %s", code, text)
	}
	if received := w.server.received(); !slices.Equal(received, []string{"GET " + pods + "/a"}) {
		t.Errorf("the server received %q, want only the GET", received)
	}
}

func TestFaultAppliesOnlyToTheSelectedRangeOfRequests(t *testing.T) {
	w := newFixture(t)
	end := w.Plan(faultproxy.Fault{
		On:      faultproxy.Selector{Verb: "patch", Resource: "taskruns/status", Namespace: "blue", Name: "a*", From: 2, To: 3},
		Verdict: apiserver.Verdict{Reject: faultproxy.StatusError(503, "", "no")},
	})
	const runs = "/apis/tekton.dev/v1/namespaces/blue/taskruns/"
	var codes []int
	for _, path := range []string{"a1/status", "a2", "b/status", "a2/status", "a1/status", "a1/status"} {
		code, _ := w.send("PATCH", runs+path, "{}")
		codes = append(codes, code)
	}
	if want := []int{200, 200, 200, 503, 503, 200}; !slices.Equal(codes, want) {
		t.Errorf("%v, want %v", codes, want)
	}
	if hits := end(); hits[0] != 2 {
		t.Errorf("hits: %v", hits)
	}
}

func TestDroppingRequestPreventsWriteButDroppingResponseDoesNot(t *testing.T) {
	for name, c := range map[string]struct {
		v    apiserver.Verdict
		done int
	}{
		"lost before":  {apiserver.Verdict{Lose: apiserver.BeforeActing}, 0},
		"lost after":   {apiserver.Verdict{Lose: apiserver.BeforeResponse}, 1},
		"hangs before": {apiserver.Verdict{Lose: apiserver.BeforeActing, Hang: true}, 0},
		"hangs after":  {apiserver.Verdict{Lose: apiserver.BeforeResponse, Hang: true}, 1},
	} {
		t.Run(name, func(t *testing.T) {
			w := newFixture(t)
			w.Plan(faultproxy.Fault{On: faultproxy.Selector{Verb: "create"}, Verdict: c.v})
			ctx, giveUp := context.WithCancel(t.Context())
			defer giveUp()
			if c.v.Hang { // cancel the request one second after it starts to hang
				go func() {
					if w.Await(ctx, func(all []faultproxy.Exchange) bool { return len(all) == 1 && all[0].Committed() == (c.done == 1) }) == nil {
						time.AfterFunc(time.Second, giveUp)
					}
				}()
			}
			if code, _ := w.sendContext(ctx, "POST", pods, podNamed("a")); code != 0 {
				t.Errorf("got status %d, want no response", code)
			}
			if received := w.server.received(); len(received) != c.done {
				t.Errorf("the server received %q", received)
			}
			w.awaitExchanges(func(all []faultproxy.Exchange) bool { return all[0].Lost && all[0].Committed() == (c.done == 1) })
		})
	}
}

// awaitExchanges waits until the proxy's recorded requests satisfy a condition.
func (w *fixture) awaitExchanges(is func([]faultproxy.Exchange) bool) {
	w.t.Helper()
	ctx, cancel := context.WithTimeout(w.t.Context(), time.Minute)
	defer cancel()
	if err := w.Await(ctx, is); err != nil {
		w.t.Errorf("%v: %v", err, w.Exchanges())
	}
}

func TestCrashFaultKillsClientAtTheSpecifiedWrite(t *testing.T) {
	for when, want := range map[apiserver.Phase]struct{ done, code int }{
		apiserver.BeforeActing: {0, 0}, apiserver.BeforeResponse: {1, 0}, apiserver.AfterResponse: {1, 200},
	} {
		w := newFixture(t)
		faults, err := faultproxy.Faults(simulation.Plan{Crash: &simulation.Crash{Write: 2, When: when}})
		if err != nil {
			t.Fatal(err)
		}
		w.Plan(faults...)
		w.send("POST", "/apis/coordination.k8s.io/v1/namespaces/blue/leases", "{}") // a Lease write does not count toward the crash
		w.send("POST", pods, podNamed("a"))
		if len(w.signals) != 0 {
			t.Fatalf("%v: killed at the first write", when)
		}
		code, _ := w.send("POST", pods, podNamed("b"))
		if received := len(w.server.received()) - 2; received != want.done || code != want.code && when != apiserver.AfterResponse {
			t.Errorf("%v: done %d, answered %d; want %+v", when, received, code, want)
		}
		select {
		case s := <-w.signals:
			if s != syscall.SIGKILL {
				t.Errorf("%v: %v", when, s)
			}
		case <-time.After(time.Minute):
			t.Errorf("%v: not killed", when)
		}
	}
}

func TestSIGTERMFaultDoesNotAbortTheRequest(t *testing.T) {
	w := newFixture(t)
	w.Plan(faultproxy.Fault{Verdict: apiserver.Verdict{Kill: apiserver.BeforeActing}, Signal: syscall.SIGTERM})
	if code, _ := w.send("POST", pods, podNamed("a")); code != 200 || <-w.signals != syscall.SIGTERM {
		t.Errorf("%d", code)
	}
}

// watch reads the lines of a watch until it ends, and calls onLine after each.
func (w *fixture) watch(ctx context.Context, onLine func()) (lines []string, err error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, w.URL()+pods+"?watch=true", nil)
	if err != nil {
		return nil, err
	}
	resp, err := w.client.Do(req)
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()
	in := bufio.NewReader(resp.Body)
	for {
		line, err := in.ReadString('\n')
		if line != "" {
			lines = append(lines, line)
			onLine()
		}
		if err != nil {
			return lines, err
		}
	}
}

func event(kind, name, version string) string {
	return fmt.Sprintf(`{"type":%q,"object":{"metadata":{"name":%q,"namespace":"blue","resourceVersion":%q}}}`, kind, name, version)
}

// watchWithFault sends events through the proxy with a fault active, and summarizes the ones that the client receives.
func (w *fixture) watchWithFault(f faultproxy.Fault, events ...string) ([]string, error) {
	w.Plan(f)
	go func() {
		for _, e := range events {
			w.server.events <- e
		}
		close(w.server.events)
	}()
	ctx, cancel := context.WithTimeout(w.t.Context(), time.Minute)
	defer cancel()
	onLine := func() {}
	if f.Event.End == apiserver.StopSending { // the stream never ends, so the client must cancel it
		onLine = func() { time.AfterFunc(time.Second, cancel) }
	}
	lines, err := w.watch(ctx, onLine)
	for i, line := range lines {
		var e struct {
			Type   string
			Object struct {
				Metadata metav1.ObjectMeta
				Reason   string
			}
		}
		if json.Unmarshal([]byte(line), &e) != nil {
			lines[i] = "half"
			continue
		}
		lines[i] = e.Type + e.Object.Metadata.Name + e.Object.Metadata.ResourceVersion + e.Object.Reason
	}
	return lines, err
}

var sampleEvents = []string{event("ADDED", "a", "1"), event("MODIFIED", "a", "2"), event("ADDED", "b", "3"),
	event("MODIFIED", "a", "4"), event("BOOKMARK", "", "5")}

func TestProxyCanCloseResetExpireOrStallAWatch(t *testing.T) {
	second := faultproxy.Selector{Verb: "watch", Resource: "pods", Namespace: "blue", Name: "a", Event: faultproxy.Any}.Nth(2)
	for how, c := range map[apiserver.WatchEnd]struct {
		lines []string
		clean bool
	}{
		apiserver.Close:         {[]string{"ADDEDa1"}, true},
		apiserver.CloseMidEvent: {[]string{"ADDEDa1", "half"}, false},
		apiserver.Reset:         {[]string{"ADDEDa1"}, false},
		apiserver.Expire:        {[]string{"ADDEDa1", "ERRORExpired"}, true},
		apiserver.StopSending:   {[]string{"ADDEDa1"}, false},
	} {
		w := newFixture(t)
		lines, err := w.watchWithFault(faultproxy.Fault{On: second, Event: apiserver.EventVerdict{Fault: "f", End: how}}, sampleEvents...)
		if how == apiserver.Reset { // a TCP reset can discard data that the client has not read yet
			c.lines = c.lines[:min(len(lines), len(c.lines))]
		}
		if !slices.Equal(lines, c.lines) || errors.Is(err, io.EOF) != c.clean {
			t.Errorf("ending %d: %q, %v; want %q", how, lines, err, c.lines)
		}
	}
}

func TestWatchEventsCanBeDroppedDuplicatedAndCorrupted(t *testing.T) {
	changed := faultproxy.Selector{Verb: "watch", Event: "MODIFIED"}.Nth(1)
	for name, c := range map[string]struct {
		f     faultproxy.Fault
		lines []string
	}{
		"all": {faultproxy.Fault{On: faultproxy.Selector{Verb: "get"}}, []string{"ADDEDa1", "MODIFIEDa2", "ADDEDb3", "MODIFIEDa4", "BOOKMARK5"}},
		"unseen": {faultproxy.Fault{On: changed, Event: apiserver.EventVerdict{Skip: true, Delay: time.Minute}},
			[]string{"ADDEDa1", "ADDEDb3", "MODIFIEDa4", "BOOKMARK5"}},
		"twice": {faultproxy.Fault{On: changed, Event: apiserver.EventVerdict{Twice: true}},
			[]string{"ADDEDa1", "MODIFIEDa2", "MODIFIEDa2", "ADDEDb3", "MODIFIEDa4", "BOOKMARK5"}},
		"older": {faultproxy.Fault{On: changed, Event: apiserver.EventVerdict{Older: true}},
			[]string{"ADDEDa1", "MODIFIEDa2", "ADDEDa1", "ADDEDb3", "MODIFIEDa4", "BOOKMARK5"}},
		"dropped": {faultproxy.Fault{On: faultproxy.Selector{Verb: "watch", Event: "BOOKMARK"}, Drop: true},
			[]string{"ADDEDa1", "MODIFIEDa2", "ADDEDb3", "MODIFIEDa4"}},
		"garbled": {faultproxy.Fault{On: changed, Garble: faultproxy.Replace(`"2"`, `"9"`)},
			[]string{"ADDEDa1", "MODIFIEDa9", "ADDEDb3", "MODIFIEDa4", "BOOKMARK5"}},
	} {
		w := newFixture(t)
		if lines, err := w.watchWithFault(c.f, sampleEvents...); !slices.Equal(lines, c.lines) || !errors.Is(err, io.EOF) {
			t.Errorf("%s: %q, %v; want %q", name, lines, err, c.lines)
		}
	}
}

func TestWatchEventsAreForwardedWithoutBuffering(t *testing.T) {
	w := newFixture(t)
	req, err := http.NewRequestWithContext(t.Context(), http.MethodGet, w.URL()+pods+"?watch=true", nil)
	if err != nil {
		t.Fatal(err)
	}
	resp, err := w.client.Do(req)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	in := bufio.NewReader(resp.Body)
	for i := range 3 { // send each event only after the client has received the previous one
		w.server.events <- event("ADDED", "a", fmt.Sprint(i))
		if line, err := in.ReadString('\n'); err != nil || !strings.Contains(line, fmt.Sprintf("%q", fmt.Sprint(i))) {
			t.Fatalf("%q, %v", line, err)
		}
	}
	w.awaitExchanges(func(all []faultproxy.Exchange) bool { return all[0].Events == 3 && all[0].Ended.IsZero() })
}

func TestProxyRecoversFromRefusedResetAndHalfOpenConnections(t *testing.T) {
	w := newFixture(t)
	get := func(timeout time.Duration) int {
		w.client.Timeout = timeout
		code, _ := w.send("GET", pods+"/a", "")
		return code
	}
	reachable := func() bool { // try twice, because the first request may use a broken connection
		first := get(time.Minute)
		return first == 200 || get(time.Minute) == 200
	}
	if err := w.RefuseConnections(); err != nil {
		t.Fatal(err)
	}
	if _, why := w.send("GET", pods+"/a", ""); !strings.Contains(why, "refused") {
		t.Errorf("got %s, want connection refused", why)
	}
	if err := w.AcceptConnections(); err != nil || !reachable() {
		t.Errorf("no recovery after refusing connections: %v", err)
	}
	w.Reset()
	if !reachable() {
		t.Error("no new connection after a reset")
	}
	w.Silence(false)
	if code := get(time.Second); code != 0 {
		t.Errorf("got status %d on a blackholed connection, want no response", code)
	}
	w.client.CloseIdleConnections()
	w.Reset()
	if !reachable() {
		t.Error("Silence(false) also blackholed a new connection")
	}
	w.Silence(true)
	w.client.CloseIdleConnections()
	if code := get(time.Second); code != 0 {
		t.Errorf("got status %d after Silence(true), want no response", code)
	}
	w.Reset()
	if err := w.AcceptConnections(); err != nil || !reachable() {
		t.Errorf("no recovery after Silence(true): %v", err)
	}
}

func TestProxyThrottlesTruncatesAndPaginatesResponses(t *testing.T) {
	w := newFixture(t)
	w.Plan(
		faultproxy.Fault{On: faultproxy.Selector{Verb: "get", Name: "slow"}, Verdict: apiserver.Verdict{BytesPerSecond: 100}},
		faultproxy.Fault{On: faultproxy.Selector{Verb: "get", Name: "half"}, Garble: faultproxy.Truncated},
		faultproxy.Fault{On: faultproxy.Selector{Verb: "list"}, Query: faultproxy.InPages(2)},
	)
	from := time.Now()
	code, text := w.send("GET", pods+"/slow", "")
	if took := time.Since(from); code != 200 || took < time.Duration(len(text))*time.Second/150 {
		t.Errorf("%d bytes at 100 B/s in %v", len(text), took)
	}
	if code, half := w.send("GET", pods+"/half", ""); code != 200 || half != text[:len(text)/2] {
		t.Errorf("%d %q", code, half)
	}
	if _, text := w.send("GET", pods, ""); !strings.Contains(text, "limit=2") {
		t.Errorf("the server received %s, want limit=2", text)
	}
}

func TestProxyRecordsRequestsWithTheirPreconditions(t *testing.T) {
	w := newFixture(t)
	w.send("POST", pods, podNamed("a"))
	w.send("DELETE", pods+"/a", `{"kind":"DeleteOptions","apiVersion":"v1","preconditions":{"uid":"u"}}`)
	w.send("PATCH", "/apis/tekton.dev/v1/namespaces/blue/taskruns/a/status", `{"metadata":{"resourceVersion":"6"}}`)
	w.send("GET", "/version", "")
	var got []string
	for _, x := range w.Exchanges() {
		s, _, _ := strings.Cut(x.String(), " (")
		got = append(got, fmt.Sprintf("%s %s%s%s", s, x.UID, x.ResourceVersion, x.Version))
	}
	want := []string{
		"a create pods/blue/a #1 → 200 7",
		"a delete pods/blue/a #1 → 200 u7",
		"a patch taskruns/blue/a/status #1 → 200 67",
		"a get /version #1 → 200 ",
	}
	if !slices.Equal(got, want) {
		t.Errorf("%q\nwant %q", got, want)
	}
	if n := len(w.Matching(faultproxy.Selector{Resource: "pods"})); n != 2 {
		t.Errorf("got %d requests for pods, want 2", n)
	}
}

func ExampleSelector() {
	fmt.Println(faultproxy.Selector{})
	fmt.Println(faultproxy.Selector{Verb: "patch", Resource: "taskruns/status", Namespace: "blue", Name: "a"}.Nth(2))
	fmt.Println(faultproxy.Selector{Verb: "watch", Resource: "pods", Event: "MODIFIED", To: 3})
	// Output:
	// * *
	// patch taskruns/status blue/a #2
	// watch pods MODIFIED #1-3
}
