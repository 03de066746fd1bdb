// Package cputime limits the CPU time of work in a test. Unlike a wall-clock limit, this checks
// the code's complexity without failing on a busy machine.
//
// Work that exceeds the limit is tried twice more and the lowest time counts, because other virtual machines on
// the same host can inflate the measured CPU time.
package cputime

import (
	"syscall"
	"testing"
	"time"
)

// tries is the maximum number of times that Within runs the work.
const tries = 3

// Within fails the test if the callback exceeds the CPU time limit in three attempts in a row.
// It measures the whole process, including the garbage collector, so other goroutines should be idle.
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
	tb.Errorf("%s: used %v of CPU time, want at most %v", what, least, bound)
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
