package simulation

import (
	"strconv"
	"time"

	"millrace/crds"
	"millrace/test/simulation/apiserver"
)

// labelCopy marks a run that a user copied from a rerun.
const labelCopy = "example.com/copy"

func rerunUsers(w *World) {
	const ns = "reruns"
	for _, name := range []string{"a", "b", "c"} {
		w.reruns(w.dice(name).delay(0, faultPeriod-5*time.Minute, "rerun"), ns, name, nil)
	}
	w.submits(w.Plan.Seed.Between(0, faultPeriod-time.Minute, "cleanup"), ns, "tidy", cleansUp())
	w.allowNestedPipelines()
	w.startUnsteadyResolver()
	w.rerunsMixed(ns, "mixed-0", mixedPipeline(w.Plan.Seed.Happens(0.5, "unsteady")), false)
	w.rerunsMixed(ns, "mixed-1", mixedPipeline(false), true)
}

// cleansUp returns a PipelineRun with a PVC. The PVC is deleted when the run completes.
func cleansUp() manifest {
	return pipelineRun(pipelineTask("a"), pipelineTask("b").after("a")).withSharedVolume().with(crds.AnnotationAutoCleanupPVC, "true").
		expecting(Expect{Reason: succeeded, Runs: once("a", "b")})
}

func (m manifest) rerunOf(name string) manifest { return m.with(crds.AnnotationRerunOf, name) }

// reruns creates a PipelineRun in which one matrix combination fails, and reruns it. It deletes the original run as soon as the rerun has a status.
func (w *World) reruns(at time.Duration, ns, name string, annotations map[string]string) {
	m := pipelineRun(pipelineTask("top", "result=r=t"), pipelineTask("each", "sleep=2s", "exit=$(params.code)").after("top").withMatrix("code", "0", "3")).
		withFinally(pipelineTask("clean", "result=r=$(params.p)").withParam("$(tasks.top.results.r) $(tasks.each.reason)")).
		withResult("told", "$(finally.clean.results.r)").withSharedVolume().annotated(annotations).
		expecting(Expect{Reason: "Failed", Work: 2 * time.Minute, Runs: map[string]int{"top": 1, "each": 2, "clean": 1}, Results: "told=t " + failed})
	again := m.rerunOf(name)
	again.expect.Runs = once("each", "clean")
	if w.Plan.Chaos > 0 { // random faults can fail any task of the original run, so the rerun's outcome is unpredictable
		again.expect = Expect{Runs: m.expect.Runs}
	}
	hasStatus := func(e apiserver.Exchange) bool {
		status := apiserver.As[crds.PipelineRun](e.After).Status
		return len(status.Annotations)+len(status.Conditions) > 0
	}
	source := w.submits(at, ns, name, m)
	source.afterCompletion(7*time.Second, func(apiserver.Exchange) {
		w.create(ns, name+"-again", again).afterUpdate(hasStatus, time.Millisecond, func(apiserver.Exchange) { source.delete() })
	})
}

// mixedPipeline returns a pipeline for testing reruns. It has a matrix whose failure is ignored, a retried task and a remotely resolved task.
// It ends with two tasks that fail, one of which is a nested pipeline.
func mixedPipeline(resolverFails bool) manifest {
	remote := remoteTask("remote", unsteadyResolver)
	remote.TaskRef.Params = append(remote.TaskRef.Params, params("fails", strconv.FormatBool(resolverFails))...)
	return pipelineRun(
		pipelineTask("lint", "exit=$(params.code)").withMatrix("code", "0", "3").ignoringFailure(),
		pipelineTask("publish", "exit=5", countsAttempts, "until=1", "result=r=p").after("lint").withRetries(1),
		remote,
		nestedTask("within", pipelineRun(pipelineTask("one"), pipelineTask("two", "exit=3").after("one"))).after("publish"),
		pipelineTask("notify", "exit=3").withParam("$(tasks.publish.results.r)").after("remote"),
	).withFinally(pipelineTask("clean")).
		expecting(Expect{Work: 3 * time.Minute, Runs: map[string]int{"lint": 2, "publish": 1, "remote": 1, "within": 1, "notify": 1, "clean": 1}})
}

// rerunsMixed creates PipelineRun A, and then its rerun B. When B completes, it deletes A, reruns B, and copies B as the Tekton Dashboard would.
// If deletesChild is set, it deletes a succeeded TaskRun of A before creating B.
func (w *World) rerunsMixed(ns, name string, m manifest, deletesChild bool) {
	d, first, again := w.dice(name), m, name+"-again"
	if d.happens(0.5, "finalizer") {
		first.finalizers = []string{"example.com/archive"}
	}
	source := w.submits(d.delay(0, faultPeriod-6*time.Minute, "rerun"), ns, name, first)
	source.afterCompletion(d.delay(0, 5*time.Second, "after"), func(apiserver.Exchange) {
		if deletesChild {
			w.run("taskruns", ns, name+"-publish").delete()
		}
		w.create(ns, again, m.rerunOf(name))
	})
	w.run("pipelineruns", ns, again).afterCompletion(w.dice(again).delay(0, 5*time.Second, "after"), func(e apiserver.Exchange) {
		source.delete()
		w.Agenda.After(20*time.Second, source.dropFinalizers)
		w.create(ns, name+"-copy", manifest{pipeline: m.pipeline, labels: map[string]string{labelCopy: "true"}, annotations: e.After.GetAnnotations()})
		w.create(ns, name+"-third", m.rerunOf(again))
	})
}
