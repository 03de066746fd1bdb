package workqueue_test

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"millrace/workqueue"
)

// A fixture wraps a queue of "namespace/name" keys with test helpers.
type fixture struct {
	*workqueue.Queue[string]
	t *testing.T
}

func newFixture(t *testing.T, cfg workqueue.Config[string]) *fixture {
	t.Helper()
	if cfg.Limiter == nil {
		cfg.Limiter = workqueue.Exponential(time.Second, 1000*time.Second)
	}
	return &fixture{workqueue.New(cfg), t}
}

// Explain, like the Len and Stats wrappers below, waits for any expired timer to fire before it queries the queue. Otherwise the
// result would depend on goroutine scheduling.
func (r *fixture) Explain(key string) workqueue.Explanation {
	synctest.Wait()
	return r.Queue.Explain(key)
}

func (r *fixture) Len() int {
	synctest.Wait()
	return r.Queue.Len()
}

func (r *fixture) Stats() workqueue.Stats {
	synctest.Wait()
	return r.Queue.Stats()
}

func because(event string) workqueue.Cause {
	return workqueue.Cause{Source: "test", Event: event}
}

// get takes the next key, which must be ready by now.
func (r *fixture) get(want string) []workqueue.Cause {
	r.t.Helper()
	synctest.Wait()
	if r.Len() == 0 {
		r.t.Fatalf("no key is ready, want %s", want)
	}
	got, causes, err := r.Get(context.Background())
	if err != nil || got != want {
		r.t.Fatalf("Get = %q, %v; want %s", got, err, want)
	}
	return causes
}

// run gets the next key and completes it successfully.
func (r *fixture) run(want string) {
	r.t.Helper()
	r.get(want)
	r.Forget(want)
	r.Done(want)
}

// fail gets the next key and requeues it with backoff.
func (r *fixture) fail(want string) {
	r.t.Helper()
	r.get(want)
	r.AddRateLimited(want, because("retry"))
	r.Done(want)
}

func (r *fixture) is(key string, want workqueue.State) {
	r.t.Helper()
	synctest.Wait()
	if got := r.Explain(key).State; got != want {
		r.t.Fatalf("%s is %v, want %v", key, got, want)
	}
}

// readyAfter advances the clock by d, and checks that key becomes ready exactly then and no earlier.
func (r *fixture) readyAfter(key string, d time.Duration) {
	r.t.Helper()
	time.Sleep(d - time.Nanosecond)
	synctest.Wait()
	if got := r.Explain(key).State; got == workqueue.Ready {
		r.t.Fatalf("%s is ready before %v", key, d)
	}
	time.Sleep(time.Nanosecond)
	r.is(key, workqueue.Ready)
}

// empty asserts that no key is ready, delayed or being processed.
func (r *fixture) empty() {
	r.t.Helper()
	synctest.Wait()
	s := r.Stats()
	if n := s.Ready + s.Waiting + s.BackingOff + s.Processing + s.Dirty; n != 0 {
		r.t.Fatalf("%d keys are left: %+v", n, s)
	}
}

// lines formats the events that triggered a reconcile as they appear in the log.
func lines(causes []workqueue.Cause) string {
	var out []string
	for _, c := range causes {
		out = append(out, c.String())
	}
	return strings.Join(out, "; ")
}

func withQueue(t *testing.T, cfg workqueue.Config[string], test func(*fixture)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) { test(newFixture(t, cfg)) })
}

// Guarantee 3: repeated adds of a queued key result in one reconcile.
func TestAddsAreDeduplicated(t *testing.T) {
	withQueue(t, workqueue.Config[string]{}, func(r *fixture) {
		r.Add("ns/a", workqueue.Cause{Source: "pods", Event: "create", Name: "a-pod", NewRV: "5"})
		r.Add("ns/a", workqueue.Cause{Source: "pods", Event: "update", Name: "a-pod", OldRV: "5", NewRV: "7"})
		r.Add("ns/b", because("update"))
		r.Add("ns/a", workqueue.Cause{Source: "pods", Event: "update", Name: "a-pod", OldRV: "7", NewRV: "9", Count: 2})
		if got := r.Len(); got != 2 {
			t.Fatalf("Len = %d, want 2 keys", got)
		}
		causes := r.get("ns/a")
		if got, want := lines(causes), "pods create a-pod →5; pods update a-pod 5→9 ×3"; got != want {
			t.Errorf("causes = %q, want %q", got, want)
		}
		r.Done("ns/a")
		r.run("ns/b")
		r.empty()
	})
}

// Guarantee 1: one worker holds a key at a time.
// Guarantee 2: no add is lost.
func TestKeyAddedWhileBeingProcessedIsRequeuedOnceAfterDone(t *testing.T) {
	withQueue(t, workqueue.Config[string]{}, func(r *fixture) {
		r.Add("ns/a", because("create"))
		running := r.get("ns/a")
		r.Add("ns/a", because("update"))
		r.Add("ns/a", because("update"))
		r.is("ns/a", workqueue.Dirty)
		if r.Len() != 0 {
			t.Fatal("a key that a worker has is ready for another")
		}
		if got := lines(running); got != "test create" {
			t.Errorf("the causes of the in-flight reconcile changed to %q", got)
		}
		r.Done("ns/a")
		if got := lines(r.get("ns/a")); got != "test update ×2" {
			t.Errorf("causes of the second run = %q", got)
		}
		r.Done("ns/a")
		r.empty()
	})
}

// Guarantee 4: a key that is enqueued several times runs at the earliest requested time.
// client-go would process the key twice.
func TestAddCancelsPendingAddAfter(t *testing.T) {
	withQueue(t, workqueue.Config[string]{}, func(r *fixture) {
		r.AddAfter("ns/a", time.Minute, because("requeue-after"))
		r.is("ns/a", workqueue.Waiting)
		r.Add("ns/a", because("update"))
		if got := lines(r.get("ns/a")); got != "test update" {
			t.Errorf("causes = %q", got)
		}
		r.Done("ns/a")
		time.Sleep(time.Hour)
		r.empty()
	})
}

// Guarantee 4: a key that is enqueued several times runs at the earliest requested time.
func TestKeyWithSeveralAddAfterCallsBecomesReadyAtEarliestTime(t *testing.T) {
	withQueue(t, workqueue.Config[string]{}, func(r *fixture) {
		r.AddAfter("ns/a", time.Hour, because("requeue-after"))
		r.AddAfter("ns/a", time.Minute, because("requeue-after"))
		r.AddAfter("ns/a", time.Hour, because("requeue-after"))
		r.readyAfter("ns/a", time.Minute)
		r.run("ns/a")
		time.Sleep(2 * time.Hour)
		r.empty()
	})
}

// Unlike in client-go, a reconcile can replace an earlier requeue delay with a later one.
func TestRequeueDelayFromRunningReconcileReplacesOlderDelay(t *testing.T) {
	withQueue(t, workqueue.Config[string]{}, func(r *fixture) {
		r.AddAfter("ns/a", time.Minute, because("requeue-after"))
		time.Sleep(30 * time.Second)
		r.Add("ns/a", because("update"))
		r.get("ns/a")
		r.AddAfter("ns/a", time.Minute, because("requeue-after"))
		r.Done("ns/a")
		r.readyAfter("ns/a", time.Minute)
	})
}

func TestAddAfterWithZeroDelayBehavesLikeAdd(t *testing.T) {
	withQueue(t, workqueue.Config[string]{}, func(r *fixture) {
		r.AddAfter("ns/a", 0, because("requeue-after"))
		r.run("ns/a")
		r.AddAfter("ns/a", -time.Second, because("requeue-after"))
		r.run("ns/a")
		time.Sleep(time.Second)
		r.AddAfter("ns/a", 1<<63-1, because("requeue-after"))
		r.AddAfter("ns/b", time.Second, because("requeue-after"))
		r.readyAfter("ns/b", time.Second)
		time.Sleep(1000 * time.Hour)
		r.is("ns/a", workqueue.Waiting)
	})
}

// A delay starts when AddAfter is called, not at Done.
func TestRequeueDelayElapsesWhileKeyIsBeingProcessed(t *testing.T) {
	withQueue(t, workqueue.Config[string]{}, func(r *fixture) {
		r.Add("ns/a", because("create"))
		r.get("ns/a")
		r.AddAfter("ns/a", time.Second, because("requeue-after"))
		r.is("ns/a", workqueue.Processing)
		time.Sleep(2 * time.Second)
		r.Done("ns/a")
		r.run("ns/a")
		r.empty()
	})
}

func TestKeysDueTogetherKeepEnqueueOrder(t *testing.T) {
	withQueue(t, workqueue.Config[string]{}, func(r *fixture) {
		for _, k := range []string{"ns/c", "ns/a", "ns/d", "ns/b"} {
			r.AddAfter(k, time.Second, because("requeue-after"))
		}
		time.Sleep(time.Second)
		for _, k := range []string{"ns/c", "ns/a", "ns/d", "ns/b"} {
			r.run(k)
		}
	})
}

// The test uses more keys than the timer moves to the ready queue in one batch.
func TestManyKeysDueAtOnceAllBecomeReady(t *testing.T) {
	withQueue(t, workqueue.Config[string]{}, func(r *fixture) {
		const n = 5000
		for i := range n {
			r.AddAfter(fmt.Sprintf("ns/%04d", i), time.Second, because("requeue-after"))
		}
		time.Sleep(time.Second)
		synctest.Wait()
		if got := r.Len(); got != n {
			t.Fatalf("%d keys are ready, want %d", got, n)
		}
		for i := range n {
			r.run(fmt.Sprintf("ns/%04d", i))
		}
		r.empty()
	})
}

// Guarantee 5: a plain Add does not end a key's retry backoff early; only the AddUrgent and Release methods do.
func TestAddDoesNotEndABackoff(t *testing.T) {
	withQueue(t, workqueue.Config[string]{}, func(r *fixture) {
		r.Add("ns/a", because("create"))
		r.fail("ns/a")
		r.is("ns/a", workqueue.BackingOff)
		r.Add("ns/a", because("update"))
		r.AddLow("ns/a", because("resync"))
		r.AddAfter("ns/a", time.Millisecond, because("requeue-after"))
		r.readyAfter("ns/a", time.Second)
		if got := lines(r.get("ns/a")); got != "test update; test resync; test retry" {
			t.Errorf("causes = %q", got)
		}
	})
}

// Guarantee 5: a plain Add does not end a key's retry backoff early; only the AddUrgent and Release methods do.
func TestAddUrgentEndsABackoff(t *testing.T) {
	withQueue(t, workqueue.Config[string]{}, func(r *fixture) {
		r.Add("ns/a", because("create"))
		r.fail("ns/a")
		r.AddUrgent("ns/a", because("spec"))
		r.is("ns/a", workqueue.Ready)
		if got := r.NumRequeues("ns/a"); got != 1 {
			t.Errorf("the urgent run has forgotten the failure: NumRequeues = %d, want 1", got)
		}
		r.fail("ns/a")
		r.readyAfter("ns/a", 2*time.Second)
		r.run("ns/a")
		r.empty()
	})
}

// Guarantee 5: a plain Add does not end a key's retry backoff early; only the AddUrgent and Release methods do.
// Each failing reconcile updates its object, which enqueues the key again. In client-go that bypasses the backoff
// and causes a hot loop.
func TestFailingKeyStaysInBackoffWhenItsOwnWritesEnqueueIt(t *testing.T) {
	for _, when := range []string{"before", "after", "both"} {
		t.Run(when, func(t *testing.T) {
			withQueue(t, workqueue.Config[string]{}, func(r *fixture) {
				ctx, cancel := context.WithTimeout(context.Background(), 40*time.Second)
				defer cancel()
				runs := 0
				r.Add("ns/a", because("create"))
				for {
					k, _, err := r.Get(ctx)
					if err != nil {
						break
					}
					runs++
					if when != "after" {
						r.Add(k, because("update"))
					}
					r.AddRateLimited(k, because("retry"))
					if when != "before" {
						r.Add(k, because("update"))
					}
					r.Done(k)
				}
				if runs != 6 {
					t.Errorf("%d runs in 40 s, want 6: at 0, 1, 3, 7, 15 and 31 s", runs)
				}
			})
		})
	}
}

// If the spec changes while a reconcile of the old spec fails, the new spec is reconciled immediately.
func TestUrgentAddDuringFailingReconcileSkipsBackoff(t *testing.T) {
	for _, first := range []string{"event", "failure"} {
		withQueue(t, workqueue.Config[string]{}, func(r *fixture) {
			r.Add("ns/a", because("create"))
			r.get("ns/a")
			if first == "event" {
				r.AddUrgent("ns/a", because("spec"))
				r.AddRateLimited("ns/a", because("retry"))
			} else {
				r.AddRateLimited("ns/a", because("retry"))
				r.AddUrgent("ns/a", because("spec"))
			}
			r.is("ns/a", workqueue.Dirty)
			r.Done("ns/a")
			r.run("ns/a")
			r.empty()
		})
	}
}

// Guarantee 6: backoffs are bounded and never overflow.
func TestForgetRestartsBackoffAtBaseDelay(t *testing.T) {
	withQueue(t, workqueue.Config[string]{}, func(r *fixture) {
		r.Add("ns/a", because("create"))
		for _, seconds := range []int{1, 2, 4, 8} {
			r.fail("ns/a")
			r.readyAfter("ns/a", time.Duration(seconds)*time.Second)
		}
		r.run("ns/a")
		r.empty()
		r.Add("ns/a", because("update"))
		r.fail("ns/a")
		r.readyAfter("ns/a", time.Second)
	})
}

func TestForgetDoesNotShortenABackoff(t *testing.T) {
	withQueue(t, workqueue.Config[string]{}, func(r *fixture) {
		r.Add("ns/a", because("create"))
		r.fail("ns/a")
		r.Forget("ns/a")
		r.readyAfter("ns/a", time.Second)
	})
}

// The minimum delay comes from the server's Retry-After, and takes precedence over the 30 s maximum.
func TestBackoffRespectsMinimumAndMaximum(t *testing.T) {
	withQueue(t, workqueue.Config[string]{}, func(r *fixture) {
		fail := func() {
			r.get("ns/a")
			r.AddRateLimitedWithin("ns/a", 3*time.Second, 30*time.Second, because("retry"))
			r.Done("ns/a")
		}
		r.Add("ns/a", because("create"))
		for _, seconds := range []int{3, 3, 4, 8, 16, 30, 30, 30} {
			fail()
			r.readyAfter("ns/a", time.Duration(seconds)*time.Second)
		}
		r.get("ns/a")
		r.AddRateLimitedWithin("ns/a", time.Minute, 30*time.Second, because("retry"))
		r.Done("ns/a")
		r.readyAfter("ns/a", time.Minute)
		// After the outage, an ordinary failure is no longer capped at 30 s.
		r.fail("ns/a")
		r.readyAfter("ns/a", 32*time.Second)
	})
}

// Guarantee 15: Get reports why a key is reconciled. Here every reconcile calls AddAfter with 59 minutes. If a watch event
// enqueues the key sooner, Get must report only the event.
func TestDelayedRequeueIsReportedAsAReconcileReasonOnlyOnceItIsDue(t *testing.T) {
	withQueue(t, workqueue.Config[string]{}, func(r *fixture) {
		reconcile := func(want string) {
			t.Helper()
			if got := lines(r.get("ns/a")); got != want {
				t.Errorf("causes = %q, want %q", got, want)
			}
			r.Forget("ns/a")
			r.AddAfter("ns/a", 59*time.Minute, because("requeue-after"))
			r.Done("ns/a")
		}
		r.Add("ns/a", because("create"))
		reconcile("test create")
		for range 3 {
			time.Sleep(time.Minute)
			r.Add("ns/a", because("update"))
			reconcile("test update")
		}
		r.readyAfter("ns/a", 59*time.Minute)
		reconcile("test requeue-after")
	})
}

// Guarantee 15: Add and AddAfter are both called during one reconcile, in either order. The key is ready again at once,
// so Get must report only the Add as the reason for the next reconcile.
func TestCancelledRequeueIsNotReportedAsAReconcileReason(t *testing.T) {
	for _, first := range []string{"event", "delay"} {
		withQueue(t, workqueue.Config[string]{}, func(r *fixture) {
			r.Add("ns/a", because("create"))
			r.get("ns/a")
			if first == "event" {
				r.Add("ns/a", because("update"))
			}
			r.AddAfter("ns/a", time.Hour, because("requeue-after"))
			if first == "delay" {
				r.Add("ns/a", because("update"))
			}
			r.Done("ns/a")
			if got := lines(r.get("ns/a")); got != "test update" {
				t.Errorf("%s first: causes = %q", first, got)
			}
		})
	}
}

// Guarantee 15: during one reconcile, an AddAfter delay expires and then a watch event arrives. Get must report both as
// reasons for the next reconcile.
func TestRequeueAndLaterEventAreBothReportedAsReconcileReasons(t *testing.T) {
	withQueue(t, workqueue.Config[string]{}, func(r *fixture) {
		r.Add("ns/a", because("create"))
		r.get("ns/a")
		r.AddAfter("ns/a", time.Second, because("requeue-after"))
		r.AddAfter("ns/a", time.Minute, because("later"))
		time.Sleep(2 * time.Second)
		r.Add("ns/a", because("update"))
		r.Done("ns/a")
		if got := lines(r.get("ns/a")); got != "test requeue-after; test update" {
			t.Errorf("causes = %q", got)
		}
	})
}

// Guarantee 15: Get reports "retry" as a reason for a reconcile only if the backoff elapsed, not if AddUrgent ended the backoff early.
func TestGetReportsRetryAsReconcileReasonOnlyIfBackoffElapsed(t *testing.T) {
	withQueue(t, workqueue.Config[string]{}, func(r *fixture) {
		r.Add("ns/a", because("create"))
		r.fail("ns/a")
		r.Add("ns/a", because("update"))
		r.AddUrgent("ns/a", because("spec"))
		if got := lines(r.get("ns/a")); got != "test update; test spec" {
			t.Errorf("causes = %q: the retry was not due", got)
		}
		r.Add("ns/a", because("update"))
		r.AddRateLimited("ns/a", because("retry"))
		r.Done("ns/a")
		r.readyAfter("ns/a", 2*time.Second)
		r.AddUrgent("ns/a", because("spec"))
		if got := lines(r.get("ns/a")); got != "test update; test retry; test spec" {
			t.Errorf("causes = %q: the retry was due", got)
		}
	})
}

// Guarantee 15: if several requeue delays are requested for a key, Get reports only the delay that made the key ready.
func TestOnlyTheShortestRequeueDelayIsReportedAsTheReconcileReason(t *testing.T) {
	withQueue(t, workqueue.Config[string]{}, func(r *fixture) {
		r.AddAfter("ns/a", time.Hour, because("timeout"))
		r.AddAfter("ns/a", time.Minute, because("poll"))
		r.AddAfter("ns/a", 2*time.Minute, because("check"))
		if got := lines(r.Explain("ns/a").Causes); got != "test poll" {
			t.Errorf("it waits for %q", got)
		}
		start := time.Now()
		time.Sleep(5 * time.Minute)
		causes := r.get("ns/a")
		if got := lines(causes); got != "test poll" {
			t.Errorf("causes = %q", got)
		}
		if got := causes[0].First.Sub(start); got != time.Minute {
			t.Errorf("the delay is reported as expiring after %v, want 1m", got)
		}
		r.AddAfter("ns/a", time.Second, because("poll"))
		r.AddRateLimited("ns/a", because("retry"))
		r.Done("ns/a")
		time.Sleep(time.Hour)
		if got := lines(r.get("ns/a")); got != "test retry" {
			t.Errorf("causes = %q, and the failure had superseded the delay", got)
		}
	})
}

// Guarantee 7: Reset clears a key's failure count and cancels its pending delay or backoff.
func TestResetClearsFailuresAndDelays(t *testing.T) {
	withQueue(t, workqueue.Config[string]{}, func(r *fixture) {
		r.Add("ns/a", because("create"))
		r.fail("ns/a")
		r.Add("ns/a", because("old"))
		r.Reset("ns/a")
		r.is("ns/a", workqueue.Idle)
		if got := r.NumRequeues("ns/a"); got != 0 {
			t.Errorf("NumRequeues = %d after Reset", got)
		}
		r.Add("ns/a", because("new"))
		if got := lines(r.get("ns/a")); got != "test new" {
			t.Errorf("causes = %q: those of the object before are among them", got)
		}
		r.AddRateLimited("ns/a", because("retry"))
		r.Done("ns/a")
		r.readyAfter("ns/a", time.Second)
	})
}

// The object is recreated while the old object is still being reconciled.
func TestFailedReconcileSkipsBackoffIfObjectWasRecreatedMeanwhile(t *testing.T) {
	withQueue(t, workqueue.Config[string]{}, func(r *fixture) {
		r.Add("ns/a", because("create"))
		r.fail("ns/a")
		time.Sleep(time.Second)
		r.get("ns/a")
		r.AddAfter("ns/a", time.Hour, because("requeue-after"))
		r.Reset("ns/a")
		r.Add("ns/a", because("new"))
		r.AddRateLimited("ns/a", because("retry")) // the old object's reconcile fails after the Reset
		r.Done("ns/a")
		r.is("ns/a", workqueue.Ready)
		if got := r.NumRequeues("ns/a"); got != 1 {
			t.Errorf("NumRequeues = %d, want 1: only the failure after the Reset", got)
		}
		r.run("ns/a")
		r.empty()
	})
}

func TestResettingAQueuedKeyDoesNotRemoveItFromTheQueue(t *testing.T) {
	withQueue(t, workqueue.Config[string]{}, func(r *fixture) {
		r.Reset("ns/unknown")
		r.Add("ns/a", because("delete"))
		r.Reset("ns/a")
		r.run("ns/a")
		r.empty()
	})
}

// Guarantee 8: low-priority keys are served after other keys, but are never starved.
func TestKeysFromWatchEventsAreServedBeforeKeysFromInitialList(t *testing.T) {
	withQueue(t, workqueue.Config[string]{LowEvery: 4}, func(r *fixture) {
		for i := range 3 {
			r.AddLow(fmt.Sprintf("ns/low-%d", i), because("initial"))
		}
		r.Add("ns/news", because("update"))
		r.run("ns/news")
		r.run("ns/low-0")
		r.run("ns/low-1")
		r.run("ns/low-2")
		r.empty()
	})
}

// Guarantee 8: low-priority keys are served after other keys, but are never starved.
func TestLowPriorityKeyIsNotStarved(t *testing.T) {
	withQueue(t, workqueue.Config[string]{LowEvery: 4}, func(r *fixture) {
		r.AddLow("ns/low-0", because("resync"))
		r.AddLow("ns/low-1", because("resync"))
		r.Add("ns/x", because("update"))
		r.Add("ns/y", because("update"))
		var order []string
		for range 8 {
			k, _, err := r.Get(context.Background())
			if err != nil {
				t.Fatal(err)
			}
			if k == "ns/x" || k == "ns/y" {
				r.Add(k, because("update"))
			}
			r.Done(k)
			order = append(order, strings.TrimPrefix(k, "ns/"))
		}
		if got, want := strings.Join(order, " "), "x y x low-0 y x y low-1"; got != want {
			t.Errorf("order = %s, want %s", got, want)
		}
	})
}

func TestAddPromotesLowPriorityKey(t *testing.T) {
	withQueue(t, workqueue.Config[string]{}, func(r *fixture) {
		for _, k := range []string{"ns/a", "ns/b", "ns/c"} {
			r.AddLow(k, because("initial"))
		}
		r.Add("ns/b", because("update"))
		r.AddLow("ns/b", because("resync"))
		if got := r.Stats().ReadyLow; got != 2 {
			t.Errorf("ReadyLow = %d, want 2", got)
		}
		r.run("ns/b")
		r.run("ns/a")
		r.run("ns/c")
	})
}

func TestReadyKeyKeepsPositionWhenAddedAgain(t *testing.T) {
	withQueue(t, workqueue.Config[string]{}, func(r *fixture) {
		r.Add("ns/a", because("create"))
		r.Add("ns/b", because("create"))
		r.Add("ns/a", because("update"))
		r.AddUrgent("ns/a", because("spec"))
		r.AddRateLimited("ns/a", because("retry"))
		r.run("ns/a")
		r.run("ns/b")
	})
}

// If retries lost their low priority, errors at startup would promote the whole initial list to normal priority.
func TestRetryKeepsPriority(t *testing.T) {
	withQueue(t, workqueue.Config[string]{}, func(r *fixture) {
		r.AddLow("ns/low", because("initial"))
		r.fail("ns/low")
		r.Add("ns/news", because("create"))
		r.fail("ns/news")
		time.Sleep(time.Second)
		synctest.Wait()
		if s := r.Stats(); s.Ready != 2 || s.ReadyLow != 1 {
			t.Fatalf("ready %d, of them low %d; want 2 and 1", s.Ready, s.ReadyLow)
		}
		r.run("ns/news")
		r.run("ns/low")
	})
}

// Guarantee 9: namespaces are served round-robin.
// A backlog of 10,000 keys in one namespace must not delay other namespaces (invariant I14).
func TestNamespacesAreServedRoundRobin(t *testing.T) {
	cfg := workqueue.Config[string]{Namespace: func(k string) string { ns, _, _ := strings.Cut(k, "/"); return ns }}
	withQueue(t, cfg, func(r *fixture) {
		for i := range 10_000 {
			r.Add(fmt.Sprintf("flood/%d", i), because("create"))
		}
		r.Add("quiet/1", because("create"))
		r.Add("quiet/2", because("create"))
		r.Add("calm/1", because("create"))
		for _, k := range []string{"flood/0", "quiet/1", "calm/1", "flood/1", "quiet/2", "flood/2", "flood/3"} {
			r.run(k)
		}
	})
}

// Guarantee 17: keys added with AddUrgent are served before other keys of the same namespace.
// This lets a controller record completed runs before it starts new ones.
func TestUrgentKeysGoFirstInTheirNamespace(t *testing.T) {
	withQueue(t, workqueue.Config[string]{}, func(r *fixture) {
		for _, k := range []string{"ns/a", "ns/b", "ns/c"} {
			r.Add(k, because("create"))
		}
		r.AddUrgent("ns/d", because("ended"))
		r.AddUrgent("ns/b", because("ended")) // promotes a key that is already queued
		for _, k := range []string{"ns/d", "ns/b", "ns/a", "ns/c"} {
			r.run(k)
		}
		r.empty()
	})
}

// Guarantee 17: keys added with AddUrgent are served before other keys of the same namespace.
// Every third Get returns a non-urgent key, even though the urgent keys are re-added while being processed.
func TestNonUrgentKeyIsNotStarved(t *testing.T) {
	withQueue(t, workqueue.Config[string]{PlainEvery: 3}, func(r *fixture) {
		for i := range 3 {
			r.Add(fmt.Sprint("ns/plain-", i), because("create"))
		}
		r.AddUrgent("ns/x", because("ended"))
		r.AddUrgent("ns/y", because("ended"))
		for _, k := range []string{"ns/x", "ns/y", "ns/plain-0", "ns/x", "ns/y", "ns/plain-1", "ns/x", "ns/y", "ns/plain-2", "ns/x"} {
			r.get(k)
			if k == "ns/x" || k == "ns/y" {
				r.AddUrgent(k, because("ended"))
			}
			r.Done(k)
		}
	})
}

// Guarantee 17: keys added with AddUrgent are served before other keys of the same namespace.
// A failed urgent reconcile is retried before other keys. Once it succeeds, later adds of the key have normal
// priority.
func TestRetryOfUrgentKeyKeepsHighPriority(t *testing.T) {
	withQueue(t, workqueue.Config[string]{}, func(r *fixture) {
		r.AddUrgent("ns/a", because("ended"))
		r.fail("ns/a")
		r.Add("ns/b", because("create"))
		r.readyAfter("ns/a", time.Second)
		r.Add("ns/c", because("create"))
		r.run("ns/a")
		r.Add("ns/a", because("update"))
		for _, k := range []string{"ns/b", "ns/c", "ns/a"} {
			r.run(k)
		}
		r.empty()
	})
}

// Guarantee 9: namespaces are served round-robin.
// Guarantee 17: keys added with AddUrgent are served before other keys of the same namespace.
func TestUrgentKeysDoNotDelayOtherNamespaces(t *testing.T) {
	cfg := workqueue.Config[string]{Namespace: func(k string) string { ns, _, _ := strings.Cut(k, "/"); return ns }}
	withQueue(t, cfg, func(r *fixture) {
		for i := range 1000 {
			r.AddUrgent(fmt.Sprint("busy/", i), because("ended"))
		}
		r.Add("quiet/1", because("create"))
		r.Add("quiet/2", because("create"))
		for _, k := range []string{"busy/0", "quiet/1", "busy/1", "quiet/2", "busy/2"} {
			r.run(k)
		}
	})
}

// The only low-priority key of namespace "a" moves to normal priority. Round-robin must still serve the remaining low-priority keys.
func TestRoundRobinContinuesAfterNamespaceIsEmptied(t *testing.T) {
	cfg := workqueue.Config[string]{Namespace: func(k string) string { return k[:1] }}
	withQueue(t, cfg, func(r *fixture) {
		r.AddLow("a/1", because("initial"))
		r.AddLow("b/1", because("initial"))
		r.Add("a/1", because("update"))
		r.run("a/1")
		r.AddLow("a/2", because("initial"))
		r.run("a/2") // namespace "a" kept its place ahead of "b" in the round-robin order
		r.run("b/1")
		r.empty()
	})
}

// Guarantee 11: calling Done for a key that no worker is processing does not change the key's state.
// client-go would queue the key twice.
func TestDoneWithoutGetIsIgnored(t *testing.T) {
	var unpaired []string
	cfg := workqueue.Config[string]{}
	cfg.Trace.OnUnpairedDone = func(k string) { unpaired = append(unpaired, k) }
	withQueue(t, cfg, func(r *fixture) {
		r.Done("ns/never-seen")
		r.Add("ns/a", because("create"))
		r.Done("ns/a") // the key is ready, but no worker holds it
		r.get("ns/a")
		r.Add("ns/a", because("update"))
		r.Done("ns/a")
		r.Done("ns/a") // one Done too many
		if got := r.Len(); got != 1 {
			t.Fatalf("Len = %d, want 1", got)
		}
		r.run("ns/a")
		r.empty()
		if want := []string{"ns/never-seen", "ns/a", "ns/a"}; !slices.Equal(unpaired, want) || r.Stats().UnpairedDones != 3 {
			t.Errorf("unpaired = %v and %d counted, want %v", unpaired, r.Stats().UnpairedDones, want)
		}
	})
}

// Guarantee 10: shutdown keeps ready keys and drops delayed keys.
// ShutDown must also be safe to call twice.
func TestShutDownKeepsReadyKeysAndDropsDelayedKeys(t *testing.T) {
	withQueue(t, workqueue.Config[string]{}, func(r *fixture) {
		r.Add("ns/fails", because("create"))
		r.fail("ns/fails")
		r.AddAfter("ns/later", time.Minute, because("requeue-after"))
		r.Add("ns/dirty", because("create"))
		r.get("ns/dirty")
		r.Add("ns/dirty", because("update"))
		r.Add("ns/ready", because("create"))

		r.ShutDown()
		r.ShutDown()
		r.Add("ns/new", because("create"))
		r.AddAfter("ns/new", time.Second, because("requeue-after"))
		r.AddUrgent("ns/fails", because("spec"))
		r.run("ns/ready")
		if _, _, err := r.Get(context.Background()); !errors.Is(err, workqueue.ErrShutDown) {
			t.Fatalf("Get = %v, want ErrShutDown", err)
		}
		r.AddRateLimited("ns/dirty", because("retry"))
		r.Done("ns/dirty")
		r.run("ns/dirty")
		time.Sleep(time.Hour)
		r.empty()
	})
}

func TestShutDownDropsRetryOfKeyBeingProcessed(t *testing.T) {
	withQueue(t, workqueue.Config[string]{}, func(r *fixture) {
		r.Add("ns/a", because("create"))
		r.get("ns/a")
		r.AddRateLimited("ns/a", because("retry"))
		r.ShutDown()
		r.Done("ns/a")
		time.Sleep(time.Hour)
		r.empty()
		if err := r.Drain(context.Background()); err != nil {
			t.Error(err)
		}
	})
}

// Guarantee 10: shutdown keeps ready keys and drops delayed keys.
// In contrast, client-go's ShutDownWithDrain does not wait for a key that was added again while being processed.
func TestDrainWaitsForQueuedAndInFlightKeys(t *testing.T) {
	withQueue(t, workqueue.Config[string]{}, func(r *fixture) {
		var done []string
		worker := func() {
			for {
				k, _, err := r.Get(context.Background())
				if err != nil {
					return
				}
				time.Sleep(time.Second)
				r.Done(k)
				done = append(done, k)
			}
		}
		r.Add("ns/a", because("create"))
		r.Add("ns/b", because("create"))
		go worker()
		synctest.Wait() // the worker now holds ns/a
		r.Add("ns/a", because("update"))
		start := time.Now()
		if err := r.Drain(context.Background()); err != nil {
			t.Fatal(err)
		}
		synctest.Wait()
		if want := []string{"ns/a", "ns/b", "ns/a"}; !slices.Equal(done, want) || time.Since(start) != 3*time.Second {
			t.Errorf("done %v after %v, want %v after 3s", done, time.Since(start), want)
		}
	})
}

func TestDrainReportsRemainingKeysOnTimeout(t *testing.T) {
	withQueue(t, workqueue.Config[string]{Name: "taskrun"}, func(r *fixture) {
		for _, k := range []string{"ns/a", "ns/b", "ns/c"} {
			r.Add(k, because("create"))
		}
		r.get("ns/a")
		ctx, cancel := context.WithTimeout(context.Background(), time.Second)
		defer cancel()
		err := r.Drain(ctx)
		want := `drain workqueue "taskrun" with 2 keys queued and 1 in flight: context deadline exceeded`
		if !errors.Is(err, context.DeadlineExceeded) || err.Error() != want {
			t.Errorf("Drain = %v, want %s", err, want)
		}
	})
}

func TestGetReturnsWhenItsContextEnds(t *testing.T) {
	withQueue(t, workqueue.Config[string]{}, func(r *fixture) {
		ctx, cancel := context.WithCancel(context.Background())
		result := make(chan error, 1)
		go func() { _, _, err := r.Get(ctx); result <- err }()
		synctest.Wait()
		cancel()
		if err := <-result; !errors.Is(err, context.Canceled) {
			t.Errorf("Get = %v", err)
		}
		r.Add("ns/a", because("create"))
		if _, _, err := r.Get(ctx); !errors.Is(err, context.Canceled) {
			t.Errorf("Get with an ended context took a key: %v", err)
		}
		r.run("ns/a")
	})
}

// If a worker is woken for a key just as its context is cancelled, another waiting worker must get the key.
func TestCancelledGetWakesNextWaiter(t *testing.T) {
	for range 200 {
		withQueue(t, workqueue.Config[string]{}, func(r *fixture) {
			ctx, cancel := context.WithCancel(context.Background())
			got := make(chan string, 2)
			take := func(ctx context.Context) {
				if k, _, err := r.Get(ctx); err == nil {
					got <- k
				}
			}
			go take(context.Background())
			synctest.Wait()
			go take(ctx) // the queue wakes the most recent waiter first, so it will pick this worker
			synctest.Wait()
			r.Add("ns/a", because("create"))
			cancel()
			synctest.Wait()
			if len(got) != 1 {
				t.Fatal("the key is ready, but the waiting worker did not get it")
			}
			r.ShutDown()
		})
	}
}

func TestShutDownWakesEveryWorker(t *testing.T) {
	withQueue(t, workqueue.Config[string]{}, func(r *fixture) {
		const n = 5
		ended := make(chan error, n)
		for range n {
			go func() { _, _, err := r.Get(context.Background()); ended <- err }()
		}
		synctest.Wait()
		r.ShutDown()
		for range n {
			if err := <-ended; !errors.Is(err, workqueue.ErrShutDown) {
				t.Errorf("Get = %v", err)
			}
		}
	})
}

// Guarantee 12: the queue's memory use is bounded, and is freed when keys leave the queue.
func TestNumberOfEventsRecordedPerKeyIsBounded(t *testing.T) {
	withQueue(t, workqueue.Config[string]{MaxCauses: 3}, func(r *fixture) {
		for i := range 10 {
			r.Add("ns/a", workqueue.Cause{Source: "pods", Event: "update", Name: fmt.Sprint("pod-", i)})
			time.Sleep(time.Second)
		}
		start := time.Now()
		r.Add("ns/a", workqueue.Cause{Source: "pods", Event: "update", Name: "pod-1"})
		causes := r.get("ns/a")
		if got, want := lines(causes), "pods update pod-0; pods update pod-1 ×2; others ×8"; got != want {
			t.Errorf("causes = %q, want %q", got, want)
		}
		if c := causes[1]; !c.First.Equal(start.Add(-9*time.Second)) || !c.Last.Equal(start) {
			t.Errorf("pod-1 was first seen %v and last %v ago", start.Sub(c.First), start.Sub(c.Last))
		}
	})
}

// Guarantee 12: the queue's memory use is bounded, and is freed when keys leave the queue.
// Keys that fail once and are never passed to Forget must not leak memory.
func TestFailureCountsOfIdleKeysAreBounded(t *testing.T) {
	withQueue(t, workqueue.Config[string]{MaxRemembered: 100}, func(r *fixture) {
		for i := range 1000 {
			k := fmt.Sprintf("ns/%d", i)
			r.Add(k, because("create"))
			r.fail(k)
			time.Sleep(time.Second)
			r.get(k)
			r.Done(k) // Forget is not called, so the queue keeps the key's failure count
		}
		r.empty()
		if got := r.Stats().Remembered; got != 100 {
			t.Errorf("%d keys are remembered, want 100", got)
		}
		if first, last := r.NumRequeues("ns/0"), r.NumRequeues("ns/999"); first != 0 || last != 1 {
			t.Errorf("failures of the first key %d, of the last %d; want 0 and 1", first, last)
		}
		r.Forget("ns/999")
		if got := r.Stats().Remembered; got != 99 {
			t.Errorf("%d keys are remembered after Forget, want 99", got)
		}
	})
}

// Guarantee 12: the queue's memory use is bounded, and is freed when keys leave the queue.
// The queue keeps a few unused entries for reuse. The test adds far more keys than that, so most of the memory must be freed.
func TestQueueReleasesMemory(t *testing.T) {
	const n = 100_000
	q := workqueue.New(workqueue.Config[string]{Limiter: workqueue.Exponential(0, 0)})
	before := heap()
	for i := range n {
		q.Add(fmt.Sprintf("ns/key-number-%d", i), because("create"))
	}
	full := heap() - before
	for range n {
		k, _, err := q.Get(context.Background())
		if err != nil {
			t.Fatal(err)
		}
		q.Done(k)
	}
	left := heap() - before
	runtime.KeepAlive(q)
	if left > full/20 {
		t.Errorf("%d of %d bytes are kept when every key is idle", left, full)
	}
}

// Stats and Trace must provide the data for client-go's standard workqueue metrics.
func TestStatsAndTraceReportQueueActivity(t *testing.T) {
	var traced []string
	say := func(format string, args ...any) { traced = append(traced, fmt.Sprintf(format, args...)) }
	cfg := workqueue.Config[string]{Trace: workqueue.Trace[string]{
		OnReady: func(k string) { say("ready %s", k) },
		OnGet:   func(k string, waited time.Duration) { say("get %s after %v", k, waited) },
		OnDone:  func(k string, worked time.Duration) { say("done %s after %v", k, worked) },
		OnRetry: func(k string, n int, d time.Duration) { say("retry %s, failure %d, in %v", k, n, d) },
	}}
	withQueue(t, cfg, func(r *fixture) {
		r.Add("ns/a", because("create"))
		r.Add("ns/a", because("update"))
		time.Sleep(2 * time.Second)
		r.get("ns/a")
		time.Sleep(3 * time.Second)
		r.Add("ns/a", because("update"))
		r.Add("ns/b", because("create"))
		time.Sleep(time.Second)
		r.get("ns/b")
		r.AddAfter("ns/c", time.Minute, because("requeue-after"))
		time.Sleep(time.Second)
		want := workqueue.Stats{
			Waiting: 1, Processing: 1, Dirty: 1, Adds: 3, Delays: 1,
			UnfinishedWork: 6 * time.Second, LongestRunning: 5 * time.Second,
		}
		if got := r.Stats(); got != want {
			t.Errorf("Stats = %+v\nwant    %+v", got, want)
		}
		r.Done("ns/a")
		r.AddRateLimited("ns/b", because("retry"))
		r.Done("ns/b")
		time.Sleep(time.Second)
		r.run("ns/a")
		want = workqueue.Stats{Ready: 1, Waiting: 1, Adds: 4, Retries: 1, Delays: 1}
		if got := r.Stats(); got != want {
			t.Errorf("Stats = %+v\nwant    %+v", got, want)
		}
		wantTraced := []string{
			"ready ns/a", "get ns/a after 2s",
			"ready ns/a", "ready ns/b", "get ns/b after 1s",
			"done ns/a after 5s",
			"retry ns/b, failure 1, in 1s", "done ns/b after 1s", "ready ns/b",
			"get ns/a after 3s", "done ns/a after 0s",
		}
		if !slices.Equal(traced, wantTraced) {
			t.Errorf("traced\n%s\nwant\n%s", strings.Join(traced, "\n"), strings.Join(wantTraced, "\n"))
		}
	})
}

func TestExplainReportsKeyStateAndTimes(t *testing.T) {
	withQueue(t, workqueue.Config[string]{}, func(r *fixture) {
		start := time.Now()
		if x := r.Explain("ns/a"); x.State != workqueue.Idle || x.Causes != nil {
			t.Errorf("an unknown key is %+v", x)
		}
		r.AddLow("ns/a", because("initial"))
		if x := r.Explain("ns/a"); x.State != workqueue.Ready || !x.Low || !x.ReadySince.Equal(start) {
			t.Errorf("a low key is %+v", x)
		}
		time.Sleep(time.Second)
		r.get("ns/a")
		r.AddRateLimited("ns/a", because("retry"))
		x := r.Explain("ns/a")
		if x.State != workqueue.Processing || x.Failures != 1 || !x.Due.Equal(start.Add(2*time.Second)) ||
			!x.ProcessingSince.Equal(start.Add(time.Second)) || lines(x.Running) != "test initial" || lines(x.Causes) != "test retry" {
			t.Errorf("a key that fails is %+v", x)
		}
		r.Done("ns/a")
		if x := r.Explain("ns/a"); x.State != workqueue.BackingOff || len(x.Running) > 0 {
			t.Errorf("a key that has failed is %+v", x)
		}
	})
}

// HoldBack delays a key like a backoff, but does not increase its failure count.
func TestAddUrgentEndsThrottlingDelayButAddDoesNot(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q := workqueue.New(workqueue.Config[string]{})
		for _, c := range []struct {
			enqueue func()
			want    time.Duration
		}{
			{func() { q.Add("a", workqueue.Cause{Source: "pods", Event: "update"}) }, time.Minute},
			{func() { q.AddUrgent("a", workqueue.Cause{Source: "pods", Event: "delete"}) }, time.Second},
		} {
			begun := time.Now()
			q.HoldBack("a", time.Minute, workqueue.Cause{Source: "pool", Event: "held-back"})
			time.Sleep(time.Second)
			c.enqueue()
			key, _, err := q.Get(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			if got := time.Since(begun); got != c.want {
				t.Errorf("it ran after %v, want %v", got, c.want)
			}
			q.Done(key)
			if n := q.NumRequeues("a"); n != 0 {
				t.Errorf("it has failed %d times", n)
			}
		}
	})
}
