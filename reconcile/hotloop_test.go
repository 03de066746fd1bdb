package reconcile_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"millrace/reconcile"
	"millrace/workqueue"
)

// gaps returns the intervals between consecutive times.
func gaps(times []time.Time) (all []time.Duration) {
	for i := range times[1:] {
		all = append(all, times[i+1].Sub(times[i]))
	}
	return all
}

// Guarantee 9: hot loops and repeated panics are throttled.
// A key that requeues itself every millisecond gets exponentially longer delays.
func TestReconcileThatRequeuesItselfEveryMillisecondIsThrottled(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var runs []time.Time
		others := 0
		r := start(t, func(_ context.Context, k key) (reconcile.Result, error) {
			if k == keyB {
				others++
				return reconcile.Result{}, nil
			}
			runs = append(runs, time.Now())
			return reconcile.Result{RequeueAfter: time.Millisecond}, nil
		}, reconcile.PoolConfig{ThrottleHotLoops: true})
		r.q.Add(keyA, because("create"))
		r.enqueueRepeatedly(keyB, time.Second, 5*time.Minute)
		if others != 300 {
			t.Errorf("the other key ran %d times, want 300", others)
		}
		got := gaps(runs)
		want := slices.Repeat([]time.Duration{time.Millisecond}, 10) // throttling starts after ten self-triggered reconciles
		for d := 100 * time.Millisecond; d < 30*time.Second; d *= 2 {
			want = append(want, d)
		}
		want = append(want, 30*time.Second, 30*time.Second)
		if len(got) < len(want) || !slices.Equal(got[:len(want)], want) {
			t.Errorf("intervals between reconciles:\n%v, want\n%v", got, want)
		}
		alarms := r.pool.Alarms()
		if len(alarms) != 1 || alarms[0].Key != keyA || alarms[0].Kind != reconcile.HotLoop ||
			alarms[0].Delay != 30*time.Second || alarms[0].Runs != len(runs)-1 {
			t.Errorf("alarms: %+v after %d runs", alarms, len(runs))
		}
		if damped := r.pool.Damped(); damped != uint64(len(runs)-10) {
			t.Errorf("throttled %d times in %d reconciles", damped, len(runs))
		}
		r.stopCleanly()
	})
}

// stubCache is a cache that is always up to date.
type stubCache struct{}

func (stubCache) WaitFor(context.Context, string) error { return nil }
func (stubCache) Rewinds() int                          { return 0 }

// Guarantee 9: hot loops and repeated panics are throttled.
// Each reconcile updates its own object, and the resulting watch event triggers the next reconcile.
func TestReconcileThatKeepsTriggeringItselfByWritingIsThrottled(t *testing.T) {
	t.Run("success", func(t *testing.T) { testWriteLoopIsThrottled(t, nil) })
	t.Run("terminal error", func(t *testing.T) { testWriteLoopIsThrottled(t, reconcile.Terminal(errors.New("invalid spec"))) })
}

func testWriteLoopIsThrottled(t *testing.T, result error) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		gate, runs := reconcile.NewGate(), 0
		var r *fixture
		r = start(t, func(_ context.Context, k key) (reconcile.Result, error) {
			runs++
			was, is := fmt.Sprint(1000+runs), fmt.Sprint(1001+runs)
			gate.Wrote(k, stubCache{}, is)
			time.AfterFunc(time.Millisecond, func() {
				r.q.Add(k, workqueue.Cause{Source: "taskruns", Event: "update", OldRV: was, NewRV: is, Count: 1})
			})
			return reconcile.Result{}, result
		}, reconcile.PoolConfig{Gate: gate, ThrottleHotLoops: true})
		r.q.Add(keyA, because("create"))
		time.Sleep(10 * time.Minute)
		synctest.Wait()
		if runs < 20 || runs > 45 { // expect 10 reconciles before throttling starts, 9 more in the first minute, then 2 per minute
			t.Errorf("%d runs in ten minutes", runs)
		}
		if alarms := r.pool.Alarms(); len(alarms) != 1 || alarms[0].Kind != reconcile.HotLoop {
			t.Errorf("Alarms = %+v, want one hot loop", alarms)
		}
		// An update from another writer ends the throttling.
		before := runs
		r.q.AddUrgent(keyA, workqueue.Cause{Source: "taskruns", Event: "update", NewRV: "9000"})
		time.Sleep(5 * time.Millisecond)
		synctest.Wait()
		if runs < before+5 || len(r.pool.Alarms()) != 0 {
			t.Errorf("after an external update: %d reconciles and alarms %v, want at least 5 and none", runs-before, r.pool.Alarms())
		}
		r.stopCleanly()
	})
}

func TestExternalEventsAndSlowRequeuesAreNotThrottled(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		runs := map[key]int{}
		gate := reconcile.NewGate()
		r := start(t, func(_ context.Context, k key) (reconcile.Result, error) {
			runs[k]++
			gate.Wrote(k, stubCache{}, fmt.Sprint(runs[k]))
			if k == keyB {
				return reconcile.Result{RequeueAfter: time.Second}, nil
			}
			return reconcile.Result{}, nil
		}, reconcile.PoolConfig{Gate: gate, ThrottleHotLoops: true})
		r.q.Add(keyB, because("create"))
		r.enqueueRepeatedly(keyA, 10*time.Millisecond, time.Minute)
		if runs[keyA] != 6000 || runs[keyB] < 59 {
			t.Errorf("got the reconcile counts %v, want 6000 for %s and at least 59 for %s", runs, keyA, keyB)
		}
		if alarms := r.pool.Alarms(); len(alarms) != 0 || r.pool.Damped() != 0 {
			t.Errorf("Alarms = %+v and Damped = %d, want neither", alarms, r.pool.Damped())
		}
		r.stopCleanly()
	})
}

// Guarantee 9: hot loops and repeated panics are throttled.
func TestRepeatedPanicsGetLongBackoff(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var runs []time.Time
		poisoned := true
		others := 0
		r := start(t, func(_ context.Context, k key) (reconcile.Result, error) {
			if k == keyB {
				others++
				return reconcile.Result{}, nil
			}
			runs = append(runs, time.Now())
			if poisoned {
				panic("index out of range")
			}
			return reconcile.Result{}, nil
		}, reconcile.PoolConfig{ThrottleHotLoops: true})
		r.q.Add(keyA, because("create"))
		for range 300 { // ordinary events must not shorten the backoff
			r.q.Add(keyA, because("update"))
			r.enqueueRepeatedly(keyB, time.Second, time.Second)
		}
		want := []time.Duration{time.Second, 2 * time.Second, time.Minute, 2 * time.Minute}
		if got := gaps(runs); !slices.Equal(got, want) {
			t.Errorf("it was tried again after %v, want %v", got, want)
		}
		if others != 300 {
			t.Errorf("the other key ran %d times, want 300", others)
		}
		alarms := r.pool.Alarms()
		var caught *reconcile.PanicError
		if len(alarms) != 1 || alarms[0].Kind != reconcile.Poison || alarms[0].Runs != 5 || !errors.As(alarms[0].Err, &caught) {
			t.Errorf("Alarms = %+v, want one Poison alarm with 5 runs and a PanicError", alarms)
		}
		poisoned = false
		r.q.AddUrgent(keyA, because("update"))
		synctest.Wait()
		if len(runs) != 6 || len(r.pool.Alarms()) != 0 {
			t.Errorf("after the panics stopped: %d reconciles, alarms %v", len(runs), r.pool.Alarms())
		}
		r.stopCleanly()
	})
}
