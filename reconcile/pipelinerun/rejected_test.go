package pipelinerun

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"millrace/crds"
	"millrace/reconcile/pipelinerun/internal/planner"
)

// worldOf returns an in-memory planner fixture for a PipelineRun named "r" with the given spec.
func worldOf(t *testing.T, spec string) *world {
	t.Helper()
	run := &crds.PipelineRun{}
	run.Name = "r"
	readDocument(t, spec, &run.Spec)
	return newWorld(t, run)
}

func (w *world) wantCondition(want string) {
	w.t.Helper()
	c := w.run.Succeeded()
	if got := string(c.Status) + " " + c.Reason + ": " + strings.TrimPrefix(c.Message, "[User error] "); got != want {
		w.t.Errorf("condition:\n got %s\nwant %s", got, want)
	}
}

func TestFinallyRunsAfterARejectedTask(t *testing.T) {
	const wrongType = `parameters of type array only are allowed, but param "v" has type "string" in pipelineTask "b"`
	for name, c := range map[string]struct {
		result         crds.ParamValue
		onError, taken string
		children       []string // expected child runs, in addition to r-a, r-other and r-cleanup
		want           string
	}{
		"wrong type": {result: crds.NewString(`["x"]`), want: "False InvalidMatrixParameterTypes: " + wrongType},
		"wrong type, ignored": {
			result: crds.NewString("x"), onError: "continue", children: []string{"r-after"},
			want: "True Succeeded: Tasks Completed: 5 (Failed: 1 (Ignored: 1), Cancelled 0), Skipped: 0; " + wrongType,
		},
		"too many combinations": {
			result: crds.NewArray("x", "y", "z"),
			want: `False InvalidMatrixParameterTypes: expected 0 <= combinations of the matrix of pipelineTask "b" <= 2; ` +
				`use fewer values or raise default-max-matrix-combinations-count`,
		},
		"name taken": {
			result: crds.NewArray("x", "y"), taken: "r-b-1", children: []string{"r-b-0"},
			want: `False CreateRunFailed: error creating r-b-1: taskruns "r-b-1" already exists`,
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := worldOf(t, `
pipelineSpec:
  tasks:
  - {name: a, taskSpec: {results: [{name: l}], steps: [{image: x}]}}
  - {name: other, taskSpec: {steps: [{image: x}]}}
  - name: b
    onError: "`+c.onError+`"
    matrix: {params: [{name: v, value: "$(tasks.a.results.l[*])"}]}
    taskSpec: {params: [{name: v, default: none}], steps: [{image: x}]}
  - {name: after, runAfter: [b], taskSpec: {steps: [{image: x}]}}
  finally:
  - {name: cleanup, params: [{name: b, value: $(tasks.b.status)}], taskSpec: {params: [{name: b}], steps: [{image: x}]}}`)
			w.config.MaxMatrix = 2
			w.createErr[c.taken] = apierrors.NewAlreadyExists(schema.GroupResource{Resource: "taskruns"}, c.taken)
			w.reconcile()
			w.end("r-a", "Succeeded", crds.TaskRunResult{Name: "l", Value: c.result})
			w.reconcile()
			w.config.MaxMatrix = 10 // raising the limit afterwards must not undo the rejection
			clear(w.createErr)
			for _, child := range append(c.children, "r-other", "r-cleanup") {
				if w.reconcile(); w.run.IsDone() {
					t.Fatalf("the run completed before %s", child)
				}
				w.end(child, "Succeeded")
			}
			w.reconcile()
			w.wantCondition(c.want)
			want := slices.Concat([]string{"r-a", "r-other"}, c.children, []string{"r-cleanup"})
			if !slices.Equal(w.created, want) || len(w.run.Status.ChildReferences) != len(want) || len(w.cancelled) > 0 {
				t.Errorf("created %v, want %v; cancelled %v; references %v", w.created, want, w.cancelled, w.run.Status.ChildReferences)
			}
			if got := w.taskRuns["r-cleanup"].Spec.Params[0].Value.StringVal; got != "Failed" {
				t.Errorf("$(tasks.b.status) is %q, want Failed", got)
			}
			if got := w.run.Status.Annotations[crds.StatusRejected+"b"]; got != "" {
				t.Errorf("the completed run has the annotation %q", got)
			}
		})
	}
}

func TestRejectedPVCFailsTheRunUnlessTheErrorIsTransient(t *testing.T) {
	start := func(err error) (w *world, claim string) {
		w = worldOf(t, `
workspaces: [{name: w, volumeClaimTemplate: {}}]
pipelineSpec:
  workspaces: [{name: w}]
  tasks: [{name: a, taskSpec: {steps: [{image: x}]}}]
  finally: [{name: f, taskSpec: {steps: [{image: x}]}}]`)
		w.createErr[planner.KindPVC] = err
		w.reconcile()
		if len(w.created) > 0 {
			t.Errorf("%v: created %v", err, w.created)
		}
		return w, templateClaimName(w.run, w.run.Spec.Workspaces[0])
	}
	forbidden := func(why string) error {
		return apierrors.NewForbidden(schema.GroupResource{Resource: "persistentvolumeclaims"}, "c", errors.New(why))
	}
	for _, err := range []error{apierrors.NewInvalid(schema.GroupKind{Kind: planner.KindPVC}, "c", nil),
		forbidden("maximum storage usage per PersistentVolumeClaim is 1Mi")} {
		w, claim := start(err)
		if apierrors.IsForbidden(err) {
			wantText(t, w.run.Succeeded().Reason, "PipelineRunPending")
			w.now = w.now.Add(time.Minute)
			w.reconcile()
		}
		w.wantCondition("False CouldntCreateWorkspacePVC: Failed to create PVC for PipelineRun default/r correctly: PVC creation error for " +
			claim + ": " + err.Error())
	}

	for _, err := range []error{
		forbidden("exceeded quota: q"), forbidden("status unknown for quota: q"), forbidden(`User "millrace" cannot create resource "persistentvolumeclaims"`),
		apierrors.NewInternalError(errors.New(`failed calling webhook "storage.example.com"`)),
	} {
		w, claim := start(err)
		w.now = w.now.Add(10 * time.Minute)
		w.reconcile()
		w.wantCondition("Unknown PipelineRunPending: Waiting for PVC creation to succeed: PVC creation error, retryable for " + claim + ": " + err.Error())
		clear(w.createErr)
		w.reconcile()
		w.wantCondition("Unknown Running: Tasks Completed: 0 (Failed: 0, Cancelled 0), Incomplete: 2, Skipped: 0")
	}
}
