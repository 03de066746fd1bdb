package taskrun

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func sidecarCluster(t *testing.T, image fakeImage, fields string) *cluster {
	t.Helper()
	c := configuredCluster(t, Config{}, "taskSpec: {steps: [{name: a, image: x, script: x}], sidecars: [{name: db, image: db, "+fields+"}]}")
	c.rec.deps.Images = goldenConfig{Images: map[string]fakeImage{"db": image}}
	c.settle(nil)
	return c
}

func TestEntrypointWrapsOnlySidecarsThatItCanStopSafely(t *testing.T) {
	const supervisor = "/tekton/bin/entrypoint sidecar -stop_file /tekton/run/0/out -stop_signal "
	db := fakeImage{Entrypoint: []string{"start", "$(A)"}, Cmd: []string{"serve"}}
	for _, test := range []struct {
		image        fakeImage
		fields, want string
	}{
		{db, "", supervisor + "15 -- start $$(A) serve"},
		{db, "args: [$(B)]", supervisor + "15 -- start $$(A) $(B)"},
		{db, "terminationMessagePath: /m", supervisor + "15 -termination_path /m -- start $$(A) serve"},
		{fakeImage{Cmd: []string{"sh"}}, "args: [httpd]", supervisor + "15 -- httpd"},
		{fakeImage{Cmd: []string{"postgres"}, StopSignal: "SIGINT"}, "", supervisor + "2 -- postgres"},
		{fakeImage{Cmd: []string{"boot"}, StopSignal: "SIGRTMIN+3"}, "", ""},
		{fakeImage{Entrypoint: []string{"/init"}}, "", ""},
		{fakeImage{Trouble: "timeout"}, "args: [a]", "a"},
		{fakeImage{Missing: "denied"}, "", ""},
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

func TestSidecarExitIsRecordedInTheStatusAfterTheRunCompletes(t *testing.T) {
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
				c := sidecarCluster(t, fakeImage{Cmd: []string{"serve"}}, test.fields)
				reportSidecar := func(phase corev1.PodPhase, state corev1.ContainerState) {
					status := ended(test.stepCode)
					status.Phase = phase
					status.ContainerStatuses = append(status.ContainerStatuses, corev1.ContainerStatus{Name: "sidecar-db", State: state})
					c.report(status)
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
				if got := c.server.run.Status.Sidecars[0]; got.Running != nil || got.Terminated == nil ||
					got.Terminated.ExitCode != test.code || got.Terminated.Message != test.message {
					t.Errorf("sidecar state: %+v", got)
				}
				if got := c.server.run.Succeeded(); got != condition {
					t.Errorf("the condition changed to %+v", got)
				}
			})
		})
	}
}

func TestStoppedSidecarReportsCompletedWhileACrashedSidecarReportsItsError(t *testing.T) {
	const native = "command: [own], restartPolicy: Always"
	for name, test := range map[string]struct {
		fields       string
		runningFirst bool          // the controller sees the sidecar outlive the step
		after        time.Duration // from the end of the step to the end of the sidecar
		reason, want string
	}{
		"stopped":                    {"command: [own]", true, time.Second, "Error", "Completed"},
		"stopped, status lost":       {"command: [own]", true, time.Second, "ContainerStatusUnknown", "Completed"},
		"out of memory":              {"command: [own]", true, time.Second, "OOMKilled", "OOMKilled"},
		"crashed during the step":    {"command: [own]", false, -time.Second, "Error", "Error"},
		"crashed, seen late":         {"command: [own]", false, time.Second, "Error", "Error"},
		"native, stopped":            {native, true, time.Second, "Error", "Completed"},
		"native, stopped, seen late": {native, false, 0, "Error", "Completed"},
		"native, crashed":            {native, false, -time.Second, "Error", "Error"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := sidecarCluster(t, fakeImage{}, test.fields)
				report := func(phase corev1.PodPhase, state corev1.ContainerState) {
					status, sidecar := ended(0), corev1.ContainerStatus{Name: "sidecar-db", State: state}
					status.Phase, status.ContainerStatuses[0].State.Terminated.FinishedAt = phase, metav1.Now()
					if test.fields == native {
						status.InitContainerStatuses = append(status.InitContainerStatuses, sidecar)
					} else {
						status.ContainerStatuses = append(status.ContainerStatuses, sidecar)
					}
					c.report(status)
				}
				if test.runningFirst {
					report(corev1.PodRunning, corev1.ContainerState{Running: &corev1.ContainerStateRunning{}})
					c.restart() // the fake server terminates a stopped pod immediately, so only a new reconciler reads the run again
				}
				report(corev1.PodFailed, corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{
					ExitCode: 137, Reason: test.reason, FinishedAt: metav1.NewTime(time.Now().Add(test.after)),
				}})
				if got := c.server.run.Status.Sidecars[0].Terminated; got == nil || got.Reason != test.want || got.ExitCode != 137 {
					t.Errorf("got %+v, want %s with exit code 137", got, test.want)
				}
			})
		})
	}
}
