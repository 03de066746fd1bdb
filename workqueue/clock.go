package workqueue

import (
	"math"
	"time"
)

// clock measures monotonic nanoseconds since the queue was created. All int64 times in
// this package use it.
type clock struct {
	epoch  time.Time
	latest int64 // largest time passed to advance; guarded by the queue's lock
}

// read needs no lock, so callers can read the time before they take the lock.
func (c *clock) read() int64 { return int64(time.Since(c.epoch)) }

// advance returns the later of now and the latest time seen. It keeps timestamps in lock
// order when another goroutine overtakes the caller between read and Lock.
func (c *clock) advance(now int64) int64 {
	c.latest = max(c.latest, now)
	return c.latest
}

func (c *clock) nowLocked() int64 { return c.advance(c.read()) }

func (c *clock) toTime(nanos int64) time.Time { return c.epoch.Add(time.Duration(nanos)) }

// addSaturating returns now + d, or the maximum time if the sum would overflow.
func addSaturating(now int64, d time.Duration) int64 {
	return now + min(int64(d), math.MaxInt64-now)
}
