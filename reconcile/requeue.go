package reconcile

import (
	"time"

	"millrace/internal/pure"
)

// Pause returns the delay before retrying a temporarily rejected operation. The delay equals the
// time waited so far, clamped to between 1 and 30 seconds.
func Pause(waited time.Duration) time.Duration { return pure.Pause(waited) }

// Soonest returns the shorter of two delays, where zero means never.
func Soonest(a, b time.Duration) time.Duration { return pure.Soonest(a, b) }
