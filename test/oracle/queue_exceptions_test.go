package oracle

import (
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	ours "millrace/workqueue"
)

// queueException names an intended difference from client-go's work queue. The randomized comparison skips
// operations that would trigger one.
type queueException string

const (
	// In client-go, Add does not cancel a pending AddAfter, so the key is processed twice. Millrace processes the
	// key once, at the earlier time.
	oneRunForAll queueException = "AddAfter and Add are coalesced"

	// In client-go, Add makes a key ready during its backoff, which can cause a hot loop. In Millrace, only
	// AddUrgent shortens a backoff.
	backoffIsAFloor queueException = "a backoff is not cut short by Add"

	// In client-go, calling Done on a key that is still queued adds the key again, so two workers can get it at once.
	// Millrace ignores such a call, and counts it.
	unpairedDone queueException = "an extra Done is ignored"

	// If a key's AddAfter delay expires while a worker is processing the key, client-go requeues the key immediately.
	// Millrace requeues the key when the worker calls Done, so a shutdown before Done drops the key.
	dueAtDone queueException = "shutdown drops a delay that expired during processing"
)

// exception returns the known difference from client-go's queue, if any, that the operation would trigger in the key's current state.
func (q *queues) exception(o op) (queueException, bool) {
	x := q.ours.Explain(o.Key)
	now := time.Now()
	ready := x.State == ours.Ready || x.State == ours.Dirty
	over := !x.Due.IsZero() && !x.Due.After(now) // client-go already treats the key as ready
	waiting := !x.Due.IsZero() && !over
	backoff := waiting && (x.State == ours.BackingOff || q.failed[o.Key])
	// before reports whether the key is due in less than d.
	before := func(d time.Duration) bool { return x.Due.Before(now.Add(d)) }
	switch o.Do {
	case "Add":
		return first(when(backoff, backoffIsAFloor), when(waiting, oneRunForAll))
	case "AddAfter":
		return first(
			when(backoff && !before(o.Delay), backoffIsAFloor),
			when((ready || over) && o.Delay > 0 || waiting && !backoff && o.Delay <= 0, oneRunForAll))
	case "AddRateLimited", "AddRateLimitedWithin", "AddTroubled":
		delay := ours.Exponential(baseDelay, maxDelay)(x.Failures, maxDelay)
		return first(
			when(x.State == ours.Dirty || waiting && !backoff && before(delay), backoffIsAFloor),
			when(ready || over, oneRunForAll))
	case "Done":
		return first(when(x.State == ours.Ready, unpairedDone))
	case "ShutDown":
		return first(when(slices.ContainsFunc(q.held, q.delayExpired), dueAtDone))
	}
	return "", false
}

func when(applies bool, x queueException) queueException {
	if applies {
		return x
	}
	return ""
}

func first(xs ...queueException) (queueException, bool) {
	for _, x := range xs {
		if x != "" {
			return x, true
		}
	}
	return "", false
}

// delayExpired reports whether a worker holds the key and the key's delay has expired.
func (q *queues) delayExpired(key string) bool {
	x := q.ours.Explain(key)
	return x.State == ours.Processing && !x.Due.IsZero() && !x.Due.After(time.Now())
}

var queueScenarios = map[queueException]string{
	oneRunForAll:    "AddAfter a 50ms, Add a, Get, Done a, wait 60ms",
	backoffIsAFloor: "AddRateLimited a, Add a",
	unpairedDone:    "Add a, Done a",
	dueAtDone:       "Add a, Get, AddAfter a 10ms, wait 20ms, ShutDown, Done a",
}

// The comparison with client-go tolerates a list of known differences. An obsolete entry in that list could hide a bug.
func TestEveryAllowedDifferenceFromClientGoQueueIsReproduced(t *testing.T) {
	for x, scenario := range queueScenarios {
		t.Run(string(x), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				q := newQueues()
				defer q.theirs.ShutDown()
				var mismatch string
				var met []queueException
				for words := range strings.SplitSeq(scenario, ", ") {
					o := readOp(t, words)
					if x, meant := q.exception(o); meant {
						met = append(met, x)
					}
					if mismatch = q.do(t, o) + q.compare(); mismatch != "" {
						break
					}
				}
				if mismatch == "" || !slices.Contains(met, x) {
					t.Errorf("%s: got mismatch %q and exceptions %q, want a mismatch caused by this exception", scenario, mismatch, met)
				}
			})
		})
	}
}

func readOp(t *testing.T, words string) op {
	t.Helper()
	var o op
	for i, word := range strings.Fields(words) {
		d, err := time.ParseDuration(word)
		switch {
		case i == 0:
			o.Do = word
		case err == nil:
			o.Delay = d
		default:
			o.Key = word
		}
	}
	return o
}

// A key that is added during processing is requeued by Done. client-go's ShutDownWithDrain returns with that key still
// queued. Millrace's Drain waits until it is processed.
func TestDrainWaitsForKeyRequeuedDuringProcessingUnlikeClientGo(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q := newQueues()
		for _, words := range []string{"Add a", "Get", "Add a"} {
			q.do(t, readOp(t, words))
		}
		theirEnd, ourEnd := make(chan struct{}), make(chan error)
		go func() { q.theirs.ShutDownWithDrain(); close(theirEnd) }()
		go func() { ourEnd <- q.ours.Drain(t.Context()) }()
		q.do(t, readOp(t, "Done a"))
		<-theirEnd
		if q.theirs.Len() != 1 || q.ours.Len() != 1 {
			t.Errorf("client-go has drained with %d keys ready, ours has %d", q.theirs.Len(), q.ours.Len())
		}
		select {
		case err := <-ourEnd:
			t.Errorf("ours has drained with a key ready: %v", err)
		default:
		}
		q.do(t, readOp(t, "Get"))
		q.do(t, readOp(t, "Done a"))
		must(t, <-ourEnd)
		q.theirs.ShutDown() // stops a goroutine that ShutDownWithDrain leaks
	})
}
