package workqueue

import (
	"container/list"
	"time"
)

// earlyRetries holds the state of Queue.Release, which shortens backoffs after the API server recovers from an outage.
type earlyRetries struct {
	candidates list.List // delayed keys whose backoff Release may shorten, oldest first
	nextAt     time.Time // earliest time at which Release may make another key ready
}

// AddTroubled is like AddRateLimitedWithin, for a failure caused by an unhealthy API server. When
// the server recovers, Release may shorten the backoff, but not below atLeast (the server's
// Retry-After). A key whose early retry fails must wait for its next backoff in full.
func (q *Queue[K]) AddTroubled(key K, atLeast, atMost time.Duration, c Cause) {
	q.addWithBackoff(key, atLeast, atMost, true, c)
}

// Release retries keys early after the API server has recovered. It examines the n oldest keys from
// AddTroubled and returns how many backoffs it shortened. A key whose Retry-After has not passed
// moves to the back of the list. Released keys become ready at least gap apart, across all calls,
// so that they do not overload the server again.
func (q *Queue[K]) Release(n int, gap time.Duration) int {
	q.mu.Lock()
	defer q.mu.Unlock()
	count := 0
	for range min(n, q.earlyRetries.candidates.Len()) {
		if q.shortenBackoffLocked(firstEntry[K](&q.earlyRetries.candidates), gap) {
			count++
		}
	}
	q.stats.Releases += uint64(count)
	return count
}

func (q *Queue[K]) shortenBackoffLocked(e *keyEntry[K], retrySpacing time.Duration) bool {
	now := time.Now()
	if e.schedule.retryAfter.After(now) {
		q.earlyRetries.candidates.MoveToBack(e.element)
		return false
	}
	due := now
	if q.earlyRetries.nextAt.After(now) {
		due = q.earlyRetries.nextAt
	}
	if !due.Before(e.schedule.dueAt) { // Release cannot retry this key any sooner than its backoff ends.
		e.removeFrom(&q.earlyRetries.candidates)
		e.schedule.retryAfter = time.Time{}
		return false
	}
	q.earlyRetries.nextAt = due.Add(retrySpacing)
	q.rescheduleLocked(e, schedule{state: BackingOff, dueAt: due, priority: e.schedule.priority, shortened: true})
	return true
}
