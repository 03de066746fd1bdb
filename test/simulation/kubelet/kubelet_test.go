package kubelet_test

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/test/simulation/apiserver"
	"millrace/test/simulation/kubelet"
	"millrace/test/simulation/schedule"
)

var key = types.NamespacedName{Namespace: "default", Name: "p"}

// runSteps simulates a pod with the given steps, and calls the callback after five seconds. It returns the final pod and the history of its states.
func runSteps(t *testing.T, fault kubelet.PodFault, lasts time.Duration, do func(apiserver.Actor), steps ...[]string) (pod *corev1.Pod, history string) {
	t.Helper()
	return runPod(t, fault, lasts, do, podOf(steps))
}

func runPod(t *testing.T, fault kubelet.PodFault, lasts time.Duration, do func(apiserver.Actor), it *corev1.Pod) (pod *corev1.Pod, history string) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		var k *kubelet.Kubelet
		var seen []string
		server := apiserver.New(apiserver.Config{OnExchange: func(e apiserver.Exchange) {
			k.OnExchange(e)
			if e.Resource != "pods" {
				return
			}
			if e.After == nil {
				seen = append(seen, "gone")
				return
			}
			if s := describe(apiserver.As[corev1.Pod](e.After)); len(seen) == 0 || seen[len(seen)-1] != s {
				seen = append(seen, s)
			}
		}})
		agenda := schedule.NewAgenda()
		k = kubelet.New(kubelet.Config{Server: server, Agenda: agenda, Seed: 3, PodFault: func(*corev1.Pod) kubelet.PodFault { return fault }})
		ctx, stop := context.WithTimeout(t.Context(), lasts)
		defer stop()
		user := server.Actor("user")
		if _, err := user.Create("pods", it); err != nil {
			t.Fatal(err)
		}
		if do != nil {
			agenda.After(5*time.Second, func() { do(user) })
		}
		agenda.Run(ctx)
		if o, ok := server.Object("pods", key); ok {
			pod = apiserver.As[corev1.Pod](o)
		}
		history = strings.Join(seen, ", ")
	})
	return pod, history
}

func podOf(steps [][]string) *corev1.Pod {
	pod := &corev1.Pod{Namespace: "default", Name: "p"}
	for i, words := range steps {
		args := []string{"-termination_path", "x", "-results", "colour", "-entrypoint", "sim", "--"}
		if i > 0 {
			args = append([]string{"-wait_file", "y"}, args...)
		}
		pod.Spec.Containers = append(pod.Spec.Containers, corev1.Container{Name: fmt.Sprint("step-", i), Args: append(args, words...)})
	}
	return pod
}

// withSidecar adds a sidecar to a pod.
func withSidecar(pod *corev1.Pod, words ...string) *corev1.Pod {
	always := corev1.ContainerRestartPolicyAlways
	pod.Spec.InitContainers = append(pod.Spec.InitContainers, corev1.Container{
		Name: "sidecar-s", Command: []string{"sim"}, Args: words, RestartPolicy: &always, StartupProbe: &corev1.Probe{},
	})
	return pod
}

// describe returns the pod's phase and, for each container, "w" (waiting), "r" (running) or the exit code.
func describe(pod *corev1.Pod) string {
	s := string(pod.Status.Phase) + " "
	if init := letters(pod.Status.InitContainerStatuses); init != "" {
		s += init + "/"
	}
	return s + letters(pod.Status.ContainerStatuses)
}

func letters(statuses []corev1.ContainerStatus) (s string) {
	for _, c := range statuses {
		switch {
		case c.State.Terminated != nil:
			s += fmt.Sprint(c.State.Terminated.ExitCode)
		case c.State.Running != nil:
			s += "r"
		default:
			s += "w"
		}
	}
	return s
}

func TestStepsRunSequentially(t *testing.T) {
	pod, history := runSteps(t, kubelet.PodFault{}, time.Minute, nil, []string{"sleep=5s", "result=colour=red", "result=other=x"}, []string{"sleep=5s"})
	if !strings.HasSuffix(history, "Running rr, Running 0r, Succeeded 00") {
		t.Errorf("pod states: %s", history)
	}
	message := pod.Status.ContainerStatuses[0].State.Terminated.Message
	if !strings.HasPrefix(message, `[{"key":"colour","value":"red","type":1},{"key":"StartedAt","value":"2000-01-01T00:00:0`) ||
		strings.Contains(message, "other") {
		t.Errorf("termination message of the first step: %s", message)
	}
}

func TestFailedStepSkipsLaterSteps(t *testing.T) {
	pod, history := runSteps(t, kubelet.PodFault{}, time.Minute, nil, []string{"exit=3"}, []string{"sleep=5s"})
	if !strings.HasSuffix(history, "Failed 31") {
		t.Errorf("pod states: %s", history)
	}
	if m := pod.Status.ContainerStatuses[1].State.Terminated.Message; !strings.Contains(m, `{"key":"Reason","value":"Skipped","type":3}`) {
		t.Errorf("termination message of the second step: %s", m)
	}
}

func TestDeletedPodTerminatesAndIsRemoved(t *testing.T) {
	_, history := runSteps(t, kubelet.PodFault{}, time.Minute, func(user apiserver.Actor) {
		if _, err := user.Delete("pods", key, metav1.DeleteOptions{}); err != nil {
			t.Error(err)
		}
	}, []string{"sleep=1h"})
	if !strings.HasSuffix(history, "Running r, Failed 143, gone") {
		t.Errorf("pod states: %s", history)
	}
}

func TestLoweringActiveDeadlineFailsThePod(t *testing.T) {
	pod, history := runSteps(t, kubelet.PodFault{}, time.Minute, func(user apiserver.Actor) {
		if _, err := user.Patch("pods", "", key, `{"spec":{"activeDeadlineSeconds":1}}`); err != nil {
			t.Error(err)
		}
	}, []string{"sleep=1h"})
	if !strings.HasSuffix(history, "Failed 137") || pod.Status.Reason != "DeadlineExceeded" {
		t.Errorf("pod states: %s, reason %s", history, pod.Status.Reason)
	}
}

func TestInjectedPodFaultsProduceTheExpectedPhaseAndExitCodes(t *testing.T) {
	ends := map[string]string{
		"deleted":                      "gone",
		"deleted before it starts":     "gone",
		"evicted":                      "Failed 137",
		"image pull backs off":         "Pending w",
		"image pull fails once":        "Succeeded 0",
		"init container fails":         "Failed 1/w",
		"init container out of memory": "Failed 137/w",
		"node knows no image volumes":  "Pending w",
		"node lost":                    "gone",
		"node deleted":                 "Failed r, gone",
		"node rebooted":                "Failed 255",
		"node partitioned":             "Succeeded 0",
		"drained":                      "gone",
		"rejected during a shutdown":   "Failed ",
		"over its storage limit":       "Failed 137",
		"out of memory":                "Failed 137",
		"phase unknown for a while":    "Succeeded 0",
		"preempted":                    "gone",
		"refused by the node":          "Failed ",
		"sidecar out of memory":        "Succeeded 143/0",
		"told to end at once":          "Failed 137",
		kubelet.ReportsLate:            "Succeeded 0",
		kubelet.Stalls:                 "Succeeded 0",
		kubelet.PullFails:              "Failed 1/ww",
		kubelet.PullIsSlow:             "Succeeded 0/00",
		kubelet.FilesConflict:          "Failed 1/ww",
		kubelet.PushFails:              "Failed 0/01",
		kubelet.PushIsSlow:             "Succeeded 0/00",
	}
	for _, kind := range kubelet.PodFaultKinds() {
		want, ok := ends[kind]
		if !ok {
			t.Errorf("add the expected final state of the fault %q", kind)
		}
		after := 5 * time.Second
		if strings.HasPrefix(kind, "image") || strings.HasPrefix(kind, "init") || strings.HasPrefix(kind, "re") ||
			strings.HasSuffix(kind, "starts") || strings.HasSuffix(kind, "volumes") {
			after = 0
		}
		pod := podOf([][]string{{"sleep=20s"}})
		if strings.HasPrefix(kind, "init") {
			pod.Spec.InitContainers = []corev1.Container{{Name: "prepare"}}
		}
		if strings.HasSuffix(kind, "files") || strings.HasSuffix(kind, "slowly") {
			after, pod.Spec.InitContainers = 0, []corev1.Container{{Name: "workspace-pull"}}
			pod.Spec.Containers = append(pod.Spec.Containers, corev1.Container{Name: "workspace-push"})
		}
		if strings.HasPrefix(kind, "sidecar") {
			pod = withSidecar(pod)
		}
		if _, history := runPod(t, kubelet.PodFault{Kind: kind, After: after}, 10*time.Minute, nil, pod); !strings.HasSuffix(history, want) {
			t.Errorf("%s: pod states: %s, want %s", kind, history, want)
		}
	}
}

func TestLateKubeletReportsNothingUntilTheFaultEnds(t *testing.T) {
	for _, kind := range []string{kubelet.ReportsLate, kubelet.Stalls} {
		fault := kubelet.PodFault{Kind: kind, After: 5 * time.Second, Lasts: 5 * time.Minute}
		for observed, want := range map[time.Duration]string{5 * time.Minute: "Running r", 6 * time.Minute: "Succeeded 0"} {
			if _, history := runPod(t, fault, observed, nil, podOf([][]string{{"sleep=20s"}})); !strings.HasSuffix(history, want) {
				t.Errorf("%s: pod states after %s: %s, want %s", kind, observed, history, want)
			}
		}
	}
}

func TestNativeSidecarStartsBeforeStepsAndStopsAfterThem(t *testing.T) {
	_, history := runPod(t, kubelet.PodFault{}, time.Minute, nil, withSidecar(podOf([][]string{{"sleep=5s"}}), "ready=3s"))
	if !strings.HasSuffix(history, "Pending r/w, Running r/r, Succeeded 143/0") {
		t.Errorf("pod states: %s", history)
	}
}

// The first restart is immediate. Later ones back off for 10 and then 20 seconds.
func TestFailedNativeSidecarIsRestarted(t *testing.T) {
	pod, history := runPod(t, kubelet.PodFault{}, time.Minute, nil, withSidecar(podOf([][]string{{"sleep=5s"}}), "exit=3", "until=2"))
	if !strings.Contains(history, "Running r/r") || !strings.HasSuffix(history, "Succeeded 143/0") {
		t.Errorf("pod states: %s", history)
	}
	if s := pod.Status.InitContainerStatuses[0]; s.RestartCount != 2 || s.LastTerminationState.Terminated.ExitCode != 3 {
		t.Errorf("unexpected sidecar status %+v", s)
	}
	pod, history = runPod(t, kubelet.PodFault{}, 30*time.Second, nil, withSidecar(podOf([][]string{{"sleep=5s"}}), "oom"))
	if s := pod.Status.InitContainerStatuses[0]; s.State.Waiting == nil || s.State.Waiting.Reason != "CrashLoopBackOff" ||
		s.LastTerminationState.Terminated.Reason != "OOMKilled" {
		t.Errorf("unexpected sidecar status %+v; pod states: %s", s, history)
	}
}

func TestSidecarIgnoringSIGTERMDelaysPodCompletion(t *testing.T) {
	_, history := runPod(t, kubelet.PodFault{}, 20*time.Second, nil, withSidecar(podOf([][]string{{"exit=3"}}), "stubborn"))
	if !strings.HasSuffix(history, "Running r/3") {
		t.Errorf("pod states: %s", history)
	}
	_, history = runPod(t, kubelet.PodFault{}, time.Minute, nil, withSidecar(podOf([][]string{{"exit=3"}}), "stubborn"))
	if !strings.HasSuffix(history, "Failed 137/3") {
		t.Errorf("pod states: %s", history)
	}
}

func TestDeletingPendingPodFailsItsUnstartedSteps(t *testing.T) {
	unpullable := kubelet.PodFault{Kind: "image pull backs off"}
	_, history := runSteps(t, unpullable, time.Minute, func(user apiserver.Actor) {
		_, _ = user.Delete("pods", key, metav1.DeleteOptions{})
	}, []string{})
	if !strings.HasSuffix(history, "Pending w, Failed 137, gone") {
		t.Errorf("pod states: %s", history)
	}
}

func TestPodIsUnschedulableUntilItsPVCExists(t *testing.T) {
	pod := podOf([][]string{{}})
	pod.Spec.Volumes = []corev1.Volume{{PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: "c"}}}
	left, history := runPod(t, kubelet.PodFault{}, time.Minute, nil, pod)
	if c := left.Status.Conditions[0]; c.Message != `0/1 nodes are available: persistentvolumeclaim "c" not found.` || c.Reason != "Unschedulable" {
		t.Errorf("unexpected condition %+v; pod states: %s", c, history)
	}
	for _, class := range []string{"any", kubelet.FirstConsumer} {
		_, history = runPod(t, kubelet.PodFault{}, time.Minute, func(user apiserver.Actor) {
			claim := &corev1.PersistentVolumeClaim{Namespace: "default", Name: "c"}
			claim.Spec.StorageClassName = &class
			if _, err := user.Create("persistentvolumeclaims", claim); err != nil {
				t.Error(err)
			}
		}, pod)
		if !strings.HasSuffix(history, "Running r, Succeeded 0") {
			t.Errorf("with a PVC of class %s, pod states: %s", class, history)
		}
	}
}

func TestStepReceivesResultOfEarlierStep(t *testing.T) {
	pod := podOf([][]string{{"step-result=colour=red"}, {"result=colour=$(m=step-0/colour)"}})
	pod.Spec.Containers[0].Args = append([]string{"-step_results", "colour"}, pod.Spec.Containers[0].Args...)
	pod.Spec.Containers[1].Args = append([]string{"-marker", "m"}, pod.Spec.Containers[1].Args...)
	left, history := runPod(t, kubelet.PodFault{}, time.Minute, nil, pod)
	if m := left.Status.ContainerStatuses[1].State.Terminated.Message; !strings.Contains(m, `{"key":"colour","value":"red","type":1}`) {
		t.Errorf("termination message of the second step: %s; pod states: %s", m, history)
	}
}

func TestNodeClockSkewShiftsReportedTimestamps(t *testing.T) {
	pods := map[time.Duration]*corev1.Pod{}
	for _, ahead := range []time.Duration{0, time.Hour} {
		synctest.Test(t, func(t *testing.T) {
			var k *kubelet.Kubelet
			server := apiserver.New(apiserver.Config{OnExchange: func(e apiserver.Exchange) { k.OnExchange(e) }})
			agenda := schedule.NewAgenda()
			k = kubelet.New(kubelet.Config{Server: server, Agenda: agenda, Seed: 3, Clock: func(*corev1.Pod) time.Duration { return ahead }})
			ctx, stop := context.WithTimeout(t.Context(), time.Minute)
			defer stop()
			if _, err := server.Actor("user").Create("pods", podOf([][]string{{"sleep=5s"}})); err != nil {
				t.Fatal(err)
			}
			agenda.Run(ctx)
			o, _ := server.Object("pods", key)
			pods[ahead] = apiserver.As[corev1.Pod](o)
		})
	}
	right, wrong := pods[0].Status.ContainerStatuses[0].State.Terminated, pods[time.Hour].Status.ContainerStatuses[0].State.Terminated
	if got := wrong.FinishedAt.Sub(right.FinishedAt.Time); got != time.Hour || wrong.StartedAt.Sub(right.StartedAt.Time) != time.Hour {
		t.Errorf("the container ended %s later", got)
	}
	if want := strings.Replace(right.Message, "T00:00", "T01:00", 1); wrong.Message != want {
		t.Errorf("got the termination message %s, want %s", wrong.Message, want)
	}
	if got := pods[time.Hour].Status.StartTime.Sub(pods[0].Status.StartTime.Time); got != time.Hour {
		t.Errorf("the pod started %s later", got)
	}
}
