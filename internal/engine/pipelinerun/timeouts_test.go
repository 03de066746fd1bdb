package pipelinerun

import (
	"fmt"
	"testing"
	"time"

	"millrace/internal/engine/pipelinerun/runinfo"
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
