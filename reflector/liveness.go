package reflector

import (
	"fmt"
	"time"
)

// Stuck is a liveness check. It returns an error if Run has made no progress for longer than any
// timeout or backoff allows, which means that a sink or a hook is blocked and the process needs a
// restart. Server and network failures never cause an error.
func (r *Reflector) Stuck() error {
	idle := r.uptime() - time.Duration(r.lastProgress.Load())
	if limit := r.cfg.stallLimit(); idle > limit && r.State() != Stopped {
		return fmt.Errorf("the reflector of %s has been stalled for %v (limit %v)", r.resource, idle.Round(time.Second), limit)
	}
	return nil
}

// stallLimit is twice the longest time that a working reflector can go without progress.
func (c Config) stallLimit() time.Duration {
	return 2 * max(c.SilenceTimeout, c.Backoff.Max+maxRetryAfter)
}

// uptime returns the time since New. It uses the monotonic clock, so that the reflector does not
// appear stuck after the host resumes from sleep.
func (r *Reflector) uptime() time.Duration { return time.Since(r.createdAt) }

func (r *Reflector) recordProgress() { r.lastProgress.Store(int64(r.uptime())) }
