package reconcile_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"millrace/reconcile"
)

// cache is a fake cache whose resourceVersion the test controls.
type cache struct {
	mu      sync.Mutex
	at      int
	rewinds int
	moved   chan struct{}
	err     error // if set, WaitFor always returns it
}

func newCache(at int) *cache { return &cache{at: at, moved: make(chan struct{})} }

func (c *cache) moveTo(at int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if at < c.at {
		c.rewinds++
	}
	c.at = at
	close(c.moved)
	c.moved = make(chan struct{})
}

func (c *cache) Rewinds() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.rewinds
}

func (c *cache) state() (int, <-chan struct{}) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.at, c.moved
}

func (c *cache) WaitFor(ctx context.Context, resourceVersion string) error {
	if c.err != nil {
		return c.err
	}
	var want int
	if _, err := fmt.Sscan(resourceVersion, &want); err != nil {
		return err
	}
	for {
		at, moved := c.state()
		if at >= want {
			return nil
		}
		rewinds := c.Rewinds()
		select {
		case <-moved:
			if c.Rewinds() != rewinds {
				return errors.New("resourceVersion went backward")
			}
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
}

// durationLog is a list of durations that is safe for concurrent use.
type durationLog struct {
	mu  sync.Mutex
	all []time.Duration
}

func (n *durationLog) add(d time.Duration) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.all = append(n.all, d)
}

func (n *durationLog) list() []time.Duration {
	n.mu.Lock()
	defer n.mu.Unlock()
	return slices.Clone(n.all)
}

func within(t *testing.T, d time.Duration) context.Context {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), d)
	t.Cleanup(cancel)
	return ctx
}

// Guarantee 8: a reconcile waits until the caches contain the writes of the key's previous reconcile.
func TestReconcileWaitsUntilCacheHasWritesOfPreviousReconcile(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		pods, gate := newCache(10), reconcile.NewGate()
		var seen []int
		fn := func(_ context.Context, k key) (reconcile.Result, error) {
			at, _ := pods.state()
			seen = append(seen, at)
			if len(seen) == 1 {
				gate.Wrote(k, pods, "12") // the pod was created
				return reconcile.Result{Requeue: true}, nil
			}
			return reconcile.Result{}, nil
		}
		r := start(t, fn, reconcile.PoolConfig{Gate: gate})
		r.q.AddUrgent(keyA, because("create"))
		synctest.Wait()
		r.q.AddUrgent(keyA, because("update")) // another event arrives before the cache has the pod
		time.Sleep(time.Second)
		pods.moveTo(11)
		synctest.Wait()
		if len(seen) != 1 {
			t.Fatalf("reconciled on a cache at 11, which knows nothing of the write at 12")
		}
		pods.moveTo(12)
		synctest.Wait()
		if len(seen) != 2 || seen[1] != 12 {
			t.Errorf("the caches were at %v, want 10 and 12", seen)
		}
		r.stopCleanly()
	})
}

// Guarantee 8: a reconcile waits until the caches contain the writes of the key's previous reconcile.
// After three timed-out waits for the cache, the key is reconciled anyway and must read from the API server.
func TestKeyIsReconciledAnywayAfterThreeTimeoutsWaitingForStaleCache(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		pods, gate := newCache(10), reconcile.NewGate()
		gate.Wrote(keyA, pods, "12")
		var runs, waits durationLog
		begun := time.Now()
		fn := func(_ context.Context, k key) (reconcile.Result, error) {
			runs.add(time.Since(begun))
			if k == keyA && !gate.InDoubt(k) {
				t.Error("reconciled on a stale cache, but InDoubt is false")
			}
			return reconcile.Result{}, nil
		}
		r := start(t, fn, reconcile.PoolConfig{Gate: gate, GateTimeout: 10 * time.Second, Trace: reconcile.Trace{
			OnStaleWait: func(k key, waited time.Duration, err error) {
				var stale *reconcile.StaleError
				if !errors.As(err, &stale) || stale.Key != k || stale.ResourceVersion != "12" || !errors.Is(err, context.DeadlineExceeded) {
					t.Errorf("the error of the wait is %v", err)
				}
				waits.add(waited)
			},
		}})
		r.q.Add(keyA, because("update"))
		time.Sleep(10*time.Second + time.Millisecond)
		r.q.Add(keyB, because("create")) // the worker must be free while keyA backs off
		synctest.Wait()
		if len(runs.list()) != 1 {
			t.Error("another key has to wait for the one that backs off")
		}
		time.Sleep(time.Hour)
		synctest.Wait()
		// Three 10 s waits with backoffs of 1, 2 and 4 s add up to 37 s.
		if got := runs.list(); len(waits.list()) != 3 || len(got) != 2 || got[1] != 37*time.Second {
			t.Errorf("waits %v, runs after %v; want three waits and a run after 37s", waits.list(), got)
		}
		line := "Reconcile postponed until earlier writes appear in the cache"
		r.wantLog(line, line, line)
		r.stopCleanly()
	})
}

func TestShutdownInterruptsWaitForCache(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		gate := reconcile.NewGate()
		gate.Wrote(keyA, newCache(10), "12")
		fn := func(context.Context, key) (reconcile.Result, error) {
			t.Error("reconciled on a stale cache")
			return reconcile.Result{}, nil
		}
		r := start(t, fn, reconcile.PoolConfig{Gate: gate})
		r.q.Add(keyA, because("update"))
		time.Sleep(time.Second)
		begun := time.Now()
		if err := r.end(); err != nil || time.Since(begun) != 0 {
			t.Errorf("stopped with %v after %v", err, time.Since(begun))
		}
		r.wantLog()
	})
}

func TestWaitBlocksUntilEveryCacheReachesHighestWrittenResourceVersion(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		pods, runs, gate := newCache(1), newCache(1), reconcile.NewGate()
		gate.Wrote(keyA, pods, "9")
		gate.Wrote(keyA, runs, "20")
		gate.Wrote(keyA, pods, "10") // versions compare as numbers, so "10" is newer than "9"
		gate.Wrote(keyA, pods, "9")  // an older write reported late is ignored
		gate.Wrote(keyA, pods, "")   // a response without an object has no resourceVersion
		wait := func() error { return gate.Wait(within(t, time.Second), keyA) }
		if wait() == nil {
			t.Error("did not wait at all")
		}
		pods.moveTo(9)
		runs.moveTo(30)
		if wait() == nil {
			t.Error("did not wait for 10")
		}
		pods.moveTo(10)
		if err := wait(); err != nil {
			t.Error(err)
		}
		pods.moveTo(1) // the cache already saw the writes, so lowering its resourceVersion must not make Wait block again
		if err := wait(); err != nil {
			t.Error(err)
		}
		if err := gate.Wait(within(t, time.Second), keyB); err != nil {
			t.Error(err)
		}
	})
}

// While Gate.Wait waits for the cache to show one write, a second write is recorded. The next Wait must block until the cache shows that one too.
func TestWriteMadeWhileWaitingForTheCacheIsStillTracked(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		pods, gate := newCache(1), reconcile.NewGate()
		gate.Wrote(keyA, pods, "2")
		ended := make(chan error)
		go func() { ended <- gate.Wait(within(t, time.Second), keyA) }()
		synctest.Wait()
		gate.Wrote(keyA, pods, "3")
		pods.moveTo(2)
		if err := <-ended; err != nil {
			t.Error(err)
		}
		if gate.Wait(within(t, time.Second), keyA) == nil {
			t.Error("the write at 3 is forgotten")
		}
	})
}

// After an etcd restore, resourceVersions go backward. The cache may take days to reach the old version, which by
// then belongs to a different write. The reconciler must read from the API server instead of waiting.
func TestReconcileMustBypassCacheAfterEtcdRestore(t *testing.T) {
	for _, when := range []string{"before the wait", "during the wait"} {
		synctest.Test(t, func(t *testing.T) {
			pods, gate := newCache(10), reconcile.NewGate()
			gate.Wrote(keyA, pods, "12")
			begun := time.Now()
			var doubted time.Duration
			fn := func(_ context.Context, k key) (reconcile.Result, error) {
				if !gate.InDoubt(k) {
					t.Errorf("%s: InDoubt = false, want true", when)
				}
				doubted = time.Since(begun)
				gate.Clear(k)
				gate.Wrote(k, pods, "8") // a write after the etcd restore gets a lower resourceVersion
				return reconcile.Result{}, nil
			}
			if when == "before the wait" {
				pods.moveTo(7)
				pods.moveTo(13) // after the etcd restore, unrelated writes take the resourceVersion past 12 again
			}
			r := start(t, fn, reconcile.PoolConfig{Gate: gate})
			r.q.Add(keyA, because("update"))
			time.Sleep(time.Second)
			pods.moveTo(7)
			synctest.Wait()
			if want := map[string]time.Duration{"before the wait": 0, "during the wait": time.Second}[when]; doubted != want {
				t.Errorf("%s: reconciled after %v, want %v", when, doubted, want)
			}
			r.stopCleanly()
		})
	}
}

// After an etcd restore, a new write can have a lower resourceVersion than an earlier one. The next reconcile must wait for the cache
// to show the new write, and must treat the earlier write as possibly lost.
func TestReadYourWritesStillWorksAfterAnEtcdRestore(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		pods, gate := newCache(10), reconcile.NewGate()
		gate.Wrote(keyA, pods, "12")
		pods.moveTo(5)
		gate.Wrote(keyA, pods, "6")
		if !gate.InDoubt(keyA) {
			t.Error("the write at 12 is not in doubt")
		}
		gate.Clear(keyA)
		if gate.Wait(within(t, time.Second), keyA) == nil {
			t.Error("did not wait for 6")
		}
		pods.moveTo(6)
		if err := gate.Wait(within(t, time.Second), keyA); err != nil || gate.InDoubt(keyA) {
			t.Errorf("Wait = %v, in doubt: %v", err, gate.InDoubt(keyA))
		}
	})
}

func TestReconcileMustBypassCacheIfResourceVersionsAreIncomparable(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		pods, gate := newCache(1), reconcile.NewGate()
		pods.err = errors.New("not a number")
		gate.Wrote(keyA, pods, "x")
		if err := gate.Wait(within(t, time.Second), keyA); err != nil {
			t.Errorf("Wait = %v", err)
		}
		if !gate.InDoubt(keyA) {
			t.Error("the key is not in doubt")
		}
	})
}

// After three consecutive timeouts waiting for the cache, a reconcile bypasses the cache. A successful wait must restart that count.
func TestSuccessfulWaitForTheCacheResetsTheTimeoutCount(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		pods, gate := newCache(1), reconcile.NewGate()
		for i := 2; i < 20; i += 2 {
			gate.Wrote(keyA, pods, fmt.Sprint(i))
			for range 2 {
				if gate.Wait(within(t, time.Second), keyA) == nil {
					t.Fatal("did not wait")
				}
			}
			pods.moveTo(i)
			if err := gate.Wait(within(t, time.Second), keyA); err != nil {
				t.Fatal(err)
			}
		}
		if gate.InDoubt(keyA) {
			t.Error("the key is in doubt")
		}
	})
}

// The count of consecutive cache timeouts must restart when the cache catches up, even if Gate.Doubt has marked
// the outcome of one of the key's API writes as unknown.
func TestCountOfTimeoutsIsResetWhenCacheCatchesUpAfterAnUnconfirmedWrite(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		pods, gate := newCache(1), reconcile.NewGate()
		for i := 2; i < 20; i += 2 {
			gate.Doubt(keyA)
			gate.Wrote(keyA, pods, fmt.Sprint(i))
			for range 2 {
				if gate.Wait(within(t, time.Second), keyA) == nil {
					t.Fatal("did not wait")
				}
			}
			pods.moveTo(i)
			if err := gate.Wait(within(t, time.Second), keyA); err != nil {
				t.Fatal(err)
			}
			gate.Wrote(keyA, pods, fmt.Sprint(i+1)) // a pending write keeps Clear from deleting the key's timeout count
			gate.Clear(keyA)
			pods.moveTo(i + 1)
		}
	})
}

func TestKeyStaysFlaggedUntilClearedIfItsAPIWriteMayHaveFailed(t *testing.T) {
	pods, gate := newCache(5), reconcile.NewGate()
	gate.Doubt(keyA)
	gate.Wrote(keyA, pods, "4")
	if err := gate.Wait(within(t, time.Second), keyA); err != nil {
		t.Error(err)
	}
	if !gate.InDoubt(keyA) || gate.InDoubt(keyB) {
		t.Error("after Wait, want InDoubt for keyA only")
	}
	gate.Wrote(keyA, newCache(1), "4")
	gate.Clear(keyA)
	gate.Clear(keyB)
	if gate.InDoubt(keyA) {
		t.Error("InDoubt = true after Clear")
	}
	if gate.Wait(within(t, 0), keyA) == nil {
		t.Error("Clear dropped a pending write")
	}
	gate.Doubt(keyA)
	gate.Drop(keyA)
	if err := gate.Wait(within(t, 0), keyA); err != nil || gate.InDoubt(keyA) {
		t.Error("Drop did not remove the key's state")
	}
}
