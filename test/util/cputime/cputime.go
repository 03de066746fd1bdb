// Package cputime limits the CPU time of work in a test, to check the complexity of code. CPU time does not grow with a
// machine's load, and the limit grows on a machine that is slower than the reference.
package cputime

import (
	"math/rand/v2"
	"slices"
	"syscall"
	"testing"
	"time"
)

// referenceCost is the CPU time of referenceWork on the machine that the limits are written for.
const referenceCost = 200 * time.Millisecond

// Within runs the callback once, and fails the test if it exceeds the CPU time limit.
// It measures the whole process, including the garbage collector, so other goroutines should be idle.
func Within(tb testing.TB, bound time.Duration, what string, do func()) {
	tb.Helper()
	used := cost(tb, do)
	if used <= bound {
		return
	}
	slowness := max(1, float64(cost(tb, referenceWork))/float64(referenceCost))
	if limit := time.Duration(slowness * float64(bound)); used > limit {
		tb.Errorf("%s: used %v of CPU time, want at most %v on this machine", what, used, limit)
	}
}

// referenceWork sorts a fixed list of numbers.
func referenceWork() { slices.Sort(rand.New(rand.NewPCG(1, 1)).Perm(1 << 20)) }

func cost(tb testing.TB, do func()) time.Duration {
	tb.Helper()
	before := spent(tb)
	do()
	return spent(tb) - before
}

// spent returns the CPU time that the process has used so far.
func spent(tb testing.TB) time.Duration {
	tb.Helper()
	var r syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &r); err != nil {
		tb.Fatal(err)
	}
	return time.Duration(r.Utime.Nano() + r.Stime.Nano())
}
