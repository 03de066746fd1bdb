package inspect

import (
	"errors"
	"fmt"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"millrace/reconcile"
	"millrace/test/util/require"
	"millrace/workqueue"
)

// recordReconciles calls the controller's hooks as if key were enqueued and reconciled the given number of times.
func recordReconciles(c *Controller, key types.NamespacedName, times int) {
	queue, pool := c.Queue(workqueue.Trace[types.NamespacedName]{}), c.Pool(reconcile.Trace{})
	for i := range times {
		cause := workqueue.Cause{Source: "pods", Event: "update", Name: key.Name + "-pod", OldRV: fmt.Sprint(1000 + i), NewRV: fmt.Sprint(1001 + i), Count: 1}
		queue.OnAsk(key, workqueue.Asked{Cause: cause, From: workqueue.Idle, To: workqueue.Ready})
		queue.OnGet(key, time.Millisecond)
		pool.OnReconcile(reconcile.Reconciled{Key: key, Outcome: reconcile.Failed,
			Err: errors.New(strings.Repeat("no ", 1000)), Causes: []workqueue.Cause{cause}})
	}
}

// Guarantee 4: the debug history of workqueue keys stays within the memory limit. The test checks both the estimated size and the real heap use.
func TestKeyHistoriesStayWithinTheMemoryLimit(t *testing.T) {
	c := newController("taskrun", "taskruns")
	var before, after runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&before)
	for i := range 4_000 {
		recordReconciles(c, types.NamespacedName{Namespace: "ci", Name: fmt.Sprintf("build-%d", i)}, 1+i%40)
	}
	runtime.GC()
	runtime.ReadMemStats(&after)
	heap := int(after.HeapAlloc) - int(before.HeapAlloc)
	t.Logf("%d keys in %d bytes, of which the heap says %d", len(c.histories), c.totalBytes, heap)
	if c.totalBytes > c.memoryLimitBytes || len(c.histories) < 300 {
		t.Errorf("%d keys in %d bytes of %d", len(c.histories), c.totalBytes, c.memoryLimitBytes)
	}
	if heap > c.memoryLimitBytes*5/4 {
		t.Errorf("they take %d bytes of heap, and are counted as %d", heap, c.totalBytes)
	}
	if _, newest := c.histories[types.NamespacedName{Namespace: "ci", Name: "build-3999"}]; !newest {
		t.Error("the newest key is forgotten")
	}
	n := 0
	for h := c.newestHistory; h != nil; h = h.lruOlder {
		n++
	}
	if n != len(c.histories) || c.evictions != uint64(4_000-n) {
		t.Errorf("%d in the list, %d in the map, %d forgotten", n, len(c.histories), c.evictions)
	}
	runtime.KeepAlive(c)
}

// Guarantee 4: a key in a hot loop uses bounded memory and does not evict the history of other keys.
func TestReconcileHistoryOfOneObjectHasASizeLimit(t *testing.T) {
	c := newController("taskrun", "taskruns")
	quiet, hot := types.NamespacedName{Namespace: "ci", Name: "quiet"}, types.NamespacedName{Namespace: "ci", Name: "hot"}
	recordReconciles(c, quiet, 1)
	recordReconciles(c, hot, 10_000)
	h := c.histories[hot]
	if h.lastEstimatedBytes > 16<<10 || h.enqueues.size != maxEnqueueRecords || h.reconciles.size != maxReconcileRecords || h.reconcileCount != 10_000 {
		t.Errorf("%d bytes, %d asks, %d runs of %d", h.lastEstimatedBytes, h.enqueues.size, h.reconciles.size, h.reconcileCount)
	}
	if c.histories[quiet] == nil {
		t.Error("the quiet key is forgotten")
	}
	if got := h.reconciles.last().err; len(got) > maxErrorBytes+len("…") {
		t.Errorf("an error of %d bytes is kept", len(got))
	}
}

func TestRepeatedEnqueuesOfAKeyAreMergedIntoOneHistoryEntry(t *testing.T) {
	c := newController("taskrun", "taskruns")
	queue := c.Queue(workqueue.Trace[types.NamespacedName]{})
	key := types.NamespacedName{Namespace: "ci", Name: "build"}
	for i := range 1000 {
		queue.OnAsk(key, workqueue.Asked{Cause: workqueue.Cause{Source: "pods", Event: "update", Name: "p", NewRV: fmt.Sprint(i), Count: 2},
			From: workqueue.Ready, To: workqueue.Ready})
	}
	h := c.histories[key]
	if h.enqueues.size != 1 || h.enqueues.last().Cause.Count != 2000 || h.enqueues.last().Cause.NewRV != "999" {
		t.Errorf("%d lines, the last: %+v", h.enqueues.size, h.enqueues.last())
	}
}

// BenchmarkHooks measures a workqueue Add, Get and Done with and without debug hooks. On a shared machine, compare cpu-ns/op.
func BenchmarkHooks(b *testing.B) {
	for _, watched := range []bool{false, true} {
		b.Run(fmt.Sprintf("watched=%t", watched), func(b *testing.B) {
			var trace workqueue.Trace[types.NamespacedName]
			if watched {
				trace = newController("taskrun", "taskruns").Queue(trace)
			}
			q := workqueue.New(workqueue.Config[types.NamespacedName]{Trace: trace})
			cause := workqueue.Cause{Source: "pods", Event: "update", Name: "build-pod", OldRV: "4711", NewRV: "4712", Count: 1}
			key := types.NamespacedName{Namespace: "ci", Name: "build"}
			b.ReportAllocs()
			before := processorTime(b)
			for b.Loop() {
				q.Add(key, cause)
				if _, _, err := q.Get(b.Context()); err != nil {
					b.Fatal(err)
				}
				q.Done(key)
			}
			b.ReportMetric(float64(processorTime(b)-before)/float64(b.N), "cpu-ns/op")
		})
	}
}

// processorTime returns the user and system CPU time that the process has used.
func processorTime(b *testing.B) time.Duration {
	b.Helper()
	var used syscall.Rusage
	require.NoError(b, syscall.Getrusage(syscall.RUSAGE_SELF, &used))
	return time.Duration(used.Utime.Nano() + used.Stime.Nano())
}
