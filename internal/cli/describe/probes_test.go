package describe

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/formats/runmessage"
	"millrace/test/util/require"
)

func unhealthy(message string, first, last int) corev1.Event {
	return corev1.Event{
		Reason: "Unhealthy", Message: message, FirstTimestamp: at(first), LastTimestamp: at(last),
		InvolvedObject: corev1.ObjectReference{FieldPath: "spec.containers{sidecar-db}"},
	}
}

func (f *taskFixture) withProbe(handler corev1.ProbeHandler) *taskFixture {
	f.Status.TaskSpec = &crds.TaskSpec{Sidecars: []crds.Sidecar{{Name: "db", ReadinessProbe: &corev1.Probe{ProbeHandler: handler, PeriodSeconds: 2}}}}
	return f
}

func TestProbeErrorIsQuotedOnlyIfItIsTheKubeletsOwn(t *testing.T) {
	const advice = "its readiness probe fails; to see why, run kubectl events -n ci --for pod/run-a-pod0"
	const prefix, get = "Readiness probe failed: ", `Get "http://10.0.0.5/?token=hunter22": `
	exec, web := corev1.ProbeHandler{Exec: &corev1.ExecAction{}}, corev1.ProbeHandler{HTTPGet: &corev1.HTTPGetAction{}}
	for _, test := range []struct {
		handler      corev1.ProbeHandler
		output, want string
	}{
		{exec, "auth hunter22 refused", "the command of " + advice},
		{exec, "EOF", "the command of " + advice},
		{web, get + strings.TrimPrefix(refused, prefix), refused},
		{web, get + `malformed HTTP response "hunter22"`, advice},
		{web, "HTTP probe failed with statuscode: 500, body: hunter22", prefix + "HTTP probe failed with statuscode: 500"},
		{corev1.ProbeHandler{GRPC: &corev1.GRPCAction{}}, "error: health rpc probe failed: hunter22", advice},
	} {
		c := newCluster(t)
		f := c.pipelineRun("run", `{tasks: [{name: a}]}`).task("a", 0).scheduled(0).running(4).withProbe(test.handler)
		f.pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "sidecar-db"}}
		c.events = []corev1.Event{unhealthy(prefix+test.output, 4, 8)}
		require.Equal(t, c.summary("run", 10).Tasks[0].Detail, "waiting for sidecar db to be ready: "+test.want)
	}
}

func TestTimeoutBehindAnUnreadySidecarNamesTheSidecarAndNoStep(t *testing.T) {
	c := newCluster(t)
	f := c.pipelineRun("run", `{tasks: [{name: a}]}`).task("a", 0).scheduled(0).ran(3, 40, 1).reports("False", "TaskRunTimeout", "").podDeleted()
	f.withProbe(corev1.ProbeHandler{}).Status.Steps[0].Terminated.ContainerID = ""
	c.events = []corev1.Event{
		unhealthy(refused, 3, 38),
		unhealthy("Readiness probe errored and resulted in unknown state: rpc error", 39, 39),
		unhealthy("Readiness probe failed: EOF", 41, 41),
	}
	s := c.summary("run", 100)
	require.Equal(t, s.Tasks[0].Detail, "sidecar db was not ready: "+refused)
	require.Equal(t, *s.Tasks[0].Seconds, Seconds{PodStart: 40})
	require.Equal(t, s.Failures[0].Step, "")
	require.Contains(t, c.text("run", 100), "✗ a failed while waiting for sidecar db\n", "kubectl events -n ci --for pod/run-a-pod0\n")

	c.events = []corev1.Event{unhealthy(refused, 3, 5)} // the sidecar then became ready
	require.Equal(t, c.summary("run", 100).Failures[0].Step, "main")
	c.events[0].Count = eventBurst // the kubelet has dropped the later events
	require.Equal(t, c.summary("run", 100).Failures[0].Step, "")
}

func TestInjectedSidecarIsNamedOnlyWhileTheStepsWaitForIt(t *testing.T) {
	running := corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}
	c := newCluster(t)
	f := c.pipelineRun("run", `{tasks: [{name: a}]}`).task("a", 0).scheduled(0).running(4)
	f.pod.Spec.Containers = []corev1.Container{{Name: "proxy"}}
	f.pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "proxy", State: running}}
	require.Equal(t, c.summary("run", 10).Tasks[0].Detail, "waiting for sidecar proxy to be ready")

	always := corev1.ContainerRestartPolicyAlways
	native := &corev1.Pod{
		Spec: corev1.PodSpec{InitContainers: []corev1.Container{{Name: "proxy", RestartPolicy: &always}, {Name: "workspace-pull"}}},
		Status: corev1.PodStatus{
			InitContainerStatuses: []corev1.ContainerStatus{{Name: "proxy", State: running, Ready: true}, {Name: "workspace-pull", State: running}},
		},
	}
	require.Equal(t, unreadySidecar(native), "")
	require.Equal(t, startActivity(native, nil), "waiting for init container workspace-pull to complete")

	native.Status.InitContainerStatuses[1].State = corev1.ContainerState{}
	native.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "workspace-push", State: running}}
	require.Contains(t, new(Task).stepsDetail(native), "workspace-push")
}

func TestTimeoutBehindAnInjectedSidecarBlamesNoStep(t *testing.T) {
	c := newCluster(t)
	f := c.pipelineRun("run", `{tasks: [{name: a}]}`).task("a", 0).scheduled(0).ran(3, 40, 1)
	f.reports("False", "TaskRunTimeout", "timed out\n"+runmessage.AwaitsInjectedSidecar.Format("proxy")+" is not ready").
		podDeleted().Status.Steps[0].Terminated.ContainerID = ""
	s := c.summary("run", 100)
	require.Equal(t, *s.Tasks[0].Seconds, Seconds{PodStart: 40})
	require.Equal(t, s.Failures[0].Step, "")
}
