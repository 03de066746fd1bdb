//go:build e2e

package e2efaults

import (
	"os/exec"
	"syscall"
	"time"
)

// clocks returns the scenarios in which the controller's wall clock jumps. faults.sh builds their binary with testdata/clock.
func clocks() []scenario {
	return []scenario{
		{name: "clock-jumps-an-hour-ahead-in-mid-run", numbers: []int{15}, try: clockJumps(syscall.SIGUSR1)},
		{name: "clock-jumps-an-hour-back-in-mid-run", numbers: []int{15}, try: clockJumps(syscall.SIGUSR2)},
		{name: "clock-jumps-to-and-fro-beside-a-second-replica", numbers: []int{14, 15}, try: clockJumpsWithStandby, long: true},
	}
}

// useJumpingClock makes the first replica run the binary whose wall clock can be shifted with a signal.
func (s *testEnv) useJumpingClock() {
	with := s.command
	s.command = func() *exec.Cmd {
		cmd := with()
		cmd.Path, cmd.Args[0] = s.cluster.program+"-jumping", s.cluster.program+"-jumping"
		return cmd
	}
}

// clockJumps shifts the controller's wall clock by an hour. Runs from before and after the jump must complete, a
// timeout must still fire, and the controller must not exit. Intervals use the monotonic clock, but run timeouts
// compare the stored start time with the wall clock.
func clockJumps(how syscall.Signal) func(*testEnv) {
	return func(s *testEnv) {
		s.useJumpingClock()
		s.start()
		s.create("a", "timeout: 3h, "+sleep15s)
		s.awaitRunning("a")
		first := s.current()
		s.signal(how)
		s.create("b", sleep15s)
		s.create("c", "timeout: 5s, "+slow(600))
		s.succeeds("a")
		s.succeeds("b")
		s.ends("c", "TaskRunTimeout")
		s.sleep(renewDeadline + 5*time.Second) // long enough to lose the Lease if renewals had stopped
		s.checkRecovery()
		s.checkTimestamps("a", "b", "c")
		if s.current() != first {
			s.fatalf("the controller exited after its clock jumped: %s", first.reason)
		}
	}
}

// checkTimestamps fails if a run's startTime or completionTime is missing, or if they are out of order.
func (s *testEnv) checkTimestamps(names ...string) {
	s.t.Helper()
	for _, name := range names {
		status := s.mustGet(name).Status
		if status.StartTime == nil || status.CompletionTime == nil || status.CompletionTime.Before(status.StartTime) {
			s.fatalf("run %s started at %v and completed at %v (I4)", name, status.StartTime, status.CompletionTime)
		}
	}
}

// clockJumpsWithStandby checks that the leader keeps its Lease when its clock is an hour ahead, and then an hour behind.
func clockJumpsWithStandby(s *testEnv) {
	s.useJumpingClock()
	s.start()
	b := s.startStandby()
	first := s.current()
	for i, how := range []syscall.Signal{syscall.SIGUSR1, syscall.SIGUSR2, syscall.SIGUSR2} {
		s.signal(how)
		name := string(rune('a' + i))
		s.create(name, slow(5))
		s.succeeds(name)
		s.sleep(20 * time.Second)
		if holder := s.holder(); holder != s.ns+"-"+s.name {
			s.fatalf("the leader's clock jumped, and %s took over", holder)
		}
	}
	if s.current() != first || b.current().over() {
		s.fatalf("a replica exited after the clock jump: %s, %s", first.reason, b.current().reason)
	}
	s.checkRecovery()
}
