package timing

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestStartTimeUsesLocalClockUnlessCreationTimestampIsSlightlyAhead(t *testing.T) {
	now := time.Date(2026, 1, 1, 12, 0, 0, 700_000_000, time.UTC)
	for ahead, want := range map[time.Duration]time.Duration{
		-time.Hour:                     -700 * time.Millisecond,
		0:                              0, // a run created just now starts at its creation time
		time.Second:                    time.Second,
		MaxSkew - time.Second:          MaxSkew - time.Second,
		MaxSkew + time.Second:          -700 * time.Millisecond,
		time.Hour:                      -700 * time.Millisecond, // using the server's time would delay the timeout by an hour
		-1 * 24 * 365 * time.Hour:      -700 * time.Millisecond,
		200 * time.Millisecond:         200 * time.Millisecond,
		-300 * time.Millisecond:        -300 * time.Millisecond,
		-1500 * time.Millisecond:       -700 * time.Millisecond,
		2 * MaxSkew:                    -700 * time.Millisecond,
		MaxSkew - 700*time.Millisecond: MaxSkew - 700*time.Millisecond,
	} {
		if got := StartTime(now, metav1.NewTime(now.Add(ahead))).Sub(now); got != want {
			t.Errorf("with the server's clock %s ahead, the start time offset is %s, want %s", ahead, got, want)
		}
	}
}

// The start time can come from an API server whose clock is ahead of the controller's.
func TestCompletionTimeIsNotBeforeStartTime(t *testing.T) {
	now := time.Date(2026, 1, 1, 12, 0, 0, 700_000_000, time.UTC)
	for started, want := range map[time.Duration]time.Duration{
		-time.Minute:            -700 * time.Millisecond,
		-700 * time.Millisecond: -700 * time.Millisecond,
		-time.Millisecond:       -time.Millisecond,
		30 * time.Second:        30 * time.Second,
	} {
		if got := CompletionTime(now, metav1.NewTime(now.Add(started))).Sub(now); got != want {
			t.Errorf("with start offset %s, the completion offset is %s, want %s", started, got, want)
		}
	}
}
