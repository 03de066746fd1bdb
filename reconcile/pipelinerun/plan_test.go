package pipelinerun

import (
	"errors"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"millrace/crds"
	"millrace/reconcile/pipelinerun/internal/planner"
)

func parse(tb testing.TB, text string) *crds.PipelineRun {
	tb.Helper()
	run := &crds.PipelineRun{}
	if err := yaml.UnmarshalStrict([]byte(text), run); err != nil {
		tb.Fatal(err)
	}
	return run
}

const twoAtOnce = `
metadata: {name: run}
spec:
  pipelineSpec:
    tasks:
    - {name: a, taskSpec: {steps: [{image: x}]}}
    - {name: b, taskSpec: {steps: [{image: x}]}}
`

func TestRunsBeingDeletedOrManagedByAnotherControllerAreIgnored(t *testing.T) {
	deleted := metav1.NewTime(time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC))
	other := "somebody.else/controller"
	for name, change := range map[string]func(*crds.PipelineRun){
		"is being deleted":           func(run *crds.PipelineRun) { run.DeletionTimestamp = &deleted },
		`managed by "` + other + `"`: func(run *crds.PipelineRun) { run.Spec.ManagedBy = &other },
	} {
		w := newWorld(t, parse(t, twoAtOnce))
		change(w.run)
		plans := w.reconcile()
		if len(plans) != 1 || len(plans[0].Actions) > 0 || !strings.Contains(plans[0].Why, name) {
			t.Errorf("%s: %v", name, plans)
		}
	}
}

func TestUndecodableRunCancelsItsChildren(t *testing.T) {
	w := newWorld(t, parse(t, twoAtOnce))
	w.reconcile()
	o := w.observe()
	o.Run.Spec, o.Run.Status.PipelineSpec, o.Unreadable = crds.PipelineRunSpec{}, nil, errors.New("spec.params: cannot unmarshal")
	p := plan(o, w.now, w.config)
	if len(p.Kinds) != 3 || len(p.Actions) != 0 {
		t.Errorf("want a plan that only lists all three kinds of children, got %s", p)
	}
	o.ChildrenListed = true
	p = plan(o, w.now, w.config)
	want := `the run fails: PipelineValidationFailed
  cancel TaskRun run-a, uid uid-1: TaskRun cancelled as the PipelineRun it belongs to has been cancelled.
  cancel TaskRun run-b, uid uid-2: TaskRun cancelled as the PipelineRun it belongs to has been cancelled.
  patch status: Succeeded False PipelineValidationFailed: [User error] the PipelineRun cannot be decoded: spec.params: cannot unmarshal; ` +
		`correct and recreate it`
	if p.String() != want {
		t.Errorf("got\n%s\nwant\n%s", p, want)
	}
}

// If the API server rejects the status as too large, the planner keeps the last stored status and adds a failed condition.
func TestRunFailsIfItsStatusIsTooLargeToStore(t *testing.T) {
	tooLarge := errors.New("etcdserver: request is too large")
	w := newWorld(t, parse(t, twoAtOnce))
	o := w.observe()
	o.Unstorable = tooLarge
	p := plan(o, w.now, w.config)
	status := p.Actions[0].(planner.PatchStatus).Status
	if status.PipelineSpec != nil || !strings.Contains(p.String(), "etcdserver: request is too large; reduce the size of the pipeline or its params") {
		t.Errorf("at the start: %s", p)
	}
	w.reconcile()
	w.end("run-a", "Succeeded")
	o = w.observe()
	o.Unstorable, o.ChildrenListed = tooLarge, true
	p = plan(o, w.now, w.config)
	last := p.Actions[len(p.Actions)-1].(planner.PatchStatus).Status
	if len(p.Actions) != 2 || text(last.ChildReferences) != text(w.run.Status.ChildReferences) || !strings.Contains(p.String(), "cancel TaskRun run-b") {
		t.Errorf("later: %s", p)
	}
}

// A crash between two writes can leave a completed run with running children.
func TestCompletedRunCancelsChildrenThatAreStillRunning(t *testing.T) {
	w := newWorld(t, parse(t, twoAtOnce))
	w.reconcile()
	w.run.Status.Conditions.Set(crds.Condition{Type: crds.ConditionSucceeded, Status: "False", Reason: "Failed"}, w.now)
	w.reconcile()
	if len(w.cancelled) != 2 {
		t.Errorf("cancelled: %v", w.cancelled)
	}
	if p := w.reconcile(); len(p) != 1 || len(p[0].Actions) > 0 {
		t.Errorf("the second reconcile planned %v, want no actions", p)
	}
}

// A child created in the current reconcile has no known UID, which cancellation needs, so the planner requeues the run.
func TestRunIsRequeuedToCancelAChildWhoseUIDIsNotYetKnown(t *testing.T) {
	w := newWorld(t, parse(t, twoAtOnce))
	w.reconcile()
	o := w.observe()
	o.Children[1].UID, o.Unreadable, o.ChildrenListed = "", errors.New("spoiled"), true
	p := plan(o, w.now, w.config)
	if len(p.Actions) != 2 || p.Requeue != time.Second {
		t.Errorf("got %s", p)
	}
}

func TestChildReferencesToUnknownTasksStayInTheStatus(t *testing.T) {
	w := newWorld(t, parse(t, twoAtOnce))
	w.reconcile()
	stray := crds.ChildStatusReference{Kind: crds.KindTaskRun, Name: "stray", PipelineTaskName: "gone"}
	w.run.Status.ChildReferences = append(w.run.Status.ChildReferences, stray)
	w.end("run-a", "Succeeded")
	w.end("run-b", "Succeeded")
	w.reconcile()
	if !w.run.IsSuccessful() || len(w.run.Status.ChildReferences) != 3 {
		t.Error(text(w.run.Status))
	}
}

// A user can edit status.pipelineSpec after validation. A cycle there must not send the planner into an infinite loop.
func TestCycleInStoredPipelineIsRejected(t *testing.T) {
	w := newWorld(t, parse(t, twoAtOnce))
	w.reconcile()
	w.run.Status.PipelineSpec.Tasks = append(w.run.Status.PipelineSpec.Tasks,
		crds.PipelineTask{Name: "c", RunAfter: []string{"d"}}, crds.PipelineTask{Name: "d", RunAfter: []string{"c"}})
	w.reconcile()
	if c := w.run.Succeeded(); c.Reason != string(crds.PipelineRunReasonInvalidGraph) {
		t.Error(c)
	}
}

// tkn and the Tekton Dashboard find a run's children by these labels.
func TestChildrenHaveTektonLabels(t *testing.T) {
	w := newWorld(t, parse(t, twoAtOnce+"    finally: [{name: f, taskSpec: {steps: [{image: x}]}}]\n"))
	w.run.Annotations = map[string]string{"kubectl.kubernetes.io/last-applied-configuration": "{}", "tekton.dev/v1beta1TaskRuns": "{}", "kept": "yes"}
	w.reconcile()
	w.end("run-a", "Succeeded")
	w.end("run-b", "Succeeded")
	w.reconcile()
	for name, memberOf := range map[string]string{"run-a": "tasks", "run-f": "finally"} {
		meta := w.taskRuns[name].ObjectMeta
		want := map[string]string{
			"tekton.dev/pipeline": "run", "tekton.dev/pipelineRun": "run", "tekton.dev/pipelineRunUID": "uid-of-run",
			"tekton.dev/pipelineTask": strings.TrimPrefix(name, "run-"), "tekton.dev/memberOf": memberOf,
			"app.kubernetes.io/managed-by": "tekton-pipelines",
		}
		if text(meta.Labels) != text(want) {
			t.Errorf("%s has %v, want %v", name, meta.Labels, want)
		}
		if text(meta.Annotations) != `{"kept":"yes"}` {
			t.Errorf("%s has %v", name, meta.Annotations)
		}
	}
}

// The test counts allocations instead of time, so load on the machine does not affect it.
func TestPlanningAllocationsGrowLinearlyWithTaskCount(t *testing.T) {
	work := map[int]float64{}
	for _, n := range []int{500, 2000} {
		run := &crds.PipelineRun{Spec: crds.PipelineRunSpec{PipelineSpec: &crds.PipelineSpec{Tasks: shapes["chain"](n)}}}
		run.Name = "run"
		work[n] = testing.AllocsPerRun(2, func() { plan(planner.Observation{Run: run}, time.Unix(1, 0), Config{}) })
	}
	if work[2000] > 5*work[500] {
		t.Errorf("four times the tasks took %.0f allocations instead of %.0f", work[2000], work[500])
	}
}

func TestRejectedResolutionRequestIsReportedAndRetried(t *testing.T) {
	run := parse(t, "metadata: {name: run}\nspec: {pipelineRef: {resolver: git, params: [{name: url, value: x}]}}")
	w := newWorld(t, run)
	w.config.Resolver = func(string) bool { return true }
	w.reconcile()
	name := w.request.Name
	w.run, w.request = parse(t, "metadata: {name: run}\nspec: {pipelineRef: {resolver: git, params: [{name: url, value: x}]}}"), nil
	w.run.Namespace, w.run.UID = "default", "uid-of-run"
	w.createErr[name] = overQuota("resolutionrequests")
	w.reconcile()
	w.now = w.now.Add(20 * time.Second)
	plans := w.reconcile()
	if message := w.run.Succeeded().Message; !strings.Contains(message, "exceeded quota: resolutionrequests") {
		t.Errorf("unexpected message %q", message)
	}
	if last := plans[len(plans)-1]; last.Requeue < 10*time.Second {
		t.Errorf("after 20s the retry delay is %s, want at least 10s", last.Requeue)
	}
}

const tooManyLater = `
metadata: {name: run}
spec:
  pipelineSpec:
    tasks:
    - {name: first, taskSpec: {results: [{name: r, type: array}], steps: [{image: x}]}}
    - {name: b, runAfter: [first], taskSpec: {steps: [{image: x}]}}
    - name: c
      matrix: {params: [{name: p, value: "$(tasks.first.results.r[*])"}]}
      taskSpec: {params: [{name: p}], steps: [{image: x}]}
`

// Task b becomes ready in the same reconcile in which task c fails validation. childReferences must list b only if its TaskRun was created.
func TestFailedRunListsOnlyCreatedChildren(t *testing.T) {
	w := newWorld(t, parse(t, tooManyLater))
	w.config.MaxMatrix = 2
	w.reconcile()
	w.end("run-first", "Succeeded", crds.TaskRunResult{Name: "r", Value: crds.NewArray("1", "2", "3")})
	w.reconcile()
	w.reconcile() // handles the validation failure that the previous reconcile recorded
	if !w.run.IsFailed() {
		t.Fatalf("unexpected condition %+v", w.run.Succeeded())
	}
	for _, ref := range w.run.Status.ChildReferences {
		if w.child(ref.Name) == nil {
			t.Errorf("%s is in childReferences but was not created", ref.Name)
		}
	}
}

// The matrix size depends on a result, so the limit is checked at run time, before any task that is ready gets a child.
func TestOversizedDynamicMatrixCreatesNoChild(t *testing.T) {
	for _, values := range []int{2, 3, 10_000} {
		w := newWorld(t, parse(t, tooManyLater))
		w.config.MaxMatrix = 2
		w.reconcile()
		w.end("run-first", "Succeeded", crds.TaskRunResult{Name: "r", Value: crds.NewArray(strings.Split(strings.Repeat("v,", values-1)+"v", ",")...)})
		w.reconcile()
		w.reconcile() // handles any validation failure that the previous reconcile recorded
		if values <= 2 {
			if w.child("run-c-0") == nil || w.child("run-c-1") == nil || w.run.IsDone() {
				t.Errorf("of %d values: %+v, and unexpected condition %+v", values, w.children, w.run.Succeeded())
			}
			continue
		}
		if len(w.children) != 1 {
			t.Errorf("%d values: got children %+v, want only run-first", values, w.children)
		}
		end := w.run.Succeeded()
		if end.Status != corev1.ConditionFalse || end.Reason != string(crds.PipelineRunReasonInvalidMatrixParameterTypes) ||
			!strings.Contains(end.Message, `expected 0 <= combinations of the matrix of pipelineTask "c" <= 2; use fewer values`) {
			t.Errorf("of %d values: unexpected condition %+v", values, end)
		}
	}
}

// A child that inherited chains.tekton.dev/signed would appear to be signed. Tekton Results annotations are inherited.
func TestChildrenDoNotInheritTheRunsReservedAnnotations(t *testing.T) {
	w := newWorld(t, parse(t, twoAtOnce))
	w.run.Annotations = map[string]string{"chains.tekton.dev/signed": "true", "results.tekton.dev/record": "a/b", "kept": "yes"}
	w.reconcile()
	if got := text(w.taskRuns["run-a"].Annotations); got != `{"kept":"yes","results.tekton.dev/record":"a/b"}` {
		t.Errorf("the child has %s", got)
	}
}

// Children bypass the admission webhook that strips reserved annotations, so the planner must strip them itself.
func TestReservedAnnotationsAreDroppedFromChildren(t *testing.T) {
	run := parse(t, twoAtOnce)
	reserved := map[string]string{"chains.tekton.dev/signed": "true", "results.tekton.dev/record": "a/b", "kept": "yes"}
	run.Spec.TaskRunSpecs = []crds.PipelineTaskRunSpec{{PipelineTaskName: "a", Metadata: &crds.PipelineTaskMetadata{Annotations: reserved}}}
	run.Spec.PipelineSpec.Tasks[1].TaskSpec.Metadata.Annotations = reserved
	w := newWorld(t, run)
	w.reconcile()
	for _, child := range []string{"run-a", "run-b"} {
		if got := text(w.taskRuns[child].Annotations); got != `{"kept":"yes","results.tekton.dev/record":"a/b"}` {
			t.Errorf("%s has %s", child, got)
		}
	}
}

// Tekton treats an empty matrix as no matrix. With zero combinations, the pipeline would succeed without running the task.
func TestEmptyMatrixCreatesOneChild(t *testing.T) {
	run, config := runOf(t, "spec: {tasks: [{name: a, matrix: {}, taskRef: {name: t}}]}")
	w := newWorld(t, run)
	w.config = config
	w.tasks = map[string]*crds.TaskSpec{"t": {Steps: []crds.Step{{Image: "x"}}}}
	w.reconcile()
	if len(w.created) != 1 || w.run.IsDone() {
		t.Errorf("%v were created, and unexpected message %s", w.created, w.run.Succeeded().Message)
	}
}
