package status

import (
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/test/util/fixture"
)

// After a restart, the cached pod can be older than the step states already stored in the TaskRun.
func TestTerminatedStepStateSurvivesStalePod(t *testing.T) {
	ended := crds.StepState{Name: "first", Container: "step-first",
		Terminated: &corev1.ContainerStateTerminated{ExitCode: 0, Reason: "Completed"}}
	running := corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}
	for name, seen := range map[string][]corev1.ContainerStatus{
		"not yet reported": nil,
		"still running":    {{Name: "step-first", State: running}, {Name: "step-second", State: running}},
	} {
		pod := &corev1.Pod{}
		pod.Spec.Containers = []corev1.Container{{Name: "step-first"}, {Name: "step-second"}}
		pod.Status.ContainerStatuses = seen
		states := stepStates(pod, []crds.StepState{ended})
		if len(states) == 0 || states[0].Container != "step-first" || states[0].Terminated == nil {
			t.Errorf("%s: %+v", name, states)
		}
	}
}

// On a full disk, a step cannot write the file that the next step waits for, so the next step would wait forever.
func TestPodCountsAsCompletedIfAStepCannotWriteItsCompletionFile(t *testing.T) {
	pod := &corev1.Pod{}
	pod.Spec.Containers = []corev1.Container{{Name: "step-first"}, {Name: "step-second"}}
	pod.Status.Phase = corev1.PodRunning
	first := corev1.ContainerStatus{Name: "step-first"}
	first.State.Terminated = &corev1.ContainerStateTerminated{ExitCode: 1, Reason: "Error"}
	second := corev1.ContainerStatus{Name: "step-second"}
	second.State.Running = &corev1.ContainerStateRunning{}
	pod.Status.ContainerStatuses = []corev1.ContainerStatus{first, second}
	for _, reason := range []string{"", reasonPostFileFailed} {
		first.State.Terminated.Message = `[{"key":"StartedAt","value":"2026-01-01T00:00:00.000Z","type":3},{"key":"Reason","value":"` + reason + `","type":3}]`
		if told := reason != ""; IsComplete(pod) != told || strings.Contains(finalCondition(pod).Message, "could not signal the next step") != told {
			t.Errorf("%q: complete %t, %s", reason, IsComplete(pod), finalCondition(pod).Message)
		}
	}
}

// A stale cached pod shows a finished step as running. The step's stored results must be kept.
func TestStepResultsAreKeptIfTheCachedPodIsStale(t *testing.T) {
	spec := fixture.TaskRun(t, "taskSpec: {steps: [{name: a, image: x, script: x, results: [{name: own}]}]}").Spec.TaskSpec
	pod := &corev1.Pod{Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "step-a"}}}}
	view := func(state corev1.ContainerState, before []crds.StepState) []crds.StepState {
		pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "step-a", State: state}}
		return readResults(pod, nil).addToStepStates(spec, stepStates(pod, before))
	}
	ended := view(corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{Message: `[{"key":"own","value":"v","type":4}]`}}, nil)
	old := view(corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}, ended)
	if len(old) != 1 || len(old[0].Results) != 1 || old[0].Results[0].Value.StringVal != "v" || old[0].Terminated == nil {
		t.Errorf("it was %+v, and is %+v", ended, old)
	}
}

func TestStoppedStepThatNeverBeganHasNoDuration(t *testing.T) {
	start, end := metav1.Unix(100, 0), metav1.Unix(160, 0)
	done := crds.StepState{Terminated: &corev1.ContainerStateTerminated{StartedAt: start, FinishedAt: metav1.Unix(101, 0)}}
	running := crds.StepState{Running: &corev1.ContainerStateRunning{StartedAt: start}}
	waiting := crds.StepState{Waiting: &corev1.ContainerStateWaiting{}}
	for _, c := range []struct {
		reason crds.TaskRunReason
		steps  []crds.StepState
		want   []time.Duration
	}{
		{reason: crds.TaskRunReasonCancelled, steps: []crds.StepState{done, running, running}, want: []time.Duration{time.Second, time.Minute, 0}},
		{reason: crds.TaskRunReasonTimedOut, steps: []crds.StepState{running, running, waiting}, want: []time.Duration{time.Minute, 0, 0}},
		{reason: crds.TaskRunReasonTimedOut, steps: []crds.StepState{waiting, running}, want: []time.Duration{0, 0}},
		{reason: crds.TaskRunReasonStepOOM, steps: []crds.StepState{done, running}, want: []time.Duration{time.Second, 0}},
	} {
		var got []time.Duration
		for _, step := range TerminateSteps(c.steps, string(c.reason), end) {
			got = append(got, step.Terminated.FinishedAt.Sub(step.Terminated.StartedAt.Time))
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: got the durations %v, want %v", c.reason, got, c.want)
		}
	}
}
