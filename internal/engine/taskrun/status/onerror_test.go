package status

import (
	"testing"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
)

func TestOnErrorContinueAndFailRunsLaterStepsAndThenReportsTheFirstFailure(t *testing.T) {
	const started = `{"key":"StartedAt","value":"2000-01-01T00:00:01.000Z","type":3}`
	exited := func(code int32, reason, message string) corev1.ContainerState {
		return corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: code, Reason: reason, Message: message}}
	}
	pod := &corev1.Pod{
		Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "step-unit"}, {Name: "step-large"}, {Name: "step-report"}}},
		Status: corev1.PodStatus{Phase: corev1.PodRunning, ContainerStatuses: []corev1.ContainerStatus{
			{Name: "step-unit", State: exited(7, "Error", `[`+started+`,{"key":"ExitCode","value":"7","type":3}]`)},
			{Name: "step-large", State: exited(8, "Error", messageInLog)},
			{Name: "step-report", State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}},
		}},
	}
	if IsComplete(pod) {
		t.Fatal("the pod is complete while its last step runs")
	}
	pod.Status.ContainerStatuses[2].State = exited(0, "Completed", `[`+started+`]`)
	if !IsComplete(pod) {
		t.Fatal("the pod is not complete after its last step")
	}
	status, got := Completed(&crds.TaskRun{}, crds.TaskRunStatus{}, pod, nil, nil)
	if want := Failed(crds.TaskRunReasonStepFailed, `"step-unit" exited with code 7: Error`); got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
	if step := status.Steps[0]; step.TerminationReason != "Continued" || step.Terminated.ExitCode != 7 || step.IsFailureIgnored() {
		t.Errorf("first step: %s, %+v", step.TerminationReason, step.Terminated)
	}
}
