package pipelinerun

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"millrace/crds"
	"millrace/test/util/reconciletest"
)

func TestTranscriptsEndTheSameIfAnyRequestFails(t *testing.T) {
	start := func(t *testing.T) *reconciletest.Cluster {
		t.Helper()
		return newHarness(t).Cluster
	}
	reconciletest.PlayWithFaults(t, "testdata/faults/*.txt", start, "lost-request", "lost-response", "internal")
	// These three errors can change how the other transcripts end, so inject them into this one only. For example, a forbidden cleanup is not retried.
	reconciletest.PlayWithFaults(t, "testdata/faults/one-child-per-task.txt", start, "conflict", "overloaded", "forbidden")
}

// Guarantee 2 of package controls: despite lost requests and restarts, parallelism limits hold and every matrix combination runs.
func TestParallelismLimitsHoldDespiteLostRequestsAndRestarts(t *testing.T) {
	run := runOfTasks(`millrace.dev/max-parallel: "3", millrace.dev/matrix-max-parallel: "2"`, `
    - name: m
      displayName: $(params.x)
      matrix: {params: [{name: x, value: "$(tasks.list.results.list[*])"}]}
      taskSpec: &task {results: [{name: list, type: array}], steps: [{image: x}]}
    - {name: a, taskSpec: *task}
    - {name: list, taskSpec: *task}
    - {name: k, matrix: &matrix {params: [{name: x, value: [p, q, r, s]}]}, taskSpec: *task}
    - {name: b, runAfter: [a], taskSpec: *task}
    finally:
    - {name: f, displayName: $(params.x), matrix: *matrix, taskSpec: *task}`)
	for seed := range uint64(15) {
		random := rand.New(rand.NewPCG(seed, 0))
		h := newHarness(t, run)
		for range 12 {
			h.Do(fmt.Sprintf("fail next skip=%d error=%s", random.IntN(70), []string{"lost-request", "lost-response"}[random.IntN(2)]))
		}
		for step := 0; !h.pipelineRun("run").IsDone(); step++ {
			if _, err := h.Reconciler().Reconcile(t.Context(), runKey); err != nil && random.IntN(2) == 0 {
				h.Restart()
			}
			running, mostOfOneTask := runningTaskRuns(h)
			if step > 200 || len(running) > 3 || mostOfOneTask > 2 {
				t.Fatalf("seed %d, step %d: %v are running; want at most 3, at most 2 of one task, and an end within 200 steps", seed, step, running)
			}
			if len(running) > 0 && random.IntN(4) > 0 {
				h.Do("complete taskrun " + running[random.IntN(len(running))] + "\nresults: [{name: list, value: [t, u, v, w, x]}]")
			}
		}
		h.wantOutput("get pipelinerun", "run has succeeded (Succeeded): Tasks Completed: 6 (Failed: 0, Cancelled 0), Skipped: 0")
		h.wantOutput("get pipelinerun run .status.childReferences[*].name",
			"[run-m-0, run-m-1, run-m-2, run-m-3, run-m-4, run-a, run-list, run-k-0, run-k-1, run-k-2, run-k-3, run-b, run-f-0, run-f-1, run-f-2, run-f-3]")
		h.wantOutput("get pipelinerun run .status.childReferences[*].displayName", "[t, u, v, w, x, "+strings.Repeat("null, ", 7)+"p, q, r, s]")
	}
}

// runningTaskRuns returns the TaskRuns that have not completed, and the largest number of them that belong to one task.
func runningTaskRuns(h *harness) (names []string, mostOfOneTask int) {
	perTask := map[string]int{}
	for _, name := range h.Names(crds.KindTaskRun) {
		if run := h.taskRun(name); !run.IsDone() {
			task := run.Labels["tekton.dev/pipelineTask"]
			perTask[task]++
			names, mostOfOneTask = append(names, name), max(mostOfOneTask, perTask[task])
		}
	}
	return names, mostOfOneTask
}
