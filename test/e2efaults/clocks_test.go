//go:build e2e

package e2efaults

import (
	"fmt"
	"syscall"
	"time"
)

// These signals shift the wall clock of the controller that faults.sh builds with testdata/clock.
const (
	hourAhead = syscall.SIGUSR1
	hourBack  = syscall.SIGUSR2
)

func (s *testEnv) startWithJumpingClock() {
	s.t.Helper()
	s.command[0] += "-jumping"
	s.start()
}

// clockJumps returns a scenario that shifts the controller's wall clock by an hour. Runs created before and after the jump must
// complete, and the controller must not exit. Run timeouts must fire too, although they compare a stored start time with the wall clock.
func clockJumps(jump syscall.Signal) func(*testEnv) {
	return func(s *testEnv) {
		s.startWithJumpingClock()
		s.createRunning("a", "timeout: 3h, "+sleeps(15))
		s.signal(jump)
		s.create("b", sleeps(15))
		s.create("c", "timeout: 5s, "+sleeps(600))
		s.succeeds("a", "b")
		s.completes("c", "TaskRunTimeout")
		time.Sleep(renewDeadline + 5*time.Second) // long enough for the controller to lose its Lease if the jump had stopped the renewals
		for _, name := range []string{"a", "b", "c"} {
			status := s.mustGet(name).Status
			if status.StartTime == nil || status.CompletionTime == nil || status.CompletionTime.Before(status.StartTime) {
				s.t.Errorf("run %s started at %v and completed at %v, want both times, in order (I4)", name, status.StartTime, status.CompletionTime)
			}
		}
	}
}

// clockJumpsWithStandby checks that the leader keeps its Lease when its clock is an hour ahead, and then an hour behind.
func clockJumpsWithStandby(s *testEnv) {
	s.startWithJumpingClock()
	s.startStandby()
	for i, jump := range []syscall.Signal{hourAhead, hourBack, hourBack} {
		s.signal(jump)
		name := fmt.Sprint("run-", i)
		s.create(name, sleeps(5))
		s.succeeds(name)
		time.Sleep(20 * time.Second) // longer than the Lease lasts
		if holder, err := s.leaseHolder(); holder != s.name {
			s.t.Fatalf("after clock jump %d, the Lease has the holder %q (error: %v), want %s", i+1, holder, err, s.name)
		}
	}
}
