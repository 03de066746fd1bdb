//go:build e2e

package e2efaults

import (
	"fmt"
	"syscall"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/test/faultproxy"
	"millrace/test/simulation"
	"millrace/test/simulation/apiserver"
)

// writesOfARun is the number of API writes that the controller makes for a TaskRun of a labelled Task: the run's labels, its initial
// status, the pod, the pod's ready annotation, the running status and the final status.
const writesOfARun = 6

// crashPhases lists the points during a write at which the controller can be killed.
var crashPhases = []struct {
	word string
	at   apiserver.Phase
}{{"before", apiserver.BeforeActing}, {"answer-lost", apiserver.BeforeResponse}, {"after", apiserver.AfterResponse}}

// crashes returns the scenarios that kill the controller: at each write of a run, during its initial list, and
// while it is idle.
func crashes() []scenario {
	var all []scenario
	for write := 1; write <= writesOfARun; write++ {
		for _, when := range crashPhases {
			all = append(all, scenario{
				name: fmt.Sprintf("kill-9-at-write-%d-%s", write, when.word), numbers: []int{13},
				try: crash(simulation.Plan{Workload: "one step", Crash: &simulation.Crash{Write: write, When: when.at}}, singleRunOfTask()),
			})
		}
		all = append(all, scenario{name: fmt.Sprintf("sigterm-at-write-%d", write), numbers: []int{13}, try: sigtermAtWrite(write)})
	}
	return append(all,
		scenario{name: "kill-9-within-the-first-list", numbers: []int{13}, try: killedWithinTheFirstList},
		scenario{name: "kill-9-at-rest-in-mid-run-three-times", numbers: []int{13}, try: killedAtRest},
	)
}

func crash(plan simulation.Plan, of workload) func(*testEnv) {
	return func(s *testEnv) {
		faults, err := faultproxy.Faults(plan)
		s.must(err)
		s.start()
		endFaults := s.plan(faults...)
		first := s.current()
		of.begin(s)
		s.awaitExit(s.replica, first)
		of.end(s)
		endFaults()
		s.checkRecovery()
	}
}

// sigtermAtWrite sends SIGTERM during a write. The controller should finish the reconcile, exit with code 0, and
// release its Lease so that the next leader need not wait for it to expire.
func sigtermAtWrite(write int) func(*testEnv) {
	return func(s *testEnv) {
		s.start()
		s.createTask()
		endFaults := s.plan(faultproxy.Fault{
			On:      faultproxy.Selector{Filter: faultproxy.IsWorkloadWrite}.Nth(write),
			Verdict: apiserver.Verdict{Fault: "told to stop at a write", Kill: apiserver.BeforeActing}, Signal: syscall.SIGTERM,
		})
		// Use a watch to see the Lease being released. Polling could miss the release, because the restarted controller reacquires the Lease.
		leases, err := s.cluster.leases.Leases(s.ns).Watch(s.ctx, metav1.ListOptions{ResourceVersion: "0"})
		if err != nil {
			s.fatalf("watch the Lease: %v", err)
		}
		defer leases.Stop()
		first := s.current()
		s.create("a", fromTask)
		if s.awaitExit(s.replica, first); first.code != 0 {
			s.fatalf("after SIGTERM, the controller ended with %s, want exit status 0", first.reason)
		}
		s.eventually("the Lease to be released", func() bool {
			select {
			case event := <-leases.ResultChan():
				lease, ok := event.Object.(*coordinationv1.Lease)
				return ok && (lease.Spec.HolderIdentity == nil || *lease.Spec.HolderIdentity == "")
			default:
				return false
			}
		})
		s.succeeds("a")
		endFaults()
		s.checkRecovery()
	}
}

func killedWithinTheFirstList(s *testEnv) {
	for _, name := range []string{"a", "b", "c"} {
		s.create(name, quick)
	}
	initial := faultproxy.Selector{Verb: "watch", Resource: crds.ResourceTaskRuns, Event: "ADDED"}
	endFaults := s.plan(faultproxy.Fault{On: initial.Nth(2),
		Verdict: apiserver.Verdict{Fault: "killed within the first list", Kill: apiserver.AfterResponse},
		Event:   apiserver.EventVerdict{Fault: "killed within the first list"}})
	s.start()
	for _, name := range []string{"a", "b", "c"} {
		s.succeeds(name)
	}
	endFaults()
	s.checkRecovery()
}

func killedAtRest(s *testEnv) {
	s.start()
	s.create("a", sleep15s)
	s.awaitRunning("a")
	for range 3 {
		s.kill()
		s.sleep(2 * time.Second)
	}
	s.succeeds("a")
	s.checkRecovery()
}
