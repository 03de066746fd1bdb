package taskrun

import (
	"strings"
	"testing"
	"testing/synctest"

	corev1 "k8s.io/api/core/v1"
)

func sidecarCluster(t *testing.T, image storyImage, fields string) *cluster {
	t.Helper()
	c := configuredCluster(t, Config{}, "taskSpec: {steps: [{name: a, image: x, script: x}], sidecars: [{name: db, image: db, "+fields+"}]}")
	c.rec.deps.Images = storyConfig{Images: map[string]storyImage{"db": image}}
	c.settle(nil)
	return c
}

func TestWhichSidecarsAreSupervised(t *testing.T) {
	const supervisor = "/tekton/bin/entrypoint sidecar -stop_file /tekton/run/0/out -stop_signal "
	db := storyImage{Entrypoint: []string{"start", "$(A)"}, Cmd: []string{"serve"}}
	for _, test := range []struct {
		image        storyImage
		fields, want string
	}{
		{db, "", supervisor + "15 -- start $$(A) serve"},
		{db, "args: [$(B)]", supervisor + "15 -- start $$(A) $(B)"},
		{db, "terminationMessagePath: /m", supervisor + "15 -termination_path /m -- start $$(A) serve"},
		{storyImage{Cmd: []string{"sh"}}, "args: [httpd]", supervisor + "15 -- httpd"},
		{storyImage{Cmd: []string{"postgres"}, StopSignal: "SIGINT"}, "", supervisor + "2 -- postgres"},
		{storyImage{Cmd: []string{"boot"}, StopSignal: "SIGRTMIN+3"}, "", ""},
		{storyImage{Entrypoint: []string{"/init"}}, "", ""},
		{storyImage{Trouble: "timeout"}, "args: [a]", "a"},
		{storyImage{Missing: "denied"}, "", ""},
		{db, "command: [own]", "own"},
		{db, "imagePullPolicy: Never", ""},
		{db, "lifecycle: {preStop: {exec: {command: [flush]}}}", ""},
	} {
		c := sidecarCluster(t, test.image, test.fields).pod().Spec.Containers[1]
		if got := strings.Join(append(c.Command, c.Args...), " "); got != test.want {
			t.Errorf("%+v, %s:\n got %q\nwant %q", test.image, test.fields, got, test.want)
		}
	}
}

func TestSidecarStateIsRecordedAfterTheRun(t *testing.T) {
	const report = "stopped after the steps with exit code 137\nbye"
	for name, test := range map[string]struct {
		fields   string
		stepCode int32
		stopPod  bool
		code     int32
		message  string
	}{
		"supervised":             {"", 0, false, 137, "bye"},
		"supervised, step fails": {"", 1, true, 137, "bye"},
		"with a command":         {"command: [own]", 0, true, 0, report},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := sidecarCluster(t, storyImage{Cmd: []string{"serve"}}, test.fields)
				reportSidecar := func(phase corev1.PodPhase, state corev1.ContainerState) {
					status := ended(test.stepCode)
					status.Phase = phase
					status.ContainerStatuses = append(status.ContainerStatuses, corev1.ContainerStatus{Name: "sidecar-db", State: state})
					c.kubelet(status)
					c.settle(nil)
				}
				reportSidecar(corev1.PodRunning, corev1.ContainerState{Running: &corev1.ContainerStateRunning{}})
				condition := c.server.run.Succeeded()
				if !c.server.run.IsDone() || c.server.run.Status.Sidecars[0].Running == nil {
					t.Fatalf("want a completed run with a running sidecar: %+v", c.server.run.Status)
				}
				if got := c.pod().Status.Phase == corev1.PodFailed; got != test.stopPod {
					t.Errorf("pod stopped by the controller: %v, want %v", got, test.stopPod)
				}
				c.restart()
				reportSidecar(corev1.PodSucceeded, corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{Message: report}})
				if got := c.server.run.Status.Sidecars[0]; got.Running != nil || got.Terminated == nil || got.Terminated.ExitCode != test.code || got.Terminated.Message != test.message {
					t.Errorf("sidecar state: %+v", got)
				}
				if got := c.server.run.Succeeded(); got != condition {
					t.Errorf("the condition changed to %+v", got)
				}
			})
		})
	}
}
