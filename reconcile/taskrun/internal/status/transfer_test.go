package status

import (
	"testing"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/reconcile/taskrun/internal/layout"
)

func TestConditionReportsAFailedPush(t *testing.T) {
	const pushed, stepFailed = `{"outputs":{"w":"sha256:1"}}`, `"step-a" exited with code 7: Error`
	exited := func(name string, code int32, message string) corev1.ContainerStatus {
		state := corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: code, Reason: "Error", Message: message}}
		return corev1.ContainerStatus{Name: name, State: state}
	}
	for _, test := range []struct {
		step, push  int32
		message     string
		want        crds.Condition
		wantOutputs string
	}{
		{7, 0, pushed, Failed(crds.TaskRunReasonStepFailed, stepFailed), `{"w":["sha256:1"]}`},
		{7, 1, "503", Failed(crds.TaskRunReasonStepFailed, stepFailed+"; its workspace files were not passed on: 503"), ""},
		{0, 1, "503", Failed(crds.TaskRunReasonWorkspacePushFailed, "503"), ""},
		{0, 0, pushed[1:], Failed(crds.TaskRunReasonWorkspacePushFailed, pushed[1:]), ""},
	} {
		pod := &corev1.Pod{
			Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "step-a"}, {Name: layout.PushContainer}}},
			Status: corev1.PodStatus{Phase: corev1.PodRunning, ContainerStatuses: []corev1.ContainerStatus{
				exited("step-a", test.step, `[{"key":"StartedAt","value":"2000-01-01T00:00:01.000Z","type":3}]`),
				exited(layout.PushContainer, test.push, test.message),
			}},
		}
		status, got := Completed(&crds.TaskRun{}, crds.TaskRunStatus{}, pod, nil, nil)
		if outputs := status.Annotations[crds.StatusWorkspaceOutputs]; got != test.want || outputs != test.wantOutputs {
			t.Errorf("got %+v with the outputs %q, want %+v with %q", got, outputs, test.want, test.wantOutputs)
		}
	}
}
