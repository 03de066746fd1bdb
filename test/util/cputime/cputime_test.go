package cputime

import (
	"fmt"
	"testing"
	"time"
)

// A recorder is a testing.TB that records errors instead of failing the test.
type recorder struct {
	testing.TB

	failures []string
}

func (r *recorder) Helper() {}

func (r *recorder) Errorf(format string, args ...any) {
	r.failures = append(r.failures, fmt.Sprintf(format, args...))
}

// burnCPU spins until the process has used d of CPU time.
func burnCPU(t *testing.T, d time.Duration) {
	t.Helper()
	for before := spent(t); spent(t)-before < d; {
	}
}

func TestSleepDoesNotCountAsCPUTime(t *testing.T) {
	r := &recorder{TB: t}
	Within(r, 500*time.Millisecond, "a sleep", func() { time.Sleep(time.Second) })
	if len(r.failures) > 0 {
		t.Error(r.failures)
	}
}

func TestCPULimitCheckFailsIfEveryAttemptExceedsTheLimit(t *testing.T) {
	r, n := &recorder{TB: t}, 0
	Within(r, 20*time.Millisecond, "work", func() { n++; burnCPU(t, 50*time.Millisecond) })
	if len(r.failures) != 1 || n != tries {
		t.Errorf("%d tries: %q", n, r.failures)
	}
}

func TestCPULimitCheckPassesIfTheLastAttemptMeetsTheLimit(t *testing.T) {
	r, n := &recorder{TB: t}, 0
	Within(r, 500*time.Millisecond, "work", func() {
		if n++; n < tries {
			burnCPU(t, time.Second)
		}
	})
	if len(r.failures) > 0 || n != tries {
		t.Errorf("%d tries: %q", n, r.failures)
	}
}
