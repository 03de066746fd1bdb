//go:build e2e

package e2efaults

import (
	"sync/atomic"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/test/faultproxy"
	"millrace/test/simulation"
	"millrace/test/simulation/apiserver"
)

// watched lists the resources whose watch events trigger TaskRun reconciles.
var watched = []string{crds.ResourceTaskRuns, "pods"}

// watches returns the scenarios that disrupt watch streams or single watch events.
func watches() []scenario {
	var all []scenario
	for _, resource := range watched {
		add := func(name string, numbers []int, v apiserver.EventVerdict) {
			all = append(all, scenario{name: name + "-" + resource, numbers: numbers, try: inMidRun(resource, v)})
		}
		add("watch-closed", []int{2}, apiserver.EventVerdict{Fault: "watch closed", End: apiserver.Close})
		add("watch-torn-within-an-event", []int{2}, apiserver.EventVerdict{Fault: "watch torn within an event", End: apiserver.CloseMidEvent})
		add("watch-reset", []int{2}, apiserver.EventVerdict{Fault: "watch reset", End: apiserver.Reset})
		add("410-within-a-watch", []int{1}, apiserver.EventVerdict{Fault: "410 within a watch", End: apiserver.Expire})
		add("event-twice", []int{3}, apiserver.EventVerdict{Fault: "event twice", Twice: true})
		add("older-event-after-a-newer-one", []int{3}, apiserver.EventVerdict{Fault: "older version after a newer one", Older: true})
		all = append(all,
			scenario{name: "event-unseen-" + resource, numbers: []int{3}, try: unseen(simulation.MissedEvent{Event: second(resource)}, singleRun(slow(3)))},
			scenario{name: "watch-falls-silent-" + resource, numbers: []int{5}, try: fallsSilent(resource), long: true},
			scenario{name: "410-when-a-watch-opens-" + resource, numbers: []int{1}, try: expiredWhenOpened(resource)},
			scenario{name: "watch-at-50-bytes-a-second-" + resource, numbers: []int{11}, try: slowWatch(resource), long: true},
		)
	}
	return append(all,
		scenario{name: "watches-that-close-as-they-open", numbers: []int{2}, try: closeAtOnce},
		scenario{name: "no-bookmarks", numbers: []int{4}, try: noBookmarks, long: true},
	)
}

// inMidRun injects a fault into the first MODIFIED event of the resource.
func inMidRun(resource string, v apiserver.EventVerdict) func(*testEnv) {
	return func(s *testEnv) {
		s.start()
		endFaults := s.plan(faultproxy.Fault{On: s.changes(resource).Nth(1), Event: v})
		s.create("a", slow(3))
		s.create("b", fails)
		s.succeeds("a")
		s.ends("b", "StepFailed")
		endFaults()
		s.checkRecovery()
	}
}

func (s *testEnv) changes(resource string) faultproxy.Selector {
	return faultproxy.Selector{Verb: "watch", Resource: resource, Namespace: s.ns, Event: "MODIFIED"}
}

// unseen drops one watch event of a run or pod, so that the controller sees only the object's next version.
func unseen(u simulation.MissedEvent, of workload) func(*testEnv) {
	return func(s *testEnv) {
		s.start()
		u.Event.Key.Namespace = s.ns
		endFaults := s.plan(faultproxy.MissedEvent(u, 10*time.Second))
		of.begin(s)
		of.end(s)
		endFaults()
		s.checkRecovery()
	}
}

// second selects the second watch event of run "a" or its pod, which is the first update after creation.
func second(resource string) simulation.Change {
	name := map[string]string{crds.ResourceTaskRuns: "a", "pods": "a-pod"}[resource]
	return simulation.Change{Resource: resource, Key: types.NamespacedName{Name: name}, Nth: 2}
}

// fallsSilent stops a watch's events but keeps its connection alive. The controller must notice that the
// bookmarks, normally one per minute, are missing, and reopen the watch.
func fallsSilent(resource string) func(*testEnv) {
	const found = 90 * time.Second
	return func(s *testEnv) {
		s.start()
		endFaults := s.plan(faultproxy.Fault{On: s.changes(resource).Nth(1),
			Event: apiserver.EventVerdict{Fault: "watch falls silent", End: apiserver.StopSending}})
		s.create("a", slow(3))
		s.awaitFault("watch falls silent")
		s.awaitRequest(time.Now(), found+slack, faultproxy.Selector{Verb: "watch", Resource: resource})
		endFaults()
		s.succeeds("a")
		s.checkRecovery()
	}
}

func expiredWhenOpened(resource string) func(*testEnv) {
	return func(s *testEnv) {
		s.start()
		opens := faultproxy.Selector{Verb: "watch", Resource: resource, Filter: func(r apiserver.Request) bool { return !r.Initial }}
		endFaults := s.plan(
			faultproxy.Fault{On: s.changes(resource).Nth(1), Event: apiserver.EventVerdict{Fault: "watch closed", End: apiserver.Close}},
			faultproxy.Fault{On: opens.Nth(1), Verdict: apiserver.Verdict{Fault: "410 when a watch opens", Reject: faultproxy.Expired()}},
		)
		s.create("a", slow(3))
		s.succeeds("a")
		endFaults()
		s.checkRecovery()
	}
}

// slowWatch throttles a watch so much that delivering one event takes longer than the whole run.
func slowWatch(resource string) func(*testEnv) {
	return func(s *testEnv) {
		var slowly atomic.Bool
		endFaults := s.plan(faultproxy.Fault{
			On:      faultproxy.Selector{Verb: "watch", Resource: resource},
			Verdict: apiserver.Verdict{Fault: "50 B/s", BytesPerSecond: 50, Slow: slowly.Load},
		})
		s.start()
		slowly.Store(true)
		s.create("a", slow(3))
		s.sleep(45 * time.Second)
		slowly.Store(false)
		s.succeeds("a")
		endFaults()
		s.checkRecovery()
	}
}

func closeAtOnce(s *testEnv) {
	s.start()
	endFaults := s.plan(faultproxy.Fault{On: faultproxy.Selector{Verb: "watch", Filter: func(r apiserver.Request) bool { return r.Resource != "leases" }},
		Verdict: apiserver.Verdict{Fault: "watch closed at once", End: apiserver.Close}})
	s.proxy.Reset()
	from := time.Now()
	s.create("a", slow(3))
	s.sleep(20 * time.Second)
	s.checkRequestRate(from)
	endFaults()
	s.succeeds("a")
	s.checkRecovery()
}

// noBookmarks drops all bookmark events, so an idle watch looks stalled and the controller reopens it. The run
// must still succeed.
func noBookmarks(s *testEnv) {
	s.start()
	endFaults := s.plan(faultproxy.Fault{
		On:    faultproxy.Selector{Verb: "watch", Event: "BOOKMARK"},
		Event: apiserver.EventVerdict{Fault: "no bookmark"}, Drop: true,
	})
	s.create("a", slow(100))
	s.succeeds("a")
	endFaults()
	s.checkRecovery()
}
