package reflector

import (
	"context"
	"math/rand/v2"
	"time"

	"k8s.io/klog/v2"
)

// Backoff configures exponential backoff. After the nth consecutive failure, the delay is random in
// [d, 2d), where d = min(Base·2ⁿ⁻¹, Max/2). Only a watch that lasts Config.HealthyAfter or delivers
// a change resets the backoff. Elapsed time does not, so delays stay long during an outage.
type Backoff struct {
	// Base is the shortest delay. The default, 800 ms, allows at most three requests in the first
	// second of an outage.
	Base time.Duration
	// Max bounds the delay, unless the server sends Retry-After. The default is 30 s.
	Max time.Duration
}

func (b Backoff) withDefaults() Backoff {
	if b.Base <= 0 {
		b.Base = 800 * time.Millisecond
	}
	if b.Max <= 0 {
		b.Max = 30 * time.Second
	}
	return b
}

// delay returns the wait after a number of consecutive failures. It is at least the server's
// Retry-After. Jitter is added to Retry-After too, because many clients receive the same value.
func (b Backoff) delay(failures int, retryAfter time.Duration, random *rand.Rand) time.Duration {
	step := b.baseDelay(failures)
	jitter := time.Duration(random.Float64() * float64(step))
	return max(retryAfter, step) + jitter
}

func (b Backoff) baseDelay(failures int) time.Duration {
	limit := max(b.Max/2, 1)
	step := b.Base
	for range failures - 1 {
		if step >= limit {
			break
		}
		step *= 2
	}
	return min(step, limit)
}

// sleepForBackoff waits out the delay of the BackingOff and Suspended states.
func (r *Reflector) sleepForBackoff(ctx context.Context, m loopState) requestResult {
	delay := r.cfg.Backoff.delay(m.backoff.failures, m.backoff.retryAfter, r.random)
	r.cfg.Trace.onFailure(Failure{In: m.backoff.failedIn, Err: m.err, Failures: m.backoff.failures, Wait: delay})
	klog.FromContext(ctx).Info("List or watch failed; retrying",
		"resource", r.resource, "state", m.backoff.failedIn, "failures", m.backoff.failures, "wait", delay, "err", m.err)

	return r.sleep(ctx, m, delay)
}
