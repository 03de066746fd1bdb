package reconcile

import "time"

// Pause returns the delay before retrying a temporarily rejected operation. The delay equals the
// time waited so far, clamped to between 1 and 30 seconds.
func Pause(waited time.Duration) time.Duration {
	return min(max(waited.Round(time.Second), time.Second), 30*time.Second)
}

// Soonest returns the shorter of two delays, where zero means never.
func Soonest(a, b time.Duration) time.Duration {
	if a == 0 || (b > 0 && b < a) {
		return b
	}
	return a
}
