package reconcile

import (
	"fmt"
	"time"
)

// stuckGracePeriod is how long a Func may take to return after its context is cancelled.
const stuckGracePeriod = time.Minute

// Stuck returns an error if a worker has held one key for a minute longer than Timeout and
// GateTimeout allow. That means that the Func ignores its context, and only a restart frees the
// worker. Stuck returns nil if Timeout is disabled. It is safe for concurrent use.
func (p *Pool) Stuck() error {
	limit := p.cfg.Timeout + p.cfg.GateTimeout + stuckGracePeriod
	longest := p.queue.Stats().LongestRunning
	if p.cfg.Timeout <= 0 || longest <= limit {
		return nil
	}
	return fmt.Errorf("a worker of %s has been stuck in one reconcile for %v (limit %v)", p.name, longest.Round(time.Second), limit)
}
