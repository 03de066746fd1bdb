//go:build e2e

package e2efaults

import (
	"fmt"
	"syscall"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/test/faultproxy"
	"millrace/test/simulation/apiserver"
)

// leases returns the scenarios that disrupt leader election.
func leases() []scenario {
	return []scenario{
		{name: "leader-stopped-for-60-s-beside-a-second-replica", numbers: []int{14}, try: leaderStopped, long: true},
		{name: "leader-killed-beside-a-second-replica", numbers: []int{13, 14}, try: leaderKilled},
		{name: "lease-stolen", numbers: []int{14}, try: stolen(0), long: true},
		{name: "lease-stolen-by-one-an-hour-ahead", numbers: []int{14, 15}, try: stolen(time.Hour), long: true},
		{name: "lease-stolen-by-one-an-hour-behind", numbers: []int{14, 15}, try: stolen(-time.Hour), long: true},
		{name: "lease-cannot-be-renewed-for-30-s", numbers: []int{14}, try: notRenewed, long: true},
		{name: "lease-deleted", numbers: []int{14}, try: leaseDeleted},
		{name: "leader-cut-off-beside-a-second-replica", numbers: []int{11, 14}, try: leaderCutOff, long: true},
	}
}

// startStandby starts a second replica, and waits until its caches have synced.
func (s *testEnv) startStandby() *replica {
	s.t.Helper()
	b := s.newReplica("b")
	s.begin(b)
	s.eventually("the second replica to sync its caches", func() bool {
		code, _ := b.get(s.ctx, "/readyz")
		return code == 200
	})
	return b
}

func (s *testEnv) leads(r *replica) {
	s.t.Helper()
	s.eventually("replica "+r.name+" to lead", func() bool { return s.holder() == s.ns+"-"+r.name })
}

// leaderStopped suspends the leader with SIGSTOP until the standby has taken over. After SIGCONT the old leader
// must not write, although its in-flight reconciles resume at the same time as its Lease timer.
func leaderStopped(s *testEnv) {
	s.start()
	b := s.startStandby()
	s.create("a", slow(30))
	s.awaitRunning("a")
	s.create("b", quick) // this run is in flight when the leader is suspended
	stopped := s.current()
	s.signal(syscall.SIGSTOP)
	from := time.Now()
	s.leads(b)
	s.create("c", quick)
	s.succeeds("a")
	s.succeeds("b")
	s.succeeds("c")
	s.sleep(time.Until(from.Add(60 * time.Second)))
	s.allowedExits = 1
	on := time.Now()
	s.signal(syscall.SIGCONT)
	if s.awaitExit(s.replica, stopped); stopped.code == 0 {
		s.fatalf("the controller lost its Lease but ended with %s, want a failure", stopped.reason)
	}
	s.checkNoWrites(on, stopped.ended)
	s.checkRecovery()
}

// checkNoWrites fails if the first controller replica sent a successful write for a run in the given time range.
func (s *testEnv) checkNoWrites(from, to time.Time) {
	s.t.Helper()
	for _, x := range s.proxy.Exchanges() {
		if faultproxy.IsWorkloadWrite(x.Request) && x.Committed() && x.Sent.After(from) && x.Sent.Before(to) {
			s.fatalf("written without a Lease (I8): %s", x)
		}
	}
}

func leaderKilled(s *testEnv) {
	s.start()
	b := s.startStandby()
	s.create("a", slow(25))
	s.awaitRunning("a")
	s.hold()
	s.kill()
	s.create("b", quick)
	s.leads(b)
	s.succeeds("a")
	s.succeeds("b")
	s.resume()
	s.checkRecovery()
}

// leaderCutOff partitions the running leader from the API server. The leader must exit and the standby must take over.
func leaderCutOff(s *testEnv) {
	s.allowedExits = 1000
	s.start()
	b := s.startStandby()
	s.create("a", slow(30))
	s.awaitRunning("a")
	first := s.current()
	s.proxy.Silence(true)
	s.create("b", quick)
	s.leads(b)
	s.awaitExit(s.replica, first)
	s.succeeds("a")
	s.succeeds("b")
	s.must(s.proxy.AcceptConnections())
	s.proxy.Reset()
	s.checkRecovery()
}

// stolen overwrites the Lease with a fake holder, whose timestamps are offset by the given duration. The leader must exit,
// and the restarted controller must acquire the Lease.
func stolen(clock time.Duration) func(*testEnv) {
	return func(s *testEnv) {
		s.start()
		s.create("a", sleep15s)
		s.awaitRunning("a")
		first := s.current()
		s.allowedExits = 1
		now := time.Now().Add(clock).UTC().Format("2006-01-02T15:04:05.000000Z07:00")
		_, err := s.cluster.leases.Leases(s.ns).Patch(s.ctx, "millrace-controller", types.MergePatchType, fmt.Appendf(nil,
			`{"spec":{"holderIdentity":"a-thief","renewTime":%q,"acquireTime":%q,"leaseDurationSeconds":15}}`, now, now), metav1.PatchOptions{})
		s.must(err)
		if s.awaitExit(s.replica, first); first.code == 0 {
			s.fatalf("the controller's Lease was stolen but it ended with %s, want a failure", first.reason)
		}
		s.create("b", quick)
		s.succeeds("a")
		s.succeeds("b")
		s.checkRecovery()
	}
}

func notRenewed(s *testEnv) {
	s.start()
	s.create("a", sleep15s)
	s.awaitRunning("a")
	first := s.current()
	s.allowedExits = 4
	endFaults := s.plan(faultproxy.Fault{
		On:      faultproxy.Selector{Verb: "update", Resource: "leases"},
		Verdict: apiserver.Verdict{Fault: "Lease cannot be renewed", Reject: faultproxy.StatusError(503, "", "etcdserver: request timed out")},
	})
	from := time.Now()
	s.awaitExit(s.replica, first)
	if took := time.Since(from); took > renewDeadline+2*slack {
		s.fatalf("the controller kept running for %v without renewing its Lease", took)
	}
	s.create("b", quick)
	s.sleep(time.Until(from.Add(30 * time.Second)))
	endFaults()
	s.succeeds("a")
	s.succeeds("b")
	s.checkRecovery()
}

func leaseDeleted(s *testEnv) {
	s.allowedExits = 1
	s.start()
	s.create("a", sleep15s)
	s.awaitRunning("a")
	s.must(s.cluster.leases.Leases(s.ns).Delete(s.ctx, "millrace-controller", metav1.DeleteOptions{}))
	s.succeeds("a")
	s.checkRecovery()
}
