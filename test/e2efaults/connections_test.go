//go:build e2e

package e2efaults

import (
	"os/exec"
	"time"

	"millrace/crds"
	"millrace/test/faultproxy"
)

// connections returns the scenarios with TCP-level faults.
func connections() []scenario {
	return []scenario{
		{name: "connection-refused-for-60-s", numbers: []int{11, 14}, try: refused, long: true},
		{name: "connection-refused-for-60-s-no-lease", numbers: []int{11}, try: refusedWithoutLease, long: true},
		{name: "half-open-connection-found-by-pings", numbers: []int{5}, try: halfOpen(60 * time.Second), long: true},
		{name: "half-open-connection-of-http-1", numbers: []int{5}, try: halfOpenWithoutPings, long: true},
		{name: "black-hole-for-60-s", numbers: []int{11, 14}, try: blackHole, long: true},
		{name: "every-connection-reset-ten-times", numbers: []int{2}, try: resets},
	}
}

// refused makes the API server unreachable for 60 s. The controller loses its Lease and may exit many times,
// because the test restarts it without the kubelet's backoff.
func refused(s *testEnv) {
	s.allowedExits = 1000
	refuseForAMinute(s)
}

func refuseForAMinute(s *testEnv) {
	s.start()
	s.create("a", sleep15s)
	s.awaitRunning("a")
	s.must(s.proxy.RefuseConnections())
	s.create("b", quick)
	s.sleep(60 * time.Second)
	s.must(s.proxy.AcceptConnections())
	s.succeeds("a")
	s.succeeds("b")
	s.checkRecovery()
}

// withoutLease disables leader election. The controller then survives long outages, which tests the recovery of
// its reflectors.
func (s *testEnv) withoutLease(env ...string) {
	s.leaseless = true
	with := s.command
	s.command = func() *exec.Cmd {
		cmd := with()
		cmd.Args = append(cmd.Args, "--leader-elect=false")
		cmd.Env = append(cmd.Env, env...)
		return cmd
	}
}

func refusedWithoutLease(s *testEnv) {
	s.withoutLease()
	refuseForAMinute(s)
}

// halfOpen silently drops all traffic on existing connections, while new ones work. The controller must detect
// this and reopen its watches within the given time.
func halfOpen(found time.Duration, env ...string) func(*testEnv) {
	return func(s *testEnv) {
		s.withoutLease(env...)
		s.start()
		s.create("a", sleep15s)
		s.awaitRunning("a")
		from := time.Now()
		s.proxy.Silence(false)
		s.awaitRequest(from, found, faultproxy.Selector{Verb: "watch", Resource: crds.ResourceTaskRuns})
		s.awaitRequest(from, found, faultproxy.Selector{Verb: "watch", Resource: "pods"})
		s.succeeds("a")
		s.checkRecovery()
	}
}

func halfOpenWithoutPings(s *testEnv) {
	halfOpen(90*time.Second+slack, "DISABLE_HTTP2=1")(s)
}

// blackHole silently drops all traffic for 60 s, on both existing and new connections.
func blackHole(s *testEnv) {
	s.allowedExits = 10
	s.start()
	s.create("a", sleep15s)
	s.awaitRunning("a")
	s.proxy.Silence(true)
	s.create("b", quick)
	s.sleep(60 * time.Second)
	s.must(s.proxy.AcceptConnections())
	s.proxy.Reset()
	s.succeeds("a")
	s.succeeds("b")
	s.checkRecovery()
}

func resets(s *testEnv) {
	s.start()
	s.create("a", slow(5))
	for range 10 {
		s.proxy.Reset()
		s.sleep(time.Second)
	}
	s.succeeds("a")
	s.checkRecovery()
}
