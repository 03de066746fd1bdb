package pipelinerun

import (
	"encoding/json"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"millrace/crds"
	"millrace/test/util/fakeapi"
)

const threeAndFinally = `pipelineSpec: {
	tasks: [{name: a, STEPS}, {name: b, STEPS}, {name: c, onError: continue, STEPS}, {name: d, params: [{name: p, value: $(tasks.c.results.r)}], STEPS}],
	finally: [{name: f, params: [{name: p, value: $(tasks.status) $(tasks.a.reason) $(tasks.b.reason)}], STEPS}, {name: g, STEPS}]}`

// Guarantee 1 of package controls: with fail-fast, a task failure cancels the other tasks, but finally tasks still run.
func TestFailFastCancelsSiblingsAndRunsFinallyDespiteACrash(t *testing.T) {
	for _, fault := range []fakeapi.Fault{fakeapi.LostReply, fakeapi.LostRequest} {
		for call := range 6 {
			c := startControlledRun(t, failFast, threeAndFinally)
			c.Faults[len(c.Calls)+call] = fault
			c.setCondition("run-b", corev1.ConditionFalse, "Failed")
			c.settle(c.restart)
			clear(c.Faults)
			c.wantUnfinished("a! c!")
			wantText(t, string(c.taskRun("run-a").Spec.StatusMessage), `TaskRun cancelled as task "b" failed (millrace.dev/fail-fast).`)
			c.finish("TaskRunCancelled", "a", "c")
			wantText(t, c.firstParam("f"), `"Failed TaskRunCancelled Failed"`)
			c.finish("Failed", "f")
			c.wantUnfinished("g")
			c.finish("Succeeded", "g")
			c.wantCondition(`Failed: Tasks Completed: 5 (Failed: 2, Cancelled 2), Skipped: 1; fail-fast: task "b" failed first`)
		}
	}
}

// Guarantee 1 of package controls: the run records which task failed first, so later failures do not change its message.
func TestFailFastMessageAlwaysNamesTheFirstFailedTask(t *testing.T) {
	c := startControlledRun(t, failFast, `pipelineSpec: {tasks: [{name: a, STEPS}, {name: b, STEPS}, {name: c, STEPS}]}`)
	c.finish("Failed", "c", "b")
	c.patch(crds.ResourceTaskRuns, "run-c", `{"metadata":{"labels":{"edited":"later"}}}`)
	c.restart()
	c.finish("Failed", "a")
	c.wantCondition(`Failed: Tasks Completed: 3 (Failed: 3, Cancelled 0), Skipped: 0; fail-fast: task "c" failed first`)
}

func TestConflictCancellingOneChildDoesNotDelayCancellingOthers(t *testing.T) {
	c := startControlledRun(t, failFast, threeAndFinally)
	c.setCondition("run-b", corev1.ConditionFalse, "Failed")
	c.frozen = true
	c.setCondition("run-a", corev1.ConditionUnknown, "Running")
	if result := must(c.rec.Reconcile(t.Context(), runKey)); !result.Requeue {
		t.Fatalf("got %+v, want a requeue after the conflict", result)
	}
	c.wantUnfinished("a c!")
	c.thaw()
	c.settle(nil)
	c.wantUnfinished("a! c!")
}

func TestOnlyTaskFailuresTriggerFailFast(t *testing.T) {
	setStatus := func(c *cluster, status string) {
		c.patch(crds.ResourcePipelineRuns, "run", `{"spec":{"status":"`+status+`"}}`)
	}
	for name, tc := range map[string]struct {
		event                   func(*cluster)
		unfinished, failedFirst string
	}{
		"ignored failure": {func(c *cluster) { c.succeedsWith("run-c", "v"); c.finish("FailureIgnored", "c") }, "a b d", ""},
		"retry":           {func(c *cluster) { c.setCondition("run-a", corev1.ConditionUnknown, "ToBeRetried") }, "a b c", ""},
		"cancelled child": {func(c *cluster) { c.finish("TaskRunCancelled", "a") }, "b c", ""},
		"task timeout":    {func(c *cluster) { c.finish("TaskRunTimeout", "a") }, "b! c!", "a"},
		"deleted child":   {func(c *cluster) { c.Remove(crds.ResourceTaskRuns, "run-b") }, "a! c!", "b"},
		"missing result":  {func(c *cluster) { c.setCondition("run-c", corev1.ConditionTrue, "Succeeded") }, "a! b!", "d"},
		"rejected create": {func(c *cluster) { c.apply(`{kind: TaskRun, metadata: {name: run-d}}`); c.finish("Succeeded", "c") }, "a! b! d", "d"},
		"graceful stop":   {func(c *cluster) { setStatus(c, "StoppedRunFinally"); c.finish("Failed", "a") }, "b! c!", "a"},
		"graceful cancel": {func(c *cluster) { setStatus(c, "CancelledRunFinally"); c.finish("Failed", "a") }, "b! c!", ""},
	} {
		t.Run(name, func(t *testing.T) {
			c := startControlledRun(t, failFast, threeAndFinally)
			tc.event(c)
			c.settle(nil)
			c.wantUnfinished(tc.unfinished)
			wantText(t, c.run().Status.Annotations["millrace.dev/failed-first"], tc.failedFirst)
		})
	}
}

func TestCancelledChildDoesNotTriggerFailFastWhateverReasonItReports(t *testing.T) {
	const custom, nested = `taskRef: {apiVersion: example.dev/v1, kind: Wait}`, `pipelineSpec: {tasks: [{name: a, STEPS}]}`
	for _, tc := range []struct{ task, resource, specStatus, reason, failedFirst string }{
		{custom, crds.ResourceCustomRuns, "RunCancelled", "CustomRunCancelled", ""},
		{custom, crds.ResourceCustomRuns, "RunCancelled", "Cancelled", ""},
		{custom, crds.ResourceCustomRuns, "RunCancelled", "Aborted", ""},
		{custom, crds.ResourceCustomRuns, "", "Aborted", "a"},
		{"STEPS", crds.ResourceTaskRuns, "TaskRunCancelled", "StepFailed", ""},
		{nested, crds.ResourcePipelineRuns, "CancelledRunFinally", "Failed", ""},
		{nested, crds.ResourcePipelineRuns, "StoppedRunFinally", "Failed", "a"},
	} {
		t.Run(tc.resource+" "+tc.specStatus+" "+tc.reason, func(t *testing.T) {
			c := startControlledRun(t, failFast, `pipelineSpec: {tasks: [{name: a, `+tc.task+`}, {name: b, STEPS}]}`)
			c.patch(tc.resource, "run-a", `{"spec":{"status":"`+tc.specStatus+`"}}`)
			c.patch(tc.resource, "run-a", `{"status":{"conditions":[{"type":"Succeeded","status":"False","reason":"`+tc.reason+`"}]}}`)
			c.settle(nil)
			wantText(t, c.run().Status.Annotations[crds.StatusFailedFirst], tc.failedFirst)
			if got, want := c.taskRun("run-b").IsCancelled(), tc.failedFirst != ""; got != want {
				t.Errorf("task b is cancelled: got %t, want %t", got, want)
			}
		})
	}
}

func TestRerunAfterFailingFastRunsTheCancelledTasks(t *testing.T) {
	c := newObjectCluster(t, "", controlledRun(failFast, `pipelineSpec: {tasks: [{name: a, STEPS}, {name: b, STEPS}, {name: c, STEPS}]}`))
	c.settle(nil)
	c.finish("Succeeded", "a")
	c.finish("Failed", "b")
	c.finish("TaskRunCancelled", "c")
	c.Remove(crds.ResourceTaskRuns, "run-b") // the PipelineRun's condition message still records that task b failed
	c.rerun("run", "again")
	wantText(t, c.step("again"), "again-b again-c")
}

func TestFailedMatrixCombinationTriggersFailFast(t *testing.T) {
	c := startControlledRun(t, failFast+`, millrace.dev/matrix-max-parallel: "2"`, `pipelineSpec: {
		tasks: [{name: m, MATRIX, STEPS}], finally: [{name: f, params: [{name: p, value: $(tasks.m.status) $(tasks.m.reason)}], STEPS}]}`)
	c.finish("StepOOM", "m-1")
	c.wantUnfinished("m-0!")
	c.finish("TaskRunCancelled", "m-0")
	wantText(t, c.firstParam("f"), `"Failed StepOOM"`)
	c.finish("Succeeded", "f")
	c.wantCondition(`Failed: Tasks Completed: 2 (Failed: 1, Cancelled 0), Skipped: 0; fail-fast: task "m" failed first`)
}

func TestFailFastCancelsCustomTasksAndLetsNestedFinallyRun(t *testing.T) {
	c := startControlledRun(t, failFast, `pipelineSpec: {tasks: [
		{name: custom, taskRef: {apiVersion: example.dev/v1, kind: Wait}}, {name: nested, pipelineSpec: {tasks: [{name: a, STEPS}]}}, {name: a, STEPS}]}`)
	c.finish("Failed", "a")
	var custom crds.CustomRun
	var nested crds.PipelineRun
	mustSucceed(json.Unmarshal(c.Objects[crds.ResourceCustomRuns]["run-custom"], &custom))
	mustSucceed(json.Unmarshal(c.Objects[crds.ResourcePipelineRuns]["run-nested"], &nested))
	wantText(t, string(custom.Spec.StatusMessage), `CustomRun cancelled as task "a" failed (millrace.dev/fail-fast).`)
	wantText(t, string(nested.Spec.Status), "CancelledRunFinally")
}

func TestRunReportsATimeoutOrCancellationThatHappensAfterFailFast(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		timedOut := startControlledRun(t, failFast, "timeouts: {pipeline: 1m}, "+threeAndFinally)
		cancelled := startControlledRun(t, failFast, threeAndFinally)
		timedOut.finish("Failed", "a")
		cancelled.finish("Failed", "a")
		time.Sleep(time.Minute)
		cancelled.patch(crds.ResourcePipelineRuns, "run", `{"spec":{"status":"Cancelled"}}`)
		timedOut.settle(nil)
		cancelled.settle(nil)
		timedOut.wantCondition(`PipelineRunTimeout: PipelineRun "run" failed to finish within "1m0s"`)
		cancelled.wantCondition(`Cancelled: PipelineRun "run" was cancelled`)
	})
}

func TestFailFastCancelsRunningTasksWhenATaskRunCannotBeCreated(t *testing.T) {
	const spec = `pipelineSpec: {tasks: [{name: a, STEPS}, {name: b, STEPS}, {name: c, runAfter: [a], STEPS}]}`
	for annotations, want := range map[string]string{failFast: "b!", "": "b"} {
		c := startControlledRun(t, annotations, spec)
		c.createErr = apierrors.NewBadRequest("the TaskRun is invalid")
		c.finish("Succeeded", "a")
		wantText(t, c.run().Succeeded().Reason, "CreateRunFailed")
		c.wantUnfinished(want)
	}
}

func TestFailFastCancelsChildrenAfterAnOutOfRangeResultIndex(t *testing.T) {
	const spec = `pipelineSpec: {tasks: [{name: a, STEPS}, {name: b, STEPS}, {name: c, params: [{name: p, value: "$(tasks.a.results.list[5])"}], STEPS}]}`
	for annotations, want := range map[string]string{failFast: "b!", "": "b"} {
		c := startControlledRun(t, annotations, spec)
		c.emitsList("run-a")
		c.settle(nil)
		c.wantUnfinished(want)
		c.finish("Succeeded", "b")
		wantText(t, c.run().Succeeded().Reason, "PipelineValidationFailed")
	}
}
