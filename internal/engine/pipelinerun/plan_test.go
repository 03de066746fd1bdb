package pipelinerun

import (
	"errors"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/engine/pipelinerun/planner"
)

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
	o.Run.Spec, o.Run.Status.PipelineSpec, o.DecodeErr = crds.PipelineRunSpec{}, nil, errors.New("spec.params: cannot unmarshal")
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
	o.StoreErr = tooLarge
	p := plan(o, w.now, w.config)
	status := p.Actions[0].(planner.PatchStatus).Status
	if status.PipelineSpec != nil || !strings.Contains(p.String(), "etcdserver: request is too large; reduce the size of the pipeline or its params") {
		t.Errorf("at the start: %s", p)
	}
	w.reconcile()
	w.end("run-a", "Succeeded")
	o = w.observe()
	o.StoreErr, o.ChildrenListed = tooLarge, true
	p = plan(o, w.now, w.config)
	last := p.Actions[len(p.Actions)-1].(planner.PatchStatus).Status
	if len(p.Actions) != 2 || text(last.ChildReferences) != text(w.run.Status.ChildReferences) || !strings.Contains(p.String(), "cancel TaskRun run-b") {
		t.Errorf("later: %s", p)
	}
}

// A child created in the current reconcile has no known UID, which cancellation needs, so the planner requeues the run.
func TestRunIsRequeuedToCancelAChildWhoseUIDIsNotYetKnown(t *testing.T) {
	w := newWorld(t, parse(t, twoAtOnce))
	w.reconcile()
	o := w.observe()
	o.Children[1].UID, o.DecodeErr, o.ChildrenListed = "", errors.New("spoiled"), true
	p := plan(o, w.now, w.config)
	if len(p.Actions) != 2 || p.Requeue != time.Second {
		t.Errorf("got %s", p)
	}
}
