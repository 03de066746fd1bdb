// Package cputime limits the CPU time of work in a test. Unlike a wall-clock limit, this checks
// the code's complexity without failing on a busy machine.
//
// Work that exceeds the limit is tried twice more and the lowest time counts, because a virtual
// machine can be charged for its neighbours.
package cputime

import (
	"syscall"
	"testing"
	"time"
)

// tries are how many there are for work that takes too long.
const tries = 3

// Within fails the test if do takes more of the processors' time than bound, each time. The
// time of all threads counts, the garbage collector's too: what other goroutines do should
// be nothing. A do that takes no longer is called once.
func Within(tb testing.TB, bound time.Duration, what string, do func()) {
	tb.Helper()
	least := time.Duration(1<<63 - 1)
	for range tries {
		before := spent(tb)
		do()
		if least = min(least, spent(tb)-before); least <= bound {
			return
		}
	}
	tb.Errorf("%s: takes %v of the processors' time, and may take %v", what, least, bound)
}

// spent is the processors' time that the process has had so far.
func spent(tb testing.TB) time.Duration {
	tb.Helper()
	var r syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &r); err != nil {
		tb.Fatal(err)
	}
	return time.Duration(r.Utime.Nano() + r.Stime.Nano())
}
