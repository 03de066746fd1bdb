package main

import (
	"context"
	"sync"
	"sync/atomic"
	"time"
)

// A TokenBucket counts no tokens. It keeps the time at which it is full again.
type TokenBucket struct {
	mu             sync.Mutex
	full           time.Time
	step, capacity time.Duration
}

func NewTokenBucket(perSecond float64, burst int) *TokenBucket {
	step := time.Duration(float64(time.Second) / perSecond)
	return &TokenBucket{step: step, capacity: time.Duration(burst) * step}
}

func (b *TokenBucket) Reserve() time.Duration {
	b.mu.Lock()
	defer b.mu.Unlock()
	debt := max(time.Until(b.full), 0) + b.step
	b.full = time.Now().Add(debt)
	return max(debt-b.capacity, 0)
}

type MetricsScrape struct{ QueueDepth, CacheObjects, Reconciles, Errors int }

// A MeteredRunner has no mutex.
type MeteredRunner struct {
	cache          *Cache
	bucket         *TokenBucket
	queue          *WorkQueue
	waiting, plans sync.Map
	total, failed  atomic.Int64
}

func NewMeteredRunner(cache *Cache, bucket *TokenBucket) *MeteredRunner {
	return &MeteredRunner{cache: cache, bucket: bucket, queue: NewWorkQueue()}
}

func (r *MeteredRunner) Add(key string) {
	r.waiting.Store(key, true)
	r.queue.Add(key)
}

func (r *MeteredRunner) Run(ctx context.Context, workers int, reconcile func(context.Context, string) (time.Duration, error)) {
	type plan struct {
		failures int
		timer    *time.Timer
	}
	RunWorkers(ctx, r.queue, workers, func(ctx context.Context, key string) error {
		r.waiting.Delete(key)
		failures := 0
		if last, ok := r.plans.LoadAndDelete(key); ok {
			last.(plan).timer.Stop()
			failures = last.(plan).failures
		}
		delay, err := reconcile(ctx, key)
		if r.total.Add(1); err == nil {
			failures = 0
		} else {
			r.failed.Add(1)
			delay = max(min(5*time.Millisecond<<min(failures, 20), time.Minute), r.bucket.Reserve())
			failures++
		}
		if delay > 0 {
			r.plans.Store(key, plan{failures, time.AfterFunc(delay, func() { r.Add(key) })})
		}
		return nil
	})
}

func (r *MeteredRunner) Scrape() MetricsScrape {
	s := MetricsScrape{CacheObjects: len(r.cache.Snapshot()), Errors: int(r.failed.Load()), Reconciles: int(r.total.Load())}
	for range r.waiting.Range {
		s.QueueDepth++
	}
	return s
}

func CauseBacklog(ctx context.Context, key string) (time.Duration, error) {
	<-ctx.Done()
	return 0, ctx.Err()
}

func CauseHotLoop(func(string)) (time.Duration, error) { return time.Millisecond, nil }

func Diagnose(before, after MetricsScrape) string {
	if after.Reconciles >= before.Reconciles {
		after.Reconciles -= before.Reconciles
		after.Errors -= before.Errors
	}
	if after.Reconciles < after.QueueDepth {
		return "backlog"
	}
	if after.Errors > after.Reconciles-after.Errors {
		return "failing"
	}
	if after.Reconciles > after.CacheObjects*10 {
		return "hot loop"
	}
	return "healthy"
}
