package workqueue

import (
	"time"

	"golang.org/x/time/rate"
)

// Limiter returns the backoff for a key, given its number of earlier consecutive failures and the
// longest delay that the queue will apply. It runs under the queue's lock, so it must be fast and
// must not call the queue. The queue stores the failure counts, so a limiter needs no per-key state
// that could leak.
type Limiter func(failures int, atMost time.Duration) time.Duration

// Exponential returns a Limiter that doubles the delay with each failure, from base up to limit. It
// does not overflow for any failure count.
func Exponential(base, limit time.Duration) Limiter {
	return func(failures int, _ time.Duration) time.Duration {
		if failures >= 63 || base > limit>>failures {
			return limit
		}
		return base << failures
	}
}

// Bucket returns a token-bucket Limiter that all keys share. Use it only for retries, because each
// call reserves a token: if 10,000 keys fail at once at 10 per second, the last waits 1000 seconds.
// A reservation later than atMost is cancelled, so that a long outage does not delay future
// retries.
func Bucket(perSecond float64, burst int) Limiter {
	l := rate.NewLimiter(rate.Limit(perSecond), max(burst, 1))
	return func(_ int, atMost time.Duration) time.Duration {
		r := l.Reserve()
		delay := r.Delay()
		if delay > atMost {
			r.Cancel()
			return atMost
		}
		return delay
	}
}

// Max returns a Limiter that calls every limiter and uses the longest delay.
func Max(limiters ...Limiter) Limiter {
	return func(failures int, atMost time.Duration) time.Duration {
		var longest time.Duration
		for _, l := range limiters {
			longest = max(longest, l(failures, atMost))
		}
		return longest
	}
}

// DefaultLimiter returns a new Limiter with client-go's defaults: a per-key exponential backoff
// from 5ms to 1000s, and a shared bucket of 10 per second with a burst of 100.
func DefaultLimiter() Limiter {
	return Max(Exponential(5*time.Millisecond, 1000*time.Second), Bucket(10, 100))
}
