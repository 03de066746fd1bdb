//go:build e2e

package e2efaults

import (
	"os"
	"strconv"
	"syscall"
	"time"
)

// sigtermAtWrite sends SIGTERM while the controller creates a pod. The controller must exit with code 0 and release its Lease, so that
// the next leader need not wait for the Lease to expire.
func sigtermAtWrite(s *testEnv) {
	s.start()
	leader := s.current()
	s.stayDown.Store(true) // a restarted controller would acquire the Lease again
	s.proxy.BeforeResponse(s.podCreation(), func() {
		leader.terminated.Store(true)
		_ = leader.cmd.Process.Signal(syscall.SIGTERM) // if this fails, awaitExit fails the test
	})
	s.create("a", quick)
	if code := s.awaitExit(leader); code != 0 {
		s.t.Errorf("after SIGTERM, the controller exited with code %d, want 0", code)
	}
	if holder, err := s.leaseHolder(); err != nil || holder != "" {
		s.t.Errorf("after SIGTERM, the Lease has the holder %q (error: %v), want none", holder, err)
	}
	s.stayDown.Store(false)
	s.succeeds("a")
}

// leaderSuspended suspends the leader with SIGSTOP until the standby has taken over. After SIGCONT, the old leader may resume its
// reconciles before it notices that it has lost the Lease. Even so, it must not write anything.
func leaderSuspended(s *testEnv) {
	s.start()
	standby := s.startStandby()
	s.createRunning("a", sleeps(30))
	s.create("b", quick) // this run is in flight when the leader is suspended
	suspended := time.Now()
	s.signal(syscall.SIGSTOP)
	s.awaitLeader(standby)
	s.create("c", quick)
	s.succeeds("a", "b", "c")
	time.Sleep(time.Until(suspended.Add(time.Minute)))
	resumed := time.Now()
	s.signal(syscall.SIGCONT)
	time.Sleep(renewDeadline)
	s.wantHealthy()
	for _, x := range s.exchangesSince(resumed) {
		if isWorkloadWrite(x) && x.Committed() {
			s.t.Errorf("the resumed controller sent %s, want no write without the Lease (I8)", x)
		}
	}
}

// starved gives the controller too little CPU time to renew its Lease: it runs for one second in every 13.
func starved(s *testEnv) {
	s.start()
	s.createRunning("a", sleeps(15))
	var runs []string
	for i := range 6 {
		s.signal(syscall.SIGSTOP)
		runs = append(runs, "b"+strconv.Itoa(i))
		s.create(runs[i], quick)
		time.Sleep(renewDeadline + 2*time.Second)
		s.signal(syscall.SIGCONT)
		time.Sleep(time.Second)
	}
	s.wantHealthy()
	s.succeeds(append(runs, "a")...)
}

func leaseDeleted(s *testEnv) {
	s.start()
	s.createRunning("a", sleeps(15))
	s.kubectl("", "delete", "lease", leaseName, "--wait=false")
	s.succeeds("a")
}

// stderrBroken closes the read end of the controller's stderr pipe. The resulting SIGPIPE must not kill the controller.
func stderrBroken(s *testEnv) {
	read, write, err := os.Pipe()
	s.must(err)
	s.must(read.Close())
	s.stderr = write
	s.start()
}

func stderrClosed(s *testEnv) {
	s.command = append([]string{"/bin/sh", "-c", `exec "$0" "$@" 2>&-`}, s.command...)
	s.start()
}
