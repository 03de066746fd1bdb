package pipelinerun

import (
	"fmt"
	"testing"
	"testing/synctest"
)

// Guarantee 11: a run must not succeed if it stops while a quota blocks two of its four matrix combinations.
func TestMatrixBlockedByAQuotaNeverSucceeds(t *testing.T) {
	const run = `
kind: PipelineRun
metadata: {name: run, annotations: {%s}}
spec:
  timeouts: {pipeline: 1h, tasks: 1m}
  pipelineSpec:
    results: [{name: all, type: array, value: "$(tasks.m.results.r[*])"}]
    tasks:
    - {name: list, taskSpec: &task {results: [{name: r}, {name: list, type: array}], steps: [{image: x}]}}
    - {name: other, taskSpec: *task}
    - {name: m, runAfter: [list], onError: continue, matrix: {params: [{name: x, value: %s}]}, taskSpec: *task}
    finally:
    - {name: f, params: [{name: p, value: $(tasks.m.status)}], taskSpec: *task}`
	for name, c := range map[string]struct {
		stop, reason string
		runsFinally  bool
	}{
		"pipeline timeout": {"advance 1h", "PipelineRunTimeout", false},
		"tasks timeout":    {"advance 1m", "PipelineRunTimeout", true},
		"graceful stop":    {"patch pipelinerun run\nspec: {status: StoppedRunFinally}", "Cancelled", true},
		"graceful cancel":  {"patch pipelinerun run\nspec: {status: CancelledRunFinally}", "Cancelled", true},
		"other task fails": {"complete taskrun run-other reason=Failed", "Failed", true},
	} {
		for _, limit := range []string{"", `millrace.dev/matrix-max-parallel: "2"`} {
			for _, values := range []string{"[p, q, r, s]", `"$(tasks.list.results.list[*])"`} {
				for secondReason, statusOfMatrix := range map[string]string{"Succeeded": "None", "FailureIgnored": "Failed"} {
					t.Run(fmt.Sprint(name, ",", limit, ",", values, ",", secondReason), func(t *testing.T) {
						synctest.Test(t, func(t *testing.T) {
							h := newHarness(t, fmt.Sprintf(run, limit, values))
							h.Do("reconcile")
							h.Do("fail every create taskrun skip=2 error=quota")
							h.Do("complete taskrun run-other run-list\nresults: [{name: list, value: [p, q, r, s]}]")
							h.Do("reconcile")
							h.Do("complete taskrun run-m-0\nresults: [{name: r, value: x}]")
							h.Do("complete taskrun run-m-1 reason=" + secondReason + "\nresults: [{name: r, value: x}]")
							h.Do("reconcile")
							h.Do(c.stop)
							h.Do("fail none") // lifting the quota after the stop must not start more combinations
							h.Do("finish run")
							children := "run-list, run-other, run-m-0, run-m-1"
							if c.runsFinally {
								children += ", run-f"
								h.wantOutput("get taskrun run-f .spec.params[p].value", statusOfMatrix)
							}
							h.wantOutput("get taskrun run-m-2 run-m-3", "run-m-2 does not exist\nrun-m-3 does not exist")
							h.wantOutput("get pipelinerun run .status.childReferences[*].name", "["+children+"]")
							h.wantOutput("get pipelinerun run .status.conditions[0].status", `"False"`)
							h.wantOutput("get pipelinerun run .status.conditions[0].reason", c.reason)
							h.wantOutput("get pipelinerun run .status.results", "not set")
						})
					})
				}
			}
		}
	}
}
