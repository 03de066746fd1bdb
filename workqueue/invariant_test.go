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
	keys, troubled, perNamespace := 0, 0, map[*namespaceQueues[K]]int{}
	for _, e := range q.entries.entries {
		if e == nil {
			continue
		}
		keys++
		counts[e.state()]++
		perNamespace[e.namespaceQueues]++
		if e.schedule.retryAfter > 0 && e.activeReconcile == nil {
			troubled++
		}
		switch {
		case q.entries.find(e.key, e.keyHash) != e:
			t.Fatalf("%v is in the table and not found", e.key)
		case e.state() == Idle && (e.causes != nil || e.delayCause != nil):
			t.Fatalf("%v is idle and has causes", e.key)
		case e.delayCause != nil && !e.schedule.isDelayed(), e.schedule.retryAfter > 0 && e.schedule.state != BackingOff:
			t.Fatalf("%v has leftover backoff state: %+v", e.key, e.schedule)
		}
	}
	reported := [Dirty + 1]int{q.idle.withoutFailures.size + q.idle.withFailures.size, s.Waiting, s.BackingOff, s.Ready, s.Processing, s.Dirty}
	if keys != q.entries.size || counts != reported {
		t.Fatalf("%d keys in states %v; the queue says %d in %v", keys, counts, q.entries.size, reported)
	}
	for place, n := range map[string][2]int{
		"idle":        {q.idle.withoutFailures.size + q.idle.withFailures.size, counts[Idle]},
		"ready":       {q.ready.len(), counts[Ready]},
		"delayed":     {q.delayed.len(), counts[Waiting] + counts[BackingOff]},
		"processing":  {q.processing.size, counts[Processing] + counts[Dirty]},
		"early retry": {q.earlyRetries.candidates.size, troubled},
	} {
		if n[0] != n[1] {
			t.Fatalf("%d keys are in the %s list, want %d", n[0], place, n[1])
		}
	}
	lined := 0
	for _, queues := range q.ready.namespaces {
		lined += queues.byPriority[normalPriority].len() + queues.byPriority[lowPriority].len()
	}
	if lined != counts[Ready] {
		t.Fatalf("%d keys are in the namespace queues, but %d are ready", lined, counts[Ready])
	}
	for queues, n := range perNamespace {
		if queues.refCount != n || q.ready.namespaces[queues.name] != queues {
			t.Fatalf("namespace %q has %d keys, but refCount is %d", queues.name, n, queues.refCount)
		}
	}
	if len(perNamespace) != len(q.ready.namespaces) {
		t.Fatalf("%d tenants have keys, %d are known", len(perNamespace), len(q.ready.namespaces))
	}
	if q.delayed.len() > 0 && (!q.delayed.timer.armed || q.delayed.timer.deadline > q.delayed.first().schedule.dueAt) {
		t.Fatalf("the first key is due at %d, but the timer is %+v", q.delayed.first().schedule.dueAt, q.delayed.timer)
	}
}

// This test uses enough keys that the queue evicts the entries of idle keys, which the tests in model_test.go do not cover.
func TestInvariantsHoldUnderRandomOperations(t *testing.T) {
	const keys, steps, maxHeld = 4 * maxCachedIdle, 60_000, 300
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
