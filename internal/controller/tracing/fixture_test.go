package tracing

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"

	tracepb "go.opentelemetry.io/proto/otlp/trace/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/fifo"
	"millrace/handler"
	"millrace/indexer"
	"millrace/reconcile"
	"millrace/test/util/require"
	"millrace/test/util/tracetest"
	"millrace/wire"
	"millrace/workqueue"
)

var (
	build = types.NamespacedName{Namespace: "ci", Name: "build"}
	wide  = types.NamespacedName{Namespace: "ci", Name: "wide"}
)

// A fixture is a traced TaskRun cache, workqueue and single worker. The test supplies watch events and the reconcile function.
// The collector is called in memory, because a slow machine could miss the two-second flush deadline over a network.
type fixture struct {
	t         *testing.T
	collector *tracetest.Collector
	tracer    *Tracer
	runs      *indexer.Indexer
	fifo      *fifo.FIFO
	scanner   *wire.Scanner
	ctl       *Controller
	queue     *workqueue.Queue[types.NamespacedName]
	pool      *reconcile.Pool
	server    http.RoundTripper
	version   int

	mu     sync.Mutex
	act    func(ctx context.Context, key types.NamespacedName) (reconcile.Result, error)
	seen   []http.Header // the headers of each request to the fake API server
	losses map[Loss]int
	ran    chan reconcile.Reconciled
}

func newFixture(t *testing.T, change ...func(*Config)) *fixture {
	t.Helper()
	r := &fixture{t: t, collector: tracetest.New(), losses: map[Loss]int{}, ran: make(chan reconcile.Reconciled, 100), version: 10}
	t.Cleanup(r.collector.Close)
	cfg := Config{Endpoint: r.collector.URL, Transport: r.collector, SamplingRatePerMillion: 1e6, Version: "v1", Pod: "millrace-0", Trace: Trace{
		Dropped: func(reason Loss, n int) { r.mu.Lock(); r.losses[reason] += n; r.mu.Unlock() },
	}}
	for _, f := range change {
		f(&cfg)
	}
	var err error
	if r.tracer, err = New(cfg); err != nil {
		t.Fatal(err)
	}
	r.ctl = r.tracer.Controller("taskrun")
	r.scanner = wire.NewScanner(r.ctl.Facets()...)
	r.runs = indexer.New("taskruns")
	r.fifo = fifo.New(r.runs, fifo.Config{})
	r.ctl.Attach(r.runs)
	r.queue = workqueue.New(workqueue.Config[types.NamespacedName]{Trace: r.ctl.Queue(workqueue.Trace[types.NamespacedName]{})})
	r.pool = reconcile.NewPool("taskrun", r.queue, r.ctl.Func(r.reconcile), reconcile.PoolConfig{
		Workers: 1,
		Trace:   r.ctl.Pool(reconcile.Trace{OnReconcile: func(done reconcile.Reconciled) { r.ran <- done }}),
	})
	r.server = r.tracer.Transport()(serverFunc(func(req *http.Request) (*http.Response, error) {
		r.mu.Lock()
		r.seen = append(r.seen, req.Header)
		r.mu.Unlock()
		return &http.Response{StatusCode: http.StatusOK, Status: "200 OK", Body: io.NopCloser(strings.NewReader("")), Request: req}, nil
	}))
	return r
}

type serverFunc func(*http.Request) (*http.Response, error)

func (f serverFunc) RoundTrip(req *http.Request) (*http.Response, error) { return f(req) }

func (r *fixture) reconcile(ctx context.Context, key types.NamespacedName) (reconcile.Result, error) {
	r.mu.Lock()
	act := r.act
	r.mu.Unlock()
	if act == nil {
		return reconcile.Result{}, nil
	}
	return act(ctx, key)
}

// setReconcile replaces the function that subsequent reconciles call.
func (r *fixture) setReconcile(act func(ctx context.Context, key types.NamespacedName) (reconcile.Result, error)) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.act = act
}

// while calls scenario with the informer and the worker running. It then flushes all spans to the collector.
func (r *fixture) while(scenario func()) {
	r.t.Helper()
	ctx, cancel := context.WithCancel(r.t.Context())
	var parts sync.WaitGroup
	parts.Go(func() {
		if err := r.runs.Run(ctx, r.fifo, handler.Enqueue("taskruns", r.queue)); err != nil {
			r.t.Error(err)
		}
	})
	parts.Go(func() {
		if err := r.pool.Run(ctx); err != nil && !errors.Is(err, context.Canceled) {
			r.t.Error(err)
		}
	})
	r.fifo.Begin()
	r.fifo.Commit("10")
	scenario()
	cancel()
	parts.Wait()
	flush(r.t, r.tracer)
}

// flush exports the buffered spans, by calling Tracer.Run with a cancelled context.
func flush(t *testing.T, tracer *Tracer) {
	t.Helper()
	ended, end := context.WithCancel(t.Context())
	end()
	require.NoError(t, tracer.Run(ended))
}

// runBuild delivers one watch event for the TaskRun named "build", and waits for the given number of reconciles.
func (r *fixture) runBuild(reconciles int) {
	r.t.Helper()
	r.while(func() {
		r.run(build, "")
		for range reconciles {
			r.next()
		}
	})
}

// run delivers a watch event for a new version of a TaskRun with the given annotations.
func (r *fixture) run(key types.NamespacedName, annotations string) {
	r.t.Helper()
	r.sendUpdate(key, `"annotations":{`+annotations+`}`, "")
}

// sendUpdate delivers a watch event for a new version of a TaskRun with the given metadata and status JSON fields.
func (r *fixture) sendUpdate(key types.NamespacedName, metadata, status string) {
	r.t.Helper()
	r.version++
	o, err := r.scanner.Scan(wire.JSON,
		fmt.Appendf(nil, `{"metadata":{"name":%q,"namespace":%q,"uid":"uid-of-%s","resourceVersion":"%d","generation":%d,%s},"status":{%s}}`,
			key.Name, key.Namespace, key.Name, r.version, r.version, metadata, status))
	require.NoError(r.t, err)
	require.NoError(r.t, r.fifo.Update(o))
}

// next waits for a reconcile to end.
func (r *fixture) next() reconcile.Reconciled {
	r.t.Helper()
	select {
	case done := <-r.ran:
		return done
	case <-time.After(time.Minute):
		r.t.Fatal("no reconcile")
		return reconcile.Reconciled{}
	}
}

// request sends a request to the fake API server through the tracing transport.
func (r *fixture) request(ctx context.Context, method, path string) {
	resp, err := r.server.RoundTrip(httptest.NewRequestWithContext(ctx, method, "https://server"+path, http.NoBody))
	if err != nil {
		r.t.Error(err)
		return
	}
	if err := resp.Body.Close(); err != nil {
		r.t.Error(err)
	}
}

func (r *fixture) wantSpanTree(want string) {
	r.t.Helper()
	if got := r.collector.Tree(); got != want {
		r.t.Errorf("the collector has\n%swant\n%s", got, want)
	}
}

func (r *fixture) only(name string) *tracepb.Span {
	r.t.Helper()
	all := r.collector.Named(name)
	if len(all) != 1 {
		r.t.Fatalf("%d spans %q in\n%s", len(all), name, r.collector.Tree())
	}
	return all[0]
}
