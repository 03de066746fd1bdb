package simulation

import (
	"fmt"
	"maps"
	"time"

	"millrace/crds"
	"millrace/test/simulation/apiserver"
	"millrace/test/simulation/kubelet"
)

// controlledWork is the time allowed for one run of the Controls workload, including its wait in the queue of a concurrency group.
const controlledWork = 6 * time.Minute

// controlWorkloads returns short workloads for fail-fast, parallelism and retries.
func controlWorkloads() []Workload {
	failingFast := func(tasks ...taskBuilder) manifest {
		return pipelineRun(pipelineTask("t-endless", "sleep=30m")).withTasks(tasks...).
			withFinally(pipelineTask(reportTask).withParam("$(tasks.status)")).with(crds.AnnotationFailFast, "true")
	}
	policy := RetryPolicy{On: []string{"75"}, Backoff: 10 * time.Second}
	return []Workload{
		{Name: "controls: timeout in a partition", PodFaults: podFault("p-"+retriedTask+"-pod", kubelet.NodePartitioned, 4*time.Second), Users: onePipelineRun(
			pipelineRun(pipelineTask(retriedTask, "hang", countsAttempts, "until=1").withRetries(1).withTimeout(75 * time.Second)).
				expecting(Expect{Reason: succeeded, Work: 2 * time.Minute, Runs: once(retriedTask)}))},
		{Name: "controls: fail fast", Users: onePipelineRun(
			failingFast(pipelineTask(firstTask), pipelineTask(failingTask, "sleep=2s", "exit=3").after(firstTask)).
				expecting(Expect{Reason: "Failed", Runs: once("t-endless", firstTask, failingTask, reportTask), Controls: &ExpectedControls{FailFast: true}}))},
		{Name: "controls: fail fast for a missing result", Users: onePipelineRun(
			failingFast(pipelineTask(firstTask, "sleep=2s"), pipelineTask("t-invalid").withParam("$(tasks."+firstTask+".results.r)")).
				expecting(Expect{
					Reason: string(crds.PipelineRunReasonFailedValidation), Runs: once("t-endless", firstTask, reportTask),
					Controls: &ExpectedControls{FailFast: true, Invalid: "t-invalid"},
				}))},
		{Name: "controls: parallelism", Users: onePipelineRun(
			pipelineRun(matrixOf("sleep=1s", "sleep=2s", "sleep=3s"), pipelineTask("t-second", "sleep=2s"), pipelineTask("t-third")).
				with(crds.AnnotationMaxParallel, "2").with(crds.AnnotationMatrixMaxParallel, "1").
				expecting(Expect{
					Reason: succeeded, Runs: map[string]int{matrixTask: 3, "t-second": 1, "t-third": 1},
					Controls: &ExpectedControls{MaxParallel: 2, MatrixMaxParallel: 1},
				}))},
		{Name: "controls: retry policy", Users: onePipelineRun(
			pipelineRun(pipelineTask(retriedTask, "exit=75", countsAttempts, "until=2").withRetries(2)).annotated(policy.annotations()).
				expecting(Expect{Reason: succeeded, Work: time.Minute, Runs: once(retriedTask), Controls: &ExpectedControls{Retry: policy}}))},
	}
}

// controlUsers creates two bursts of runs while faults are being injected. It creates more runs after the controller has recovered, because only then
// can the invariants check how quickly the controller reacts.
func controlUsers(w *World) {
	seed, ns := w.Plan.Seed, "controlled"
	if seed.Happens(0.3, "cleanup") {
		ns = expiring
		w.setCleanupPolicy()
	}
	w.namespace(ns)
	w.allowNestedPipelines()
	w.startUnsteadyResolver()
	w.startCustomTasks()
	bursts := []time.Duration{
		seed.Between(soon, controlsDuration/2, "burst", "0"),
		seed.Between(controlsDuration/2, controlsDuration-time.Minute, "burst", "1"),
		controlsDuration + recoveryTime + soon,
	}
	for i := range 2 * len(bursts) {
		d := w.dice(fmt.Sprint("c", i))
		w.createsControlled(bursts[i/2]+d.delay(0, 10*time.Second, "created"), ns, d)
	}
	for i, name := range []string{"evicted", "retried"} { // the workload always evicts the first pod of "evicted"
		w.createsRetried(bursts[(i+seed.Below(3, "retried"))%3], ns, w.dice(name))
	}
	w.createsUnderQuota(bursts[seed.Below(2, "quota")], "quota-0")
	w.createsUnderQuota(bursts[2], "quota-1")
	const afterChild, afterFailure = "killed after a child's creation", "killed after a failure"
	w.crashesAfter(afterChild, anyRunCreated, bursts[0], seed.Between(0, 30*time.Millisecond, afterChild), 0)
	w.crashesAfter(afterFailure, recordsFailure, bursts[1], seed.Between(0, 30*time.Millisecond, afterFailure), time.Minute)
}

// recordsFailure reports whether the API call records a failed attempt of a TaskRun.
func recordsFailure(e apiserver.Exchange) bool {
	if e.Resource != "taskruns" || !runUpdated(e) {
		return false
	}
	_, retried := retriedAttempt(apiserver.As[crds.TaskRun](e.Before), apiserver.As[crds.TaskRun](e.After))
	return retried || stateOf(e.After).failed
}

// createsControlled creates a random PipelineRun. At random, it then reruns, cancels or deletes the run, or cancels or deletes one of its TaskRuns.
func (w *World) createsControlled(at time.Duration, ns string, d dice) {
	const gracefulStop, deletesChild, cancelsChild = 2, 4, 5
	then := d.below(16, "then")
	p := drawControlled(d, then != gracefulStop && then != cancelsChild) // these actions can prevent fail-fast, so the pipeline must have no endless task
	m := w.publishes(ns, p)
	if d.happens(0.3, "prestart") {
		m = m.annotated(prestarting())
	}
	if d.happens(0.3, "group") {
		m = m.annotated(group(1, w.randomPolicy()))
		if w.randomPolicy() == crds.ConcurrencyCancel {
			m.expect.Reason = ""
		}
	}
	run := w.submits(at, ns, d.name, m)
	if m.expect.Partial && d.happens(0.3, "rerun") {
		run.rerunsAs(m)
	}
	switch at += d.delay(time.Second, 25*time.Second, "soon"); then {
	case deletesChild:
		w.run("taskruns", ns, d.name+"-"+matrixTask+"-1").deletes(at)
	case cancelsChild:
		w.run("taskruns", ns, d.name+"-"+retriedTask).cancels(at)
	default:
		run.interrupts(at, then)
	}
}

// publishes randomly chooses where a run's pipeline is defined: inline, in a Pipeline object or behind a remote resolver.
// If the pipeline is not inline, the Pipeline gets the fail-fast, parallelism and retry annotations. Sometimes the run
// sets them too, with different values, to test that the run's values win.
func (w *World) publishes(ns string, p *controlledPipeline) manifest {
	m, source, ofPipeline := p.manifest, p.below(4, "source"), p.controls
	if source > 1 {
		return m.annotated(p.controls)
	}
	if p.happens(0.4, "overrides") {
		m, ofPipeline = m.annotated(p.controls), otherValues(p.controls)
	}
	definition := definitionOf(m, ns, p.name, ofPipeline)
	m.pipeline.PipelineSpec = nil
	if source == 0 {
		m.pipeline.PipelineRef = &crds.PipelineRef{Name: p.name}
		_, _ = w.user.Create("pipelines", definition)
		return m
	}
	ref := crds.ResolverRef{Resolver: "catalog", Params: params("name", p.name)}
	m.pipeline.PipelineRef = &crds.PipelineRef{ResolverRef: ref}
	w.resolves(ref, func(request *crds.ResolutionRequest) (time.Duration, string) {
		return w.dice(request.Name).delay(0, 5*time.Second, "resolves"), resolvedAs(definition)
	})
	return m
}

// otherValues returns a copy of the annotations with different values.
func otherValues(controls map[string]string) map[string]string {
	other := map[string]string{
		crds.AnnotationFailFast:    fmt.Sprint(controls[crds.AnnotationFailFast] != "true"),
		crds.AnnotationMaxParallel: "9", crds.AnnotationMatrixMaxParallel: "9",
		crds.AnnotationRetryOn: "99", crds.AnnotationRetryBackoff: "1s",
	}
	maps.DeleteFunc(other, func(key, _ string) bool { return controls[key] == "" })
	return other
}

// rerunsAs waits for the PipelineRun r to complete, and soon afterwards creates m as a rerun of r. The rerun may have any outcome.
func (r userRun) rerunsAs(m manifest) {
	m.expect.Reason = ""
	r.afterCompletion(r.w.dice(r.key.Name).delay(0, 5*time.Second, "after"), func(apiserver.Exchange) {
		r.w.create(r.key.Namespace, r.key.Name+"-again", m.rerunOf(r.key.Name))
	})
}

// createsRetried creates a TaskRun with a retry policy. At random, the run joins a concurrency group or is cancelled.
func (w *World) createsRetried(at time.Duration, ns string, d dice) {
	policy := drawRetryPolicy(d)
	words, _ := flakyWords(d, policy, 5*time.Second)
	m := taskRun(stepOf("only", words...)).annotated(policy.annotations()).expecting(Expect{Work: controlledWork, Controls: &ExpectedControls{Retry: policy}})
	m.task.Retries = flakyRetries
	if d.happens(0.3, "group") {
		m = m.with(crds.AnnotationConcurrencyGroup, "retried").with(crds.AnnotationConcurrencyLimit, "1")
	}
	if run := w.submits(at, ns, d.name, m); d.happens(0.25, "cancelled") {
		run.cancels(at + d.delay(8*time.Second, 20*time.Second, "soon"))
	}
}
