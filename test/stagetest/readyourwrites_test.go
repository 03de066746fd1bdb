package stagetest_test

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"millrace/fifo"
	"millrace/indexer"
	"millrace/reconcile"
	"millrace/wire"
	"millrace/workqueue"
)

// A stream connects a FIFO, an indexer and one worker that waits for the cache to observe its own writes. The test
// acts as the reflector.
type stream struct {
	t     *testing.T
	fifo  *fifo.FIFO
	pods  *indexer.Indexer
	queue *workqueue.Queue[types.NamespacedName]
	gate  *reconcile.Gate
	ran   []string // the cache's resourceVersion at each reconcile
	write func(key types.NamespacedName)
	stale []error
}

var run = types.NamespacedName{Namespace: "ci", Name: "build"}

func withStream(t *testing.T, test func(s *stream)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		s := &stream{t: t, pods: indexer.New("pods"), gate: reconcile.NewGate(), write: func(types.NamespacedName) {}}
		s.fifo = fifo.New(s.pods, fifo.Config{})
		s.queue = workqueue.New(workqueue.Config[types.NamespacedName]{Limiter: workqueue.Exponential(time.Second, time.Minute)})
		pool := reconcile.NewPool("run", s.queue, s.reconcile, reconcile.PoolConfig{
			Workers: 1, Gate: s.gate,
			Trace: reconcile.Trace{OnStaleWait: func(_ types.NamespacedName, _ time.Duration, err error) { s.stale = append(s.stale, err) }},
		})
		ctx, cancel := context.WithCancel(t.Context())
		ended := make(chan error, 2)
		go func() { ended <- s.pods.Run(ctx, s.fifo) }()
		go func() { ended <- pool.Run(ctx) }()
		s.list("10", s.pod("old", "9"))
		test(s)
		cancel()
		for range 2 {
			if err := <-ended; err != nil && !errors.Is(err, context.Canceled) {
				t.Error(err)
			}
		}
	})
}

// reconcile records the cache's resourceVersion and whether the cache is flagged as possibly stale, then simulates the test's API write.
func (s *stream) reconcile(_ context.Context, key types.NamespacedName) (reconcile.Result, error) {
	saw := "at " + s.pods.ResourceVersion()
	if s.gate.InDoubt(key) {
		saw += " in doubt"
		s.gate.Clear(key)
	}
	s.ran = append(s.ran, saw)
	s.write(key)
	return reconcile.Result{}, nil
}

func (s *stream) pod(name, version string) *wire.Object {
	s.t.Helper()
	o, err := wire.Scan(wire.JSON, fmt.Appendf(nil, `{"metadata":{"name":%q,"namespace":"ci","uid":%q,"resourceVersion":%q}}`, name, name, version))
	if err != nil {
		s.t.Fatal(err)
	}
	return o
}

func (s *stream) list(version string, pods ...*wire.Object) {
	s.t.Helper()
	s.fifo.Begin()
	for _, p := range pods {
		if err := s.fifo.Item(p); err != nil {
			s.t.Fatal(err)
		}
	}
	s.fifo.Commit(version)
	synctest.Wait()
}

// wrote triggers a reconcile that simulates an API write. version is the resourceVersion that the write returns.
func (s *stream) wrote(version string) {
	s.write = func(key types.NamespacedName) {
		s.gate.Wrote(key, s.pods, version)
		s.write = func(types.NamespacedName) {}
	}
	s.enqueue()
}

func (s *stream) enqueue() {
	s.queue.AddUrgent(run, workqueue.Cause{Source: "test", Event: "update"})
	synctest.Wait()
}

func (s *stream) saw(want ...string) {
	s.t.Helper()
	synctest.Wait()
	if got := fmt.Sprint(s.ran); got != fmt.Sprint(want) {
		s.t.Fatalf("the reconciles were %s, want %v", got, want)
	}
}

// After a write, the next reconcile of that key waits for the cache to catch up. An event older than the write must not end the wait.
func TestReconcileWaitsForWatchEventOfItsOwnWrite(t *testing.T) {
	withStream(t, func(s *stream) {
		s.wrote("13")
		s.enqueue()
		if err := s.fifo.Update(s.pod("old", "12")); err != nil {
			t.Fatal(err)
		}
		s.saw("at 10")
		if err := s.fifo.Add(s.pod("new", "13")); err != nil {
			t.Fatal(err)
		}
		s.saw("at 10", "at 13")
	})
}

// A write to an object outside the watch's selector produces no event. Only a bookmark shows that the cache has
// passed the write's resourceVersion.
func TestWatchBookmarkUnblocksAReconcileThatIsWaitingForTheCache(t *testing.T) {
	withStream(t, func(s *stream) {
		s.wrote("13")
		s.enqueue()
		s.fifo.Bookmark("12")
		s.saw("at 10")
		s.fifo.Bookmark("14")
		s.saw("at 10", "at 14")
	})
}

// The written object is deleted while the watch is down, so the cache never observes it.
func TestRelistEndsWaitForCacheWhenWrittenObjectWasDeleted(t *testing.T) {
	withStream(t, func(s *stream) {
		s.wrote("13")
		s.enqueue()
		s.list("20")
		s.saw("at 10", "at 20")
	})
}

// If the watch never delivers the event for a reconciler's write, the worker waits for the cache three times, ten seconds each.
// The worker then calls the reconciler anyway, with a flag that says that the cache may be stale.
func TestWorkerStopsWaitingForAStaleCacheAfterThreeTimeouts(t *testing.T) {
	withStream(t, func(s *stream) {
		s.wrote("13")
		s.enqueue()
		time.Sleep(time.Minute)
		s.saw("at 10", "at 10 in doubt")
		for _, err := range s.stale {
			var stale *reconcile.StaleError
			if !errors.As(err, &stale) || stale.ResourceVersion != "13" {
				t.Errorf("the wait ended with %v", err)
			}
		}
		if len(s.stale) != 3 {
			t.Errorf("got %d timed-out waits, want 3", len(s.stale))
		}
	})
}

// After an etcd restore, resourceVersions go backward, so waiting for an earlier write to reach the cache is
// pointless.
func TestReconcileStopsWaitingAndTreatsCacheAsStaleAfterEtcdRestore(t *testing.T) {
	withStream(t, func(s *stream) {
		s.wrote("13")
		s.enqueue() // the worker now blocks waiting for the cache
		time.Sleep(time.Second)
		s.list("7")
		s.saw("at 10", "at 7 in doubt")

		s.wrote("8")
		s.saw("at 10", "at 7 in doubt", "at 7")
		s.enqueue()
		s.fifo.Bookmark("8")
		s.saw("at 10", "at 7 in doubt", "at 7", "at 8")
		if len(s.stale) != 0 {
			t.Errorf("unexpected timed-out waits: %v", s.stale)
		}
	})
}
