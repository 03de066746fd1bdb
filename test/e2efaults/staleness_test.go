//go:build e2e

package e2efaults

import (
	"encoding/json"
	"fmt"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/test/faultproxy"
	"millrace/test/simulation"
	"millrace/test/simulation/apiserver"
)

// staleness returns the scenarios in which a restarted controller lists a resource at an old resourceVersion, and
// so does not see the last writes of the previous process.
func staleness() []scenario {
	var all []scenario
	for _, resource := range watched {
		for _, p := range []simulation.StaleRestart{{Seen: 1, Lost: 3}, {Seen: 2, Lost: 5}, {Seen: 3, Lost: writesOfARun}} {
			p.Resource = resource
			all = append(all, scenario{
				name: fmt.Sprintf("stale-%s-of-write-%d-after-write-%d", resource, p.Seen, p.Lost), numbers: []int{9, 13},
				try: stale(p, singleRunOfTask()), long: true,
			})
		}
	}
	return append(all, scenario{name: "deleted-and-made-again-under-its-name-unseen", numbers: []int{3, 18}, try: recreatedUnseen})
}

func stale(p simulation.StaleRestart, of workload) func(*testEnv) {
	return func(s *testEnv) {
		s.start()
		var seen string // the stale resourceVersion at which the restarted controller will list
		watching := make(chan struct{})
		go func() {
			defer close(watching)
			if s.proxy.Await(s.ctx, func(all []faultproxy.Exchange) bool { return written(all) >= p.Seen }) == nil {
				seen = s.versionOf(p.Resource)
			}
		}()
		s.hold() // delay the restart until the stale list is set up
		endFaults := s.plan(faultproxy.Crash(simulation.Crash{Write: p.Lost, When: apiserver.AfterResponse}))
		first := s.current()
		of.begin(s)
		<-watching
		s.awaitExit(s.replica, first)
		thaw := s.plan(faultproxy.AsOf(p.Resource, seen)...)
		s.resume()
		s.sleep(20 * time.Second)
		thaw()
		s.proxy.Reset()
		of.end(s)
		endFaults()
		s.checkRecovery()
	}
}

func written(all []faultproxy.Exchange) (n int) {
	for _, x := range all {
		if faultproxy.IsWorkloadWrite(x.Request) && x.Committed() && !x.Ended.IsZero() {
			n++
		}
	}
	return n
}

// versionOf returns the current list resourceVersion of a resource.
func (s *testEnv) versionOf(resource string) string {
	var list metav1.PartialObjectMetadataList
	raw, err := s.cluster.tekton.Get().AbsPath(s.path(resource)).Param("limit", "1").Do(s.ctx).Raw()
	if err != nil || json.Unmarshal(raw, &list) != nil {
		return ""
	}
	return list.ResourceVersion
}

// recreatedUnseen deletes a completed run and recreates it with the same name while the watches are down. The
// controller must treat it as a new run.
func recreatedUnseen(s *testEnv) {
	s.start()
	s.create("a", quick)
	s.succeeds("a")
	old := s.mustGet("a").UID
	endFaults := s.plan(faultproxy.Fault{On: faultproxy.Selector{Verb: "watch", Filter: butLeases},
		Verdict: apiserver.Verdict{Fault: "no watch", Reject: faultproxy.StatusError(503, metav1.StatusReasonServiceUnavailable, "not now")}})
	s.proxy.Reset()
	s.deleteRun("a")
	s.awaitPodDeleted("a-pod")
	s.create("a", fails)
	s.podCounts["a"] = 2
	s.sleep(2 * time.Second)
	endFaults()
	s.ends("a", "StepFailed")
	if now := s.mustGet("a").UID; now == old {
		s.fatalf("run a is still the old one")
	}
	s.checkRecovery()
}
