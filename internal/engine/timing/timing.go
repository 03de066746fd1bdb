// Package timing computes the timestamps of runs and the delays between reconciles. It reads no clock, so the planners can use it.
package timing

import (
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// MaxSkew is the largest clock skew between the API server and this process that StartTime
// corrects.
const MaxSkew = time.Minute

// StartTime returns a run's start time: now, truncated to seconds. If the run's creation time is
// later than that by at most MaxSkew, StartTime returns the creation time.
func StartTime(now time.Time, created metav1.Time) *metav1.Time {
	start := metav1.NewTime(now.Truncate(time.Second))
	if start.Time.Before(created.Time) && created.Sub(start.Time) <= MaxSkew {
		start = created
	}
	return &start
}

// CompletionTime returns now in whole seconds, but never a time before started.
func CompletionTime(now time.Time, started metav1.Time) *metav1.Time {
	end := metav1.NewTime(now.Truncate(time.Second))
	if end.Time.Before(started.Time) {
		end = started
	}
	return &end
}

// Pause returns a retry backoff equal to the time already waited, but between 1 and 30 seconds.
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

// TransferTimeout limits how long the command `millrace run` may take to upload or download files.
const TransferTimeout = time.Hour
