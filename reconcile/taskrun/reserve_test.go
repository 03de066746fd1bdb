package taskrun

import (
	"context"
	"fmt"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
)

// An injectingServer adds the containers of a pod spec in a dry run.
type injectingServer struct {
	*server

	injected corev1.PodSpec
	dryRuns  int
}

func (s *injectingServer) admitPod(_ context.Context, built *corev1.Pod) (*corev1.Pod, error) {
	s.dryRuns++
	admitted := built.DeepCopy()
	admitted.Spec.Containers = append(admitted.Spec.Containers, s.injected.Containers...)
	admitted.Spec.InitContainers = append(admitted.Spec.InitContainers, s.injected.InitContainers...)
	return admitted, nil
}

func TestStepsKeepTheirCPUBesideAnInjectedSidecar(t *testing.T) {
	const run = `{metadata: {name: run, namespace: default, uid: uid-1}, spec: {taskSpec: {
  stepTemplate: {image: i, command: [c], computeResources: {requests: {cpu: 500m, memory: 1Gi}}}, steps: [{name: a}, {name: b}]}}}`
	proxy := []corev1.Container{{Name: "proxy"}}
	native := []corev1.Container{{Name: "proxy", RestartPolicy: new(corev1.ContainerRestartPolicyAlways)}}
	for name, test := range map[string]struct {
		injected corev1.PodSpec
		config   Config
		want     string // the second step's CPU and memory, and the number of dry runs
	}{
		"nothing":            {config: Config{ReserveLargestStep: true}, want: "0 0 1"},
		"an init container":  {corev1.PodSpec{InitContainers: proxy}, Config{ReserveLargestStep: true}, "0 0 1"},
		"a sidecar":          {corev1.PodSpec{Containers: proxy}, Config{ReserveLargestStep: true}, "500m 0 1"},
		"a native sidecar":   {corev1.PodSpec{InitContainers: native}, Config{ReserveLargestStep: true}, "500m 0 1"},
		"injection is off":   {config: Config{ReserveLargestStep: true, NoInjectedSidecars: true}, want: "0 0 0"},
		"the feature is off": {injected: corev1.PodSpec{Containers: proxy}, want: "500m 1Gi 0"},
	} {
		c := newCluster(t, run)
		client := &injectingServer{server: c.server, injected: test.injected}
		c.rec.config, c.rec.deps.Client = test.config, client
		c.settle(nil)
		requests := c.pod().Spec.Containers[1].Resources.Requests
		if got := fmt.Sprint(requests.Cpu(), requests.Memory(), client.dryRuns); got != test.want {
			t.Errorf("%s: got %s, want %s", name, got, test.want)
		}
		if listed := c.pod().Annotations[crds.AnnotationFullCPU]; listed != "" && (listed != `{"step-b":"500m"}` || !requests.Cpu().IsZero()) {
			t.Errorf("%s: the pod lists %s as lowered", name, listed)
		}
	}
}
