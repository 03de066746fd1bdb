package registryworkspaces

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/engine/controls"
	"millrace/internal/engine/taskrun/planner"
	"millrace/internal/engine/taskrun/status"
	"millrace/internal/formats/layout"
)

// podAfterPush returns a pod whose step and workspace push container have exited with the given codes.
func podAfterPush(step, push int32, pushMessage string) *corev1.Pod {
	exited := func(name string, code int32, message string) corev1.ContainerStatus {
		state := corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: code, Reason: "Error", Message: message}}
		return corev1.ContainerStatus{Name: name, State: state}
	}
	return &corev1.Pod{
		Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "step-a"}, {Name: layout.PushContainer}}},
		Status: corev1.PodStatus{Phase: corev1.PodRunning, ContainerStatuses: []corev1.ContainerStatus{
			exited("step-a", step, `[{"key":"StartedAt","value":"2000-01-01T00:00:01.000Z","type":3}]`), exited(layout.PushContainer, push, pushMessage),
		}},
	}
}

func complete(run *crds.TaskRun, pod *corev1.Pod) (crds.TaskRunStatus, crds.Condition) {
	var out planner.Outcome
	out.Status, out.Condition = status.Completed(run, crds.TaskRunStatus{}, pod, nil, nil)
	reportPush(&planner.Planner{Run: run, Pod: pod}, &out)
	return out.Status, out.Condition
}

func TestConditionReportsAFailedPush(t *testing.T) {
	const pushed, stepFailed = `{"outputs":{"w":"sha256:1"}}`, `"step-a" exited with code 7: Error`
	const bothFailed, outputs = stepFailed + "; its workspace files were not passed on: 503", `{"w":["sha256:1"]}`
	for _, test := range []struct {
		step, push       int32
		message, onError string
		want             crds.Condition
		wantOutputs      string
	}{
		{7, 0, pushed, "", status.Failed(crds.TaskRunReasonStepFailed, stepFailed), outputs},
		{7, 0, pushed, "continue", status.Failed(crds.TaskRunReasonFailureIgnored, stepFailed), outputs},
		{7, 1, "503", "", status.Failed(crds.TaskRunReasonStepFailed, bothFailed), ""},
		{7, 1, "503", "continue", status.Failed(crds.TaskRunReasonWorkspacePushFailed, bothFailed), ""},
		{0, 1, "503", "continue", status.Failed(crds.TaskRunReasonWorkspacePushFailed, "503"), ""},
		{0, 0, pushed[1:], "", status.Failed(crds.TaskRunReasonWorkspacePushFailed, pushed[1:]), ""},
	} {
		run := &crds.TaskRun{}
		run.Annotations = map[string]string{"pipeline.tekton.dev/pipeline-task-on-error": test.onError}
		final, got := complete(run, podAfterPush(test.step, test.push, test.message))
		if outputs := final.Annotations[crds.StatusWorkspaceOutputs]; got != test.want || outputs != test.wantOutputs {
			t.Errorf("got %+v with the outputs %q, want %+v with %q", got, outputs, test.want, test.wantOutputs)
		}
	}
}

func TestRefusedPullNamesIstiosSidecar(t *testing.T) {
	const refused = "r refused the connection (dial tcp 10.0.0.1:443: connect: connection refused); check the port, and that the server is running"
	for sidecar, want := range map[string]int{"istio-proxy": 1, "other": 0} {
		pod := podAfterPush(0, 0, "")
		pod.Spec.InitContainers = []corev1.Container{{Name: layout.PullContainer}}
		pod.Spec.Containers = append(pod.Spec.Containers, corev1.Container{Name: sidecar})
		pod.Status = corev1.PodStatus{InitContainerStatuses: []corev1.ContainerStatus{{Name: layout.PullContainer}}}
		state := &pod.Status.InitContainerStatuses[0].State
		state.Running = &corev1.ContainerStateRunning{}
		_, retrying := transferOfPod(pod).Retrying(refused)
		interrupted := transferOfPod(pod).Interrupted(refused)
		*state = corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: 1, Message: refused}}
		_, failed := transferOfPod(pod).Failed(status.Failed(crds.TaskRunReasonWorkspacePullFailed, refused))
		for _, message := range []string{retrying, interrupted, failed} {
			if strings.Count(message, "nativeSidecar") != want || strings.Count(message, "check the port") != 1-want {
				t.Errorf("with the sidecar %s: got %q", sidecar, message)
			}
		}
	}
}

// The command "millrace describe" adds up the transfer times and omits a total of zero, so a short time must not be rounded down.
func TestShortTransferTimeIsNotRoundedToZero(t *testing.T) {
	final, _ := complete(&crds.TaskRun{}, podAfterPush(0, 0, `{"outputs":{},"seconds":0.042}`))
	if got := final.Annotations[crds.StatusWorkspaceSeconds]; got != "0.042" {
		t.Errorf("the transfer took %q seconds, want 0.042", got)
	}
}

func TestCauseOfAFailedPush(t *testing.T) {
	const reason = crds.TaskRunReasonWorkspacePushFailed
	drained := podAfterPush(0, status.ExitCodeKilled, "")
	drained.DeletionTimestamp = new(metav1.Time)
	for pod, want := range map[*corev1.Pod]controls.Cause{
		podAfterPush(0, 1, "503"): {Reason: reason},
		podAfterPush(7, 1, "503"): {Reason: crds.TaskRunReasonStepFailed, ExitCode: 7},
		drained:                   {Reason: reason, Evicted: true},
	} {
		if got := status.CauseOf(reason, pod); got != want {
			t.Errorf("got %+v, want %+v", got, want)
		}
	}
}
