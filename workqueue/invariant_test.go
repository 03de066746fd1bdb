package workqueue

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"testing/synctest"
	"time"
)

// checkInvariants verifies that the queue's lists, counters and timer agree with the state of each key.
func (q *Queue[K]) checkInvariants(t *testing.T) {
	t.Helper()
	s := q.Stats()
	q.mu.Lock()
	defer q.mu.Unlock()
	var counts [Dirty + 1]int
	troubled := 0
	for key, e := range q.entries {
		counts[e.state()]++
		mayBeShortened := !e.schedule.retryAfter.IsZero()
		if mayBeShortened && !e.isProcessing() {
			troubled++
		}
		switch {
		case e.key != key:
			t.Fatalf("%v has the entry of %v", key, e.key)
		case e.state() == Idle && (e.causes != nil || e.failures == 0):
			t.Fatalf("%v is idle, with causes %v and %d failures", key, e.causes, e.failures)
		case e.delayCause.isSet() && !e.schedule.isDelayed(), mayBeShortened && e.schedule.state != BackingOff:
			t.Fatalf("%v has leftover backoff state: %+v", key, e.schedule)
		}
	}
	reported := [Dirty + 1]int{s.Remembered, s.Waiting, s.BackingOff, s.Ready, s.Processing, s.Dirty}
	if counts != reported || s.Troubled != troubled {
		t.Fatalf("keys are in states %v, and %d are troubled; the queue says %v and %d", counts, troubled, reported, s.Troubled)
	}
	for _, level := range []*priorityLevel[K]{&q.ready.normal, &q.ready.low} {
		keys := 0
		for _, sub := range level.turns {
			if keys += sub.len(); sub.len() == 0 || level.byName[sub.namespace] != sub {
				t.Fatalf("namespace %q has a turn, with %d keys", sub.namespace, sub.len())
			}
		}
		if keys != level.keyCount || len(level.turns) != len(level.byName) {
			t.Fatalf("%d keys are in %d namespaces; the level says %d in %d", keys, len(level.turns), level.keyCount, len(level.byName))
		}
	}
	if q.delayed.len() > 0 && (!q.delayed.timer.armed || q.delayed.timer.deadline.After(q.delayed.first().schedule.dueAt)) {
		t.Fatalf("the first key is due at %v, but the timer is %+v", q.delayed.first().schedule.dueAt, q.delayed.timer)
	}
}

// This test uses enough keys that the queue evicts the entries of idle keys, which the tests in model_test.go do not cover.
func TestInvariantsHoldUnderRandomOperations(t *testing.T) {
	const keys, steps, maxHeld = 16_000, 60_000, 300
	synctest.Test(t, func(t *testing.T) {
		r := rand.New(rand.NewPCG(1, 2))
		q := New(Config[int]{Namespace: func(k int) string { return fmt.Sprint(k % 500) }, MaxRemembered: 300})
		held := map[int]bool{}
		for step := range steps {
			k, c := r.IntN(keys), Cause{Source: "test", Event: fmt.Sprint(r.IntN(12))}
			if r.IntN(3) == 0 {
				k %= 50 // make a few keys much more frequent
			}
			d := time.Duration(r.IntN(2000)) * time.Millisecond
			switch r.IntN(11) {
			case 0, 1:
				q.Add(k, c)
			case 2:
				q.AddLow(k, c)
			case 3:
				q.AddUrgent(k, c)
			case 4:
				q.AddAfter(k, d, c)
			case 5:
				q.AddRateLimited(k, c)
			case 6:
				q.AddTroubled(k, d, 30*time.Second, c)
			case 7:
				q.Release(r.IntN(5), d/100)
			case 8:
				q.Reset(k)
			case 9:
				q.Forget(k)
			case 10:
				time.Sleep(d / 100)
				synctest.Wait()
			}
			for q.Len() > 0 && r.IntN(3) > 0 {
				k, _, err := q.Get(t.Context())
				if err != nil || held[k] {
					t.Fatalf("Get = %d, %v; a worker has it: %v", k, err, held[k])
				}
				held[k] = true
			}
			if len(held) > maxHeld {
				for k := range held {
					q.Done(k)
				}
				clear(held)
			}
			if step%500 == 0 {
				q.checkInvariants(t)
			}
		}
		q.ShutDown()
		q.checkInvariants(t)
	})
}
