package main

import (
	"fmt"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
)

func TestOverheadIsDividedAlongTheCriticalPath(t *testing.T) {
	start := time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC)
	at := func(milliseconds int) time.Time { return start.Add(time.Duration(milliseconds) * time.Millisecond) }
	times := timeline{}
	// play shows a pod's states. If it is scheduled before it is owned, it is prestarted.
	play := func(task string, owned, scheduled, started, exited int) {
		pod := &corev1.Pod{Labels: map[string]string{crds.LabelPipelineTask: task}}
		if scheduled < owned {
			pod.Labels[crds.LabelWaiting], pod.Spec.NodeName = "true", "node"
			times.see(pod, at(scheduled))
			delete(pod.Labels, crds.LabelWaiting)
		}
		times.see(pod, at(owned))
		pod.Spec.NodeName = "node"
		times.see(pod, at(max(owned, scheduled)))
		message := fmt.Sprintf(`[{"key":"StartedAt","value":%q,"type":3}]`, at(started).Format(time.RFC3339Nano))
		pod.Status.ContainerStatuses = []corev1.ContainerStatus{
			{Name: "step-a", State: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{Message: message}}}, {Name: "step-b"},
		}
		times.see(pod, at(exited-100))
		pod.Status.ContainerStatuses[1].State.Terminated = &corev1.ContainerStateTerminated{}
		times.see(pod, at(exited))
		times.see(pod, at(exited+1000))
	}
	play("first", 50, 60, 560, 3000)
	play("fast", 3010, 3020, 3100, 5200)
	play("slow", 3040, 100, 3240, 6000)
	stages := []stage{{[]string{"first"}, 2 * time.Second}, {[]string{"fast", "slow"}, 2 * time.Second}}
	got, err := times.divide(stages, start, at(6030))
	if want := "engine=0.12 report=1.2 scheduler=0.01 start=0.7 total=2.03"; err != nil || got.String() != want {
		t.Errorf("got %s (%v), want %s", got, err, want)
	}
	if _, err := times.divide([]stage{{tasks: []string{"unseen"}}}, start, start); err == nil || !strings.Contains(err.Error(), "unseen") {
		t.Errorf("for a task without a pod: got the error %v, want one that names the task", err)
	}
}
