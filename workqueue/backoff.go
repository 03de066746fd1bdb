package workqueue

import (
	"math"
	"time"
)

// AddRateLimited counts a failure of key and enqueues it after the limiter's delay. Workers call it
// before Done. If the key is reconciled before the backoff ends, the cause c is dropped.
func (q *Queue[K]) AddRateLimited(key K, c Cause) { q.addWithBackoff(key, 0, math.MaxInt64, false, &c) }

// AddRateLimitedWithin is like AddRateLimited but clamps the delay to [atLeast, atMost]. If
// the two conflict, atLeast wins. The failure count stops growing once the delay reaches
// atMost, so a long outage does not inflate the backoff for a later, unrelated failure.
func (q *Queue[K]) AddRateLimitedWithin(key K, atLeast, atMost time.Duration, c Cause) {
	q.addWithBackoff(key, atLeast, atMost, false, &c)
}

func (q *Queue[K]) addWithBackoff(key K, atLeast, atMost time.Duration, allowEarlyRetry bool, c *Cause) {
	hash := q.entries.hash(key)
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.shuttingDown {
		return
	}
	q.stats.Retries++
	e := q.getOrCreateEntryLocked(key, hash)
	delay := q.cfg.Limiter(int(e.failures), atMost)
	if delay < atMost || e.failures == 0 {
		q.setFailuresLocked(e, min(e.failures, math.MaxInt32-1)+1)
	}
	delay = max(min(delay, atMost), atLeast, 0)
	now := q.clock.nowLocked()
	var activeFlags scheduleFlags
	if e.activeReconcile != nil {
		activeFlags = e.activeReconcile.flags
	}
	request := schedule{state: BackingOff, dueAt: addSaturating(now, delay), flags: activeFlags & priorityFlags}
	if allowEarlyRetry && activeFlags&flagBackoffShortened == 0 {
		request.retryAfter = encodeRetryAfter(now, atLeast)
	}
	q.enqueueLocked(e, request, c, now)
	if onRetry := q.cfg.Trace.OnRetry; onRetry != nil {
		onRetry(key, int(e.failures), delay)
	}
}

// Forget resets the failure count of key. It does not shorten a backoff in progress.
func (q *Queue[K]) Forget(key K) {
	hash := q.entries.hash(key)
	q.mu.Lock()
	defer q.mu.Unlock()
	if e := q.entries.find(key, hash); e != nil {
		q.setFailuresLocked(e, 0)
		q.trimIdleLocked()
	}
}

// Reset clears the failures, delay and backoff of key. Call it, and then Add, when the key's object
// is recreated with a new UID. That Add is not delayed, even if a reconcile of the old object is
// still in flight and fails. A ready or dirty key stays queued.
func (q *Queue[K]) Reset(key K) {
	hash := q.entries.hash(key)
	q.mu.Lock()
	defer q.mu.Unlock()
	e := q.entries.find(key, hash)
	if e == nil {
		return
	}
	q.setFailuresLocked(e, 0)
	if e.schedule.state != Ready {
		q.cancelDelayLocked(e)
	}
	if e.activeReconcile != nil {
		e.activeReconcile.keyWasReset = true
	}
	q.trimIdleLocked()
}

// NumRequeues returns the failure count of key since the last Forget or Reset.
func (q *Queue[K]) NumRequeues(key K) int {
	hash := q.entries.hash(key)
	q.mu.Lock()
	defer q.mu.Unlock()
	if e := q.entries.find(key, hash); e != nil {
		return int(e.failures)
	}
	return 0
}

// setFailuresLocked sets the failure count and moves an idle entry to the matching idle list.
func (q *Queue[K]) setFailuresLocked(e *keyEntry[K], failures int32) {
	if e.failures == failures || e.state() != Idle {
		e.failures = failures
		return
	}
	q.idle.remove(e)
	e.failures = failures
	q.idle.push(e)
}
