package workqueue_test

import (
	"fmt"
	"math"
	"slices"
	"testing"
	"time"

	"millrace/workqueue"
)

const gap = 4 * time.Millisecond

// failWithServerError gets the next key and requeues it as if the API server were unavailable.
func (r *fixture) failWithServerError(want string, retryAfter time.Duration) {
	r.t.Helper()
	r.get(want)
	r.AddTroubled(want, retryAfter, 30*time.Second, because("retry"))
	r.Done(want)
}

func (r *fixture) addAndFailWithServerError(key string, retryAfter time.Duration) {
	r.t.Helper()
	r.create(key)
	r.failWithServerError(key, retryAfter)
}

// wantRelease calls Release, and checks how many backoffs it shortens.
func (r *fixture) wantRelease(n int, gap time.Duration, want int) {
	r.t.Helper()
	if got := r.Release(n, gap); got != want {
		r.t.Fatalf("Release(%d, %v) shortened %d backoffs, want %d", n, gap, got, want)
	}
}

func (r *fixture) wantTroubled(want int) {
	r.t.Helper()
	if got := r.Stats().Troubled; got != want {
		r.t.Errorf("Release could shorten the backoff of %d keys, want %d", got, want)
	}
}

// due returns the time until a key is ready.
func (r *fixture) due(key string) time.Duration {
	r.t.Helper()
	x := r.Explain(key)
	if x.State == workqueue.Ready {
		return 0
	}
	if x.Due.IsZero() {
		r.t.Fatalf("%s is %v", key, x.State)
	}
	return time.Until(x.Due)
}

// Guarantee 16: after an outage, Queue.Release retries keys early, but only those that failed with a server error.
func TestOnlyBackoffsCausedByServerErrorsAreShortenedAfterOutage(t *testing.T) {
	withQueue(t, workqueue.Config[string]{}, func(r *fixture) {
		for i := range 5 {
			r.addAndFailWithServerError(fmt.Sprint("ns/", i), 0)
		}
		r.addAndFail("ns/own")
		r.wantTroubled(5)
		time.Sleep(100 * time.Millisecond)
		r.wantRelease(2, gap, 2)
		r.wantRelease(2, gap, 2)
		for i, want := range []time.Duration{0, gap, 2 * gap, 3 * gap, 900 * time.Millisecond} {
			if got := r.due(fmt.Sprint("ns/", i)); got != want {
				t.Errorf("key %d is due in %v, want %v", i, got, want)
			}
		}
		if got := r.due("ns/own"); got != 900*time.Millisecond {
			t.Errorf("a key that failed by itself is due in %v, want 900ms", got)
		}
		r.getBecause("ns/0", "test retry")
		if s := r.Stats(); s.Troubled != 1 || s.Releases != 4 {
			t.Errorf("Troubled = %d, Releases = %d; want 1 and 4", s.Troubled, s.Releases)
		}
	})
}

// Guarantee 16: Queue.Release retries keys early after an outage. The retries are a minimum interval apart, even across several calls to Release.
func TestRetriesAreSpacedOutWhenManyBackoffsAreShortenedAfterOutage(t *testing.T) {
	withQueue(t, workqueue.Config[string]{}, func(r *fixture) {
		for i := range 100 {
			r.addAndFailWithServerError(fmt.Sprint("ns/", i), 0)
		}
		released := 0
		for range 60 { // many reconciles succeed at the same time
			released += r.Release(2, gap)
		}
		if released != 100 {
			t.Fatalf("released %d, want all 100", released)
		}
		for ready := range 100 {
			r.wantReady(ready + 1)
			time.Sleep(gap)
		}
	})
}

// Guarantee 16: Queue.Release retries keys early after an outage, but never before the server's Retry-After has passed.
func TestBackoffIsNeverShortenedBelowRetryAfter(t *testing.T) {
	withQueue(t, workqueue.Config[string]{}, func(r *fixture) {
		r.create("ns/a")
		for range 4 {
			r.failWithServerError("ns/a", 0)
			time.Sleep(30 * time.Second)
		}
		r.failWithServerError("ns/a", 7*time.Second) // the exponential backoff of 16 s exceeds Retry-After
		r.create("ns/b")
		r.failWithServerError("ns/b", 7*time.Second) // Retry-After exceeds the backoff of 1 s
		for range 7 {
			r.Release(10, gap)
			if got := r.due("ns/a"); got < 7*time.Second {
				t.Fatalf("released %v before its time", 7*time.Second-got)
			}
			time.Sleep(time.Second)
			if r.Explain("ns/b").State == workqueue.Ready {
				break
			}
		}
		if got := r.Release(10, gap); got != 1 || r.due("ns/a") != 0 {
			t.Errorf("after Retry-After, Release shortened %d backoffs, want only that of ns/a", got)
		}
		r.get("ns/b")
	})
}

// Guarantee 16: after an outage, Queue.Release retries keys early, but only those that failed with a server error. If the early retry fails too,
// the key waits out its full backoff, so a flapping server causes no hot loop.
func TestFlappingServerDoesNotCauseARetryHotLoop(t *testing.T) {
	withQueue(t, workqueue.Config[string]{}, func(r *fixture) {
		var runs []time.Duration
		start := time.Now()
		r.create("ns/a")
		for time.Since(start) < 10*time.Minute {
			r.Release(2, gap)
			if r.Len() > 0 {
				runs = append(runs, time.Since(start).Truncate(time.Second))
				r.failWithServerError("ns/a", 0)
			}
			time.Sleep(10 * time.Millisecond)
		}
		// Backoff alone would give 24 reconciles. Each of them may be followed by at most one early retry.
		if len(runs) < 40 || len(runs) > 46 {
			t.Errorf("%d reconciles in 10 minutes, want 40 to 46: %v", len(runs), runs)
		}
	})
}

// Guarantee 16: after an outage, Queue.Release reschedules retries a fixed interval apart. That spacing must never postpone a retry.
func TestReschedulingRetriesAfterOutageNeverPostponesARetry(t *testing.T) {
	withQueue(t, workqueue.Config[string]{}, func(r *fixture) {
		for _, k := range []string{"ns/a", "ns/b", "ns/c"} {
			r.addAndFailWithServerError(k, 0)
		}
		r.wantRelease(1, 10*time.Second, 1)
		r.run("ns/a")
		if got := r.Release(2, gap); got != 0 || r.due("ns/b") != time.Second {
			t.Errorf("Release shortened %d backoffs and ns/b is due in %v, want 0 and 1s", got, r.due("ns/b"))
		}
		time.Sleep(time.Second)
		r.failWithServerError("ns/b", 0)
		r.wantTroubled(1)
		r.run("ns/c")
		time.Sleep(9 * time.Second)
		r.run("ns/b")
		r.wantTroubled(0)
	})
}

// If Queue.Release retries a key early and the retry fails, the key gets no more early retries until a success or an AddUrgent.
func TestAnotherEarlyRetryIsAllowedAfterASuccessOrAnUrgentEnqueue(t *testing.T) {
	withQueue(t, workqueue.Config[string]{}, func(r *fixture) {
		r.addAndFailWithServerError("ns/a", 0)
		r.Release(1, gap)
		r.run("ns/a")
		r.Add("ns/a", because("update"))
		r.failWithServerError("ns/a", 0)
		r.wantRelease(1, gap, 1)
		time.Sleep(time.Second)
		r.failWithServerError("ns/a", 0) // the early retry fails too
		r.wantTroubled(0)
		r.AddUrgent("ns/a", because("spec"))
		r.failWithServerError("ns/a", 0)
		r.wantRelease(1, gap, 1)
	})
}

// Once a key's backoff ends for any reason, Queue.Release must no longer select the key for an early retry.
func TestOnlyKeysStillInBackoffAreRetriedEarlyAfterAnOutage(t *testing.T) {
	withQueue(t, workqueue.Config[string]{}, func(r *fixture) {
		keys := []string{"ns/urgent", "ns/reset", "ns/due", "ns/sooner", "ns/held"}
		for _, k := range keys {
			r.addAndFailWithServerError(k, 0)
		}
		r.AddUrgent("ns/urgent", because("spec"))
		r.Reset("ns/reset")
		r.AddRateLimitedWithin("ns/sooner", 0, time.Millisecond, because("retry"))
		time.Sleep(time.Second)
		r.wantTroubled(0)
		r.wantRelease(10, gap, 0)
		var ready []string
		for r.Len() > 0 {
			k, _, err := r.Get(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			ready = append(ready, k)
			r.AddTroubled(k, 0, time.Minute, because("retry")) // Done is not called, so the key is still being processed
		}
		slices.Sort(ready)
		if got := fmt.Sprint(ready); got != "[ns/due ns/held ns/sooner ns/urgent]" || r.Release(10, gap) != 0 {
			t.Errorf("the keys %s became ready, want all but ns/reset, and none to release while workers hold them", got)
		}
		r.Done("ns/held")
		r.wantRelease(10, gap, 1)
		r.ShutDown()
		r.wantTroubled(0)
		r.wantRelease(10, gap, 0)
	})
}

// Guarantee 6: backoffs are bounded and never overflow.
func TestMaximumRetryAfterDoesNotOverflow(t *testing.T) {
	withQueue(t, workqueue.Config[string]{}, func(r *fixture) {
		r.addAndFailWithServerError("ns/a", math.MaxInt64)
		r.addAndFailWithServerError("ns/b", 0)
		r.wantRelease(2, math.MaxInt64, 1)
		r.get("ns/b")
		r.is("ns/a", workqueue.BackingOff)
		r.addAndFailWithServerError("ns/c", 0)
		if got := r.Release(2, gap); got != 0 || r.due("ns/c") > time.Minute {
			t.Errorf("released %d, want 0: the previous gap never ends", got)
		}
	})
}
