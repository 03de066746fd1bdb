package simulation

import (
	"fmt"
	"maps"
	"strconv"
	"time"

	"millrace/crds"
	"millrace/test/simulation/apiserver"
)

// queueing is the time allowed for a run to wait in the queue of a concurrency group.
const queueing = 8 * time.Minute

func featureUsers(w *World) {
	queueUsers(w)
	mixedQueueUsers(w)
	rerunUsers(w)
	cleanupUsers(w)
}

// featureWorkloads returns short workloads for concurrency groups, reruns and the cleanup of PVCs.
func featureWorkloads() []Workload {
	return []Workload{
		{Name: "concurrency group", Users: func(w *World) {
			for i := range 3 {
				w.joins(soon+time.Duration(i)*time.Second, "blue", fmt.Sprint("q", i), i == 1, group(1, crds.ConcurrencyQueue))
			}
		}},
		{Name: "concurrency group: cancel in progress", Users: func(w *World) {
			old := pipelineRun(pipelineTask("a", "sleep=30m")).withFinally(pipelineTask("clean")).annotated(group(1, crds.ConcurrencyCancel))
			w.submits(soon, "blue", "old", old.expecting(Expect{Reason: "Cancelled", Runs: once("a", "clean")}))
			w.joins(100*time.Second, "blue", "new", false, group(1, crds.ConcurrencyCancel))
		}},
		{Name: "rerun", Users: func(w *World) { w.reruns(soon, "blue", "p", nil) }},
		{Name: "reuse key", Users: func(w *World) { w.retests(soon, time.Second, "blue", "p") }},
		{Name: "shared pins", Users: sharesDefinitions},
		{Name: "PVC cleanup", Users: onePipelineRun(cleansUp())},
	}
}

// queueWorkloads combine concurrency groups with slow resolution and with matrices.
func queueWorkloads() []Workload {
	behind := func(old slowRun) func(*World) {
		return func(w *World) {
			w.joinsAfterResolving(soon, "blue", "old", old)
			w.joins(soon+2*time.Second, "blue", "new", false, group(1, crds.ConcurrencyQueue))
		}
	}
	return []Workload{
		{Name: "concurrency group: slow resolver", Users: behind(slowRun{policy: crds.ConcurrencyQueue, inherits: true, delay: 12 * time.Second})},
		{Name: "concurrency group: slow resolver in another group", Users: behind(slowRun{policy: crds.ConcurrencyCancel, delay: 30 * time.Second})},
		{Name: "concurrency group: tasks of one run", Users: func(w *World) { w.creates(soon, "blue", "p", matrixInGroup) }},
	}
}

// QueuedAcrossRestart names the scenario in which a restarted controller knows a queued run only from a list. It has a watch event
// for an older run, which is still resolving when the group's slot becomes free.
const QueuedAcrossRestart = "concurrency group: queued across a restart"

func queuedAcrossRestart(w *World) {
	member := func(work time.Duration) manifest {
		return lasting(work).annotated(group(1, crds.ConcurrencyQueue)).expecting(Expect{Reason: succeeded, Work: 2 * time.Minute})
	}
	w.submits(soon, "blue", "holder", member(40*time.Second))
	w.joinsAfterResolving(soon+2*time.Second, "blue", "old", slowRun{policy: crds.ConcurrencyQueue, inherits: true, delay: 55 * time.Second})
	w.submits(soon+4*time.Second, "blue", "new", member(time.Second))
	w.restarts(soon + 10*time.Second)
	w.Agenda.After(soon+30*time.Second, func() {
		w.run("taskruns", "blue", "old").patch(`{"metadata":{"annotations":{"example.com/note":"x"}}}`)
	})
}

// group returns the annotations of the concurrency group with this limit and policy.
func group(limit int, policy string) map[string]string {
	return map[string]string{
		crds.AnnotationConcurrencyGroup: fmt.Sprint(policy, "-", limit), crds.AnnotationConcurrencyLimit: strconv.Itoa(limit),
		crds.AnnotationConcurrencyPolicy: policy,
	}
}

// randomPolicy picks a concurrency policy from the seed: queue or cancel. Every call in one simulation returns the same policy.
func (w *World) randomPolicy() string {
	return []string{crds.ConcurrencyQueue, crds.ConcurrencyCancel}[w.Plan.Seed.Below(2, "policy")]
}

// queueUsers creates bursts of runs in a few concurrency groups, and cancels or deletes some of the runs.
func queueUsers(w *World) {
	namespaces := []string{"queues", "queues-2"}
	groups := []map[string]string{group(1, crds.ConcurrencyQueue), group(2, crds.ConcurrencyQueue), group(1, crds.ConcurrencyCancel)}
	for i := range 28 {
		burst, d := i/4, w.dice(fmt.Sprint("q-", i))
		pipeline := d.happens(0.4, "pipeline")
		at := w.dice(strconv.Itoa(burst)).delay(0, faultPeriod-2*time.Minute, "burst") + d.delay(0, 6*time.Second, "created")
		run := w.joins(at, namespaces[burst%2], d.name, pipeline, groups[burst%3])
		at += d.delay(0, 20*time.Second, "soon")
		switch then := d.below(10, "then"); {
		case then == 0 && pipeline:
			run.stops(at, cancelRunFinally)
		case then == 0:
			run.cancels(at)
		case then == 1:
			run.deletes(at)
		}
	}
}

// joins creates a run in a concurrency group. If the run is a PipelineRun, its first task gets the group's annotations too.
func (w *World) joins(at time.Duration, ns, name string, pipeline bool, annotations map[string]string) userRun {
	kinds := []template{oneStep, succeedsOnThirdAttempt}
	if w.Plan.Workload == Features { // the other workloads need predictable pod counts, so they get no short timeout
		kinds = append(kinds, tooSlow)
	}
	m := w.drawn(ns, name, pick(w.dice(name), "kind", kinds...))
	if pipeline {
		ofTask := maps.Clone(annotations)
		delete(ofTask, crds.AnnotationPrestart) // this annotation is not allowed on a pipeline task
		m = w.drawn(ns, name, failsWithFinally).annotatingFirstTask(ofTask)
	}
	if w.Plan.Workload == Features || w.Plan.Workload == Prestart {
		m.expect.Work += queueing
		if annotations[crds.AnnotationConcurrencyPolicy] == crds.ConcurrencyCancel {
			m.expect.Reason = ""
		}
	}
	return w.submits(at, ns, name, m.annotated(annotations))
}

func (m manifest) annotatingFirstTask(annotations map[string]string) manifest {
	m.spec().Tasks[0].TaskSpec.Metadata.Annotations = annotations
	return m
}

// mixedQueueUsers creates bursts of unusual runs in concurrency groups: runs whose remote resolution is slow or fails, runs with finalizers, runs
// with nested pipelines, and copies of queued runs.
func mixedQueueUsers(w *World) {
	const ns = "mixed-queues"
	for i := range 15 {
		burst, d := w.dice(strconv.Itoa(i/5)), w.dice(fmt.Sprint("m-", i))
		policy, pipeline := []string{crds.ConcurrencyQueue, crds.ConcurrencyCancel}[i/5%2], burst.happens(0.6, "pipelines")
		at := burst.delay(0, faultPeriod-4*time.Minute, "mixed burst") + d.delay(0, 12*time.Second, "created")
		switch kind := d.below(8, "kind"); {
		case kind < 4:
			w.joinsAfterResolving(at, ns, d.name, slowRun{
				pipeline: pipeline, policy: policy, inherits: kind%2 == 0, fails: d.happens(0.2, "fails"), delay: d.delay(0, 40*time.Second, "delay"),
			})
		case kind == 4:
			w.joinsWithFinalizer(at, ns, d.name, group(1, policy))
		case kind == 5: // a nested pipeline has a retried task in the same group
			inner := w.drawn(ns, d.name, secondTry).annotatingFirstTask(group(1, policy))
			w.submits(at, ns, d.name, pipelineRun(nestedTask("within", inner)).annotated(group(1, policy)).expecting(Expect{Work: queueing}))
		default:
			w.joins(at, ns, d.name, pipeline, group(1, policy)).copiesWhenQueued()
		}
	}
	w.creates(w.Plan.Seed.Between(0, faultPeriod-time.Minute, "matrix in a group"), ns, "matrix", matrixInGroup)
	w.allowNestedPipelines()
}

// matrixInGroup returns a PipelineRun with a matrix task. All TaskRuns of that task are in one concurrency group, whose policy is cancel-in-progress.
func matrixInGroup(draw draw) manifest {
	m := smallMatrix(draw)
	m.expect.Work = 2*m.expect.Work + time.Minute
	return m.annotatingFirstTask(map[string]string{crds.AnnotationConcurrencyGroup: "combinations", crds.AnnotationConcurrencyPolicy: crds.ConcurrencyCancel})
}

// A slowRun is a run whose Task or Pipeline comes from a slow remote resolver. It is in a concurrency group with a limit of 1.
type slowRun struct {
	pipeline bool
	policy   string
	inherits bool // the concurrency group annotation is on the resolved Task or Pipeline, not on the run
	fails    bool
	delay    time.Duration
}

func (w *World) joinsAfterResolving(at time.Duration, ns, name string, r slowRun) {
	ref, task := crds.ResolverRef{Resolver: "slow", Params: params("run", fmt.Sprintln(r.pipeline, r.policy, r.fails, r.delay))}, pipelineTask("a", "sleep=2s")
	m, remote := manifest{task: &crds.TaskRunSpec{TaskRef: &crds.TaskRef{ResolverRef: ref}}}, task.alone()
	if r.pipeline {
		m, remote = remotePipeline(ref), pipelineRun(task)
	}
	if !r.inherits {
		m.annotations = group(1, r.policy)
	}
	w.submits(at, ns, name, m.expecting(Expect{Work: queueing}))
	w.resolves(ref, func(*crds.ResolutionRequest) (time.Duration, string) {
		if r.fails {
			return r.delay, resolutionFailed
		}
		return r.delay, resolvedAs(definitionOf(remote, "", "fetched", group(1, r.policy)))
	})
}

// joinsWithFinalizer creates a PipelineRun in a concurrency group and soon deletes it. A finalizer keeps it for three minutes.
func (w *World) joinsWithFinalizer(at time.Duration, ns, name string, annotations map[string]string) {
	m, run := pipelineRun(pipelineTask("a", "sleep=8s")).annotated(annotations).expecting(Expect{Work: queueing}), w.run("pipelineruns", ns, name)
	m.finalizers = []string{"example.com/archive"}
	w.submits(at, ns, name, m, func() {
		w.Agenda.After(w.dice(name).delay(0, 15*time.Second, "deleted"), run.delete)
		w.Agenda.After(3*time.Minute, run.dropFinalizers)
	})
}

// copiesWhenQueued copies a run once it is queued. The copy keeps the labels and annotations that the controller added to the original.
func (r userRun) copiesWhenQueued() {
	r.afterUpdate(func(e apiserver.Exchange) bool { return memberOf(e.After).waiting }, 2*time.Second, func(e apiserver.Exchange) {
		m := manifest{labels: e.After.GetLabels(), annotations: e.After.GetAnnotations()}
		if r.resource == "taskruns" {
			m.task = &apiserver.As[crds.TaskRun](e.After).Spec
		} else {
			m.pipeline = &apiserver.As[crds.PipelineRun](e.After).Spec
		}
		r.w.create(r.key.Namespace, r.key.Name+"-copy", m)
	})
}
