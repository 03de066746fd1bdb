package describe

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"

	"millrace/crds"
	"millrace/test/util/require"
)

func TestMemoryOfEachAttemptIsShownAndTheLimitThatWorkedIsSuggested(t *testing.T) {
	const killed, raised = `{"step-a":{"limit":"64Mi","killed":true},"step-b":{"limit":"1Gi"}}`, `{"step-a":{"limit":"128Mi","raisedFrom":"64Mi"}}`
	attempt := func(pod string, outcome corev1.ConditionStatus, reason, memory string) crds.TaskRunStatus {
		return crds.TaskRunStatus{
			PodName: pod, Annotations: map[string]string{crds.StatusStepMemory: memory},
			Conditions: crds.Conditions{{Type: crds.ConditionSucceeded, Status: outcome, Reason: reason}},
		}
	}
	describe := func(name, spec string, last crds.TaskRunStatus) *Task {
		run := &crds.TaskRun{Status: last}
		require.NoError(t, yaml.UnmarshalStrict([]byte(spec), &run.Spec))
		run.Status.RetriesStatus = []crds.TaskRunStatus{attempt("first", corev1.ConditionFalse, "StepOOM", killed)}
		task := new(builder).taskRun(run, time.Time{}, time.Time{})
		task.Name = name
		return task
	}
	const resources = "computeResources: {limits: {memory: 64Mi}}"
	succeeded := attempt("second", corev1.ConditionTrue, "Succeeded", raised)
	root := &Task{Tasks: []*Task{
		describe("x", "{}", attempt("second", corev1.ConditionTrue, "Succeeded", `{"step-a":{"limit":"96Mi","raisedFrom":"64Mi"}}`)),
		describe("y", "{stepSpecs: [{name: b, "+resources+"}]}", succeeded),
		describe("override", "{stepSpecs: [{name: a, "+resources+"}]}", succeeded),
		describe("total", "{"+resources+"}", succeeded),
		describe("failed", "{}", attempt("second", corev1.ConditionFalse, "StepFailed", raised)),
		describe("lucky", "{}", attempt("second", corev1.ConditionTrue, "Succeeded", `{"step-a":{"limit":"64Mi"}}`)),
	}}
	const advice = ", step a succeeded with 128Mi of memory. To avoid the retries, set limits.memory to 128Mi in the "
	const request = ", and raise the request in proportion."
	require.Equal(t, memoryHints(root), []string{
		"In x, y" + advice + "step's computeResources" + request,
		"In override" + advice + "run's stepSpecs" + request,
		"In total" + advice + "run's computeResources for the task, which applies to each of its steps" + request,
	})
	require.Equal(t, root.Tasks[1].Detail, "attempt 2 of 2, after StepOOM; memory of step a: 64Mi → 128Mi")

	probable := describe("probable", "{}", attempt("second", corev1.ConditionFalse, "StepFailed", `{"step-a":{"limit":"128Mi","killed":true,"probable":true}}`))
	require.Equal(t, probable.Detail, "attempt 2 of 2, after StepOOM; memory of step a: 64Mi → 128Mi (probably exceeded)")

	withoutPod := describe("cancelled", "{}", attempt("", corev1.ConditionFalse, "TaskRunCancelled", killed))
	require.Equal(t, withoutPod.Detail, "attempt 2 of 2, after StepOOM; memory of step a: 64Mi")
}
