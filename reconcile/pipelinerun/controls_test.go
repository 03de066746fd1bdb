package pipelinerun

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
)

const failFast = `millrace.dev/fail-fast: "true"`

// controlledRun returns a run. In spec, STEPS stands for a task's embedded steps, and MATRIX for a
// matrix of four combinations.
func controlledRun(annotations, spec string) string {
	spec = strings.NewReplacer(
		"STEPS", "taskSpec: {results: [{name: r}, {name: list, type: array}], steps: [{image: busybox}]}",
		"MATRIX", "matrix: {params: [{name: x, value: [p, q, r, s]}]}",
	).Replace(spec)
	return `{apiVersion: tekton.dev/v1, kind: PipelineRun, metadata: {name: run, annotations: {` + annotations + `}}, spec: {` + spec + `}}`
}

func startControlledRun(t *testing.T, annotations, spec string, documents ...string) *cluster {
	t.Helper()
	c := newCluster(t, append(documents, controlledRun(annotations, spec))...)
	c.settle(nil)
	return c
}

// unfinished returns the names of the incomplete TaskRuns, without the "run-" prefix.
func (c *cluster) unfinished() (names []string) {
	for _, name := range slices.Sorted(maps.Keys(c.Objects[crds.ResourceTaskRuns])) {
		var run struct{ Status crds.TaskRunStatus }
		mustSucceed(json.Unmarshal(c.Objects[crds.ResourceTaskRuns][name], &run))
		if !(&crds.TaskRun{Status: run.Status}).IsDone() {
			names = append(names, strings.TrimPrefix(name, "run-"))
		}
	}
	return names
}

// wantUnfinished checks the space-separated names of the incomplete TaskRuns. The suffix "!" marks a cancelled TaskRun.
func (c *cluster) wantUnfinished(want string) {
	c.t.Helper()
	names := c.unfinished()
	for i, name := range names {
		if c.taskRun("run-"+name).Spec.Status != "" {
			names[i] += "!"
		}
	}
	if got := strings.Join(names, " "); got != want {
		c.t.Fatalf("unfinished: got %q, want %q; the run has %+v", got, want, c.run().Succeeded())
	}
}

// finish completes the tasks' TaskRuns with reason, then reconciles. A successful task emits its name as result r.
func (c *cluster) finish(reason string, tasks ...string) {
	c.t.Helper()
	for _, task := range tasks {
		if reason == "Succeeded" {
			c.succeedsWith("run-"+task, task)
		} else {
			c.setCondition("run-"+task, corev1.ConditionFalse, reason)
		}
	}
	c.settle(nil)
}

// emitsList makes a TaskRun succeed with the array result "list".
func (c *cluster) emitsList(taskRun string) {
	c.patch(crds.ResourceTaskRuns, taskRun, `{"status":{"results":[{"name":"list","value":["1","2","3","4","5"]}]}}`)
	c.setCondition(taskRun, corev1.ConditionTrue, "Succeeded")
}

func (c *cluster) wantCondition(want string) {
	c.t.Helper()
	condition := c.run().Succeeded()
	if got := condition.Reason + ": " + condition.Message; got != want {
		c.t.Fatalf("\n got %s\nwant %s", got, want)
	}
}

func (c *cluster) skips() string {
	var all []string
	for _, skip := range c.run().Status.SkippedTasks {
		all = append(all, skip.Name+": "+string(skip.Reason))
	}
	return strings.Join(all, "; ")
}

func (c *cluster) firstParam(task string) string {
	return text(c.taskRun("run-" + task).Spec.Params[0].Value)
}

func TestRunAnnotationsOverridePipelineExecutionAnnotations(t *testing.T) {
	const pipeline = `{kind: Pipeline, metadata: {name: p, annotations: {millrace.dev/max-parallel: "1"}}, spec: {tasks: [
		{name: a, taskSpec: &task {steps: [{image: x}]}}, {name: b, taskSpec: *task}, {name: c, taskSpec: *task}]}}`
	startControlledRun(t, "", "pipelineRef: {name: p}", pipeline).wantUnfinished("a")
	startControlledRun(t, "", "pipelineRef: {resolver: cluster, params: [{name: kind, value: pipeline}, "+
		"{name: name, value: p}, {name: namespace, value: default}]}", pipeline).wantUnfinished("a")
	startControlledRun(t, `millrace.dev/max-parallel: "2"`, "pipelineRef: {name: p}", pipeline).wantUnfinished("a b")
}

func TestInvalidExecutionAnnotationFailsANewRunBeforeItStarts(t *testing.T) {
	for annotation, want := range map[string]string{
		`millrace.dev/max-parallel: "0"`:        `metadata.annotations[millrace.dev/max-parallel]: Invalid value: "0"`,
		`millrace.dev/matrix-max-parallel: a=2`: `the pipeline has no task "a" with a matrix`,
	} {
		c := startControlledRun(t, annotation, "pipelineRef: {name: p}",
			`{kind: Pipeline, metadata: {name: p}, spec: {tasks: [{name: a, taskSpec: {steps: [{image: x}]}}]}}`)
		c.wantUnfinished("")
		if got := c.run().Succeeded(); got.Reason != "PipelineValidationFailed" || !strings.Contains(got.Message, want) {
			t.Errorf("%s: got %+v, want a failure with %s", annotation, got, want)
		}
	}
}

func TestInvalidAnnotationsOfAReferencedPipelineAreIgnoredWithAWarning(t *testing.T) {
	c := startControlledRun(t, `millrace.dev/failfast: "true"`, "pipelineRef: {name: p}",
		`{kind: Pipeline, metadata: {name: p, annotations: {millrace.dev/max-parallel: one}},
		spec: {tasks: [{name: a, taskSpec: &task {metadata: {annotations: {millrace.dev/retry-on: always}}, steps: [{image: x}]}}, `+
			`{name: b, taskSpec: *task}]}}`)
	c.wantUnfinished("a b")
	const want = `Warning DefinitionWarning: Pipeline "p": the run ignores metadata.annotations[millrace.dev/max-parallel]`
	if events := strings.Join(c.events, "\n"); !strings.Contains(events, want) {
		t.Errorf("events:\n%s\nwant %s", events, want)
	}
}

func TestInvalidAnnotationDoesNotFailARunThatWasPending(t *testing.T) {
	c := startControlledRun(t, `millrace.dev/max-parallel: one`, `status: PipelineRunPending, pipelineSpec: {tasks: [{name: a, STEPS}, {name: b, STEPS}]}`)
	c.wantUnfinished("")
	c.patch(crds.ResourcePipelineRuns, "run", `{"spec":{"status":null}}`)
	c.settle(nil)
	c.wantUnfinished("a b")
}

func TestExecutionAnnotationChangesAreIgnoredAfterTheRunStarts(t *testing.T) {
	c := startControlledRun(t, `millrace.dev/max-parallel: "2"`, `pipelineSpec: {tasks: [{name: a, STEPS}, {name: b, STEPS}, {name: c, STEPS}]}`)
	c.patch(crds.ResourcePipelineRuns, "run", `{"metadata":{"annotations":{"millrace.dev/max-parallel":"many","millrace.dev/fail-fast":"true"}}}`)
	c.settle(nil)
	c.wantUnfinished("a b")
	c.finish("Failed", "a")
	c.wantUnfinished("b")
}

func TestRunStartedByAnEarlierReleaseIgnoresMaxParallel(t *testing.T) {
	c := startControlledRun(t, "", `pipelineSpec: {tasks: [{name: a, STEPS}, {name: m, runAfter: [a], MATRIX, STEPS}]}`)
	c.patch(crds.ResourcePipelineRuns, "run", `{"metadata":{"annotations":{"millrace.dev/max-parallel":"1"}}}`) // earlier releases ignored this annotation
	c.restart()
	c.finish("Succeeded", "a")
	c.wantUnfinished("m-0 m-1 m-2 m-3")
}

func TestReconcilerForgetsFailFastAndMaxParallelOfCompletedOrDeletedRuns(t *testing.T) {
	const spec = `pipelineSpec: {tasks: [{name: a, STEPS}]}`
	has := func(c *cluster) bool { return c.rec.HasControls(runKey) }
	completed, deleted := startControlledRun(t, failFast, spec), startControlledRun(t, twoAtATime, spec)
	wantText(t, text([]bool{has(completed), has(deleted), has(startControlledRun(t, "", spec))}), "[true,true,false]")
	completed.finish("Succeeded", "a")
	deleted.Remove(crds.ResourcePipelineRuns, "run")
	must(deleted.rec.Reconcile(t.Context(), runKey))
	wantText(t, text([]bool{has(completed), has(deleted)}), "[false,false]")
}

func TestFailFastAnnotationIsCopiedToChildPipelineRunsButNotToTaskRuns(t *testing.T) {
	c := startControlledRun(t, failFast+`, millrace.dev/max-parallel: "9", millrace.dev/matrix-max-parallel: "9", millrace.dev/retry-on: "75"`,
		`pipelineSpec: {tasks: [
		{name: a, STEPS}, {name: custom, taskRef: {apiVersion: example.dev/v1, kind: Wait}}, {name: nested, pipelineSpec: {tasks: [{name: a, STEPS}]}}]}`)
	for resource, want := range map[[2]string]string{
		{crds.ResourceTaskRuns, "run-a"}: "retry-on", {crds.ResourceCustomRuns, "run-custom"}: "retry-on",
		{crds.ResourcePipelineRuns, "run-nested"}: "fail-fast retry-on",
	} {
		var got []string
		for _, name := range []string{"fail-fast", "max-parallel", "matrix-max-parallel", "retry-on"} {
			if strings.Contains(string(c.Objects[resource[0]][resource[1]]), `"millrace.dev/`+name+`"`) {
				got = append(got, name)
			}
		}
		wantText(t, strings.Join(got, " "), want)
	}
}
