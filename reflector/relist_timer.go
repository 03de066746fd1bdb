package reflector

import (
	"context"
	"errors"
	"time"
)

const (
	// relistDelay is how long to postpone the relist that recovers a skipped event. The watch
	// continues meanwhile, so that one relist can recover several skipped events.
	relistDelay = 10 * time.Second
	// maxRelistDoublings caps the growth of relistDelay, which doubles after each relist that does
	// not fix the skipped objects. After six doublings, the delay exceeds the default watch
	// timeout.
	maxRelistDoublings = 6
)

var errRelistNeeded = errors.New("an event was skipped, so a relist is needed")

// relistTimer cancels a watch some time after an event was skipped, to force a relist.
type relistTimer struct {
	cancel context.CancelCauseFunc
	delay  time.Duration
	timer  *time.Timer // nil until start is called
}

// newRelistTimer returns the timer for a watch, already started if m needs a relist.
func newRelistTimer(m loopState, s *responseStream) *relistTimer {
	t := &relistTimer{cancel: s.cancel, delay: m.relistTimeout()}
	if m.skipped.needsRelist {
		t.start()
	}
	return t
}

func (t *relistTimer) start() {
	if t.timer == nil {
		t.timer = time.AfterFunc(t.delay, func() { t.cancel(errRelistNeeded) })
	}
}

func (t *relistTimer) stop() {
	if t.timer != nil {
		t.timer.Stop()
	}
}

func (m loopState) relistTimeout() time.Duration {
	return relistDelay << min(m.skipped.relists, maxRelistDoublings)
}
