package simulation

import (
	"time"

	"millrace/crds"
	"millrace/internal/formats/pac"
	"millrace/test/simulation/apiserver"
)

// retestUsers retests failed runs with a reuse key. In one namespace, cleanup deletes the failed run at about that time.
func retestUsers(w *World) {
	w.setCleanupPolicy()
	for _, name := range []string{"a", "b"} {
		d, ns := w.dice(name), map[string]string{"a": "blue", "b": expiring}[name]
		w.retests(d.delay(0, retestsDuration/2, "first"), d.delay(0, 3*cleanupTTL, "retest"), ns, name)
	}
}

const retestsDuration = 8 * time.Minute

// retests creates a PipelineRun whose last task fails. Some time after it has completed, a fork tests the same commit, a new
// commit arrives, and two retests start at once. A third retest follows the first.
func (w *World) retests(at, after time.Duration, ns, name string) {
	m := pipelineRun(pipelineTask("top", "result=r=t"), pipelineTask("last", "sleep=2s", "exit=3").after("top")).
		withFinally(pipelineTask("clean", "result=r=$(params.p)").withParam("$(tasks.top.results.r)")).
		withResult("told", "$(finally.clean.results.r)").withSharedVolume().reusing(hashOf(name), "top").with(pac.SourceURL, "team").
		expecting(Expect{Reason: "Failed", Work: 2 * time.Minute, Runs: once("top", "last", "clean"), Results: "told=t"})
	retest, third := m, m
	retest.expect.Partial = true // either retest may be the one that reuses
	if third.expect.Runs = once("last", "clean"); w.Plan.Chaos > 0 || ns == expiring {
		third = retest
	}
	w.submits(at, ns, name, m).afterCompletion(after, func(apiserver.Exchange) {
		w.create(ns, name+"-fork", m.with(pac.SourceURL, "fork"))
		w.create(ns, name+"-pushed", m.with(crds.AnnotationReuseKey, hashOf(name+"-pushed")))
		w.create(ns, name+"-1", retest).afterCompletion(3*time.Second, func(apiserver.Exchange) { w.create(ns, name+"-3", third) })
		w.create(ns, name+"-2", retest)
	})
}
