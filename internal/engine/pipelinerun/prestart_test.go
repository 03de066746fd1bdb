package pipelinerun

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"millrace/internal/engine/variables"
)

// Guarantee 10: prestart creates a pod early, from a predicted TaskRun. The real TaskRun must equal it, except for results that were not yet known.
func TestTaskRunPredictedForPrestartEqualsTheOneCreatedLater(t *testing.T) {
	h := newHarness(t, `
kind: PipelineRun
metadata: {name: run, annotations: {millrace.dev/prestart: "true"}}
spec:
  taskRunSpecs: [{pipelineTaskName: b, serviceAccountName: builder}]
  workspaces: [{name: w, emptyDir: {}}, {name: config, configMap: {name: $(params.p)}}]
  pipelineSpec:
    params: [{name: p, default: pipeline}]
    workspaces: [{name: w}, {name: config}]
    tasks:
    - {name: a, taskSpec: {results: [{name: r}], steps: [{image: x}]}}
    - name: b
      retries: 2
      timeout: 5m
      workspaces: [{name: w}, {name: config}]
      params: [{name: p, value: $(tasks.a.results.r) $(context.pipelineTask.retries)}]
      taskSpec: {params: [{name: p}], workspaces: [{name: w}], steps: [{image: x, script: echo $(params.p)}]}
    - {name: c, runAfter: [a], workspaces: [{name: config}], taskSpec: {steps: [{image: x}]}}`)
	h.Do("reconcile")
	upcoming := h.prestarter.upcoming
	h.Do("complete taskrun run-a\nresults: [{name: r, value: value}]")
	h.Do("reconcile")
	h.wantOutput("get taskrun run-b run-c .spec.workspaces[config].configMap.name", "run-b: $(params.p)\nrun-c: pipeline")
	for i, name := range []string{"run-b", "run-c"} {
		predicted, created := upcoming[i].Run, h.taskRun(name)
		created.UID, created.ResourceVersion, created.CreationTimestamp, created.Generation = "", "", predicted.CreationTimestamp, 0
		delete(created.Annotations, variables.LiteralsAnnotation) // pods do not inherit this annotation, so it cannot affect prestart
		if diff := cmp.Diff(text(created), strings.ReplaceAll(text(predicted), variables.Pending, "value")); diff != "" {
			t.Errorf("%s (-created +predicted):\n%s", name, diff)
		}
	}
}

func TestNumberOfTasksConsideredForPrestartIsBounded(t *testing.T) {
	h := newHarness(t, runOfTasks(`millrace.dev/prestart: "true"`, `
    - {name: a, taskSpec: &task {steps: [{image: x}]}}
    - {name: b, runAfter: [a], taskSpec: *task, matrix: &wide {params: [{name: m, value: `+text(slices.Repeat([]string{"v"}, 50))+`}]}}
    - {name: c, runAfter: [a], taskSpec: *task, matrix: *wide}
    - {name: d, runAfter: [a], taskSpec: *task, matrix: *wide}`))
	h.Do("reconcile")
	if upcoming := h.prestarter.upcoming; len(upcoming) != 64 || upcoming[63].Run.Name != "run-c-13" {
		t.Errorf("got these upcoming TaskRuns, want 64 that end with run-c-13:\n%s", h.Do("prestart"))
	}
}
