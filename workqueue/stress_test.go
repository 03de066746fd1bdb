package workqueue_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"millrace/workqueue"
)

// Guarantee 1: one worker holds a key at a time.
// Guarantee 2: no add is lost.
// Guarantee 10: shutdown keeps ready keys and drops delayed keys.
// Producers add keys concurrently while workers randomly fail, delay or complete them. After a final drain, a
// worker must have seen the last version of every key.
func TestConcurrentWorkersNeverLoseOrShareKeys(t *testing.T) {
	const keys, adders, workers, adds = 50, 4, 16, 5000
	q := workqueue.New(workqueue.Config[int]{
		Limiter:   workqueue.Exponential(time.Microsecond, 50*time.Microsecond),
		Namespace: func(k int) string { return fmt.Sprint(k % 5) },
	})
	var version, seen, inWork [keys]atomic.Int64

	var working sync.WaitGroup
	for w := range workers {
		working.Go(func() {
			r := rand.New(rand.NewPCG(uint64(w), 1))
			for {
				k, causes, err := q.Get(context.Background())
				if err != nil {
					return
				}
				if inWork[k].Add(1) != 1 {
					t.Errorf("key %d is with two workers", k)
				}
				_ = fmt.Sprint(causes) // read the causes so that the race detector checks them
				seen[k].Store(version[k].Load())
				if r.IntN(10) == 0 {
					runtime.Gosched()
				}
				switch r.IntN(4) {
				case 0:
					q.AddRateLimited(k, because("retry"))
				case 1:
					q.AddAfter(k, 10*time.Microsecond, because("requeue-after"))
				default:
					q.Forget(k)
				}
				inWork[k].Add(-1)
				q.Done(k)
			}
		})
	}
	var adding sync.WaitGroup
	for a := range adders {
		adding.Go(func() {
			r := rand.New(rand.NewPCG(uint64(a), 2))
			for range adds {
				k := r.IntN(keys)
				version[k].Add(1)
				switch r.IntN(5) {
				case 0:
					q.AddLow(k, because("resync"))
				case 1:
					q.AddUrgent(k, because("spec"))
				default:
					q.Add(k, because("update"))
				}
				if r.IntN(100) == 0 {
					q.Stats()
				}
			}
		})
	}
	adding.Wait()
	for k := range keys { // end any backoffs first, because Drain drops keys that are in backoff
		q.AddUrgent(k, because("last"))
	}
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	if err := q.Drain(ctx); err != nil {
		t.Fatal(err)
	}
	working.Wait()
	for k := range keys {
		if seen[k].Load() != version[k].Load() {
			t.Errorf("key %d: version %d was the last added, %d the last seen", k, version[k].Load(), seen[k].Load())
		}
	}
	if s := q.Stats(); s.Ready+s.Waiting+s.BackingOff+s.Processing+s.Dirty+int(s.UnpairedDones) != 0 {
		t.Errorf("after Drain, Stats = %+v, want no keys and no unpaired Done", s)
	}
}

// Some workers call Get with contexts that expire almost immediately. Every key must still be processed.
func TestCancelledGetCallsLoseNoKeys(t *testing.T) {
	q := workqueue.New(workqueue.Config[int]{})
	const adds = 2000
	var runs atomic.Int64
	stop := make(chan struct{})
	var wg sync.WaitGroup
	for range 4 {
		wg.Go(func() {
			for {
				ctx, cancel := context.WithTimeout(context.Background(), time.Microsecond)
				if k, _, err := q.Get(ctx); err == nil {
					runs.Add(1)
					q.Done(k)
				}
				cancel()
				select {
				case <-stop:
					return
				default:
				}
			}
		})
	}
	for range 2 {
		wg.Go(func() {
			for {
				k, _, err := q.Get(context.Background())
				if err != nil {
					return
				}
				runs.Add(1)
				q.Done(k)
			}
		})
	}
	for i := range adds {
		q.Add(i, because("create"))
	}
	close(stop)
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	if err := q.Drain(ctx); err != nil {
		t.Error(err)
	}
	wg.Wait()
	if got := runs.Load(); got != adds {
		t.Errorf("%d runs of %d keys", got, adds)
	}
}

// Guarantee 13: a queue starts no goroutines and uses at most one timer.
// The queues are deliberately not shut down, so synctest fails the test if any of them started a goroutine.
func TestQueuesHaveNoGoroutines(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for range 1000 {
			q := workqueue.New(workqueue.Config[int]{})
			q.AddAfter(1, time.Hour, because("requeue-after"))
			q.AddRateLimited(2, because("retry"))
			q.Add(3, because("create"))
		}
		time.Sleep(50 * time.Millisecond) // let the 5 ms retry timers fire
	})
}
