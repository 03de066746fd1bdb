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
	Within(r, 500*time.Millisecond, "a sleep", func() { time.Sleep(600 * time.Millisecond) })
	if len(r.failures) > 0 {
		t.Error(r.failures)
	}
}

func TestWorkOverTheLimitFailsAndIsNotRepeated(t *testing.T) {
	r, n := &recorder{TB: t}, 0
	Within(r, time.Microsecond, "work", func() { n++; burnCPU(t, 50*time.Millisecond) })
	if len(r.failures) != 1 || n != 1 {
		t.Errorf("%d runs: %q", n, r.failures)
	}
}
