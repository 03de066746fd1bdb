package pipelinerun

import (
	"encoding/json"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"millrace/crds"
	"millrace/reconcile/pipelinerun/internal/runinfo"
)

func TestTimeoutsAreDefaultedAndPassedToChildren(t *testing.T) {
	for _, c := range []struct {
		given        string
		want         runinfo.Timeouts
		task, finals string // spec.timeout of the TaskRuns
	}{
		{"", runinfo.Timeouts{Pipeline: time.Hour}, "1h0m0s", "1h0m0s"},
		{"timeouts: {pipeline: 30m}", runinfo.Timeouts{Pipeline: 30 * time.Minute}, "1h0m0s", "1h0m0s"},
		{"timeouts: {pipeline: 2h}", runinfo.Timeouts{Pipeline: 2 * time.Hour}, "1h0m0s", "1h0m0s"},
		{"timeouts: {pipeline: 3h, tasks: 2h}", runinfo.Timeouts{Pipeline: 3 * time.Hour, Tasks: 2 * time.Hour, Finally: time.Hour}, "2h0m0s", "1h0m0s"},
		{"timeouts: {pipeline: 3h, finally: 30m}", runinfo.Timeouts{Pipeline: 3 * time.Hour, Tasks: 150 * time.Minute, Finally: 30 * time.Minute},
			"2h30m0s", "1h0m0s"},
		{"timeouts: {pipeline: '0'}", runinfo.Timeouts{}, "1h0m0s", "1h0m0s"},
		{"timeouts: {pipeline: '0', tasks: '0'}", runinfo.Timeouts{}, "0s", "1h0m0s"},
		{"timeouts: {pipeline: '0', finally: '0'}", runinfo.Timeouts{}, "1h0m0s", "0s"},
		{"timeouts: {pipeline: '0', tasks: 2h, finally: 5m}",
			runinfo.Timeouts{Pipeline: 0, Tasks: 2 * time.Hour, Finally: 5 * time.Minute}, "2h0m0s", "1h0m0s"},
		{"timeouts: {tasks: 20m}", runinfo.Timeouts{Pipeline: time.Hour, Tasks: 20 * time.Minute, Finally: 40 * time.Minute}, "1h0m0s", "1h0m0s"},
	} {
		run := parse(t, "metadata: {name: run}\nspec:\n"+
			"  pipelineSpec: {tasks: [{name: a, taskSpec: {steps: [{image: x}]}}], finally: [{name: f, taskSpec: {steps: [{image: x}]}}]}\n  "+c.given)
		w := newWorld(t, run)
		if got := runinfo.TimeoutsOf(w.run, w.config.plannerConfig().DefaultTimeout); got != c.want {
			t.Errorf("%s: %v, want %v", c.given, got, c.want)
		}
		w.reconcile()
		w.end("run-a", "Succeeded")
		w.reconcile()
		for name, want := range map[string]string{"run-a": c.task, "run-f": c.finals} {
			got := "unset"
			if timeout := w.taskRuns[name].Spec.Timeout; timeout != nil {
				got = timeout.Duration.String()
			}
			if got != want {
				t.Errorf("%s: %s gets %s, want %s", c.given, name, got, want)
			}
		}
	}
}

// The API server's clock is an hour ahead. The timeout must follow the controller's clock, not creationTimestamp.
func TestTimeoutIgnoresServerClockSkew(t *testing.T) {
	run := parse(t, "metadata: {name: run}\nspec:\n  pipelineSpec: {tasks: [{name: a, taskSpec: {steps: [{image: x}]}}]}\n  timeouts: {pipeline: 5s}")
	w := newWorld(t, run)
	w.run.CreationTimestamp.Time = w.now.Add(time.Hour)
	w.reconcile()
	w.now = w.now.Add(6 * time.Second)
	w.reconcile()
	if got := w.cancelled["run-a"]; got == "" {
		t.Errorf("the run started at %s and timed out, but cancelled %v; want run-a", w.run.Status.StartTime, w.cancelled)
	}
}

func TestZeroTimeoutsNeverExpire(t *testing.T) {
	const year = 365 * 24 * time.Hour
	for name, c := range map[string]struct {
		run, task string
		byDefault time.Duration
		children  string // spec.timeout of the task, the custom task and the finally task
	}{
		"default":  {byDefault: -1, children: `"0s" null "0s"`},
		"pipeline": {run: "timeouts: {pipeline: 0s}", children: `"1h0m0s" null "1h0m0s"`},
		"tasks":    {run: "timeouts: {pipeline: 0s, tasks: 0s}", children: `"0s" "0s" "1h0m0s"`},
		"finally":  {run: "timeouts: {pipeline: 0s, finally: 0s}", children: `"1h0m0s" null "0s"`},
		"task":     {run: "timeouts: {pipeline: 0s}", task: ", timeout: 0s", children: `"0s" "0s" "0s"`},
		"taskRunSpecs": {run: "taskRunSpecs: [{pipelineTaskName: a, timeout: 0s}, {pipelineTaskName: c, timeout: 0s}]",
			byDefault: -1, children: `"0s" "0s" "0s"`},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, parse(t, fmt.Sprintf(`
metadata: {name: run}
spec:
  %[1]s
  pipelineSpec:
    tasks:
    - {name: a, taskSpec: {steps: [{image: x}]}%[2]s}
    - {name: c, runAfter: [a], taskRef: {apiVersion: example.dev/v1, kind: Wait}%[2]s}
    finally: [{name: f, taskSpec: {steps: [{image: x}]}%[2]s}]
`, c.run, c.task)))
			w.config.DefaultTimeout = c.byDefault
			w.reconcile()
			for _, child := range []string{"run-a", "run-c", "run-f"} {
				w.now = w.now.Add(year)
				if p := w.reconcile()[0]; len(p.Actions) > 0 || p.Requeue != 0 || len(w.cancelled) > 0 {
					t.Fatalf("while %s runs: cancelled %v, plan %s", child, w.cancelled, p)
				}
				w.end(child, "Succeeded")
				w.reconcile()
			}
			got := text(w.taskRuns["run-a"].Spec.Timeout) + " " + text(w.customs["run-c"].Spec.Timeout) + " " + text(w.taskRuns["run-f"].Spec.Timeout)
			if reason := w.run.Succeeded().Reason; reason != "Succeeded" || got != c.children {
				t.Errorf("reason %s, child timeouts %s, want %s", reason, got, c.children)
			}
		})
	}
}

// A custom task's controller times out each attempt. Cancelling the CustomRun would
// discard the remaining retries.
func TestCustomTaskTimeoutIsPerAttempt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t,
			pipelineOfOne("outer", "{name: nap, timeout: 4s, retries: 3, taskRef: {apiVersion: wait.testing.tekton.dev/v1beta1, kind: Wait}}"), outerRun)
		c.settleAll()
		for attempt := range 4 {
			c.patch(crds.ResourceCustomRuns, "run-nap", fmt.Sprintf(`{"status":{"startTime":%q}}`, time.Now().Format(time.RFC3339)))
			time.Sleep(5 * time.Second)
			c.settleAll()
			var run crds.CustomRun
			mustSucceed(json.Unmarshal(c.Objects[crds.ResourceCustomRuns]["run-nap"], &run))
			if run.Spec.Status != "" || run.Spec.Retries != 3 || run.Spec.Timeout.Duration != 4*time.Second || c.run().IsDone() {
				t.Fatalf("attempt %d: spec %s", attempt, text(run.Spec))
			}
		}
		c.patch(crds.ResourceCustomRuns, "run-nap", `{"status":{"conditions":[{"type":"Succeeded","status":"False","reason":"TimedOut"}]}}`)
		c.settleAll()
		if got := c.run().Succeeded().Reason; got != "Failed" {
			t.Errorf("reason %s, want Failed", got)
		}
	})
}

func TestTimedOutRunPublishesResults(t *testing.T) {
	w := newWorld(t, parse(t, `
metadata: {name: run}
spec:
  timeouts: {tasks: 1m}
  pipelineSpec:
    results: [{name: out, value: $(tasks.a.results.r)}]
    tasks:
    - {name: a, taskSpec: {results: [{name: r}], steps: [{image: x}]}}
    - {name: b, taskRef: {apiVersion: example.dev/v1, kind: Unanswered}}
    - {name: c, runAfter: [b], taskSpec: {steps: [{image: x}]}}
`))
	w.reconcile()
	w.end("run-a", "Succeeded", crds.TaskRunResult{Name: "r", Value: crds.NewString("one")})
	w.now = w.now.Add(time.Minute)
	w.reconcile()
	status := w.run.Status
	if w.run.Succeeded().Reason != "PipelineRunTimeout" || text(status.Results) != `[{"name":"out","value":"one"}]` || len(status.SkippedTasks) > 0 {
		t.Errorf("got %s", text(status))
	}
}

func TestTasksTimeoutDoesNotExpireWhileOnlyFinallyTasksRun(t *testing.T) {
	for _, timeouts := range []string{"{pipeline: 10m, tasks: 1m}", "{pipeline: 10m, finally: 9m}"} {
		w := newWorld(t, parse(t, controlledRun("", `timeouts: `+timeouts+`, pipelineSpec: {tasks: [{name: a, STEPS}], finally: [{name: f, STEPS}]}`)))
		w.reconcile()
		w.end("run-a", "Succeeded")
		w.reconcile()
		w.now = w.now.Add(5 * time.Minute)
		w.run.Status.Conditions[0].Reason = string(crds.PipelineRunReasonTimeoutRunningFinally) // version 0.3.0 stored this reason
		w.reconcile()
		w.wantCondition("Unknown Running: Tasks Completed: 1 (Failed: 0, Cancelled 0), Incomplete: 1, Skipped: 0")
		w.end("run-f", "Succeeded")
		w.reconcile()
		w.wantCondition("True Succeeded: Tasks Completed: 2 (Failed: 0, Cancelled 0), Skipped: 0")
	}
}

func TestRunTimesOutEvenIfATaskSucceedsAfterTheTasksTimeout(t *testing.T) {
	w := newWorld(t, parse(t, controlledRun("", `timeouts: {tasks: 1m}, pipelineSpec: {tasks: [{name: a, STEPS}], finally: [{name: f, STEPS}]}`)))
	w.reconcile()
	w.now = w.now.Add(time.Minute)
	for _, child := range []string{"run-a", "run-f"} {
		w.reconcile()
		w.end(child, "Succeeded")
	}
	w.reconcile()
	w.wantCondition(`False PipelineRunTimeout: PipelineRun "run" failed due to tasks failed to finish within "1m0s"`)
}
