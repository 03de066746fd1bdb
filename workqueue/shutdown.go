package workqueue

import (
	"context"
	"fmt"
)

// ShutDown rejects further adds and drops the keys that are waiting or backing off. Get
// returns the remaining ready and dirty keys, and then ErrShutDown. ShutDown is idempotent.
func (q *Queue[K]) ShutDown() {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.shuttingDown {
		return
	}
	q.shuttingDown = true
	q.delayed.timer.stop()
	for q.delayed.len() > 0 {
		q.cancelDelayLocked(q.delayed.heap[q.delayed.len()-1])
	}
	q.keyReady.Broadcast()
	q.signalIfDrainedLocked()
}

// Drain shuts the queue down and waits until all ready, processing and dirty keys are done.
// Workers must keep calling Get. If ctx ends first, the error reports how many keys remain.
func (q *Queue[K]) Drain(ctx context.Context) error {
	q.ShutDown()
	select {
	case <-q.drained:
		return nil
	case <-ctx.Done():
	}
	s := q.Stats()
	return fmt.Errorf("drain workqueue %q with %d keys queued and %d in flight: %w",
		q.cfg.Name, s.Ready+s.Dirty, s.Processing+s.Dirty, context.Cause(ctx))
}

// signalIfDrainedLocked wakes the callers of Drain once the queue is shut down and its last key is done.
func (q *Queue[K]) signalIfDrainedLocked() {
	if !q.shuttingDown || q.ready.len() > 0 || len(q.processing) > 0 {
		return
	}
	select {
	case <-q.drained:
	default:
		close(q.drained)
	}
}
