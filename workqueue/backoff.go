package workqueue

import (
	"math"
	"time"
)

// AddRateLimited counts a failure of key and enqueues it after the limiter's delay. Workers call it
// before Done. If the key is reconciled before the backoff ends, the cause c is dropped.
func (q *Queue[K]) AddRateLimited(key K, c Cause) { q.addWithBackoff(key, 0, math.MaxInt64, false, c) }

// AddRateLimitedWithin is like AddRateLimited but clamps the delay to [atLeast, atMost]. If
// the two conflict, atLeast wins. The failure count stops growing once the delay reaches
// atMost, so a long outage does not inflate the backoff for a later, unrelated failure.
func (q *Queue[K]) AddRateLimitedWithin(key K, atLeast, atMost time.Duration, c Cause) {
	q.addWithBackoff(key, atLeast, atMost, false, c)
}

func (q *Queue[K]) addWithBackoff(key K, atLeast, atMost time.Duration, allowEarlyRetry bool, c Cause) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.shuttingDown {
		return
	}
	q.stats.Retries++
	e := q.entryLocked(key)
	delay := q.cfg.Limiter(e.failures, atMost)
	if delay < atMost || e.failures == 0 {
		e.failures = min(e.failures, math.MaxInt32-1) + 1
	}
	delay = max(min(delay, atMost), atLeast, 0)
	var failed schedule
	if e.isProcessing() {
		failed = e.activeReconcile.schedule
	}
	now := time.Now()
	request := schedule{state: BackingOff, dueAt: now.Add(delay), priority: failed.priority}
	if allowEarlyRetry && !failed.shortened {
		request.retryAfter = now.Add(max(atLeast, 0))
	}
	q.enqueueLocked(e, request, c, now)
	if onRetry := q.cfg.Trace.OnRetry; onRetry != nil {
		onRetry(key, e.failures, delay)
	}
}

// Forget resets the failure count of key. It does not shorten a backoff in progress.
func (q *Queue[K]) Forget(key K) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if e := q.entries[key]; e != nil {
		e.failures = 0
		if e.state() == Idle {
			e.removeFrom(&q.remembered)
			q.deleteEntryLocked(e)
		}
	}
}

// Reset clears the failures, delay and backoff of key. Call it, and then Add, when the key's object
// is recreated with a new UID. That Add is not delayed, even if a reconcile of the old object is
// still in flight and fails. A ready or dirty key stays queued.
func (q *Queue[K]) Reset(key K) {
	q.mu.Lock()
	defer q.mu.Unlock()
	e := q.entries[key]
	if e == nil {
		return
	}
	e.failures = 0
	if e.schedule.state != Ready {
		q.cancelDelayLocked(e)
	}
	if e.activeReconcile != nil {
		e.activeReconcile.keyWasReset = true
	}
}

// NumRequeues returns the failure count of key since the last Forget or Reset.
func (q *Queue[K]) NumRequeues(key K) int {
	q.mu.Lock()
	defer q.mu.Unlock()
	if e := q.entries[key]; e != nil {
		return e.failures
	}
	return 0
}
