package simulation

import (
	"fmt"
	"maps"
	"strconv"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
)

// Features names the randomized workload that exercises opt-in features, such as concurrency groups, reruns and cleanup.
const Features = "features"

func featureUsers(w *World) {
	queueUsers(w)
	mixedQueueUsers(w)
	rerunUsers(w)
	cleanupUsers(w)
}

// featureWorkloads returns short workloads for the opt-in features. Tests repeat each one with a crash at each API write in turn.
func featureWorkloads() []Workload {
	return append([]Workload{
		{Name: "concurrency group", Users: func(w *World) {
			w.account("blue")
			for i := range 3 {
				w.joins(soon+time.Duration(i)*time.Second, "blue", fmt.Sprint("q", i), i == 1, group(1, crds.ConcurrencyQueue))
			}
		}},
		{Name: "concurrency group: cancel in progress", Users: func(w *World) {
			w.account("blue")
			w.does(soon, "user run", "blue/old", func() {
				expect := Expect{Reason: "Cancelled", Runs: map[string]int{"a": 1, "clean": 1}}
				_, _ = w.user.Create("pipelineruns",
					&crds.PipelineRun{ObjectMeta: runMeta("blue", "old", expect, group(1, crds.ConcurrencyCancel)), Spec: executes(crds.PipelineSpec{
						Tasks: []crds.PipelineTask{pipelineTask("a", "sleep=30m")}, Finally: []crds.PipelineTask{pipelineTask("clean")},
					})})
			})
			w.joins(100*time.Second, "blue", "new", false, group(1, crds.ConcurrencyCancel))
		}},
		{Name: "rerun", Users: func(w *World) {
			w.account("blue")
			w.reruns(soon, "blue", "p", nil)
		}},
		{Name: "PVC cleanup", Users: func(w *World) {
			w.account("blue")
			w.cleansUp(soon, "blue", "p", nil)
		}},
	}, queueWorkloads()...)
}

func group(limit int, policy string) map[string]string {
	return map[string]string{
		crds.AnnotationConcurrencyGroup: fmt.Sprint(policy, "-", limit), crds.AnnotationConcurrencyLimit: strconv.Itoa(limit),
		crds.AnnotationConcurrencyPolicy: policy,
	}
}

func runMeta(ns, name string, expect Expect, annotations ...map[string]string) metav1.ObjectMeta {
	meta := metav1.ObjectMeta{Namespace: ns, Name: name, Annotations: expect.annotation()}
	for _, more := range annotations {
		maps.Copy(meta.Annotations, more)
	}
	return meta
}

// queueUsers creates bursts of runs in a few concurrency groups, and cancels or deletes some of the runs.
func queueUsers(w *World) {
	seed, namespaces := w.Plan.Seed, []string{"queues", "queues-2"}
	groups := []map[string]string{group(1, crds.ConcurrencyQueue), group(2, crds.ConcurrencyQueue), group(1, crds.ConcurrencyCancel)}
	for _, ns := range namespaces {
		w.account(ns)
	}
	for i := range 28 {
		burst, name := i/4, fmt.Sprint("q-", i)
		ns, pipeline := namespaces[burst%2], seed.Happens(0.4, "pipeline", name)
		at := seed.Between(0, faultPeriod-2*time.Minute, "burst", strconv.Itoa(burst)) + seed.Between(0, 6*time.Second, "created", name)
		w.joins(at, ns, name, pipeline, groups[burst%3])
		at += seed.Between(0, 20*time.Second, "soon", name)
		switch then := seed.Below(10, "then", name); {
		case then == 0 && pipeline:
			w.cancelsPipeline(at, ns, name, crds.PipelineRunSpecStatusCancelledRunFinally)
		case then == 0:
			w.cancels(at, ns, name)
		case then == 1 && pipeline:
			w.deletesA("pipelineruns", at, ns, name)
		case then == 1:
			w.deletes(at, ns, name)
		}
	}
}

// joins creates a run in a concurrency group. For a PipelineRun, the first task is annotated with the same group.
func (w *World) joins(at time.Duration, ns, name string, pipeline bool, annotations map[string]string) {
	meta := func(expect Expect) metav1.ObjectMeta {
		if w.Plan.Workload == Features || w.Plan.Workload == Prestart {
			expect.Work += queueing
			if annotations[crds.AnnotationConcurrencyPolicy] == crds.ConcurrencyCancel {
				expect.Reason = ""
			}
		}
		return runMeta(ns, name, expect, annotations)
	}
	w.does(at, "user run", ns+"/"+name, func() {
		draw := drawer(w.Plan.Seed, ns+"/"+name)
		if pipeline {
			spec, expect := failsWithFinally(draw)
			ofTask := maps.Clone(annotations)
			delete(ofTask, crds.AnnotationPrestart) // this annotation is not allowed on a pipeline task
			spec.PipelineSpec.Tasks[0].TaskSpec.Metadata.Annotations = ofTask
			_, _ = w.user.Create("pipelineruns", &crds.PipelineRun{ObjectMeta: meta(expect), Spec: spec})
			return
		}
		kinds := []runTemplate{oneStep, succeedsOnThirdAttempt}
		if w.Plan.Workload == Features { // the other workloads need predictable pod counts, so they get no short timeout
			kinds = append(kinds, tooSlow)
		}
		spec, expect := kinds[w.Plan.Seed.Below(len(kinds), "kind", name)](draw)
		_, _ = w.user.Create("taskruns", &crds.TaskRun{ObjectMeta: meta(expect), Spec: spec})
	})
}
