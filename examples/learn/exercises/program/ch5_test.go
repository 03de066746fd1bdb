package main_test

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	program "millrace/examples/learn/exercises/program"
)

// testWorkers runs the learner's RunWorkers with a fake reconcile function, which fails a set number of times for each key.
type testWorkers struct {
	*background

	s        *scenario
	queue    *program.WorkQueue
	mu       sync.Mutex
	failures map[string]int
	attempts map[string][]time.Time
}

const always = 1 << 30

// startWorkers starts n workers. A reconcile of the key "slow" takes an hour.
func (s *scenario) startWorkers(n int) *testWorkers {
	w := &testWorkers{s: s, queue: program.NewWorkQueue(), failures: map[string]int{}, attempts: map[string][]time.Time{}}
	w.background = s.run(func(ctx context.Context) { program.RunWorkers(ctx, w.queue, n, w.reconcile) })
	return w
}

func (w *testWorkers) reconcile(_ context.Context, key string) error {
	w.mu.Lock()
	w.attempts[key] = append(w.attempts[key], time.Now())
	w.failures[key]--
	fails, retries := w.failures[key] >= 0, len(w.attempts[key])
	first := w.attempts[key][0]
	w.mu.Unlock()
	if retries > 1 && time.Since(first) > time.Minute {
		w.s.limitRate("after many failures, your workers retry in a hot loop. The delay has probably overflowed.")
	} else {
		w.s.limitRate("your workers retry a failing key in a hot loop, which would overload the API server. Delay the retry.")
	}
	switch {
	case key == "slow":
		w.s.Printf("reconcile of slow: starts, and takes an hour")
		time.Sleep(time.Hour)
	case fails:
		w.s.Printf("reconcile of %s: fails", key)
		return failures[retries%len(failures)]
	}
	w.s.Printf("reconcile of %s: succeeds", key)
	return nil
}

// add enqueues a key whose reconcile will fail the given number of times, and then sleeps for wait. It returns the delay before each attempt.
func (w *testWorkers) add(key string, failures int, wait time.Duration) (delays []time.Duration) {
	w.mu.Lock()
	w.failures[key], w.attempts[key] = failures, nil
	w.mu.Unlock()
	last := time.Now()
	w.s.Printf("handler: Add(%q)", key)
	w.queue.Add(key)
	w.s.wait(wait)
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, at := range w.attempts[key] {
		delays, last = append(delays, at.Sub(last)), at
	}
	return delays
}

// These checks accept a range of retry delays, so that a solution may add jitter.
func TestChapter5(t *testing.T) {
	check(t, "reconciles each key", func(s *scenario) {
		w := s.startWorkers(1)
		s.requiref(len(w.add("web", 0, time.Minute)) == 1, "web was added once and succeeds, so it must be reconciled exactly once.")
		s.requiref(len(w.add("web", 0, time.Minute)) == 1, "web was added again, but not reconciled again. Call Done after each reconcile.")
	})

	check(t, "runs workers in parallel", func(s *scenario) {
		w := s.startWorkers(2)
		w.add("slow", 0, time.Second)
		s.requiref(len(w.add("web", 0, time.Second)) == 1, "web waits for slow, although there are two workers. Run each on its own goroutine.")
		w = s.startWorkers(1)
		w.add("slow", 0, time.Second)
		s.requiref(len(w.add("web", 0, time.Second)) == 0, "two reconciles run at once, although there is one worker. The number of workers limits the load.")
	})

	check(t, "holds a key during its reconcile", func(s *scenario) {
		w := s.startWorkers(2)
		w.add("slow", 0, time.Second)
		s.requiref(len(w.add("slow", 0, time.Second)) == 0, "two workers reconcile slow at once. Call Done only after the reconcile has returned.")
	})

	check(t, "retries with a growing delay", func(s *scenario) {
		delays := s.startWorkers(1).add("web", 8, 5*time.Minute)
		s.requiref(len(delays) > 1, "web failed and was never retried. No event may follow, so add the key again, even after a context error. "+
			"Call Done after a failure too.")
		s.requiref(len(delays) == 9, "web fails 8 times and then succeeds, but it was reconciled %d times. Retry after every kind of error.", len(delays))
		s.requiref(delays[1] > 0, "web was retried at once. If the error lasts, that is a hot loop against the API server. Delay the retry.")
		s.requiref(delays[1] <= time.Second, "the first retry came after %s. Most errors are brief, so start with 5 ms.", delays[1])
		s.requiref(delays[8] >= max(4*delays[1], 300*time.Millisecond), "the delay does not grow enough: %v. Double it after each failure.", delays[1:])
		for n, delay := range delays[1:] {
			want := retryDelay(n + 1)
			s.requiref(want/2 <= delay && delay <= 2*want+polling,
				"retry %d came after %s instead of about %s. Start with 5 ms, and double it.", n+1, delay, want)
		}
	})

	check(t, "limits the delay", func(s *scenario) {
		delays := s.startWorkers(1).add("web", always, 5*time.Hour)
		s.requiref(slices.Max(delays) <= 2*time.Minute,
			"web waited %s for a retry, so it would stay broken long after a fix. Limit the delay to one minute.", slices.Max(delays))
		var total time.Duration
		for _, delay := range delays {
			total += delay
		}
		s.requiref(total >= 5*time.Hour-3*time.Minute,
			"your workers gave up after %d attempts. No event may follow, so retry after every kind of error, until the reconcile succeeds.", len(delays))
		s.requiref(slices.Min(delays[20:]) > 10*time.Second, "after many failures, the delay became short again. It has probably overflowed.")
	})

	check(t, "starts at 5 ms and ends at one minute", func(s *scenario) {
		w, latency := s.startWorkers(2), queueLatency()
		other := w.add("job", 20, 20*time.Minute+1234567)
		series := [][]time.Duration{w.add("web", 20, 20*time.Minute), w.add("web", 20, 20*time.Minute)}
		jitter := !slices.Equal(other, series[0])
		for _, delays := range series {
			for n := 1; n < len(delays); n++ {
				want := retryDelay(n)
				low, high := want-min(want/4, 10*time.Second), want+min(want/4, 10*time.Second)+latency
				if jitter {
					low, high = want/2, 2*want+polling
				}
				s.requiref(low <= delays[n] && delays[n] <= high, "retry %d came after %s instead of %s. "+
					"Start with 5 ms, double the delay, and then limit it to one minute. Forget the key after a success.", n, delays[n], want)
			}
		}
	})

	check(t, "backs off after every kind of error, from the end of the reconcile", func(s *scenario) {
		for _, err := range append(slices.Clone(failures), program.ErrNoTemplate) {
			s.Printf("user: makes each reconcile fail with %q after a second", err)
			queue, ends := program.NewWorkQueue(), make(chan time.Time, 100)
			queue.Add("web")
			running := s.run(func(ctx context.Context) {
				program.RunWorkers(ctx, queue, 1, func(context.Context, string) error { time.Sleep(time.Second); ends <- time.Now(); return err })
			})
			s.wait(20 * time.Second)
			s.requiref(len(ends) > 8, "web was reconciled only %d times in 20 s. Retry after every kind of error.", len(ends))
			for n, last := 1, <-ends; n <= 8; n++ {
				end := <-ends
				delay := end.Sub(last) - time.Second
				s.requiref(delay >= retryDelay(n)/2, "retry %d came %s after the failure instead of %s. Treat all errors alike.", n, delay, retryDelay(n))
				last = end
			}
			running.cancel()
		}
	})

	check(t, "resets the delay after a success", func(s *scenario) {
		w := s.startWorkers(1)
		w.add("web", 15, 10*time.Minute)
		delays := w.add("web", 1, 10*time.Minute)
		s.requiref(len(delays) == 2 && delays[1] <= time.Second, "web succeeded, but its next failure still got a long delay. Forget the key after a success.")
	})

	check(t, "does not delay other keys", func(s *scenario) {
		w := s.startWorkers(1)
		w.add("web", always, 10*time.Minute)
		delays := w.add("job", 1, 5*time.Minute)
		s.requiref(len(delays) > 0 && delays[0] <= time.Second, "job had to wait for the retry of web. Use a timer, so that the worker does not sleep.")
		s.requiref(len(delays) == 2 && delays[1] <= time.Second, "job failed once, and got the long delay of web. Keep a delay for each key.")
	})

	check(t, "keeps the delay of a failing key", func(s *scenario) {
		w := s.startWorkers(1)
		w.add("web", always, 10*time.Minute)
		w.add("job", 0, time.Second)
		s.requiref(len(w.add("web", always, 10*time.Second)) <= 2, "the delay of web became short again. Only a success of web may reset it.")
	})

	check(t, "keeps one retry for each key", func(s *scenario) {
		w := s.startWorkers(1)
		w.add("web", always, 10*time.Minute)
		for range 10 {
			w.add("web", always, time.Second)
		}
		attempts := len(w.add("web", always, 10*time.Minute))
		s.requiref(attempts <= 25,
			"web was reconciled %d times in 10 minutes. Each event started another series of retries. Stop the key's earlier timer.", attempts)
	})

	check(t, "keeps every worker busy, and no more, while many keys fail", func(s *scenario) {
		for _, workers := range []int{1, 3, 300} {
			queue, keys := program.NewWorkQueue(), 5*workers
			s.Printf("user: starts %d workers for %d keys, which each fail twice; a reconcile takes a second", workers, keys)
			var busy, finished atomic.Int32
			attempts := map[string]*atomic.Int32{}
			for n := range keys {
				attempts[fmt.Sprint(n)] = new(atomic.Int32)
				queue.Add(fmt.Sprint(n))
			}
			running := s.run(func(ctx context.Context) {
				program.RunWorkers(ctx, queue, workers, func(_ context.Context, key string) error {
					s.requiref(int(busy.Add(1)) <= workers, "more than %d reconciles run at once. A retry must go through the queue too.", workers)
					defer busy.Add(-1)
					if time.Sleep(time.Second); attempts[key] != nil && attempts[key].Add(1) <= 2 {
						return failures[0]
					}
					finished.Add(1)
					return nil
				})
			})
			s.wait(16 * time.Second)
			s.requiref(int(finished.Load()) == keys, "%d of %d keys have succeeded. A retry was lost or late, or a worker was idle.", finished.Load(), keys)
			running.cancel()
		}
	})

	check(t, "forgets a key after a success", func(s *scenario) {
		queue, failed := program.NewWorkQueue(), false
		s.run(func(ctx context.Context) {
			program.RunWorkers(ctx, queue, 1, func(context.Context, string) error {
				if failed = !failed; failed {
					return failures[0]
				}
				return nil
			})
		})
		s.requiref(!leaks(func(key string) { queue.Add(key); s.settle() }),
			"your workers keep a key in memory after its success, so they grow with every pod that ever failed. Delete its delay and its timer.")
	})

	// Only the race detector reliably finds a missing lock here.
	check(t, "is safe if several workers fail at once", func(s *scenario) {
		queue := program.NewWorkQueue()
		for _, key := range []string{"web", "job", "db", "api"} {
			queue.Add(key)
		}
		s.stop(s.run(func(ctx context.Context) {
			program.RunWorkers(ctx, queue, 4, func(_ context.Context, key string) error {
				if time.Sleep(time.Millisecond); key == "db" {
					return nil
				}
				return failures[0]
			})
		}), "RunWorkers")
	})

	check(t, "stops after the running reconciles", func(s *scenario) {
		s.stop(s.startWorkers(2).background, "RunWorkers")
		for workers := 1; workers <= 3; workers++ {
			w := s.startWorkers(workers)
			w.add("slow", 0, time.Second)
			s.Printf("ctx is cancelled")
			w.cancel()
			s.requiref(testQueue{s, w.queue}.get()() == shutDown, "ctx is done, and the queue is not shut down. Do that before you wait for the workers.")
			s.wait(59 * time.Minute)
			s.requiref(!w.returned.Load(), "RunWorkers returned while a reconcile was running. The process could exit in the middle of it.")
			s.wait(time.Minute)
			s.requiref(w.returned.Load(), "the last reconcile has finished, but RunWorkers did not return.")
		}
	})

	check(t, "cancels the running reconciles", func(s *scenario) {
		queue := program.NewWorkQueue()
		queue.Add("web")
		s.requireCancellation(func(ctx context.Context, block func(context.Context)) {
			program.RunWorkers(ctx, queue, 1, func(ctx context.Context, _ string) error { block(ctx); return ctx.Err() })
		})
	})

	check(t, "stops without waiting for a retry", func(s *scenario) {
		w := s.startWorkers(2)
		w.add("web", always, 90*time.Second)
		w.add("web", always, time.Second)
		s.Printf("ctx is cancelled")
		w.cancel()
		s.settle()
		s.requiref(w.returned.Load(), "no reconcile is running, but RunWorkers did not return. Do not wait for a pending retry.")
	})

	check(t, "stops at any moment", cancelWorkersAtAnyMoment)
	checkRandom(t, randomOutcomes)
}
