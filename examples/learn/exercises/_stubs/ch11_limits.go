package main

import (
	"context"
	"time"
)

// A TokenBucket limits the rate of an action. It is safe for concurrent use.
type TokenBucket struct {
	// Add your fields here.
}

// NewTokenBucket returns a full bucket. It holds up to burst tokens, and gains perSecond tokens each second, in fractions too.
func NewTokenBucket(perSecond float64, burst int) *TokenBucket {
	return &TokenBucket{}
}

// Reserve takes one token, and returns how long the caller must wait before it acts. Reserve itself never waits. If the
// bucket is empty, Reserve takes a future token, so each caller waits longer than the one before.
func (b *TokenBucket) Reserve() time.Duration {
	return 0
}

// A MetricsScrape holds the values of a controller's metrics at one time.
type MetricsScrape struct {
	QueueDepth   int // gauge: the dirty keys, which were added and whose next reconcile has not started
	CacheObjects int // gauge: the objects in the cache
	Reconciles   int // counter: the reconciles that have returned
	Errors       int // counter: those of them that failed
}

// A MeteredRunner is a work queue and its workers, with a rate limit and metrics. It is safe for concurrent use.
// Build it on your WorkQueue and RunWorkers, which need no change. Always return nil to RunWorkers, or it retries without a token.
type MeteredRunner struct {
	// Add your fields here.
}

// NewMeteredRunner returns a runner that is not yet running. It reports the size of cache, and limits its retries with bucket.
func NewMeteredRunner(cache *Cache, bucket *TokenBucket) *MeteredRunner {
	return &MeteredRunner{}
}

// Add requests a reconcile of key, for a watch event. Neither the bucket nor a backoff delays it.
func (r *MeteredRunner) Add(key string) {
}

// Run reconciles keys until ctx is done, like RunWorkers. reconcile also returns a duration, which controller-runtime calls RequeueAfter.
//
//   - After an error, take a token, and ignore the duration. Retry after the longer of the token's delay and chapter 5's backoff.
//   - After a success, reset the key's backoff. If the duration is positive, reconcile the key again after it, without a token.
//   - Each reconcile's outcome replaces the key's pending timer. After a success without a duration, keep nothing about the key.
func (r *MeteredRunner) Run(ctx context.Context, workers int, reconcile func(ctx context.Context, key string) (time.Duration, error)) {
}

// Scrape returns the current metrics, and changes nothing.
func (r *MeteredRunner) Scrape() MetricsScrape {
	return MetricsScrape{}
}

// CauseBacklog is a reconcile function that you make faulty on purpose. Two workers run it, and ten different pods change each second.
// Cause a backlog, as Diagnose defines it, within two minutes. Return as soon as ctx is done.
func CauseBacklog(ctx context.Context, key string) (time.Duration, error) {
	return 0, nil
}

// CauseHotLoop is another faulty reconcile function. Each of five pods is added once, and no user changes them. Cause a hot loop.
// writeStatus writes the pod's status. As on a cluster, a write causes a watch event only if it changes something.
func CauseHotLoop(writeStatus func(status string)) (time.Duration, error) {
	writeStatus("ready")
	return 0, nil
}

// Diagnose explains two scrapes that are one minute apart. If the process restarted in between, its counters started again from zero.
// Return the first of these that applies:
//
//   - "backlog": at their current rate, the workers need more than a minute for the keys that wait now.
//   - "failing": more than half of the minute's reconciles failed.
//   - "hot loop": the minute had more than ten reconciles for each object that is cached now.
//   - "healthy"
func Diagnose(before, after MetricsScrape) string {
	return ""
}
