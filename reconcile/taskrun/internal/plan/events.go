package plan

import (
	"time"

	"k8s.io/apimachinery/pkg/types"
)

// firstEventCheckDelay is the time between the first two reads of a silent pod's events. It
// doubles after each read, because the API server scans the namespace's events in etcd.
const firstEventCheckDelay = 15 * time.Second

// An EventCheck records the last read of a pod's events.
type EventCheck struct {
	pod     types.UID
	readAt  time.Time
	warning string // the last warning; empty if there is none
	delay   time.Duration
}

// Next records a new read, and doubles the delay if the pod is the same.
func (e EventCheck) Next(pod types.UID, now time.Time, warning string) EventCheck {
	if e.pod != pod {
		return EventCheck{pod, now, warning, firstEventCheckDelay}
	}
	return EventCheck{pod, now, warning, max(firstEventCheckDelay, 2*e.delay)}
}

func (e EventCheck) isFresh(pod types.UID, now time.Time) bool {
	return e.pod == pod && e.remaining(now) > 0
}

func (e EventCheck) remaining(now time.Time) time.Duration {
	return e.readAt.Add(e.delay).Sub(now)
}

func (e EventCheck) warningFor(pod types.UID) string {
	if e.pod != pod {
		return ""
	}
	return e.warning
}
