package taskrun

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation"

	"millrace/crds"
	"millrace/internal/base/notes"
	"millrace/internal/engine/taskrun/planner"
	"millrace/internal/formats/layout"
	"millrace/test/util/fixture"
)

func TestPlannerDoesNotPanicOnAMalformedRunOrPod(t *testing.T) {
	dashes := strings.Repeat("-", 60)
	mine := func(o *planner.Observation) {
		o.Pod = &corev1.Pod{Name: "run-pod",
			OwnerReferences: []metav1.OwnerReference{{Kind: crds.KindTaskRun, Name: "run", UID: "u", Controller: new(true)}}}
	}
	for what, c := range map[string]struct {
		spec  string
		craft func(*planner.Observation)
	}{
		"a step whose name is all dashes": {spec: "taskSpec: {steps: [{name: " + dashes + ", image: x, script: x}]}"},
		"an unclosed variable reference": {spec: "params: [{name: p, value: $(}]\n" +
			"taskSpec: {steps: [{image: x, args: [$(], command: [$(], when: [{input: $(, operator: in, values: [$(]}]}]}"},
		"a pod before there is a task":          {spec: "taskRef: {name: gone}", craft: mine},
		"a pod of a run that refers to nothing": {spec: "{}", craft: mine},
		"a status whose task has no steps": {spec: "taskSpec: {steps: []}", craft: func(o *planner.Observation) {
			o.Run.Status.TaskSpec = &crds.TaskSpec{}
			o.LimitRanges = []corev1.LimitRange{{Spec: corev1.LimitRangeSpec{Limits: []corev1.LimitRangeItem{{Type: corev1.LimitTypeContainer,
				DefaultRequest: corev1.ResourceList{"cpu": {}}}}}}}
		}},
	} {
		t.Run(what, func(t *testing.T) {
			run := fixture.TaskRun(t, c.spec)
			run.UID = "u"
			o := planner.Observation{Run: run, ImageVolume: true}
			if c.craft != nil {
				c.craft(&o)
			}
			t.Log(makePlan(o, time.Now(), Config{EntrypointImage: "entry"}))
		})
	}
}

// When Millrace runs alongside Tekton, a run without spec.managedBy is left to Tekton.
func TestRunWithoutManagedByBelongsToTekton(t *testing.T) {
	run := fixture.TaskRun(t, "taskSpec: {steps: [{image: x, script: x}]}")
	p := makePlan(planner.Observation{Run: run}, time.Now(), Config{ManagedBy: []string{"millrace.dev/controller"}})
	if len(p.Actions) > 0 || p.Why != `the run is managed by "tekton.dev/pipeline"` {
		t.Error(p)
	}
}

func TestQueueingInAConcurrencyGroupDoesNotShortenTheRetryBackoff(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorldWithRun(t, "metadata: {name: run, annotations: {millrace.dev/retry-backoff: 10s}}\nspec: {retries: 2, timeout: 5s, "+inlineTask+"}")
		w.Do("reconcile")
		w.Do("pod step-a exits 1")
		w.Do("reconcile")
		o := planner.Observation{Run: w.run(), Notes: notes.Set{QueuedNote}}
		if p := makePlan(o, time.Now(), Config{}); len(p.Actions) > 0 || p.Requeue != 10*time.Second {
			t.Errorf("got the plan %q, want only a requeue after 10s", p)
		}
	})
}

// During the backoff, observe reads no LimitRanges or credentials. A pod that was built from that observation would lack them.
func TestNoPodIsCreatedIfTheCreateBackoffEndsBetweenObserveAndPlan(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorldWithRun(t, "metadata: {name: run}\nspec: {"+inlineTask+"}")
		w.Do("fail next create pod error=quota")
		w.Do("reconcile once")
		o := w.reconciler().newPass(runKey(w.run()))
		fixture.Check(o.observe(t.Context()))
		if p := o.Plan(o.NotBefore); o.NotBefore.IsZero() || len(p.Actions) > 0 || p.Requeue != time.Millisecond {
			t.Errorf("got the plan %q at %v, want only a requeue after 1ms", p, o.NotBefore)
		}
	})
}

// FuzzNames checks that any valid run name gives a valid pod name, and that pod and container names fit in 63 characters.
func FuzzNames(f *testing.F) {
	for _, seed := range []string{"run", strings.Repeat("x", 63), strings.Repeat("a.b-", 63), "-", "a.", strings.Repeat("-", 60), "é"} {
		f.Add(seed, 0)
		f.Add(seed, 12)
	}
	f.Fuzz(func(t *testing.T, text string, attempts int) {
		if len(validation.IsDNS1123Subdomain(text)) > 0 {
			return // the API server would reject this run name
		}
		run := &crds.TaskRun{Name: text}
		run.Status.RetriesStatus = make([]crds.TaskRunStatus, min(max(attempts, 0), 100))
		pod := layout.PodName(run)
		if len(pod) > validation.DNS1123LabelMaxLength || len(validation.IsDNS1123Subdomain(pod)) > 0 {
			t.Errorf("the pod of %q is called %q", text, pod)
		}
		if container := layout.StepContainer(crds.Step{Name: text}, 0); len(container) > validation.DNS1123LabelMaxLength ||
			!strings.HasPrefix(container, layout.StepPrefix) {
			t.Errorf("the container of %q is called %q", text, container)
		}
	})
}
