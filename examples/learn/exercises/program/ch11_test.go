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

// A testRunner is a MeteredRunner whose reconcile function returns scripted outcomes, and records when it is called.
type testRunner struct {
	*program.MeteredRunner

	s        *scenario
	cache    *program.Cache
	slack    time.Duration // how late a reconcile may start
	mu       sync.Mutex
	outcomes map[string][]scriptedOutcome // after the last one, the key succeeds
	attempts map[string][]time.Time
}

type scriptedOutcome struct {
	requeueAfter time.Duration
	err          error
}

func failing(n int) []scriptedOutcome { return slices.Repeat([]scriptedOutcome{{err: failures[0]}}, n) }

func (s *scenario) newRunner(perSecond float64, burst int) *testRunner {
	r := &testRunner{s: s, cache: program.NewCache(), outcomes: map[string][]scriptedOutcome{}, attempts: map[string][]time.Time{}}
	r.slack = queueLatency() + time.Millisecond/2
	s.Printf("user: creates a runner whose bucket holds %d tokens and gains %g a second", burst, perSecond)
	r.MeteredRunner = program.NewMeteredRunner(r.cache, program.NewTokenBucket(perSecond, burst))
	return r
}

func (r *testRunner) start(workers int) *testRunner {
	r.s.run(func(ctx context.Context) { r.Run(ctx, workers, r.reconcile) })
	return r
}

// reconcile takes an hour for the key "slow".
func (r *testRunner) reconcile(_ context.Context, key string) (time.Duration, error) {
	r.s.limitRate("your runner reconciles a key in a hot loop. Requeue it only after an error or a positive duration, and only with a delay.")
	if key == "slow" {
		r.s.Printf("reconcile of slow: starts, and takes an hour")
		time.Sleep(time.Hour)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	var o scriptedOutcome
	if len(r.outcomes[key]) > 0 {
		o, r.outcomes[key] = r.outcomes[key][0], r.outcomes[key][1:]
	}
	r.attempts[key] = append(r.attempts[key], time.Now())
	r.s.Printf("reconcile of %s: returns %s, %v", key, o.requeueAfter, o.err)
	return o.requeueAfter, o.err
}

// add enqueues a key with the outcomes of its next reconciles, and waits. It returns the delay before each reconcile.
func (r *testRunner) add(key string, wait time.Duration, outcomes ...scriptedOutcome) (delays []time.Duration) {
	r.mu.Lock()
	r.outcomes[key], r.attempts[key] = outcomes, nil
	r.mu.Unlock()
	last := time.Now()
	r.s.Printf("handler: Add(%q)", key)
	r.Add(key)
	r.s.wait(wait)
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, at := range r.attempts[key] {
		delays, last = append(delays, at.Sub(last)), at
	}
	return delays
}

func (r *testRunner) near(got, want time.Duration) bool { return (got - want).Abs() <= r.slack }

func (r *testRunner) scrape() program.MetricsScrape { return r.s.show(r.Scrape()) }

func (s *scenario) show(m program.MetricsScrape) program.MetricsScrape {
	s.Printf("user: scrapes %+v", m)
	return m
}

func TestChapter11(t *testing.T) {
	reserve := func(s *scenario, bucket *program.TokenBucket, advice string, delays ...time.Duration) {
		for _, want := range delays {
			start, got := time.Now(), bucket.Reserve()
			s.Printf("bucket: Reserve returns %s", got)
			s.requiref(time.Since(start) == 0, "Reserve waited, which would block a worker. Return the delay instead.")
			s.requiref(got >= 0, "Reserve returned a negative delay. If a token is available, return zero.")
			s.requiref((got-want).Abs() < time.Millisecond, "Reserve returned %s instead of %s. %s", got, want, advice)
		}
	}

	check(t, "allows a burst, and then spaces the callers", func(s *scenario) {
		s.Printf("user: creates a bucket that holds 3 tokens and gains 4 a second")
		bucket := program.NewTokenBucket(4, 3)
		reserve(s, bucket, "A new bucket is full.", 0, 0, 0)
		reserve(s, bucket, "The bucket is empty, and gains a token every 250ms. Convert to a Duration last, or the fraction is lost.", 250*time.Millisecond)
		reserve(s, bucket, "Earlier callers hold the next tokens. Let the balance go below zero, or all callers act at once.",
			500*time.Millisecond, 750*time.Millisecond)
	})

	check(t, "refills the bucket up to its burst", func(s *scenario) {
		s.Printf("user: creates a bucket that holds 2 tokens and gains 4 a second")
		bucket := program.NewTokenBucket(4, 2)
		reserve(s, bucket, "A new bucket is full.", 0, 0)
		time.Sleep(100 * time.Millisecond)
		reserve(s, bucket, "The bucket gained 0.4 tokens in 100ms. Keep fractions of a token.", 150*time.Millisecond)
		reserve(s, bucket, "No time has passed since the last call. Count each interval only once.", 400*time.Millisecond)
		time.Sleep(time.Hour)
		reserve(s, bucket, "After an idle hour, the bucket holds exactly burst tokens. Limit the balance before you take a token.", 0, 0, 250*time.Millisecond)
	})

	check(t, "reconciles each key", func(s *scenario) {
		r := s.newRunner(1000, 1000).start(1)
		s.requiref(len(r.add("web", time.Minute)) == 1, "web was added once and succeeds, so it must be reconciled exactly once.")
	})

	// This check is before the one for the backoff, in which a second retry by RunWorkers shows in varying ways.
	check(t, "limits the retries of all keys together", func(s *scenario) {
		r := s.newRunner(0.1, 1).start(1)
		r.add("db", time.Second)
		s.requiref(len(r.add("db", time.Second)) == 1, "the second event for db waits for a token. Only retries take tokens.")
		r.add("web", time.Second, failing(1)...)
		s.requiref(len(r.add("job", time.Second, failing(1)...)) == 1, "job was retried although the bucket is empty. Take a token for each retry, "+
			"and use the longer delay. Do not return the error to RunWorkers, which would retry without a token.")
		delays := r.add("db", time.Second)
		s.requiref(len(delays) == 1 && r.near(delays[0], 0), "the event for db waited for a token. Only retries take tokens, and a worker must not sleep.")
		delays = r.add("api", time.Minute, failing(1)...)
		s.requiref(len(delays) == 2 && (delays[1]-17*time.Second).Abs() <= 2*r.slack,
			"api had the delays %v, but its token was due after 17s. Take one token for each failure, and none for a success or an event. "+
				"Use the longer of the two delays, not their sum.", delays)
	})

	check(t, "backs off while the bucket has tokens", func(s *scenario) {
		r := s.newRunner(1000, 1000).start(1)
		for _, advice := range []string{"The bucket does not replace chapter 5's backoff: use the longer delay.", "A success must reset the backoff."} {
			delays := r.add("web", 20*time.Minute, failing(17)...)
			s.requiref(len(delays) == 18, "web fails 17 times and then succeeds, but it was reconciled %d times. Retry once after each error. "+
				"Do not return the error to RunWorkers, which would retry too.", len(delays))
			for n := 1; n < len(delays); n++ {
				want := retryDelay(n)
				s.requiref(want/2 <= delays[n] && delays[n] <= want+want/2+r.slack, "retry %d came after %s instead of %s. %s", n, delays[n], want, advice)
			}
		}
	})

	check(t, "requeues after the returned duration", func(s *scenario) {
		r, again := s.newRunner(0.001, 1).start(1), scriptedOutcome{requeueAfter: 10 * time.Second}
		delays := r.add("web", time.Minute, again, again, again, scriptedOutcome{requeueAfter: time.Nanosecond})
		s.requiref(len(delays) == 5 && r.near(delays[1], 10*time.Second) && r.near(delays[3], 10*time.Second),
			"web asked for three requeues after 10s and one after 1ns, and had the delays %v. "+
				"RequeueAfter is a success: it has no backoff and no token.", delays)
		r = s.newRunner(1000, 1000).start(1)
		delays = r.add("web", time.Minute, scriptedOutcome{requeueAfter: time.Hour, err: failures[0]})
		s.requiref(len(delays) == 2, "web failed, and waits for the duration that it returned. After an error, ignore the duration.")
		delays = r.add("web", 5*time.Minute, slices.Concat(failing(12), []scriptedOutcome{again}, failing(1))...)
		s.requiref(len(delays) == 15 && delays[14] < time.Second,
			"web succeeded with a duration, and kept its long backoff. RequeueAfter resets the backoff too.")
	})

	check(t, "keeps one timer for each key", func(s *scenario) {
		r := s.newRunner(1000, 1000).start(1)
		r.add("web", time.Second, scriptedOutcome{requeueAfter: time.Minute})
		delays := r.add("web", time.Hour)
		s.requiref(len(delays) > 0 && r.near(delays[0], 0), "the event for web waited for its timer. An event must cause a reconcile at once.")
		s.requiref(len(delays) == 1, "the timer of an earlier reconcile still fired. Stop it, or each event starts another series of requeues.")
	})

	check(t, "forgets a key after a success", func(s *scenario) {
		r, failed := s.newRunner(1000, 1000), false
		s.run(func(ctx context.Context) {
			r.Run(ctx, 1, func(context.Context, string) (time.Duration, error) {
				if failed = !failed; failed {
					return 0, failures[0]
				}
				return 0, nil
			})
		})
		s.requiref(!leaks(func(key string) { r.Add(key); s.settle() }),
			"your runner keeps a key in memory after its success. Delete its backoff and its timer.")
	})

	check(t, "reports the queue depth", func(s *scenario) {
		r := s.newRunner(1000, 1000)
		depth := func(want int, advice string) {
			got := r.scrape().QueueDepth
			s.requiref(got == want, "QueueDepth is %d instead of %d. %s", got, want, advice)
		}
		for _, key := range []string{"web", "job", "web"} {
			r.add(key, 0)
		}
		depth(2, "The queue holds each key once, so count keys and not calls of Add.")
		r.start(1)
		depth(0, "The depth is a gauge, which falls when a reconcile starts.")
		r.add("web", time.Second, scriptedOutcome{requeueAfter: time.Minute})
		depth(0, "A key that waits for its timer is not in the queue.")
		r.add("slow", time.Second)
		depth(0, "A key that is being reconciled is not waiting.")
		s.wait(time.Minute)
		depth(1, "The timer has enqueued web. It must call the runner's Add, so that the depth counts the key.")
		r.add("slow", time.Second)
		depth(2, "slow was added during its reconcile, so it is dirty again.")
	})

	check(t, "reports the cache size and the counters", func(s *scenario) {
		r := s.newRunner(1000, 1000).start(2)
		for n, deleted := range []bool{false, true} {
			r.cache.Apply(program.Delta{Object: newPod("web", "v1"), Deleted: deleted})
			got := r.scrape().CacheObjects
			s.requiref(got == 1-n, "CacheObjects is %d instead of %d. Read the cache's size at each scrape.", got, 1-n)
		}
		r.add("web", time.Minute, append(failing(2), scriptedOutcome{requeueAfter: time.Second})...)
		r.add("slow", time.Second)
		got := r.scrape()
		s.requiref(got.Reconciles == 4, "Reconciles is %d instead of 4. Count every reconcile when it returns, including one that fails.", got.Reconciles)
		s.requiref(got.Errors == 2, "Errors is %d instead of 2. Count each failure. RequeueAfter is not one.", got.Errors)
		s.requiref(r.scrape() == got, "a scrape changed the metrics. Never reset a counter, because several servers may scrape it.")
	})

	check(t, "is safe for concurrent use", func(s *scenario) {
		bucket := program.NewTokenBucket(1000, 10)
		s.concurrently(func() { bucket.Reserve() }, func() { bucket.Reserve() })
		r := s.newRunner(1000, 1000)
		running := s.run(func(ctx context.Context) {
			r.Run(ctx, 4, func(context.Context, string) (time.Duration, error) {
				time.Sleep(time.Microsecond)
				return 0, failures[0]
			})
		})
		s.concurrently(func() { r.Add("web") }, func() { r.Add("job") }, func() { r.Add("db") }, func() { r.Scrape() })
		s.stop(running, "MeteredRunner.Run")
	})

	check(t, "cancels the running reconciles", func(s *scenario) {
		r := s.newRunner(1, 1)
		r.Add("web")
		s.requireCancellation(func(ctx context.Context, block func(context.Context)) {
			r.Run(ctx, 1, func(ctx context.Context, _ string) (time.Duration, error) { block(ctx); return 0, nil })
		})
	})

	check(t, "causes a backlog", func(s *scenario) {
		before, after := s.incident(backlog)
		s.requiref(after.Errors == 0, "CauseBacklog fails. A key in backoff is not in the queue, so errors do not cause a backlog. Be slow instead.")
		s.requiref(after.QueueDepth > after.Reconciles-before.Reconciles,
			"CauseBacklog leaves only %d keys waiting. Two workers keep up with ten keys a second unless a reconcile takes well over 200ms.", after.QueueDepth)
	})

	check(t, "causes a hot loop", func(s *scenario) {
		before, after := s.incident(hotLoop)
		s.requiref(after.Errors == 0, "CauseHotLoop fails, and the backoff slows a failing key down. No rate limit applies to a reconcile that succeeds.")
		s.requiref(after.Reconciles-before.Reconciles > 10*after.CacheObjects,
			"CauseHotLoop comes to rest. Writing the same status again causes no event, so write one that differs each time.")
	})

	check(t, "diagnoses incidents from their scrapes", func(s *scenario) {
		for _, i := range []incident{backlog, hotLoop, outage, busyCluster} {
			before, after := s.incident(i)
			got := program.Diagnose(before, after)
			s.requiref(got == i.diagnosis, "Diagnose returned %q for these scrapes instead of %q. %s", got, i.diagnosis, i.evidence)
		}
	})

	check(t, "diagnoses misleading scrapes", misleadingScrapes)
}

// An incident is a cluster and a reconcile function that produce one diagnosis.
type incident struct {
	diagnosis, evidence string
	pods                int
	changing            bool // ten pods change each second; otherwise each pod is added once
	reconcile           func(ctx context.Context, key string, writeStatus func(string)) (time.Duration, error)
}

var (
	backlog = incident{
		diagnosis: "backlog", evidence: "More keys wait than the workers finished in the minute.", pods: 1500, changing: true,
		reconcile: func(ctx context.Context, key string, _ func(string)) (time.Duration, error) {
			return program.CauseBacklog(ctx, key)
		},
	}
	hotLoop = incident{
		diagnosis: "hot loop", evidence: "The queue holds each key once, so its depth hides a hot loop. Compare the reconciles with the cache size.", pods: 5,
		reconcile: func(_ context.Context, _ string, writeStatus func(string)) (time.Duration, error) {
			return program.CauseHotLoop(writeStatus)
		},
	}
	outage = incident{
		diagnosis: "failing", evidence: "Keys in backoff are not in the queue, so only the errors show this incident.", pods: 20,
		reconcile: func(context.Context, string, func(string)) (time.Duration, error) { return 0, failures[0] },
	}
	busyCluster = incident{
		diagnosis: "healthy", evidence: "Many reconciles are normal for many objects. Compare the reconciles with the cache size.", pods: 1500, changing: true,
		reconcile: func(context.Context, string, func(string)) (time.Duration, error) { return 0, nil },
	}
)

// incident runs the learner's runner with two workers, and scrapes it after one minute and after two.
func (s *scenario) incident(i incident) (before, after program.MetricsScrape) {
	const roundTrip = 50 * time.Millisecond
	s.Printf(startsOver)
	r := s.newRunner(10, 100)
	for n := range i.pods {
		pod := newPod(fmt.Sprint("pod-", n), "v1")
		if r.cache.Apply(program.Delta{Object: pod}); !i.changing {
			r.Add(program.Key(pod))
		}
	}
	var statuses sync.Map
	var reconciling atomic.Int32
	running := s.run(func(ctx context.Context) {
		r.Run(ctx, 2, func(ctx context.Context, key string) (time.Duration, error) {
			time.Sleep(roundTrip)
			reconciling.Add(1)
			defer reconciling.Add(-1)
			return i.reconcile(ctx, key, func(status string) {
				if last, _ := statuses.Swap(key, status); last != status {
					r.Add(key)
				}
			})
		})
	})
	for n := range 1200 {
		if i.changing {
			r.Add(fmt.Sprint("learn/pod-", n))
		}
		if time.Sleep(100 * time.Millisecond); n == 599 {
			before = r.scrape()
		}
	}
	after = r.scrape()
	running.cancel()
	s.wait(time.Microsecond)
	s.requiref(reconciling.Load() == 0, "your reconcile ignores its context, which delays a shutdown. Wait in a select that also ends on ctx.Done().")
	return before, after
}

func misleadingScrapes(s *scenario) {
	type scrape = program.MetricsScrape
	const (
		useIncrease = "A counter includes everything since the process started. Use its increase between the scrapes."
		restarted   = "The counters fell, so the process restarted. Their increase is then the second scrape's value."
	)
	old := scrape{QueueDepth: 900, CacheObjects: 1, Reconciles: 9000, Errors: 8000}
	for _, c := range []struct {
		after        scrape
		want, advice string
	}{
		{scrape{CacheObjects: 10, Reconciles: 9010, Errors: 8000}, "healthy", useIncrease},
		{scrape{CacheObjects: 10, Reconciles: 9000, Errors: 8000}, "healthy", "An idle controller has no reconciles and an empty queue."},
		{scrape{Reconciles: 9000, Errors: 8000}, "healthy", "An empty cache is no incident."},
		{scrape{QueueDepth: 1, CacheObjects: 10, Reconciles: 9000, Errors: 8000}, "backlog", "No reconcile finished, so even one key waits forever."},
		{scrape{QueueDepth: 500, CacheObjects: 900, Reconciles: 9500, Errors: 8000}, "healthy",
			"A deep queue is no backlog if the workers empty it in a minute."},
		{scrape{QueueDepth: 501, CacheObjects: 900, Reconciles: 9500, Errors: 8400}, "backlog", "The queue shrinks, but needs more than a minute."},
		{scrape{CacheObjects: 10, Reconciles: 9100, Errors: 8050}, "healthy", "Exactly half failed, and each object had exactly ten reconciles."},
		{scrape{CacheObjects: 10, Reconciles: 9101, Errors: 8051}, "failing", "More than half failed, which takes precedence over a hot loop."},
		{scrape{CacheObjects: 10, Reconciles: 9101, Errors: 8000}, "hot loop",
			"There were 10.1 reconciles for each object. Integer division drops the fraction."},
		{scrape{CacheObjects: 10, Reconciles: 10}, "healthy", restarted},
		{scrape{CacheObjects: 10, Reconciles: 60, Errors: 50}, "failing", restarted},
	} {
		s.Printf(startsOver)
		got := program.Diagnose(s.show(old), s.show(c.after))
		s.requiref(got == c.want, "Diagnose returned %q for these scrapes instead of %q. %s", got, c.want, c.advice)
	}
}
