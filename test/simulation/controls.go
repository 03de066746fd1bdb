package simulation

import (
	"encoding/base64"
	"fmt"
	"maps"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/test/simulation/apiserver"
	"millrace/test/simulation/kubelet"
)

// Controls names the randomized workload that exercises fail-fast, parallelism limits, retry policies and ResourceQuotas.
const Controls = "controls"

const (
	// controlsDuration is the length of the fault injection period in the Controls workload.
	controlsDuration = 10 * time.Minute
	// controlledWork is the time allowed for one run, including the wait in a concurrency group.
	controlledWork = 6 * time.Minute
	// catalogResolver names a simulated remote resolver that looks up a Pipeline by the request's "name" param.
	catalogResolver = "catalog"
)

// controlsWorkload returns the randomized workload for fail-fast, parallelism, retries and quotas. It always includes one pod eviction.
func controlsWorkload() Workload {
	return Workload{
		Name: Controls, Duration: controlsDuration, Users: controlUsers,
		PodFaults: map[string]kubelet.PodFault{"evicted-pod": {Kind: "evicted", After: 4 * time.Second}},
	}
}

// controlWorkloads returns short workloads for fail-fast, parallelism and retries. Tests repeat each one with a crash at each API write in turn.
func controlWorkloads() []Workload {
	one := func(spec crds.PipelineSpec, expect Expect, controls map[string]string) func(*World) {
		return func(w *World) {
			w.account("blue")
			w.does(soon, "user run", "blue/p", func() {
				_, _ = w.user.Create("pipelineruns", &crds.PipelineRun{ObjectMeta: runMeta("blue", "p", expect, controls), Spec: executes(spec)})
			})
		}
	}
	report := []crds.PipelineTask{withParam(pipelineTask(reportTask), "$(tasks.status)")}
	policy := RetryPolicy{On: []string{"75"}, Backoff: 10 * time.Second}
	retried := pipelineTask(retriedTask, "exit=75", "attempt=$(context.task.retry-count)", "until=2")
	retried.Retries = 2
	cutOff := pipelineTask(retriedTask, "hang", "attempt=$(context.task.retry-count)", "until=1")
	cutOff.Retries, cutOff.Timeout = 1, duration(75*time.Second)
	return []Workload{
		{
			Name:      "controls: timeout in a partition",
			PodFaults: map[string]kubelet.PodFault{"p-" + retriedTask + "-pod": {Kind: kubelet.NodePartitioned, After: 4 * time.Second}},
			Users: one(crds.PipelineSpec{Tasks: []crds.PipelineTask{cutOff}},
				Expect{Reason: succeeded, Work: 2 * time.Minute, Runs: map[string]int{retriedTask: 1}}, nil),
		},
		{Name: "controls: fail fast", Users: one(
			crds.PipelineSpec{Tasks: []crds.PipelineTask{
				pipelineTask("t-endless", "sleep=30m"), pipelineTask(firstTask), after(pipelineTask(failingTask, "sleep=2s", "exit=3"), firstTask),
			}, Finally: report},
			Expect{Reason: "Failed", Runs: map[string]int{"t-endless": 1, firstTask: 1, failingTask: 1, reportTask: 1},
				Controls: &ExpectedControls{FailFast: true}},
			map[string]string{crds.AnnotationFailFast: "true"},
		)},
		{Name: "controls: fail fast for a missing result", Users: one(
			crds.PipelineSpec{Tasks: []crds.PipelineTask{
				pipelineTask("t-endless", "sleep=30m"), pipelineTask(firstTask, "sleep=2s"),
				withParam(pipelineTask("t-invalid"), "$(tasks."+firstTask+".results.r)"),
			}, Finally: report},
			Expect{
				Reason: string(crds.PipelineRunReasonFailedValidation), Runs: map[string]int{"t-endless": 1, firstTask: 1, reportTask: 1},
				Controls: &ExpectedControls{FailFast: true, Invalid: "t-invalid"},
			},
			map[string]string{crds.AnnotationFailFast: "true"},
		)},
		{Name: "controls: parallelism", Users: one(
			crds.PipelineSpec{Tasks: []crds.PipelineTask{matrixOf("sleep=1s", "sleep=2s", "sleep=3s"),
				pipelineTask("t-second", "sleep=2s"), pipelineTask("t-third")}},
			Expect{Reason: succeeded, Runs: map[string]int{matrixTask: 3, "t-second": 1, "t-third": 1},
				Controls: &ExpectedControls{MaxParallel: 2, MatrixMaxParallel: 1}},
			map[string]string{crds.AnnotationMaxParallel: "2", crds.AnnotationMatrixMaxParallel: "1"},
		)},
		{Name: "controls: retry policy", Users: one(
			crds.PipelineSpec{Tasks: []crds.PipelineTask{retried}},
			Expect{Reason: succeeded, Work: time.Minute, Runs: map[string]int{retriedTask: 1}, Controls: &ExpectedControls{Retry: policy}},
			policy.annotations(),
		)},
	}
}

// retriesRejectedPod creates a run with one retry. A webhook rejects the pod of the first attempt.
func retriesRejectedPod(w *World) {
	w.account("blue")
	firstPod := func(r apiserver.Request) bool { return createsPod(r) && r.Key.Name == podName("a", 0) }
	w.forbid("another webhook's No", firstPod, apiserver.Verdict{Reject: webhookDenied()})
	w.creates(soon, "blue", "a", func(draw) (crds.TaskRunSpec, Expect) {
		spec := embedded(stepOf("only", "sleep=1s"))
		spec.Retries = 1
		return spec, Expect{Reason: succeeded, Work: 2 * time.Minute, Controls: &ExpectedControls{}}
	})
}

// controlUsers creates two bursts of runs while faults are being injected. It creates more runs after the controller has recovered, because only then
// can the invariants check how quickly the controller reacts.
func controlUsers(w *World) {
	seed, ns := w.Plan.Seed, "controlled"
	if seed.Happens(0.3, "cleanup") {
		ns = expiring
		w.expiresRuns()
	}
	w.account(ns)
	w.flags(map[string]string{"enable-api-fields": "alpha"}) // nested pipelines require the alpha API
	w.resolvesUnsteadily()
	w.runsCustomTasks()
	bursts := []time.Duration{
		seed.Between(soon, controlsDuration/2, "burst", "0"),
		seed.Between(controlsDuration/2, controlsDuration-time.Minute, "burst", "1"),
		controlsDuration + recoveryTime + soon,
	}
	for i := range 2 * len(bursts) {
		name := fmt.Sprint("c", i)
		w.createsControlled(bursts[i/2]+seed.Between(0, 10*time.Second, "created", name), ns, name)
	}
	for i, name := range []string{"evicted", "retried"} {
		w.createsRetried(bursts[(i+seed.Below(3, "retried"))%3], ns, name)
	}
	w.createsUnderQuota(bursts[seed.Below(2, "quota")], "quota-0")
	w.createsUnderQuota(bursts[2], "quota-1")
	w.crashesAfter("killed after a child's creation", createsChild, bursts[0], 0)
	w.crashesAfter("killed after a failure", recordsFailure, bursts[1], time.Minute)
}

func createsChild(e apiserver.Exchange) bool { return e.Verb == "create" && isRunResource(e.Resource) }

func recordsFailure(e apiserver.Exchange) bool {
	before, after, ok := taskRunUpdate(e)
	if !ok {
		return false
	}
	_, retried := retriedAttempt(before, after)
	return retried || stateOf(e.Resource, e.After).failed
}

// crashesAfter may kill the leader just after its next matching API write. If the downtime exceeds the Lease duration, another replica takes over.
func (w *World) crashesAfter(kind string, matches func(apiserver.Exchange) bool, at, downtime time.Duration) {
	written := func(e apiserver.Exchange) bool { return isController(e.Actor) && e.Committed() && matches(e) }
	w.killsAfter(written, at, w.Plan.Seed.Between(0, 30*time.Millisecond, kind), kind, downtime)
}

// createsControlled creates a random PipelineRun. At random, it then reruns, cancels or deletes the run, or cancels or deletes one of its TaskRuns.
func (w *World) createsControlled(at time.Duration, ns, name string) {
	d := dice{w.Plan.Seed, name}
	then := d.below(16, "then")
	const gracefulStop, cancelsChild = 2, 5 // these user actions can prevent fail-fast, so the pipeline must not contain an endless task
	p := drawControlled(d, then != gracefulStop && then != cancelsChild)
	if d.happens(0.3, "prestart") {
		p.annotations = optedIn(p.annotations)
	}
	if d.happens(0.3, "group") {
		policy := []string{crds.ConcurrencyQueue, crds.ConcurrencyCancel}[w.Plan.Seed.Below(2, "policy")]
		maps.Copy(p.annotations, group(1, policy))
		if policy == crds.ConcurrencyCancel {
			p.expect.Reason = ""
		}
	}
	w.publishes(d, ns, &p)
	w.does(at, "user run", ns+"/"+name, func() {
		_, _ = w.user.Create("pipelineruns", &crds.PipelineRun{ObjectMeta: runMeta(ns, name, p.expect, p.annotations), Spec: p.spec})
	})
	if p.expect.Partial && d.happens(0.3, "rerun") {
		w.rerunsControlled(ns, name, p)
	}
	at += d.seed.Between(time.Second, 25*time.Second, "soon", name)
	switch then {
	case 0:
		w.cancelsPipeline(at, ns, name, crds.PipelineRunSpecStatusCancelled)
	case 1:
		w.cancelsPipeline(at, ns, name, crds.PipelineRunSpecStatusCancelledRunFinally)
	case gracefulStop:
		w.cancelsPipeline(at, ns, name, crds.PipelineRunSpecStatusStoppedRunFinally)
	case 3:
		w.deletesA("pipelineruns", at, ns, name)
	case 4:
		w.deletes(at, ns, name+"-"+matrixTask+"-1")
	case cancelsChild:
		w.cancels(at, ns, name+"-"+retriedTask)
	}
}

// publishes randomly chooses where a run's pipeline is defined: inline, in a Pipeline object or behind a remote resolver. In the last two cases,
// the fail-fast, parallelism and retry annotations go on the Pipeline. Sometimes they go on the run and the Pipeline gets different values, to
// test that the run's annotations take precedence.
func (w *World) publishes(d dice, ns string, p *controlledPipeline) {
	source := d.below(4, "source")
	if source > 1 {
		maps.Copy(p.annotations, p.controls)
		return
	}
	definition := &crds.Pipeline{
		TypeMeta:   metav1.TypeMeta{APIVersion: crds.APIVersion, Kind: crds.KindPipeline},
		ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: d.name, Annotations: p.controls}, Spec: *p.spec.PipelineSpec,
	}
	if d.happens(0.4, "overrides") {
		maps.Copy(p.annotations, p.controls)
		definition.Annotations = otherValues(p.controls)
	}
	p.spec.PipelineSpec = nil
	if source == 0 {
		p.spec.PipelineRef = &crds.PipelineRef{Name: d.name}
		_, _ = w.user.Create("pipelines", definition)
		return
	}
	p.spec.PipelineRef = &crds.PipelineRef{ResolverRef: crds.ResolverRef{Resolver: catalogResolver,
		Params: crds.Params{{Name: "name", Value: crds.NewString(d.name)}}}}
	answer := fmt.Sprintf(`{"status":{"data":%q}}`, base64.StdEncoding.EncodeToString([]byte(text(definition))))
	w.listen(func(e apiserver.Exchange) {
		if e.Resource != "resolutionrequests" || !e.Committed() || e.Before != nil || e.After.GetLabels()[crds.LabelResolver] != catalogResolver ||
			apiserver.As[crds.ResolutionRequest](e.After).Spec.Params[0].Value.StringVal != d.name {
			return
		}
		w.Agenda.After(d.seed.Between(0, 5*time.Second, "resolves", e.Key.Name), func() {
			_, _ = w.Server.Actor("resolver").Patch("resolutionrequests", "status", e.Key, answer)
		})
	})
}

// otherValues returns a copy of the annotations with different values, for testing that a run's annotations override those of its Pipeline.
func otherValues(controls map[string]string) map[string]string {
	other := map[string]string{
		crds.AnnotationFailFast: fmt.Sprint(controls[crds.AnnotationFailFast] != "true"), crds.AnnotationMaxParallel: "9",
		crds.AnnotationMatrixMaxParallel: "9",
		crds.AnnotationRetryOn:           "99", crds.AnnotationRetryBackoff: "1s",
	}
	maps.DeleteFunc(other, func(key, _ string) bool { return controls[key] == "" })
	return other
}

func (w *World) rerunsControlled(ns, name string, p controlledPipeline) {
	source := types.NamespacedName{Namespace: ns, Name: name}
	completes := func(e apiserver.Exchange) bool {
		_, run, ok := pipelineRunUpdate(e)
		return ok && e.Key == source && run.IsDone()
	}
	p.expect.Reason = "" // the outcome depends on which tasks succeeded in the original run
	w.afterNext(completes, w.Plan.Seed.Between(0, 5*time.Second, "after", name), func(apiserver.Exchange) {
		meta := runMeta(ns, name+"-again", p.expect, p.annotations, map[string]string{crds.AnnotationRerunOf: name})
		_, _ = w.user.Create("pipelineruns", &crds.PipelineRun{ObjectMeta: meta, Spec: p.spec})
	})
}

// createsRetried creates a TaskRun with a retry policy. At random, the run joins a concurrency group or is cancelled.
func (w *World) createsRetried(at time.Duration, ns, name string) {
	d := dice{w.Plan.Seed, name}
	policy := drawRetryPolicy(d)
	step, _ := flakyStep(d, policy, 5*time.Second)
	spec := embedded(step)
	spec.Retries = flakyRetries
	annotations := policy.annotations()
	if d.happens(0.3, "group") {
		annotations[crds.AnnotationConcurrencyGroup], annotations[crds.AnnotationConcurrencyLimit] = "retried", "1"
	}
	w.does(at, "user run", ns+"/"+name, func() {
		expect := Expect{Work: controlledWork, Controls: &ExpectedControls{Retry: policy}}
		_, _ = w.user.Create("taskruns", &crds.TaskRun{ObjectMeta: runMeta(ns, name, expect, annotations), Spec: spec})
	})
	if d.happens(0.25, "cancelled") {
		w.cancels(at+d.seed.Between(8*time.Second, 20*time.Second, "soon", name), ns, name)
	}
}

// runsCustomTasks is the controller of custom tasks. A CustomRun succeeds after some seconds, unless it is cancelled first.
func (w *World) runsCustomTasks() {
	complete := func(run *apiserver.Object, status, reason string) func() {
		return func() {
			if now, ok := w.Server.Object("customruns", run.Key()); ok && now.GetUID() == run.GetUID() && !stateOf("customruns", now).done {
				_, _ = w.Server.Actor("custom task controller").Patch("customruns", "status", run.Key(), fmt.Sprintf(
					`{"status":{"completionTime":%q,"conditions":[{"type":"Succeeded","status":%q,"reason":%q}]}}`,
					time.Now().UTC().Format(time.RFC3339), status, reason))
			}
		}
	}
	w.listen(func(e apiserver.Exchange) {
		switch seed := w.Plan.Seed; {
		case e.Resource != "customruns" || !e.Committed() || e.After == nil:
		case e.Before == nil:
			w.Agenda.After(seed.Between(time.Second, 20*time.Second, "custom task", e.Key.Name), complete(e.After, "True", succeeded))
		case stateOf(e.Resource, e.After).cancelled:
			w.Agenda.After(seed.Between(0, 2*time.Second, "custom task stops", e.Key.Name), complete(e.After, "False", "CustomRunCancelled"))
		}
	})
}
