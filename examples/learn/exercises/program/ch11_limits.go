package main

import (
	"context"
	"sync"
	"time"
)

// A TokenBucket limits the rate of an action. It is safe for concurrent use.
type TokenBucket struct {
	perSecond, burst float64

	mu      sync.Mutex
	tokens  float64 // negative while future tokens are reserved
	updated time.Time
}

// NewTokenBucket returns a full bucket.
func NewTokenBucket(perSecond float64, burst int) *TokenBucket {
	return &TokenBucket{perSecond: perSecond, burst: float64(burst), tokens: float64(burst), updated: time.Now()}
}

// Reserve takes one token, and returns how long the caller must wait before it acts.
func (b *TokenBucket) Reserve() time.Duration {
	b.mu.Lock()
	defer b.mu.Unlock()
	now := time.Now()
	b.tokens = min(b.tokens+now.Sub(b.updated).Seconds()*b.perSecond, b.burst)
	b.updated = now
	b.tokens--
	return time.Duration(max(-b.tokens, 0) / b.perSecond * float64(time.Second))
}

// A MetricsScrape holds the values of a controller's metrics at one time.
type MetricsScrape struct {
	QueueDepth   int // gauge: the dirty keys, which were added and whose next reconcile has not started
	CacheObjects int // gauge: the objects in the cache
	Reconciles   int // counter: the reconciles that have returned
	Errors       int // counter: those of them that failed
}

// A MeteredRunner is a work queue and its workers, with a rate limit and metrics.
type MeteredRunner struct {
	cache  *Cache
	bucket *TokenBucket
	queue  *WorkQueue

	mu                   sync.Mutex
	dirty                map[string]bool
	backoffs             map[string]time.Duration
	timers               map[string]*time.Timer
	reconciles, failures int
}

// NewMeteredRunner returns a runner that is not yet running.
func NewMeteredRunner(cache *Cache, bucket *TokenBucket) *MeteredRunner {
	return &MeteredRunner{
		cache: cache, bucket: bucket, queue: NewWorkQueue(),
		dirty: map[string]bool{}, backoffs: map[string]time.Duration{}, timers: map[string]*time.Timer{},
	}
}

// Add requests a reconcile of key. It holds the lock for both steps, so that a worker cannot unmark the key before Add marks it.
func (r *MeteredRunner) Add(key string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.dirty[key] = true
	r.queue.Add(key)
}

// Run reconciles keys until ctx is done.
func (r *MeteredRunner) Run(ctx context.Context, workers int, reconcile func(ctx context.Context, key string) (time.Duration, error)) {
	RunWorkers(ctx, r.queue, workers, func(ctx context.Context, key string) error {
		r.start(key)
		requeueAfter, err := reconcile(ctx, key)
		r.finish(key, requeueAfter, err)
		return nil // a retry by RunWorkers would bypass the bucket
	})
}

func (r *MeteredRunner) start(key string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.dirty, key)
}

// finish counts a reconcile, and schedules the key's next one.
func (r *MeteredRunner) finish(key string, delay time.Duration, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.reconciles++
	if timer := r.timers[key]; timer != nil {
		timer.Stop()
		delete(r.timers, key)
	}
	if err != nil {
		r.failures++
		r.backoffs[key] = min(max(2*r.backoffs[key], 5*time.Millisecond), time.Minute)
		delay = max(r.backoffs[key], r.bucket.Reserve())
	} else {
		delete(r.backoffs, key)
	}
	if delay > 0 {
		r.timers[key] = time.AfterFunc(delay, func() { r.Add(key) })
	}
}

// Scrape returns the current metrics.
func (r *MeteredRunner) Scrape() MetricsScrape {
	r.mu.Lock()
	defer r.mu.Unlock()
	return MetricsScrape{QueueDepth: len(r.dirty), CacheObjects: len(r.cache.Snapshot()), Reconciles: r.reconciles, Errors: r.failures}
}

// CauseBacklog waits as if for a slow external service. Two workers then finish two keys a second, while ten arrive.
//
//nolint:unparam // the signature lets a learner try an error
func CauseBacklog(ctx context.Context, _ string) (time.Duration, error) {
	select {
	case <-time.After(time.Second):
	case <-ctx.Done():
	}
	return 0, nil
}

// CauseHotLoop writes a different status each time, so each reconcile causes the event for the next one.
//
//nolint:unparam // the signature lets a learner try an error
func CauseHotLoop(writeStatus func(status string)) (time.Duration, error) {
	writeStatus(time.Now().String())
	return 0, nil
}

// Diagnose explains two scrapes that are one minute apart.
func Diagnose(before, after MetricsScrape) string {
	if after.Reconciles < before.Reconciles { // the process restarted
		before = MetricsScrape{}
	}
	reconciles, failures := after.Reconciles-before.Reconciles, after.Errors-before.Errors
	switch {
	case after.QueueDepth > reconciles:
		return "backlog"
	case 2*failures > reconciles:
		return "failing"
	case reconciles > 10*after.CacheObjects:
		return "hot loop"
	}
	return "healthy"
}
