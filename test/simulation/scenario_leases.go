package simulation

import (
	"time"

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
	w.Agenda.After(soon+5*time.Second, func() {
		var first *process
		w.record(func(f *Facts) { first = w.alive[f.writer] })
		renewal := func(byFirst bool) func(apiserver.Request) bool {
			return func(r apiserver.Request) bool { return renewsLease(r) && (r.Actor == first.actor) == byFirst }
		}
		w.Agenda.After(5*time.Minute, w.stallHandlers(first, "pipelineruns"))
		w.rejects(0, 2*time.Minute, "Lease cannot be renewed", renewal(true), etcdTimeout())
		w.rejects(150*time.Second, 2*time.Minute, "Lease cannot be renewed", renewal(false), etcdTimeout())
	})
	w.submits(soon+6*time.Second, "blue", "q", pipelineRun(pipelineTask("a"))) // its event is the one that stalls
}

func leaseIsRegained(c checker) {
	c.onEnd(func() {
		if c.Counts["leases_regained"] == 0 {
			c.reportf("no process acquired the Lease a second time")
		}
	})
}
