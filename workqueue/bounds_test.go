package workqueue

import (
	"context"
	"fmt"
	"math"
	"runtime"
	"testing"
	"testing/synctest"
	"time"
)

// Guarantee 14: the queue keeps nothing for an idle key that has no failures.
func TestIdleKeysAndTheirNamespacesAreRemoved(t *testing.T) {
	q := New(Config[string]{Namespace: func(k string) string { return k }})
	for i := range 100 {
		q.Add(fmt.Sprint(i), Cause{})
	}
	for range 100 {
		k, _, err := q.Get(context.Background())
		if err != nil {
			t.Fatal(err)
		}
		q.Done(k)
	}
	if namespaces := len(q.ready.normal.byName); namespaces > 0 || len(q.entries) > 0 {
		t.Errorf("%d namespaces and %d keys are kept, want none", namespaces, len(q.entries))
	}
}

// Guarantee 13: a queue starts no goroutines and uses at most one timer.
func TestShutDownStopsTheTimer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q := New(Config[string]{})
		q.AddAfter("later", time.Hour, Cause{})
		q.Add("fails", Cause{})
		if _, _, err := q.Get(t.Context()); err != nil {
			t.Fatal(err)
		}
		q.AddRateLimited("fails", Cause{})
		q.ShutDown()
		q.Done("fails")
		if q.delayed.timer.timer.Stop() {
			t.Error("the timer was running after ShutDown")
		}
	})
}

// When delays expire, the timer moves the keys to the ready queue in batches. That limits how long it holds the queue's lock.
func TestKeysWhoseRequeueDelayExpiredBecomeReadyInBatches(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q := New(Config[int]{})
		for i := range 3 * maxDueKeysPerLock {
			q.AddAfter(i, time.Second, Cause{})
		}
		q.delayed.timer.stop()
		time.Sleep(2 * time.Second)
		q.mu.Lock()
		q.makeDueKeysReadyLocked()
		first := q.ready.len()
		q.mu.Unlock()
		time.Sleep(time.Second) // the timer moves the remaining keys to the ready queue
		synctest.Wait()
		if all := q.Len(); first != maxDueKeysPerLock || all != 3*maxDueKeysPerLock {
			t.Errorf("%d keys at first and %d at last, want %d and %d", first, all, maxDueKeysPerLock, 3*maxDueKeysPerLock)
		}
	})
}

// Guarantee 15: an expired AddAfter delay is reported as a reason for the next reconcile, even if the queue's timer has not fired yet.
// The test stops the timer to simulate a late timer.
func TestOverdueRequeueIsListedAsAReasonForTheNextReconcile(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q := New(Config[string]{})
		q.AddAfter("a", time.Second, Cause{Event: "requeue-after"})
		q.AddAfter("b", time.Second+1, Cause{Event: "requeue-after"})
		q.delayed.timer.stop()
		time.Sleep(time.Second)
		for key, want := range map[string]string{"a": "[requeue-after update]", "b": "[update]"} {
			q.Add(key, Cause{Event: "update"})
			if got := fmt.Sprint(q.Explain(key).Causes); got != want {
				t.Errorf("causes of %s = %s, want %s", key, got, want)
			}
		}
	})
}

// Guarantee 6: backoffs are bounded and never overflow.
// Failure and event counts stop at their maximum. Keys with the same due time stay in order.
func TestQueueWorksWhenItsCountersReachTheirMaximum(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q := New(Config[string]{Limiter: Exponential(time.Millisecond, time.Second)})
		for _, k := range []string{"a", "b", "c", "d"} {
			q.AddRateLimited(k, Cause{Event: "retry"})
		}
		q.entries["a"].failures = math.MaxInt32
		time.Sleep(time.Millisecond)
		synctest.Wait()
		for _, want := range []string{"a", "b", "c", "d"} {
			k, _, err := q.Get(t.Context())
			if err != nil || k != want {
				t.Fatalf("Get = %s, %v; want %s", k, err, want)
			}
			q.AddRateLimited(k, Cause{Event: "retry"})
			q.Done(k)
		}
		if got := q.NumRequeues("a"); got != math.MaxInt32 {
			t.Errorf("NumRequeues = %d, want it to stay at MaxInt32", got)
		}
		q.Add("e", Cause{Event: "update", Count: math.MaxInt})
		q.Add("e", Cause{Event: "update", Count: 2})
		if _, causes, _ := q.Get(t.Context()); causes[0].Count != math.MaxInt32 {
			t.Errorf("the cause's Count = %d, want it to stay at MaxInt32", causes[0].Count)
		}
	})
}

// Guarantee 13: a queue starts no goroutines and uses at most one timer.
// Idle queues must use no CPU, so the timer is created lazily and is not rearmed without delayed keys.
func TestIdleQueueHasNoTimer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q := New(Config[string]{})
		q.Add("a", Cause{})
		if _, _, err := q.Get(t.Context()); err != nil || q.delayed.timer.timer != nil {
			t.Fatalf("Get: %v, timer: %v", err, q.delayed.timer.timer)
		}
		q.AddAfter("a", time.Second, Cause{})
		q.Done("a")
		q.Reset("a")
		time.Sleep(time.Second) // the timer fires once and finds no delayed key
		synctest.Wait()
		if q.delayed.timer.armed {
			t.Error("the timer is set without a key to wait for")
		}
	})
}

// Guarantee 12: the queue's memory use is bounded, and is freed when keys leave the queue.
func TestKeysInBackoffShareTheirCause(t *testing.T) {
	type key struct{ namespace, name string }
	const n = 100
	keys := make([]key, n)
	for i := range keys {
		keys[i] = key{"ns", fmt.Sprint("key-", i)}
	}
	q := New(Config[key]{Limiter: Exponential(time.Hour, time.Hour)})
	for _, k := range keys {
		q.Add(k, Cause{Source: "pods", Event: "update", NewRV: "7"})
		if _, _, err := q.Get(t.Context()); err != nil {
			t.Fatal(err)
		}
		q.AddRateLimited(k, Cause{Source: "reconcile", Event: "retry"})
		q.Done(k)
	}
	if first := q.delayed.first().delayCause; !first.isSet() || first != q.delayed.heap[n-1].delayCause {
		t.Error("identical causes do not share memory")
	}
	q.ShutDown()
}

// HeapInUse returns the size of the live heap. It runs the garbage collector twice, because the contents of a sync.Pool survive one collection.
func HeapInUse() int64 {
	var m runtime.MemStats
	runtime.GC()
	runtime.GC()
	runtime.ReadMemStats(&m)
	return int64(m.HeapAlloc)
}

// Guarantee 15: delayed keys share a cause only if it is the same.
func TestDelayedKeysKeepTheirOwnCauses(t *testing.T) {
	q := New(Config[int]{})
	for i := range 100 {
		q.AddAfter(i, time.Hour, Cause{Event: fmt.Sprint("event-", i)})
		q.AddAfter(-1-i, time.Hour, Cause{Event: "update", Name: fmt.Sprint("pod-", i)})
	}
	for i := range 100 {
		if got, want := fmt.Sprint(q.Explain(i).Causes, q.Explain(-1-i).Causes), fmt.Sprintf("[event-%d] [update pod-%d]", i, i); got != want {
			t.Errorf("causes = %s, want %s", got, want)
		}
	}
	q.ShutDown()
}
