package workqueue

import (
	"math"
	"time"
)

// monotonicClock measures nanoseconds since the queue was created. All int64 timestamps in this
// package come from this clock.
type monotonicClock struct {
	epoch       time.Time
	latestNanos int64 // largest timestamp passed to ensureMonotonic; guarded by the queue's lock
}

// elapsedNanos returns the current time. It is safe to call without the queue's lock.
func (c *monotonicClock) elapsedNanos() int64 { return int64(time.Since(c.epoch)) }

// ensureMonotonic returns now, or the latest time seen so far if that is later. Callers read the
// time before they take the lock, so their timestamps could otherwise go backwards.
func (c *monotonicClock) ensureMonotonic(now int64) int64 {
	c.latestNanos = max(c.latestNanos, now)
	return c.latestNanos
}

func (c *monotonicClock) nowLocked() int64 { return c.ensureMonotonic(c.elapsedNanos()) }

func (c *monotonicClock) toTime(nanos int64) time.Time { return c.epoch.Add(time.Duration(nanos)) }

// addSaturating returns now + d, or the maximum time if the sum would overflow.
func addSaturating(now int64, d time.Duration) int64 {
	return now + min(int64(d), math.MaxInt64-now)
}
