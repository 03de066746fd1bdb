package simulation

import (
	"encoding/base64"
	"fmt"
	"maps"
	"strconv"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/test/simulation/apiserver"
)

const (
	// slowResolver names a simulated remote resolver. A param of each request tells it how long to wait and what to answer.
	slowResolver = "slow"
	// queueing is the time allowed for a run to wait in the queue of a concurrency group.
	queueing = 8 * time.Minute
)

// queueWorkloads combine concurrency groups with slow resolution and with matrices.
func queueWorkloads() []Workload {
	return []Workload{
		{Name: "concurrency group: slow resolver", Users: func(w *World) {
			w.account("blue")
			w.resolvesSlowly()
			w.joinsAfterResolving(soon, "blue", "old", slowRun{policy: crds.ConcurrencyQueue, inherits: true, delay: 12 * time.Second})
			w.joins(soon+2*time.Second, "blue", "new", false, group(1, crds.ConcurrencyQueue))
		}},
		{Name: "concurrency group: slow resolver in another group", Users: func(w *World) {
			w.account("blue")
			w.resolvesSlowly()
			w.joinsAfterResolving(soon, "blue", "old", slowRun{policy: crds.ConcurrencyCancel, delay: 30 * time.Second})
			w.joins(soon+2*time.Second, "blue", "new", false, group(1, crds.ConcurrencyQueue))
		}},
		{Name: "concurrency group: tasks of one run", Users: func(w *World) {
			w.account("blue")
			w.createsPipeline(soon, "blue", "p", matrixInGroup)
		}},
	}
}

// mixedQueueUsers creates bursts of unusual runs in concurrency groups: runs whose remote resolution is slow or fails, runs with finalizers, runs
// with nested pipelines, and copies of queued runs.
func mixedQueueUsers(w *World) {
	const ns = "mixed-queues"
	seed, policies := w.Plan.Seed, []string{crds.ConcurrencyQueue, crds.ConcurrencyCancel}
	w.account(ns)
	w.flags(map[string]string{"enable-api-fields": "alpha"})
	w.resolvesSlowly()
	for i := range 15 {
		burst, name := i/5, fmt.Sprint("m-", i)
		policy, pipeline := policies[burst%2], seed.Happens(0.6, "pipelines", strconv.Itoa(burst))
		at := seed.Between(0, faultPeriod-4*time.Minute, "mixed burst", strconv.Itoa(burst)) + seed.Between(0, 12*time.Second, "created", name)
		switch kind := seed.Below(8, "kind", name); {
		case kind < 4:
			w.joinsAfterResolving(at, ns, name, slowRun{
				pipeline: pipeline, policy: policy, inherits: kind%2 == 0, fails: seed.Happens(0.2, "fails", name),
				delay: seed.Between(0, 40*time.Second, "delay", name),
			})
		case kind == 4:
			w.joinsWithFinalizer(at, ns, name, group(1, policy))
		case kind == 5:
			w.joinsNested(at, ns, name, group(1, policy))
		default:
			w.joins(at, ns, name, pipeline, group(1, policy))
			w.copiesWhenQueued(ns, name)
		}
	}
	w.createsPipeline(seed.Between(0, faultPeriod-time.Minute, "matrix in a group"), ns, "matrix", matrixInGroup)
}

// matrixInGroup returns a pipeline whose matrix TaskRuns are all in one concurrency group with the cancel-in-progress policy.
func matrixInGroup(draw draw) (crds.PipelineRunSpec, Expect) {
	spec, expect := smallMatrix(draw)
	spec.PipelineSpec.Tasks[0].TaskSpec.Metadata.Annotations = map[string]string{
		crds.AnnotationConcurrencyGroup: "combinations", crds.AnnotationConcurrencyPolicy: crds.ConcurrencyCancel,
	}
	expect.Work = 2*expect.Work + time.Minute
	return spec, expect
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
	ref := crds.ResolverRef{Resolver: slowResolver, Params: crds.Params{{Name: "run", Value: crds.NewString(
		fmt.Sprintln(r.pipeline, r.policy, r.fails, r.delay),
	)}}}
	annotations := group(1, r.policy)
	if r.inherits {
		annotations = nil
	}
	w.does(at, "user run", ns+"/"+name, func() {
		meta := runMeta(ns, name, Expect{Work: queueing}, annotations)
		if r.pipeline {
			_, _ = w.user.Create("pipelineruns",
				&crds.PipelineRun{ObjectMeta: meta, Spec: crds.PipelineRunSpec{PipelineRef: &crds.PipelineRef{ResolverRef: ref}}})
		} else {
			_, _ = w.user.Create("taskruns", &crds.TaskRun{ObjectMeta: meta, Spec: crds.TaskRunSpec{TaskRef: &crds.TaskRef{ResolverRef: ref}}})
		}
	})
}

func (w *World) resolvesSlowly() {
	w.listen(func(e apiserver.Exchange) {
		if e.Resource != "resolutionrequests" || !e.Committed() || e.Before != nil || e.After.GetLabels()[crds.LabelResolver] != slowResolver {
			return
		}
		var r slowRun
		var delay string
		_, _ = fmt.Sscanln(apiserver.As[crds.ResolutionRequest](e.After).Spec.Params[0].Value.StringVal, &r.pipeline, &r.policy, &r.fails, &delay)
		r.delay, _ = time.ParseDuration(delay)
		w.Agenda.After(r.delay, func() { _, _ = w.Server.Actor("resolver").Patch("resolutionrequests", "status", e.Key, r.answer()) })
	})
}

// answer returns the status patch with which the resolver completes the run's ResolutionRequest.
func (r slowRun) answer() string {
	if r.fails {
		return `{"status":{"conditions":[{"type":"Succeeded","status":"False","reason":"ResolutionFailed","message":"no such file"}]}}`
	}
	meta, task := metav1.ObjectMeta{Name: "fetched", Annotations: group(1, r.policy)}, pipelineTask("a", "sleep=2s")
	var definition any = crds.Task{TypeMeta: metav1.TypeMeta{APIVersion: crds.APIVersion, Kind: crds.KindTask}, ObjectMeta: meta, Spec: task.TaskSpec.TaskSpec}
	if r.pipeline {
		definition = crds.Pipeline{TypeMeta: metav1.TypeMeta{APIVersion: crds.APIVersion, Kind: crds.KindPipeline},
			ObjectMeta: meta, Spec: crds.PipelineSpec{Tasks: []crds.PipelineTask{task}}}
	}
	return fmt.Sprintf(`{"status":{"data":%q}}`, base64.StdEncoding.EncodeToString([]byte(text(definition))))
}

// joinsWithFinalizer creates a PipelineRun in a concurrency group and soon deletes it. A finalizer keeps it for three minutes.
func (w *World) joinsWithFinalizer(at time.Duration, ns, name string, annotations map[string]string) {
	w.does(at, "user run", ns+"/"+name, func() {
		meta := runMeta(ns, name, Expect{Work: queueing}, annotations)
		meta.Finalizers = []string{"example.com/archive"}
		_, _ = w.user.Create("pipelineruns",
			&crds.PipelineRun{ObjectMeta: meta, Spec: executes(crds.PipelineSpec{Tasks: []crds.PipelineTask{pipelineTask("a", "sleep=8s")}})})
		key := types.NamespacedName{Namespace: ns, Name: name}
		w.Agenda.After(w.Plan.Seed.Between(0, 15*time.Second, "deleted", name), func() { _, _ = w.user.Delete("pipelineruns", key, metav1.DeleteOptions{}) })
		w.Agenda.After(3*time.Minute, func() { _, _ = w.user.Patch("pipelineruns", "", key, `{"metadata":{"finalizers":null}}`) })
	})
}

// joinsNested creates a PipelineRun in a concurrency group. The run has a nested pipeline with a retried task in the same group.
func (w *World) joinsNested(at time.Duration, ns, name string, annotations map[string]string) {
	w.does(at, "user run", ns+"/"+name, func() {
		inner, _ := secondTry(drawer(w.Plan.Seed, ns+"/"+name))
		inner.PipelineSpec.Tasks[0].TaskSpec.Metadata.Annotations = annotations
		_, _ = w.user.Create("pipelineruns", &crds.PipelineRun{
			ObjectMeta: runMeta(ns, name, Expect{Work: queueing}, annotations),
			Spec:       executes(crds.PipelineSpec{Tasks: []crds.PipelineTask{{Name: "within", PipelineSpec: inner.PipelineSpec}}}),
		})
	})
}

// copiesWhenQueued copies a run once it is queued, including the labels and annotations that the controller added.
func (w *World) copiesWhenQueued(ns, name string) {
	queued := func(e apiserver.Exchange) bool {
		return e.Key.Namespace == ns && e.Key.Name == name && e.Committed() && asGroupRun(e.Resource, e.After).waiting
	}
	w.afterNext(queued, 2*time.Second, func(e apiserver.Exchange) {
		meta := metav1.ObjectMeta{Namespace: ns, Name: name + "-copy", Labels: maps.Clone(e.After.GetLabels()),
			Annotations: maps.Clone(e.After.GetAnnotations())}
		if e.Resource == "pipelineruns" {
			_, _ = w.user.Create(e.Resource, &crds.PipelineRun{ObjectMeta: meta, Spec: apiserver.As[crds.PipelineRun](e.After).Spec})
		} else {
			_, _ = w.user.Create(e.Resource, &crds.TaskRun{ObjectMeta: meta, Spec: apiserver.As[crds.TaskRun](e.After).Spec})
		}
	})
}
