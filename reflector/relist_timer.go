package reflector

import (
	"context"
	"errors"
	"time"
)

const (
	// relistDelay is how long a watch continues after skipping an event that cannot be refetched.
	// Waiting lets one relist recover several bad events.
	relistDelay = 10 * time.Second
	// maxRelistDoublings limits how often relistDelay doubles when relists do not help. After six
	// doublings, the delay exceeds the default watch timeout.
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
	if m.needsRelist {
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
	return relistDelay << min(m.skippedObjectRelists, maxRelistDoublings)
}
