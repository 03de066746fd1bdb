package workqueue

import (
	"math"
	"time"
)

// AddTroubled is like AddRateLimitedWithin, for a failure caused by an unhealthy API
// server. Release may shorten the backoff, but not below atLeast (the server's Retry-After),
// rounded up to a second. If the failed reconcile was itself started by Release, the key
// waits out the full backoff.
func (q *Queue[K]) AddTroubled(key K, atLeast, atMost time.Duration, c Cause) {
	q.addWithBackoff(key, atLeast, atMost, true, &c)
}

// Release shortens backoffs after the API server has recovered. It examines the n oldest
// keys from AddTroubled and returns how many it released. A key whose Retry-After has not
// passed moves to the back of the list. Released keys become ready at least gap apart,
// across all calls, so that they do not overload the server again.
func (q *Queue[K]) Release(n int, gap time.Duration) int {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.releasable.size == 0 {
		return 0
	}
	now := q.clock.nowLocked()
	count := 0
	for range min(n, q.releasable.size) {
		if q.releaseLocked(q.releasable.head, gap, now) {
			count++
		}
	}
	q.stats.Releases += uint64(count)
	return count
}

func (q *Queue[K]) releaseLocked(e *entry[K], gap time.Duration, now int64) bool {
	due := max(q.nextRelease, now)
	if decodeRetryAfter(e.schedule.retryAfter) > now {
		q.releasable.remove(e)
		q.releasable.push(e)
		return false
	}
	if due >= e.schedule.due { // The backoff ends sooner without a release.
		q.releasable.remove(e)
		e.schedule.retryAfter = 0
		return false
	}
	q.nextRelease = addSaturating(due, gap)
	q.moveLocked(e, schedule{state: BackingOff, due: due, flags: e.schedule.flags | flagReleased}, now)
	return true
}

// encodeRetryAfter packs the time now + pause into 32 bits. It rounds up to whole seconds
// and adds one, so that the result is never zero. It saturates after 136 years.
func encodeRetryAfter(now int64, pause time.Duration) uint32 {
	if pause <= 0 {
		return 1
	}
	return uint32(min((addSaturating(now, pause)-1)/int64(time.Second)+2, math.MaxUint32))
}

func decodeRetryAfter(encoded uint32) int64 { return int64(encoded-1) * int64(time.Second) }
