package workqueue

import (
	"math"
	"time"
)

// earlyRetries holds the state of Queue.Release, which shortens backoffs after the API server recovers from an outage.
type earlyRetries[K comparable] struct {
	candidates entryList[K] // delayed keys whose backoff Release may shorten, oldest first
	nextAt     int64        // earliest time at which Release may make another key ready
}

// AddTroubled is like AddRateLimitedWithin, for a failure caused by an unhealthy API server. When
// the server recovers, Release may shorten the backoff, but not below atLeast (the server's
// Retry-After), rounded up to a second. A key whose early retry fails must wait for its next
// backoff in full.
func (q *Queue[K]) AddTroubled(key K, atLeast, atMost time.Duration, c Cause) {
	q.addWithBackoff(key, atLeast, atMost, true, &c)
}

// Release retries keys early after the API server has recovered. It examines the n oldest keys from
// AddTroubled and returns how many backoffs it shortened. A key whose Retry-After has not passed
// moves to the back of the list. Released keys become ready at least gap apart, across all calls,
// so that they do not overload the server again.
func (q *Queue[K]) Release(n int, gap time.Duration) int {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.earlyRetries.candidates.size == 0 {
		return 0
	}
	now := q.clock.nowLocked()
	count := 0
	for range min(n, q.earlyRetries.candidates.size) {
		if q.shortenBackoffLocked(q.earlyRetries.candidates.head, gap, now) {
			count++
		}
	}
	q.stats.Releases += uint64(count)
	return count
}

func (q *Queue[K]) shortenBackoffLocked(e *keyEntry[K], retrySpacing time.Duration, now int64) bool {
	due := max(q.earlyRetries.nextAt, now)
	if decodeRetryAfter(e.schedule.retryAfter) > now {
		q.earlyRetries.candidates.remove(e)
		q.earlyRetries.candidates.push(e)
		return false
	}
	if due >= e.schedule.dueAt { // Release cannot retry this key any sooner than its backoff ends.
		q.earlyRetries.candidates.remove(e)
		e.schedule.retryAfter = 0
		return false
	}
	q.earlyRetries.nextAt = addSaturating(due, retrySpacing)
	q.rescheduleLocked(e, schedule{state: BackingOff, dueAt: due, flags: e.schedule.flags | flagBackoffShortened}, now)
	return true
}

// encodeRetryAfter stores the time now + retryAfter in 32 bits, as whole seconds, rounded up. It adds
// one, because zero means that Release may not shorten the backoff. The limit is 136 years.
func encodeRetryAfter(now int64, retryAfter time.Duration) uint32 {
	if retryAfter <= 0 {
		return 1
	}
	return uint32(min((addSaturating(now, retryAfter)-1)/int64(time.Second)+2, math.MaxUint32))
}

func decodeRetryAfter(encoded uint32) int64 { return int64(encoded-1) * int64(time.Second) }
