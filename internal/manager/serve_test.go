package manager

import (
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"

	"millrace/fifo"
	"millrace/indexer"
	"millrace/internal/settings"
	"millrace/reconcile"
	"millrace/reflector"
	"millrace/shard"
	"millrace/workqueue"
)

func TestReadyzNamesUnsyncedInformers(t *testing.T) {
	ctx, stop := context.WithCancel(t.Context())
	pods, tasks := indexer.New("pods"), indexer.New("tasks")
	ready := readinessCheck(ctx, Informer{Indexer: pods}, Informer{Indexer: tasks})
	hasListed(t, tasks)
	if err := ready(); err == nil || !strings.Contains(err.Error(), "pods") || strings.Contains(err.Error(), "tasks") {
		t.Errorf("with pods missing: %v", err)
	}
	hasListed(t, pods)
	if err := ready(); err != nil {
		t.Errorf("with all there: %v", err)
	}
	stop()
	if err := ready(); err == nil {
		t.Error("ready though stopping")
	}
}

// hasListed brings a store its first list, which is empty.
func hasListed(t *testing.T, x *indexer.Indexer) {
	t.Helper()
	f := fifo.New(x, fifo.Config{})
	f.Begin()
	f.Commit("1")
	f.Close()
	if err := x.Run(t.Context(), f); err != nil {
		t.Fatal(err)
	}
}

func newShareWithoutLists() *Scope {
	return &Scope{informers: []*Informer{{Indexer: indexer.New("taskruns")}, {Indexer: indexer.New("pods")}}}
}

func (s *Scope) hasListed(t *testing.T) {
	t.Helper()
	for _, c := range s.Informers() {
		hasListed(t, c.Indexer)
	}
}

// All replicas get other shares at once when one comes or goes. If that made them
// unready, the webhook, which each of them serves all the time, would have nobody left.
func TestRebalanceKeepsReplicaReady(t *testing.T) {
	ctx, stop := context.WithCancel(t.Context())
	p := &process{shardMember: shard.NewMember(nil, shard.MemberConfig{}), clients: &Clients{Settings: settings.New(settings.Trace{})}}
	p.electionStart.Store(&time.Time{})
	ready := p.probes(ctx).checkReady
	if err := ready(); err != nil {
		t.Errorf("who stands by is not ready: %v", err)
	}
	first := newShareWithoutLists()
	p.currentScope.Store(first)
	if err := ready(); err == nil {
		t.Error("ready before its first share has its lists: an update would go on to the next replica")
	}
	first.hasListed(t)
	if err := ready(); err != nil {
		t.Errorf("at work on its first share: %v", err)
	}
	for what, next := range map[string]*Scope{"between two shares": nil, "while the next share lists": newShareWithoutLists()} {
		p.currentScope.Store(next)
		if err := ready(); err != nil {
			t.Errorf("%s: %v", what, err)
		}
	}
	stop()
	if ready() == nil {
		t.Error("ready though stopping")
	}
}

// A new pod of an update has no share before one that is ending gives its own back. If it
// was ready at once, the update would be at the next one before this one has begun.
func TestNewReplicaWithoutRangeIsNotReady(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := &process{shardMember: shard.NewMember(nil, shard.MemberConfig{}), clients: &Clients{Settings: settings.New(settings.Trace{})}}
		p.cfg.LeaseDuration = 15 * time.Second
		ready := p.probes(t.Context()).checkReady
		if err := ready(); !errors.Is(err, errNoShardAssignment) {
			t.Errorf("it does not even try to get one: %v", err)
		}
		now := time.Now()
		p.electionStart.Store(&now)
		time.Sleep(p.cfg.LeaseDuration - time.Second)
		if err := ready(); !errors.Is(err, errNoShardAssignment) {
			t.Errorf("it may still get a share: %v", err)
		}
		mine := newShareWithoutLists()
		mine.hasListed(t)
		p.currentScope.Store(mine)
		if err := ready(); err != nil {
			t.Errorf("it has one: %v", err)
		}
		p.shardBecameReady.Store(false)
		p.currentScope.Store(nil)
		time.Sleep(time.Second)
		if err := ready(); err != nil {
			t.Errorf("it has waited for one: %v", err)
		}
	})
}

func TestServeRunsUntilCancelled(t *testing.T) {
	listener, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	metrics := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { io.WriteString(w, "up 1\n") }) //nolint:errcheck // a test's
	ended := make(chan error, 1)
	go func() {
		probe := &healthProbes{checkReady: func() error { return errors.New("waiting for pods") }, checkLive: func() error { return nil }}
		ended <- serveMetricsAndProbes(ctx, listener, metrics, func() *healthProbes { return probe })
	}()
	for path, want := range map[string]string{
		"/healthz": "200 ok\n", "/readyz": "503 waiting for pods\n", "/metrics": "200 up 1\n", "/": "404 404 page not found\n",
	} {
		if got := get(t, "http://"+listener.Addr().String()+path); got != want {
			t.Errorf("%s: %q, want %q", path, got, want)
		}
	}
	stop()
	if err := <-ended; err != nil {
		t.Errorf("serve returned %v", err)
	}
}

// What only a new process can mend fails the liveness probe; that is told apart from
// a server that is away.
func TestHealthzFailsWhenIndexerStalls(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		pods := Informer{Indexer: indexer.New("pods")}
		pods.FIFO = fifo.New(pods.Indexer, fifo.Config{})
		pods.Reflector = reflector.New(&rest.RESTClient{}, "pods", pods.FIFO, reflector.Config{})
		queue := workqueue.New(workqueue.Config[types.NamespacedName]{})
		pool := reconcile.NewPool("taskrun", queue, nil, reconcile.PoolConfig{})
		live := livenessCheck([]Informer{pods}, pool)
		time.Sleep(time.Hour) // nothing happens
		if err := live(); err != nil {
			t.Errorf("while nothing happens: %v", err)
		}
		pods.FIFO.Bookmark("7") // nobody takes it
		time.Sleep(indexerStallTimeout)
		if err := live(); err != nil {
			t.Errorf("after %v: %v", indexerStallTimeout, err)
		}
		time.Sleep(time.Second)
		if err := live(); err == nil || !strings.Contains(err.Error(), "the pods indexer is stalled: an event has waited 5m1s") {
			t.Errorf("after a second more: %v", err)
		}
	})
}

// A worker that does not come back.
func TestHealthzFailsWhenAWorkerIsStuck(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		queue := workqueue.New(workqueue.Config[types.NamespacedName]{})
		key := types.NamespacedName{Namespace: "ci", Name: "build"}
		queue.Add(key, workqueue.Cause{})
		live := livenessCheck(nil, reconcile.NewPool("taskrun", queue, nil, reconcile.PoolConfig{}))
		if _, _, err := queue.Get(t.Context()); err != nil {
			t.Fatal(err)
		}
		time.Sleep(4 * time.Minute)
		if err := live(); err != nil {
			t.Errorf("after four minutes: %v", err)
		}
		time.Sleep(time.Minute)
		if err := live(); err == nil || !strings.Contains(err.Error(), "a worker of taskrun") {
			t.Errorf("after five minutes: %v", err)
		}
		queue.Done(key)
		if err := live(); err != nil {
			t.Errorf("when it has come back: %v", err)
		}
	})
}

func get(t *testing.T, url string) string {
	t.Helper()
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, url, nil)
	if err != nil {
		t.Fatal(err)
	}
	client := &http.Client{Timeout: time.Minute}
	response, err := client.Do(request)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err != nil {
		t.Fatal(err)
	}
	return response.Status[:4] + string(body)
}
