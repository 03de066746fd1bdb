//go:build e2e

package e2efaults

import (
	"strconv"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/test/faultproxy"
	"millrace/test/simulation/apiserver"
)

// responses returns the scenarios in which the API server returns errors or responds slowly.
func responses() []scenario {
	storm := func(name string, e *apierrors.StatusError) scenario {
		return scenario{name: name, numbers: []int{6}, try: errorBurst(e)}
	}
	var all []scenario
	for _, a := range []struct {
		code   int
		reason metav1.StatusReason
		text   string
	}{
		{500, "InternalError", "Internal error occurred"},
		{502, "", "bad gateway"},
		{503, "ServiceUnavailable", "apiserver is shutting down"},
		{504, "Timeout", "request did not complete within the allotted timeout"},
	} {
		all = append(all, storm("storm-of-"+strconv.Itoa(a.code), faultproxy.StatusError(a.code, a.reason, a.text)))
	}
	return append(all,
		storm("storm-of-429", apierrors.NewTooManyRequests("the server is busy", 0)),
		storm("storm-of-429-with-retry-after", apierrors.NewTooManyRequests("the server is busy", 3)),
		storm("etcd-changes-its-leader", faultproxy.StatusError(500, "", "etcdserver: leader changed")),
		scenario{name: "latency-of-30-s-for-everything", numbers: []int{11}, try: latencyForAll, long: true},
		scenario{name: "latency-of-30-s-for-work", numbers: []int{11}, try: latencyForWork, long: true},
		scenario{name: "latency-of-10-s-for-patches", numbers: []int{11}, try: latencyOfPatches, long: true},
	)
}

// errorBurst simulates a 20 s outage: it drops the open watches and fails all non-Lease requests. Runs created before
// and during the outage must still succeed.
func errorBurst(e *apierrors.StatusError) func(*testEnv) {
	return func(s *testEnv) {
		s.start()
		s.create("before", sleep15s)
		s.awaitRunning("before")
		endFaults := s.plan(faultproxy.Fault{On: faultproxy.Selector{Filter: butLeases}, Verdict: apiserver.Verdict{Fault: "storm", Reject: e}})
		from := time.Now()
		s.proxy.Reset()
		s.create("amidst", quick)
		s.sleep(20 * time.Second)
		s.checkRequestRate(from)
		endFaults()
		s.succeeds("before")
		s.succeeds("amidst")
		s.checkRecovery()
	}
}

func butLeases(r apiserver.Request) bool { return r.Resource != "leases" }

// latencyForAll delays every request by 30 s, so the controller loses its Lease and restarts. It must recover once
// the delay ends.
func latencyForAll(s *testEnv) {
	s.allowedExits = 4
	s.start()
	s.create("a", sleep15s)
	s.awaitRunning("a")
	endFaults := s.plan(faultproxy.Fault{Verdict: apiserver.Verdict{Fault: "latency of 30 s", RequestDelay: 30 * time.Second}})
	s.create("b", quick)
	s.sleep(45 * time.Second)
	endFaults()
	s.succeeds("a")
	s.succeeds("b")
	s.checkRecovery()
}

// latencyForWork delays all requests except those for Leases by 30 s. A run must succeed despite the delay.
func latencyForWork(s *testEnv) {
	s.start()
	endFaults := s.plan(faultproxy.Fault{On: faultproxy.Selector{Filter: butLeases},
		Verdict: apiserver.Verdict{Fault: "latency of 30 s", RequestDelay: 30 * time.Second}})
	s.create("a", quick)
	s.succeeds("a")
	endFaults()
	s.checkRecovery()
}

func latencyOfPatches(s *testEnv) {
	s.start()
	endFaults := s.plan(faultproxy.Fault{On: faultproxy.Selector{Verb: "patch"},
		Verdict: apiserver.Verdict{Fault: "latency of 10 s", ResponseDelay: 10 * time.Second}})
	s.create("a", quick)
	s.create("b", slow(3))
	s.succeeds("a")
	s.succeeds("b")
	endFaults()
	s.checkRecovery()
}
