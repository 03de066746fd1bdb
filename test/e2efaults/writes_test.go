//go:build e2e

package e2efaults

import (
	"time"

	"millrace/crds"
	"millrace/test/faultproxy"
	"millrace/test/simulation/apiserver"
)

// writes returns the scenarios in which a write request or its response is lost, or the write conflicts.
func writes() []scenario {
	lost := apiserver.Verdict{Fault: "connection breaks after the server acted", Lose: apiserver.BeforeResponse}
	never := apiserver.Verdict{Fault: "connection breaks before the server acts", Lose: apiserver.BeforeActing}
	hangs := apiserver.Verdict{Fault: "no answer, though all was done", Lose: apiserver.BeforeResponse, Hang: true}
	status := faultproxy.Selector{Verb: "patch", Resource: "taskruns/status"}
	return []scenario{
		{name: "answer-lost-create-pod", numbers: []int{7}, try: atWrite(faultproxy.Selector{Verb: "create", Resource: "pods"}, lost)},
		{name: "answer-lost-first-status", numbers: []int{7}, try: atWrite(status.Nth(1), lost)},
		{name: "answer-lost-second-status", numbers: []int{7}, try: atWrite(status.Nth(2), lost)},
		{name: "answer-lost-last-status", numbers: []int{7}, try: atWrite(status.Nth(3), lost)},
		{name: "answer-lost-metadata", numbers: []int{7}, try: atWrite(faultproxy.Selector{Verb: "patch", Resource: crds.ResourceTaskRuns}, lost)},
		{name: "answer-lost-delete-pod", numbers: []int{7}, try: deletingLost(lost)},
		{name: "answer-lost-lease", numbers: []int{7, 14}, try: atWrite(faultproxy.Selector{Verb: "update", Resource: "leases", To: 3}, lost)},
		{name: "no-answer-lease", numbers: []int{7, 14}, try: atWrite(faultproxy.Selector{Verb: "update", Resource: "leases"}, hangs)},
		{name: "request-lost-create-pod", numbers: []int{7}, try: atWrite(faultproxy.Selector{Verb: "create", Resource: "pods", To: 1}, never)},
		{name: "request-lost-ready-mark", numbers: []int{7}, try: atWrite(faultproxy.Selector{Verb: "patch", Resource: "pods"}, never)},
		{name: "request-lost-first-status", numbers: []int{7}, try: atWrite(status.Nth(1), never)},
		{name: "request-lost-last-status", numbers: []int{7}, try: atWrite(status.Nth(3), never)},
		{name: "request-lost-delete-pod", numbers: []int{7}, try: deletingLost(never)},
		{name: "no-answer-create-pod", numbers: []int{7}, try: atWrite(faultproxy.Selector{Verb: "create", Resource: "pods", To: 1}, hangs), long: true},
		{name: "no-answer-last-status", numbers: []int{7}, try: atWrite(status.Nth(3), hangs), long: true},
		{name: "conflicts-by-a-foreign-writer-each-50-ms", numbers: []int{8}, try: foreignWriter},
	}
}

// atWrite injects a fault into one of the writes for a TaskRun, which must still succeed.
func atWrite(on faultproxy.Selector, v apiserver.Verdict) func(*testEnv) {
	return func(s *testEnv) {
		s.start()
		s.createTask()
		if on.From == 0 && on.To == 0 {
			on = on.Nth(1)
		}
		endFaults := s.plan(faultproxy.Fault{On: on, Verdict: v})
		s.create("a", fromTask)
		s.succeeds("a")
		s.awaitFault(v.Fault)
		endFaults()
		s.checkRecovery()
	}
}

// deletingLost cancels a run and injects a fault into the request that deletes its pod. The pod must still be deleted.
func deletingLost(v apiserver.Verdict) func(*testEnv) {
	return func(s *testEnv) {
		s.start()
		endFaults := s.plan(faultproxy.Fault{On: faultproxy.Selector{Verb: "delete", Resource: "pods"}.Nth(1), Verdict: v})
		s.create("a", slow(600))
		s.awaitRunning("a")
		s.must(s.patch("a", `{"spec":{"status":"TaskRunCancelled"}}`))
		s.ends("a", "TaskRunCancelled")
		s.awaitFault(v.Fault)
		s.awaitPodDeleted("a-pod")
		endFaults()
		s.checkRecovery()
	}
}

// foreignWriter patches a run continuously, so that the controller's writes conflict. On a slow machine every write
// may conflict, so the test requires only that the run completes soon after the patching stops.
func foreignWriter(s *testEnv) {
	s.start()
	s.create("a", slow(3))
	stop, stopped := make(chan struct{}), make(chan struct{})
	go func() {
		defer close(stopped)
		s.annotate("a", stop)
	}()
	s.sleep(30 * time.Second)
	close(stop)
	<-stopped
	s.within(time.Minute, "the run to complete after the competing writer has stopped", func() bool {
		_, over := reason(s.mustGet("a"))
		return over
	})
	s.succeeds("a")
	patches := len(s.proxy.Matching(faultproxy.Selector{Verb: "patch", Resource: "taskruns/status", Name: "a"}))
	if patches > 60 {
		s.fatalf("the run took %d patches", patches)
	}
	s.checkRecovery()
}
