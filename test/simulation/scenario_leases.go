package simulation

import (
	"slices"
	"time"

	"millrace/crds"
	"millrace/test/simulation/apiserver"
)

// onlyReplicaLosesLease lets one run time out, and another be created, between two terms of the same process.
func onlyReplicaLosesLease(w *World) {
	w.submits(soon, "blue", "a", taskRun(stepOf("only", "sleep=30m")).withTimeout(90*time.Second))
	w.rejects(soon+time.Second, 3*time.Minute, "Lease cannot be renewed", renewsLease, etcdTimeout())
	w.creates(soon+time.Minute, "blue", "b", twoSteps)
}

// leaderReturnsStale lets another replica complete a stopped PipelineRun. The first leader then returns, while its cache still
// shows the version of the run that it wrote itself. It must not start the run's second task.
func leaderReturnsStale(w *World) {
	w.submits(soon, "blue", "p", pipelineRun(pipelineTask("a", "sleep=2m"), pipelineTask("b").after("a")).
		expecting(Expect{Reason: "Cancelled", Runs: once("a")})).stops(soon+80*time.Second, stopRunFinally)
	switchLeaders(w, soon+5*time.Second)
	w.submits(soon+6*time.Second, "blue", "q", pipelineRun(pipelineTask("a"))) // its event is the one that stalls
}

// switchLeaders gives the Lease to another replica for about three minutes. The first leader's PipelineRun cache stalls at its next event.
func switchLeaders(w *World, at time.Duration) {
	w.Agenda.After(at, func() {
		var first *process
		w.record(func(f *Facts) { first = w.alive[f.writer] })
		renewal := func(byFirst bool) func(apiserver.Request) bool {
			return func(r apiserver.Request) bool { return renewsLease(r) && (r.Actor == first.actor) == byFirst }
		}
		w.Agenda.After(5*time.Minute, w.stallHandlers(first, "pipelineruns"))
		w.rejects(0, 2*time.Minute, "Lease cannot be renewed", renewal(true), etcdTimeout())
		w.rejects(150*time.Second, 2*time.Minute, "Lease cannot be renewed", renewal(false), etcdTimeout())
	})
}

// leaderReturnsToGroup lets another replica admit a PipelineRun to a concurrency group. The first leader, which had seen the group empty,
// then returns while its cache lacks that run. It must list the group again before it admits a TaskRun.
func leaderReturnsToGroup(w *World) {
	queue := group(1, crds.ConcurrencyQueue)
	w.submits(soon, "blue", "early", lasting(time.Second).annotated(queue))
	switchLeaders(w, soon+20*time.Second)
	w.submits(soon+21*time.Second, "green", "stalls", pipelineRun(pipelineTask("a"))) // in "blue", the group would wait for this run
	holder := pipelineRun(pipelineTask("a")).annotated(queue).expecting(Expect{Reason: succeeded, Runs: once("a"), Work: 5 * time.Minute})
	w.submits(soon+90*time.Second, "blue", "holder", holder)
	// The holder waits for a quota, because its child would show the first leader that the slot is taken.
	createsChild := func(r apiserver.Request) bool { return r.Verb == "create" && r.Key.Name == "holder-a" }
	w.rejects(soon+90*time.Second, 4*time.Minute, "quota", createsChild, quotaExceeded())
	w.submits(soon+250*time.Second, "blue", "late", lasting(time.Second).annotated(queue).expecting(Expect{Reason: succeeded, Work: 3 * time.Minute}))
}

// termWithoutWorkers lets the leader lose its Lease before its first list of pods arrives. One run is created and deleted during the term, and
// another after it.
func termWithoutWorkers(w *World) {
	listsPods := func(r apiserver.Request) bool {
		return isController(r.Actor) && r.Resource == "pods" && (r.Verb == "list" || r.Verb == "watch")
	}
	w.Agenda.After(27*time.Minute, w.forbid("pods cannot be listed", listsPods, apiserver.Verdict{Reject: etcdTimeout()}))
	w.rejects(2*time.Minute, 25*time.Minute, "Lease cannot be renewed", renewsLease, etcdTimeout())
	w.creates(soon, "blue", "during", twoSteps).deletes(soon + time.Minute)
	w.creates(6*time.Minute, "blue", "after", twoSteps).deletes(7 * time.Minute)
	w.sample(27 * time.Minute)
}

// formerLeaderKeepsOneKey checks that termWithoutWorkers reaches the case that invariant I10 allows.
func formerLeaderKeepsOneKey(c checker) {
	c.onEnd(func() {
		if !slices.ContainsFunc(c.samples, func(s sample) bool {
			return s.at.Sub(c.start) > 25*time.Minute && s.leading() == 0 && s.awaitsFirstList() && s.depth("taskrun") == 1
		}) {
			c.reportf("no late sample shows a former leader with one queued key and no workers")
		}
	})
}

func leaseIsRegained(c checker) {
	c.onEnd(func() {
		if c.Counts["leases_regained"] == 0 {
			c.reportf("no process acquired the Lease a second time")
		}
	})
}
