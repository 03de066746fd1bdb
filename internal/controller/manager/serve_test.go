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
	"millrace/internal/controller/probes"
	"millrace/internal/controller/settings"
	"millrace/internal/controller/shard"
	"millrace/reconcile"
	"millrace/reflector"
	"millrace/test/util/require"
	"millrace/workqueue"
)

func TestReadyzNamesUnsyncedInformers(t *testing.T) {
	ctx, stop := context.WithCancel(t.Context())
	pods, tasks := indexer.New("pods"), indexer.New("tasks")
	ready := readinessCheck(ctx, &Informer{Indexer: pods}, &Informer{Indexer: tasks})
	markSynced(t, tasks)
	if err := ready(); err == nil || !strings.Contains(err.Error(), "pods") || strings.Contains(err.Error(), "tasks") {
		t.Errorf("with only pods unsynced, the readiness check returned %v, want an error that names only pods", err)
	}
	markSynced(t, pods)
	wantProbe(t, "with all caches synced", ready, "")
	stop()
	if err := ready(); err == nil {
		t.Error("ready though stopping")
	}
}

// wantProbe runs a health check. The check must fail with an error that contains the string problem, or pass if that string is empty.
func wantProbe(t *testing.T, when string, check func() error, problem string) {
	t.Helper()
	if err := check(); (err == nil) != (problem == "") || err != nil && !strings.Contains(err.Error(), problem) {
		t.Errorf("%s, the health check returned %v, want the problem %q", when, err, problem)
	}
}

// markSynced gives the indexer an empty initial list, so that it reports synced.
func markSynced(t *testing.T, x *indexer.Indexer) {
	t.Helper()
	f := fifo.New(x, fifo.Config{})
	f.Begin()
	f.Commit("1")
	f.Close()
	must(t, x.Run(t.Context(), f))
}

func newUnsyncedScope() *Scope {
	return &Scope{informers: []*Informer{{Indexer: indexer.New("taskruns")}, {Indexer: indexer.New("pods")}}}
}

func (s *Scope) markSynced(t *testing.T) {
	t.Helper()
	for _, c := range s.Informers() {
		markSynced(t, c.Indexer)
	}
}

// A rebalance affects all replicas at once. If it made them unready, the webhook Service would have no endpoints.
func TestRebalanceKeepsReplicaReady(t *testing.T) {
	ctx, stop := context.WithCancel(t.Context())
	p := &process{clients: &Clients{Settings: settings.New(settings.Trace{})}}
	p.shardMember.Store(shard.NewMember(nil, shard.MemberConfig{}))
	p.electionStart.Store(&time.Time{})
	ready := p.probes(ctx).Ready
	wantProbe(t, "on a standby replica", ready, "")
	first := newUnsyncedScope()
	p.currentScope.Store(first)
	if err := ready(); err == nil {
		t.Error("ready before the caches of the first namespace range synced")
	}
	first.markSynced(t)
	wantProbe(t, "after the caches synced", ready, "")
	for what, next := range map[string]*Scope{"between two shares": nil, "while the next share lists": newUnsyncedScope()} {
		p.currentScope.Store(next)
		wantProbe(t, what, ready, "")
	}
	stop()
	if ready() == nil {
		t.Error("ready though stopping")
	}
}

// A new replica is unready until it owns a shard or one lease duration has passed. Otherwise a rolling update would move on before the replica has any work.
func TestNewReplicaIsNotReadyWhileWaitingForAShardAssignment(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := &process{clients: &Clients{Settings: settings.New(settings.Trace{})}}
		p.shardMember.Store(shard.NewMember(nil, shard.MemberConfig{}))
		p.cfg.LeaseDuration = 15 * time.Second
		ready := p.probes(t.Context()).Ready
		if err := ready(); !errors.Is(err, errNoShardAssignment) {
			t.Errorf("before the election starts, the readiness check returned %v, want errNoShardAssignment", err)
		}
		now := time.Now()
		p.electionStart.Store(&now)
		time.Sleep(p.cfg.LeaseDuration - time.Second)
		if err := ready(); !errors.Is(err, errNoShardAssignment) {
			t.Errorf("while waiting for a shard, the readiness check returned %v, want errNoShardAssignment", err)
		}
		mine := newUnsyncedScope()
		mine.markSynced(t)
		p.currentScope.Store(mine)
		wantProbe(t, "with a shard", ready, "")
		p.shardBecameReady.Store(false)
		p.currentScope.Store(nil)
		time.Sleep(time.Second)
		wantProbe(t, "as a standby after one lease duration", ready, "")
	})
}

func TestMetricsAndProbeServerRunsUntilCancelled(t *testing.T) {
	listener, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	must(t, err)
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	metrics := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, "up 1\n") })
	ended := make(chan error, 1)
	go func() {
		probe := &probes.Checks{Ready: func() error { return errors.New("waiting for pods") }, Live: func() error { return nil }}
		ended <- probes.Serve(ctx, listener, metrics, func() *probes.Checks { return probe })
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

// The liveness probe must fail if the indexer stops processing queued events, because a restart fixes that. An idle indexer is healthy.
func TestHealthzFailsWhenIndexerStalls(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		pods := &Informer{Indexer: indexer.New("pods")}
		pods.FIFO = fifo.New(pods.Indexer, fifo.Config{})
		pods.Reflector = reflector.New(&rest.RESTClient{}, "pods", pods.FIFO, reflector.Config{})
		queue := workqueue.New(workqueue.Config[types.NamespacedName]{})
		pool := reconcile.NewPool("taskrun", queue, nil, reconcile.PoolConfig{})
		live := livenessCheck([]*Informer{pods}, pool)
		time.Sleep(time.Hour)
		wantProbe(t, "with an idle indexer", live, "")
		pods.FIFO.Bookmark("7") // The indexer is not running, so this event stays queued.
		time.Sleep(5 * time.Minute)
		wantProbe(t, "after five minutes", live, "")
		time.Sleep(time.Second)
		wantProbe(t, "a second later", live, "the pods indexer is stalled: an event has waited 5m1s")
	})
}

func TestHealthzFailsWhenAWorkerIsStuck(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		queue := workqueue.New(workqueue.Config[types.NamespacedName]{})
		key := types.NamespacedName{Namespace: "ci", Name: "build"}
		queue.Add(key, workqueue.Cause{})
		live := livenessCheck(nil, reconcile.NewPool("taskrun", queue, nil, reconcile.PoolConfig{}))
		_, _, err := queue.Get(t.Context())
		must(t, err)
		time.Sleep(4 * time.Minute)
		wantProbe(t, "after a reconcile of four minutes", live, "")
		time.Sleep(time.Minute)
		wantProbe(t, "after a reconcile of five minutes", live, "a worker of taskrun")
		queue.Done(key)
		wantProbe(t, "after the reconcile returned", live, "")
	})
}

func get(t *testing.T, url string) string {
	t.Helper()
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, url, nil)
	must(t, err)
	client := &http.Client{Timeout: time.Minute}
	response, err := client.Do(request)
	must(t, err)
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	must(t, err)
	return response.Status[:4] + string(body)
}

var must = require.NoError
