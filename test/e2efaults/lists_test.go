//go:build e2e

package e2efaults

import (
	"bytes"
	"fmt"
	"slices"
	"time"

	"millrace/crds"
	"millrace/test/faultproxy"
	"millrace/test/simulation/apiserver"
)

// lists returns the scenarios in which a list fails, or a list item or watch event is malformed.
func lists() []scenario {
	return []scenario{
		{name: "streamed-lists-are-refused", numbers: []int{1}, try: noStreamedLists},
		{name: "410-on-a-list-continuation", numbers: []int{1}, try: expiredContinuation},
		{name: "watch-ends-before-its-initial-events-do", numbers: []int{2}, try: initialEventsCut},
		{name: "list-is-truncated", numbers: []int{12}, try: truncatedList},
		{name: "list-has-an-item-of-another-kind-of-thing", numbers: []int{12}, try: malformedItem},
		{name: "event-is-malformed", numbers: []int{12}, try: malformedEvent},
		{name: "event-has-null-maps-and-unknown-fields", numbers: []int{12}, try: oddEvent},
	}
}

func refusesStreamedLists(resource string) faultproxy.Fault {
	return faultproxy.Fault{
		On: faultproxy.Selector{Verb: "watch", Resource: resource, Filter: func(r apiserver.Request) bool { return r.Initial }},
		Verdict: apiserver.Verdict{Fault: "no streamed list",
			Reject: faultproxy.Invalid("sendInitialEvents: Forbidden: sendInitialEvents is forbidden for watch unless the WatchList feature gate is enabled")},
	}
}

func noStreamedLists(s *testEnv) {
	endFaults := s.plan(refusesStreamedLists(""))
	s.start()
	s.create("a", slow(2))
	s.succeeds("a")
	endFaults()
	s.checkRecovery()
}

// expiredContinuation fails the second page of a paginated list with 410. The controller must list again and miss no run.
func expiredContinuation(s *testEnv) {
	for _, name := range []string{"a", "b", "c"} {
		s.create(name, quick)
	}
	endFaults := s.plan(
		refusesStreamedLists(crds.ResourceTaskRuns),
		faultproxy.Fault{
			On: faultproxy.Selector{Verb: "list", Resource: crds.ResourceTaskRuns, Filter: func(r apiserver.Request) bool { return r.Continues }}.Nth(1),
			Verdict: apiserver.Verdict{Fault: "410 on a continuation",
				Reject: faultproxy.StatusError(410, "Expired", "The provided continue parameter is too old to display a consistent list result.")},
		},
		faultproxy.Fault{
			On:      faultproxy.Selector{Verb: "list", Resource: crds.ResourceTaskRuns, Filter: func(r apiserver.Request) bool { return !r.Continues }}.Nth(1),
			Verdict: apiserver.Verdict{Fault: "pages of one"}, Query: faultproxy.InPages(1),
		},
	)
	s.start()
	for _, name := range []string{"a", "b", "c"} {
		s.succeeds(name)
	}
	endFaults()
	s.checkRecovery()
}

func initialEventsCut(s *testEnv) {
	s.create("a", quick)
	var faults []faultproxy.Fault
	for _, resource := range watched {
		faults = append(faults, faultproxy.Fault{
			On:      faultproxy.Selector{Verb: "watch", Resource: resource, Filter: func(r apiserver.Request) bool { return r.Initial }}.Nth(1),
			Verdict: apiserver.Verdict{Fault: "watch ends before its initial events do", End: apiserver.Close},
		})
	}
	endFaults := s.plan(faults...)
	s.start()
	s.succeeds("a")
	endFaults()
	s.checkRecovery()
}

// truncatedList returns lists that have HTTP status 200 but end in the middle of an object.
func truncatedList(s *testEnv) {
	s.create("a", slow(2))
	endFaults := s.plan(
		refusesStreamedLists(crds.ResourceTaskRuns),
		faultproxy.Fault{
			On:      faultproxy.Selector{Verb: "list", Resource: crds.ResourceTaskRuns, To: 2},
			Verdict: apiserver.Verdict{Fault: "truncated list"}, Garble: faultproxy.Truncated,
		},
	)
	s.start()
	s.succeeds("a")
	endFaults()
	s.checkRecovery()
}

// malformedItem corrupts one of two TaskRuns in list responses. The intact TaskRun must complete anyway, and the
// corrupted TaskRun must complete once the responses are valid again.
func malformedItem(s *testEnv) {
	s.create("bad", slow(2))
	s.create("good", slow(2))
	// Match the namespace too, because the list spans all namespaces and another scenario may use the same run name.
	name := fmt.Sprintf(`"name":"bad","namespace":%q`, s.ns)
	spoil := func(b []byte) []byte { return corruptItem(b, name) }
	end := s.proxy.Plan(
		refusesStreamedLists(crds.ResourceTaskRuns),
		faultproxy.Fault{On: faultproxy.Selector{Verb: "list", Resource: crds.ResourceTaskRuns},
			Verdict: apiserver.Verdict{Fault: "malformed item"}, Garble: spoil},
	)
	s.start()
	s.succeeds("good")
	if why, over := reason(s.mustGet("bad")); over {
		s.fatalf("the undecodable run completed during the fault: %s", why)
	}
	for i, hits := range end() {
		if hits == 0 {
			s.fatalf("fault %d was never injected", i)
		}
	}
	s.succeeds("bad")
	s.checkRecovery()
}

// corruptItem finds the JSON object whose metadata contains the given text, and sets its labels to a number so that decoding fails.
func corruptItem(b []byte, text string) []byte {
	before, _, ok := bytes.Cut(b, []byte(text))
	const key = `"metadata":{`
	start := bytes.LastIndex(before, []byte(key))
	if !ok || start < 0 {
		return b
	}
	start += len(key)
	return slices.Concat(b[:start], []byte(`"labels":7,`), b[start:])
}

// malformedEvent corrupts a run's ADDED event, so the controller has to read the run from the API server.
func malformedEvent(s *testEnv) {
	s.start()
	endFaults := s.plan(faultproxy.Fault{
		On:     faultproxy.Selector{Verb: "watch", Resource: crds.ResourceTaskRuns, Namespace: s.ns, Name: "bad", Event: "ADDED"}.Nth(1),
		Event:  apiserver.EventVerdict{Fault: "malformed event"},
		Garble: func(b []byte) []byte { return corruptItem(b, `"name":"bad"`) },
	})
	s.create("bad", slow(2))
	s.create("good", slow(2))
	s.succeeds("good")
	s.succeeds("bad")
	endFaults()
	s.checkRecovery()
}

// oddEvent adds null maps and unknown fields to watch events, as a different API server version might.
func oddEvent(s *testEnv) {
	s.start()
	endFaults := s.plan(faultproxy.Fault{
		On:    faultproxy.Selector{Verb: "watch", Resource: crds.ResourceTaskRuns, Namespace: s.ns, Name: "a", Event: faultproxy.Any},
		Event: apiserver.EventVerdict{Fault: "null maps and unknown fields"},
		Garble: func(b []byte) []byte {
			return faultproxy.Replace(`"metadata":{`, `"fromTheFuture":{"a":[1,{"b":null}]},"metadata":{"labels":null,"annotations":null,"finalizers":null,`)(b)
		},
	})
	s.create("a", slow(2))
	s.sleep(time.Second)
	s.succeeds("a")
	endFaults()
	s.checkRecovery()
}
