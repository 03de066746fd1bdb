package pipelinerun

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"millrace/crds"
)

// exceedQuota rejects every create of the named children.
func (w *world) exceedQuota(children ...string) {
	for _, name := range children {
		w.createErr[name] = apierrors.NewForbidden(schema.GroupResource{Resource: crds.ResourceTaskRuns}, name, errors.New("exceeded quota"))
	}
}

// Guarantee 11: a run must not succeed if it stops while a quota blocks two of its four matrix combinations.
func TestMatrixBlockedByAQuotaNeverSucceeds(t *testing.T) {
	after := func(d time.Duration) func(*world) { return func(w *world) { w.now = w.now.Add(d) } }
	setStatus := func(status crds.PipelineRunSpecStatus) func(*world) {
		return func(w *world) { w.run.Spec.Status = status }
	}
	stops := map[string]struct {
		stop    func(*world)
		reason  string
		finally bool
	}{
		"pipeline timeout": {after(time.Hour), "PipelineRunTimeout", false},
		"tasks timeout":    {after(time.Minute), "PipelineRunTimeout", true},
		"graceful stop":    {setStatus(crds.PipelineRunSpecStatusStoppedRunFinally), "Cancelled", true},
		"graceful cancel":  {setStatus(crds.PipelineRunSpecStatusCancelledRunFinally), "Cancelled", true},
		"other task fails": {func(w *world) { w.end("run-other", "Failed") }, "Failed", true},
	}
	for name, c := range stops {
		for _, limit := range []string{"", twoCombinationsAtATime} {
			for _, values := range []string{"[p, q, r, s]", `"$(tasks.list.results.list[*])"`} {
				for second, wantStatus := range map[string]string{"Succeeded": "None", "FailureIgnored": "Failed"} {
					t.Run(strings.Join([]string{name, limit, values, second}, ","), func(t *testing.T) {
						w := newWorld(t, parse(t, controlledRun(limit, `timeouts: {pipeline: 1h, tasks: 1m}, pipelineSpec: {
							results: [{name: all, type: array, value: "$(tasks.m.results.r[*])"}],
							tasks: [{name: list, STEPS}, {name: other, STEPS}, {name: m, runAfter: [list], onError: continue, `+
							`matrix: {params: [{name: x, value: `+values+`}]}, STEPS}],
							finally: [{name: f, params: [{name: p, value: $(tasks.m.status)}], STEPS}]}`)))
						w.exceedQuota("run-m-2", "run-m-3")
						w.reconcile()
						w.end("run-other", "Succeeded")
						w.end("run-list", "Succeeded", crds.TaskRunResult{Name: "list", Value: crds.NewArray("p", "q", "r", "s")})
						w.reconcile()
						result := crds.TaskRunResult{Name: "r", Value: crds.NewString("x")}
						w.end("run-m-0", "Succeeded", result)
						w.end("run-m-1", second, result)
						w.reconcile()
						c.stop(w)
						clear(w.createErr) // lifting the quota after the stop must not start more combinations
						w.reconcile()
						want := "run-list run-other run-m-0 run-m-1"
						if c.finally {
							want += " run-f"
							wantText(t, w.taskRuns["run-f"].Spec.Params[0].Value.StringVal, wantStatus)
							w.end("run-f", "Succeeded")
							w.reconcile()
						}
						wantText(t, strings.Join(w.created, " "), want)
						got := w.run.Succeeded()
						wantText(t, fmt.Sprint(got.Status, " ", got.Reason, " ", len(w.run.Status.ChildReferences), " ", text(w.run.Status.Results)),
							fmt.Sprint("False ", c.reason, " ", len(w.created), " null"))
					})
				}
			}
		}
	}
}

func TestRunStoppedPartwayThroughAMatrixIsCancelledEvenIfSpecStatusIsCleared(t *testing.T) {
	w := newWorld(t, parse(t, controlledRun("", `pipelineSpec: {tasks: [{name: m, MATRIX, STEPS}], finally: [{name: f, STEPS}]}`)))
	w.exceedQuota("run-m-1", "run-m-2", "run-m-3")
	w.reconcile()
	w.end("run-m-0", "Succeeded")
	w.run.Spec.Status = crds.PipelineRunSpecStatusStoppedRunFinally
	w.reconcile()
	w.run.Spec.Status = ""
	w.end("run-f", "Succeeded")
	w.reconcile()
	w.wantCondition("False Cancelled: Tasks Completed: 1 (Failed: 0, Cancelled 0), Skipped: 1")
}

func TestFinallyTimeoutExpiresEvenIfAQuotaBlocksTheFinallyTasks(t *testing.T) {
	const timeout = `; timeouts.finally: finally tasks failed to finish within "10s"`
	for name, c := range map[string]struct{ task, first, want string }{
		"task":            {"", "", "(Failed: 0, Cancelled 0), Skipped: 1"},
		"matrix":          {"MATRIX, ", "Succeeded", "(Failed: 0, Cancelled 0), Skipped: 1"},
		"ignored failure": {"MATRIX, onError: continue, ", "FailureIgnored", "(Failed: 1 (Ignored: 1), Cancelled 0), Skipped: 0"},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, parse(t, controlledRun("",
				`timeouts: {pipeline: 5m, finally: 10s}, pipelineSpec: {tasks: [{name: a, STEPS}], finally: [{name: f, `+c.task+`STEPS}]}`)))
			w.exceedQuota("run-f", "run-f-1", "run-f-2", "run-f-3")
			w.reconcile()
			w.end("run-a", "Succeeded")
			w.reconcile()
			if c.first != "" {
				w.end("run-f-0", c.first)
			}
			w.now = w.now.Add(9 * time.Second)
			if plans := w.reconcile(); w.run.IsDone() || plans[len(plans)-1].Requeue != time.Second {
				t.Fatalf("one second before the timeout: %s", plans[len(plans)-1])
			}
			w.now = w.now.Add(time.Second)
			w.reconcile()
			if got := w.run.Succeeded(); got.Reason != "Failed" || !strings.HasSuffix(got.Message, c.want+timeout) {
				t.Errorf("got %+v, want Failed with %s", got, c.want+timeout)
			}
		})
	}
}
