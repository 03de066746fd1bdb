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

// Guarantee 3: repeated adds of a queued key result in one reconcile.
func TestAddsAreDeduplicated(t *testing.T) {
	withQueue(t, workqueue.Config[string]{}, func(r *fixture) {
		r.Add("ns/a", workqueue.Cause{Source: "pods", Event: "create", Name: "a-pod", NewRV: "5"})
		r.Add("ns/a", workqueue.Cause{Source: "pods", Event: "update", Name: "a-pod", OldRV: "5", NewRV: "7"})
		r.Add("ns/b", because("update"))
		r.Add("ns/a", workqueue.Cause{Source: "pods", Event: "update", Name: "a-pod", OldRV: "7", NewRV: "9", Count: 2})
		r.wantReady(2)
		r.getBecause("ns/a", "pods create a-pod →5; pods update a-pod 5→9 ×3")
		r.Done("ns/a")
		r.run("ns/b")
		r.empty()
	})
}

// Guarantee 1: one worker holds a key at a time.
// Guarantee 2: no add is lost.
func TestKeyAddedWhileBeingProcessedIsRequeuedOnceAfterDone(t *testing.T) {
	withQueue(t, workqueue.Config[string]{}, func(r *fixture) {
		r.create("ns/a")
		running := r.get("ns/a")
		r.Add("ns/a", because("update"))
		r.Add("ns/a", because("update"))
		r.is("ns/a", workqueue.Dirty)
		r.wantReady(0)
		if got := lines(running); got != "test create" {
			t.Errorf("the causes of the in-flight reconcile changed to %q", got)
		}
		r.Done("ns/a")
		r.getBecause("ns/a", "test update ×2")
		r.Done("ns/a")
		r.empty()
	})
}

// Guarantee 4: a key that is enqueued several times runs at the earliest requested time.
// Here a key gets an AddAfter and then an Add, and is processed once. client-go's workqueue would process it twice.
func TestAddCancelsPendingAddAfter(t *testing.T) {
	withQueue(t, workqueue.Config[string]{}, func(r *fixture) {
		r.AddAfter("ns/a", time.Minute, because("requeue-after"))
		r.is("ns/a", workqueue.Waiting)
		r.Add("ns/a", because("update"))
		r.getBecause("ns/a", "test update")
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

// A reconcile can replace a pending requeue delay with one that ends later. client-go would keep the one that ends first.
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
		r.start("ns/a")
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
		r.run("ns/c", "ns/a", "ns/d", "ns/b")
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
		r.wantReady(n)
		for i := range n {
			r.run(fmt.Sprintf("ns/%04d", i))
		}
		r.empty()
	})
}

// Guarantee 5: a plain Add does not end a key's retry backoff early; only the AddUrgent and Release methods do.
func TestAddDoesNotEndABackoff(t *testing.T) {
	withQueue(t, workqueue.Config[string]{}, func(r *fixture) {
		r.addAndFail("ns/a")
		r.is("ns/a", workqueue.BackingOff)
		r.Add("ns/a", because("update"))
		r.AddLow("ns/a", because("resync"))
		r.AddAfter("ns/a", time.Millisecond, because("requeue-after"))
		r.readyAfter("ns/a", time.Second)
		r.getBecause("ns/a", "test update; test resync; test retry")
	})
}

// Guarantee 5: a plain Add does not end a key's retry backoff early; only the AddUrgent and Release methods do.
func TestAddUrgentEndsABackoff(t *testing.T) {
	withQueue(t, workqueue.Config[string]{}, func(r *fixture) {
		r.addAndFail("ns/a")
		r.AddUrgent("ns/a", because("spec"))
		r.is("ns/a", workqueue.Ready)
		r.wantFailures("ns/a", 1)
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
				r.create("ns/a")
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
			r.start("ns/a")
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
		r.create("ns/a")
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
		r.addAndFail("ns/a")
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
		r.create("ns/a")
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

// Guarantee 15: Get reports why a key is reconciled. Here every reconcile requeues the key with a
// delay of 59 minutes. If a watch event enqueues the key sooner, Get must report only the event.
func TestDelayedRequeueIsReportedAsAReconcileReasonOnlyOnceItIsDue(t *testing.T) {
	withQueue(t, workqueue.Config[string]{}, func(r *fixture) {
		reconcile := func(want string) {
			t.Helper()
			r.getBecause("ns/a", want)
			r.Forget("ns/a")
			r.AddAfter("ns/a", 59*time.Minute, because("requeue-after"))
			r.Done("ns/a")
		}
		r.create("ns/a")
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

// Guarantee 15: Get reports why a key is reconciled. Here one reconcile calls both Add and AddAfter, in either order.
// The Add cancels the delay, so the next Get must report only the Add.
func TestCancelledRequeueIsNotReportedAsAReconcileReason(t *testing.T) {
	for _, first := range []string{"event", "delay"} {
		withQueue(t, workqueue.Config[string]{}, func(r *fixture) {
			r.start("ns/a")
			if first == "event" {
				r.Add("ns/a", because("update"))
			}
			r.AddAfter("ns/a", time.Hour, because("requeue-after"))
			if first == "delay" {
				r.Add("ns/a", because("update"))
			}
			r.Done("ns/a")
			r.getBecause("ns/a", "test update")
		})
	}
}

// Guarantee 15: during one reconcile, an AddAfter delay expires and then a watch event arrives. Get must report both as
// reasons for the next reconcile.
func TestRequeueAndLaterEventAreBothReportedAsReconcileReasons(t *testing.T) {
	withQueue(t, workqueue.Config[string]{}, func(r *fixture) {
		r.start("ns/a")
		r.AddAfter("ns/a", time.Second, because("requeue-after"))
		r.AddAfter("ns/a", time.Minute, because("later"))
		time.Sleep(2 * time.Second)
		r.Add("ns/a", because("update"))
		r.Done("ns/a")
		r.getBecause("ns/a", "test requeue-after; test update")
	})
}

// Guarantee 15: Get reports "retry" as a reason for a reconcile only if the backoff elapsed, not if AddUrgent ended the backoff early.
func TestGetReportsRetryAsReconcileReasonOnlyIfBackoffElapsed(t *testing.T) {
	withQueue(t, workqueue.Config[string]{}, func(r *fixture) {
		r.addAndFail("ns/a")
		r.Add("ns/a", because("update"))
		r.AddUrgent("ns/a", because("spec"))
		r.getBecause("ns/a", "test update; test spec")
		r.Add("ns/a", because("update"))
		r.AddRateLimited("ns/a", because("retry"))
		r.Done("ns/a")
		r.readyAfter("ns/a", 2*time.Second)
		r.AddUrgent("ns/a", because("spec"))
		r.getBecause("ns/a", "test update; test retry; test spec")
	})
}

// Guarantee 15: if several requeue delays are requested for a key, Get reports only the delay that made the key ready.
func TestOnlyTheShortestRequeueDelayIsReportedAsTheReconcileReason(t *testing.T) {
	withQueue(t, workqueue.Config[string]{}, func(r *fixture) {
		r.AddAfter("ns/a", time.Hour, because("timeout"))
		r.AddAfter("ns/a", time.Minute, because("poll"))
		r.AddAfter("ns/a", 2*time.Minute, because("check"))
		if got := lines(r.Explain("ns/a").Causes); got != "test poll" {
			t.Errorf("Explain reports the causes %q, want test poll", got)
		}
		start := time.Now()
		time.Sleep(5 * time.Minute)
		causes := r.get("ns/a")
		if got := lines(causes); got != "test poll" {
			t.Errorf("Get returned the causes %q, want test poll", got)
		}
		if got := causes[0].First.Sub(start); got != time.Minute {
			t.Errorf("the delay is reported as expiring after %v, want 1m", got)
		}
		r.AddAfter("ns/a", time.Second, because("poll"))
		r.AddRateLimited("ns/a", because("retry"))
		r.Done("ns/a")
		time.Sleep(time.Hour)
		r.getBecause("ns/a", "test retry")
	})
}

// Guarantee 7: Reset clears a key's failure count and cancels its pending delay or backoff.
func TestResetClearsFailuresAndDelays(t *testing.T) {
	withQueue(t, workqueue.Config[string]{}, func(r *fixture) {
		r.addAndFail("ns/a")
		r.Add("ns/a", because("old"))
		r.Reset("ns/a")
		r.is("ns/a", workqueue.Idle)
		r.wantFailures("ns/a", 0)
		r.Add("ns/a", because("new"))
		r.getBecause("ns/a", "test new")
		r.AddRateLimited("ns/a", because("retry"))
		r.Done("ns/a")
		r.readyAfter("ns/a", time.Second)
	})
}

// The object is recreated while the old object is still being reconciled.
func TestFailedReconcileSkipsBackoffIfObjectWasRecreatedMeanwhile(t *testing.T) {
	withQueue(t, workqueue.Config[string]{}, func(r *fixture) {
		r.addAndFail("ns/a")
		time.Sleep(time.Second)
		r.get("ns/a")
		r.AddAfter("ns/a", time.Hour, because("requeue-after"))
		r.Reset("ns/a")
		r.Add("ns/a", because("new"))
		r.AddRateLimited("ns/a", because("retry")) // the old object's reconcile fails after the Reset
		r.Done("ns/a")
		r.is("ns/a", workqueue.Ready)
		r.wantFailures("ns/a", 1)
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
		r.run("ns/news", "ns/low-0", "ns/low-1", "ns/low-2")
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
		for _, k := range []string{"ns/x", "ns/y", "ns/x", "ns/low-0", "ns/y", "ns/x", "ns/y", "ns/low-1"} {
			r.get(k)
			if k == "ns/x" || k == "ns/y" {
				r.Add(k, because("update"))
			}
			r.Done(k)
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
		r.run("ns/b", "ns/a", "ns/c")
	})
}

func TestReadyKeyKeepsPositionWhenAddedAgain(t *testing.T) {
	withQueue(t, workqueue.Config[string]{}, func(r *fixture) {
		r.create("ns/a", "ns/b")
		r.Add("ns/a", because("update"))
		r.AddUrgent("ns/a", because("spec"))
		r.AddRateLimited("ns/a", because("retry"))
		r.run("ns/a", "ns/b")
	})
}

// If retries lost their low priority, errors at startup would promote the whole initial list to normal priority.
func TestRetryKeepsPriority(t *testing.T) {
	withQueue(t, workqueue.Config[string]{}, func(r *fixture) {
		r.AddLow("ns/low", because("initial"))
		r.fail("ns/low")
		r.addAndFail("ns/news")
		time.Sleep(time.Second)
		if s := r.Stats(); s.Ready != 2 || s.ReadyLow != 1 {
			t.Fatalf("ready %d, of them low %d; want 2 and 1", s.Ready, s.ReadyLow)
		}
		r.run("ns/news", "ns/low")
	})
}

// Guarantee 9: namespaces are served round-robin.
// A backlog of 10,000 keys in one namespace must not delay other namespaces (invariant I14 in test/simulation).
func TestNamespacesAreServedRoundRobin(t *testing.T) {
	withQueue(t, workqueue.Config[string]{Namespace: beforeSlash}, func(r *fixture) {
		for i := range 10_000 {
			r.create(fmt.Sprintf("flood/%d", i))
		}
		r.create("quiet/1", "quiet/2", "calm/1")
		r.run("flood/0", "quiet/1", "calm/1", "flood/1", "quiet/2", "flood/2", "flood/3")
	})
}

// Guarantee 17: keys added with AddUrgent are served before other keys of the same namespace.
// This lets a controller record completed runs before it starts new ones.
func TestUrgentKeysGoFirstInTheirNamespace(t *testing.T) {
	withQueue(t, workqueue.Config[string]{}, func(r *fixture) {
		r.create("ns/a", "ns/b", "ns/c")
		r.AddUrgent("ns/d", because("ended"))
		r.AddUrgent("ns/b", because("ended")) // promotes a key that is already queued
		r.run("ns/d", "ns/b", "ns/a", "ns/c")
		r.empty()
	})
}

// Guarantee 17: keys added with AddUrgent are served before other keys of the same namespace.
// Every third Get returns a non-urgent key, even though the urgent keys are re-added while being processed.
func TestNonUrgentKeyIsNotStarved(t *testing.T) {
	withQueue(t, workqueue.Config[string]{PlainEvery: 3}, func(r *fixture) {
		for i := range 3 {
			r.create(fmt.Sprint("ns/plain-", i))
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
		r.create("ns/b")
		r.readyAfter("ns/a", time.Second)
		r.create("ns/c")
		r.run("ns/a")
		r.Add("ns/a", because("update"))
		r.run("ns/b", "ns/c", "ns/a")
		r.empty()
	})
}

// Guarantee 9: namespaces are served round-robin.
// Guarantee 17: keys added with AddUrgent are served before other keys of the same namespace.
func TestUrgentKeysDoNotDelayOtherNamespaces(t *testing.T) {
	withQueue(t, workqueue.Config[string]{Namespace: beforeSlash}, func(r *fixture) {
		for i := range 1000 {
			r.AddUrgent(fmt.Sprint("busy/", i), because("ended"))
		}
		r.create("quiet/1", "quiet/2")
		r.run("busy/0", "quiet/1", "busy/1", "quiet/2", "busy/2")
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
		r.run("b/1") // namespace "a" left the round-robin with its last key, and joined again behind "b"
		r.run("a/2")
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
		r.create("ns/a")
		r.Done("ns/a") // the key is ready, but no worker holds it
		r.get("ns/a")
		r.Add("ns/a", because("update"))
		r.Done("ns/a")
		r.Done("ns/a") // one Done too many
		r.wantReady(1)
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
		r.addAndFail("ns/fails")
		r.AddAfter("ns/later", time.Minute, because("requeue-after"))
		r.start("ns/dirty")
		r.Add("ns/dirty", because("update"))
		r.create("ns/ready")

		r.ShutDown()
		r.ShutDown()
		r.create("ns/new")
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
		r.start("ns/a")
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
		r.create("ns/a", "ns/b")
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
		r.create("ns/a", "ns/b", "ns/c")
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
			t.Errorf("a cancelled Get returned %v, want context.Canceled", err)
		}
		r.create("ns/a")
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
			r.create("ns/a")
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
				t.Errorf("a waiting Get returned %v after ShutDown, want ErrShutDown", err)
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
			r.addAndFail(k)
			time.Sleep(time.Second)
			r.get(k)
			r.Done(k) // Forget is not called, so the queue keeps the key's failure count
		}
		r.empty()
		if got := r.Stats().Remembered; got != 100 {
			t.Errorf("%d keys are remembered, want 100", got)
		}
		r.wantFailures("ns/0", 0)
		r.wantFailures("ns/999", 1)
		r.Forget("ns/999")
		if got := r.Stats().Remembered; got != 99 {
			t.Errorf("%d keys are remembered after Forget, want 99", got)
		}
	})
}

// Guarantee 12: the queue's memory use is bounded, and is freed when keys leave the queue.
func TestQueueReleasesMemory(t *testing.T) {
	const n = 100_000
	q := workqueue.New(workqueue.Config[string]{Limiter: workqueue.Exponential(0, 0)})
	before := workqueue.HeapInUse()
	for i := range n {
		q.Add(fmt.Sprintf("ns/key-number-%d", i), because("create"))
	}
	full := workqueue.HeapInUse() - before
	for range n {
		k, _, err := q.Get(context.Background())
		if err != nil {
			t.Fatal(err)
		}
		q.Done(k)
	}
	left := workqueue.HeapInUse() - before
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
		r.create("ns/a")
		r.Add("ns/a", because("update"))
		time.Sleep(2 * time.Second)
		r.get("ns/a")
		time.Sleep(3 * time.Second)
		r.Add("ns/a", because("update"))
		r.create("ns/b")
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
			t.Errorf("Explain of an unknown key = %+v, want idle without causes", x)
		}
		r.AddLow("ns/a", because("initial"))
		if x := r.Explain("ns/a"); x.State != workqueue.Ready || !x.Low || !x.ReadySince.Equal(start) {
			t.Errorf("Explain after AddLow = %+v, want ready at low priority since the start", x)
		}
		time.Sleep(time.Second)
		r.get("ns/a")
		r.AddRateLimited("ns/a", because("retry"))
		x := r.Explain("ns/a")
		if x.State != workqueue.Processing || x.Failures != 1 || !x.Due.Equal(start.Add(2*time.Second)) ||
			!x.ProcessingSince.Equal(start.Add(time.Second)) || lines(x.Running) != "test initial" || lines(x.Causes) != "test retry" {
			t.Errorf("Explain during a failing reconcile = %+v, want processing since 1s, due at 2s, with 1 failure and both causes", x)
		}
		r.Done("ns/a")
		if x := r.Explain("ns/a"); x.State != workqueue.BackingOff || len(x.Running) > 0 {
			t.Errorf("Explain after a failed reconcile = %+v, want backing off with nothing running", x)
		}
	})
}

// HoldBack throttles a key: the key waits as it would in a backoff, but its failure count does not grow.
func TestAddUrgentEndsThrottlingDelayButAddDoesNot(t *testing.T) {
	withQueue(t, workqueue.Config[string]{}, func(r *fixture) {
		r.HoldBack("ns/a", time.Minute, because("held-back"))
		time.Sleep(time.Second)
		r.Add("ns/a", because("update"))
		r.readyAfter("ns/a", 59*time.Second)
		r.wantFailures("ns/a", 0)
		r.run("ns/a")

		r.HoldBack("ns/a", time.Minute, because("held-back"))
		time.Sleep(time.Second)
		r.AddUrgent("ns/a", because("delete"))
		r.get("ns/a")
		r.wantFailures("ns/a", 0)
	})
}
