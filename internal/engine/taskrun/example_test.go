package taskrun

import (
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/engine/taskrun/planner"
)

// This example prints the planner's output for a TaskRun: an explanation, followed by the actions to take.
func Example() {
	now := time.Date(2026, 9, 1, 12, 0, 0, 0, time.UTC)
	run := &crds.TaskRun{
		Namespace: "ci", Name: "build", UID: "run-1", CreationTimestamp: metav1.NewTime(now),
		Spec: crds.TaskRunSpec{TaskSpec: &crds.TaskSpec{
			Steps: []crds.Step{{Name: "make", Image: "golang", Command: []string{"make"}}},
		}},
	}
	config := Config{EntrypointImage: "registry.example/millrace:v1"}

	p := makePlan(planner.Observation{Run: run, ImageVolume: true}, now, config)
	fmt.Println(p)

	// Apply the plan's actions, then simulate a failure of the pod.
	run.Status = p.Actions[0].(planner.PatchStatus).Status
	pod := p.Actions[1].(planner.CreatePod).Pod
	pod.UID = "pod-1"
	pod.Status = corev1.PodStatus{Phase: corev1.PodFailed, ContainerStatuses: []corev1.ContainerStatus{{
		Name:  "step-make",
		State: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: 2, Reason: "Error"}},
	}}}
	fmt.Println(makePlan(planner.Observation{Run: run, Pod: pod}, now.Add(time.Minute), config))

	// Output:
	// the run has not begun
	//   patch status: Succeeded Unknown Started:
	//   create pod build-pod with 1 containers
	//   look again in 10s
	// the run ends: StepFailed
	//   patch status: Succeeded False StepFailed: "step-make" exited with code 2: Error
}
