package simulation

import (
	"time"

	"millrace/crds"
	"millrace/test/simulation/apiserver"
)

// childComesLate kills the controller while it creates a TaskRun, and then cancels the PipelineRun. The server commits
// the create only after the next process has completed the PipelineRun.
func childComesLate(w *World) {
	const kind = "killed, and what it sent is done later"
	w.account("blue")
	makes := func(r apiserver.Request) bool {
		return isController(r.Actor) && r.Verb == "create" && r.Resource == "taskruns"
	}
	over := w.forbid(kind, makes, apiserver.Verdict{Kill: apiserver.BeforeActing, Late: 30 * time.Second})
	w.afterNext(func(e apiserver.Exchange) bool { return makes(e.Request) }, 0, func(apiserver.Exchange) {
		over()
		w.cancelsPipeline(0, "blue", "p", crds.PipelineRunSpecStatusCancelled)
	})
	w.createsPipeline(soon, "blue", "p", func(draw) (crds.PipelineRunSpec, Expect) {
		return executes(crds.PipelineSpec{Tasks: []crds.PipelineTask{pipelineTask("a", "sleep=30m")}}),
			Expect{Reason: string(crds.PipelineRunReasonCancelled), Runs: map[string]int{"a": 1}}
	})
}

// lateChildIsStopped checks that a TaskRun created after its PipelineRun completed is stopped within a minute.
func lateChildIsStopped(f *Facts, report report) Check {
	return Check{OnEnd: func() {
		late := 0
		for _, p := range f.PipelineRuns {
			for uid, c := range p.Children {
				run := f.Runs[uid]
				if !c.Late || run == nil {
					continue
				}
				late++
				if took := run.Completed.Sub(run.Created); run.Completed.IsZero() || took > time.Minute {
					report("%s was created %s after %s completed, and took %s to stop", c.Key, run.Created.Sub(p.Completed), p.Key, took)
				}
			}
		}
		if late == 0 {
			report("the scenario created no child after the PipelineRun completed")
		}
	}}
}
