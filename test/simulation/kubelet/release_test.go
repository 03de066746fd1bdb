package kubelet_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"millrace/test/simulation/apiserver"
	"millrace/test/simulation/kubelet"
)

func TestPrestartedPodRunsStepOnlyAfterAnnotationSuppliesArguments(t *testing.T) {
	waiting := func() *corev1.Pod {
		pod := podOf([][]string{{"result=colour=pending"}})
		pod.Spec.Containers[0].Command = []string{"/tekton/bin/entrypoint", "await", "/tekton/late/values", "0"}
		return pod
	}
	if pod, _ := runPod(t, kubelet.PodFault{}, time.Hour, nil, waiting()); describe(pod) != "Running r" {
		t.Errorf("without a release the pod is %q, want a running container", describe(pod))
	}
	pod, _ := runPod(t, kubelet.PodFault{}, time.Minute, func(user apiserver.Actor) {
		if _, err := user.Patch("pods", "", key,
			`{"metadata":{"annotations":{"millrace.dev/late-values":"[{\"args\":[0,1,2,3,4,5,6,\"result=colour=$$red\"]}]"}}}`); err != nil {
			t.Error(err)
		}
	}, waiting())
	if describe(pod) != "Succeeded 0" || !strings.Contains(pod.Status.ContainerStatuses[0].State.Terminated.Message, `"value":"$$red"`) {
		t.Errorf("after the release the status is %+v, want the unexpanded result $$red", pod.Status)
	}
}

func TestArgumentExpansionReplacesEnvVarReferencesAndDoubleDollars(t *testing.T) {
	env := kubelet.Environment([]corev1.EnvVar{{Name: "A", Value: "a$(B)"}, {Name: "B", Value: "$(A)$$"}})
	got := kubelet.Expand([]string{"$(B)", "$$(A)", "$(C)", "$$$", "$(A"}, env)
	if want := []string{"a$(B)$", "$(A)", "$(C)", "$$", "$(A"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
