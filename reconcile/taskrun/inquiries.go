package taskrun

import (
	"time"

	"k8s.io/apimachinery/pkg/types"
)

// firstInquiryDelay is the time between the first two reads of a silent pod's events. It
// doubles after each read, because the API server scans the namespace's events in etcd.
const firstInquiryDelay = 15 * time.Second

// An inquiry is what events have told of a pod, and when they were asked.
type inquiry struct {
	pod     types.UID
	at      time.Time
	trouble string // the last warning; empty if there is none
	delay   time.Duration
}

// next returns the inquiry that follows i.
func (i inquiry) next(pod types.UID, now time.Time, trouble string) inquiry {
	if i.pod != pod {
		return inquiry{pod, now, trouble, firstInquiryDelay}
	}
	return inquiry{pod, now, trouble, max(firstInquiryDelay, 2*i.delay)}
}

// holds tells whether it is of that pod, and need not be made again yet.
func (i inquiry) holds(pod types.UID, now time.Time) bool { return i.pod == pod && i.left(now) > 0 }

// left is how long it holds.
func (i inquiry) left(now time.Time) time.Duration { return i.at.Add(i.delay).Sub(now) }
