package status

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/formats/layout"
)

// stepStatuses returns the step statuses that the kubelet has reported, in spec order.
func stepStatuses(pod *corev1.Pod) []corev1.ContainerStatus {
	return statusesOf(pod.Spec.Containers, pod.Status.ContainerStatuses, func(c corev1.Container) bool { return layout.IsStep(c.Name) })
}

// statusesOf returns the reported statuses of the matching containers, in the same order as the containers argument.
func statusesOf(containers []corev1.Container, reported []corev1.ContainerStatus, matches func(corev1.Container) bool) (statuses []corev1.ContainerStatus) {
	for _, container := range containers {
		if !matches(container) {
			continue
		}
		if status, ok := findContainerStatus(reported, container.Name); ok {
			statuses = append(statuses, status)
		}
	}
	return statuses
}

func findContainerStatus(statuses []corev1.ContainerStatus, name string) (corev1.ContainerStatus, bool) {
	return find(statuses, func(s corev1.ContainerStatus) bool { return s.Name == name })
}

// find returns the first matching item, or the zero value and false.
func find[T any](list []T, matches func(T) bool) (item T, ok bool) {
	if i := slices.IndexFunc(list, matches); i >= 0 {
		return list[i], true
	}
	return item, false
}

// CountSteps counts the steps in the pod's spec, so it includes those that have no status yet.
func CountSteps(pod *corev1.Pod) int {
	n := 0
	for _, container := range pod.Spec.Containers {
		if layout.IsStep(container.Name) {
			n++
		}
	}
	return n
}

// stepStates returns status.steps. A step that is already recorded as terminated keeps that state,
// because after a controller restart the cached pod may be older than the stored status.
func stepStates(pod *corev1.Pod, previous []crds.StepState) []crds.StepState {
	var states []crds.StepState
	for _, container := range pod.Spec.Containers {
		if !layout.IsStep(container.Name) {
			continue
		}
		status, reported := findContainerStatus(pod.Status.ContainerStatuses, container.Name)
		old, _ := find(previous, func(s crds.StepState) bool { return s.Container == container.Name })
		switch {
		case old.Terminated != nil && !messageWasRestored(old.Terminated, status.State.Terminated):
			states = append(states, old)
		case reported:
			state := stepState(status)
			state.Provenance = old.Provenance
			states = append(states, state)
		case old.Provenance != nil:
			states = append(states, old)
		}
	}
	return states
}

func findStep(spec *crds.TaskSpec, container string) crds.Step {
	for i, step := range spec.Steps {
		if layout.StepContainer(step, i) == container {
			return step
		}
	}
	return crds.Step{}
}

func stepState(status corev1.ContainerStatus) crds.StepState {
	state := crds.StepState{
		ContainerState: crds.ContainerState(status.State),
		Name:           strings.TrimPrefix(status.Name, layout.StepPrefix),
		Container:      status.Name,
		ImageID:        status.ImageID,
	}
	if status.State.Terminated == nil {
		return state
	}
	terminated := *status.State.Terminated
	report := parseStepReport(terminated.Message)
	terminated.Message = report.userMessage
	if report.startedAt != nil {
		terminated.StartedAt = *report.startedAt
	}
	state.TerminationReason = terminationReason(terminated.Reason, report)
	if report.exitCode != nil {
		terminated.ExitCode = *report.exitCode
	}
	state.Terminated = &terminated
	return state
}

func terminationReason(containerReason string, report stepReport) string {
	switch {
	case report.reason != "":
		return report.reason
	case report.exitCode != nil:
		return "Continued"
	default:
		return containerReason
	}
}

// TerminateSteps marks unfinished steps as terminated, with reason Skipped if a step has failed.
// A step that never began starts at finishedAt. Its container may have been running, but only to wait for the earlier steps.
func TerminateSteps(states []crds.StepState, reason string, finishedAt metav1.Time) []crds.StepState {
	terminationReason := reason
	if reason == string(crds.TaskRunReasonStepFailed) || reason == string(crds.TaskRunReasonStepOOM) {
		terminationReason = "Skipped"
	}
	updated, mayHaveBegun := slices.Clone(states), terminationReason != "Skipped"
	for i, state := range updated {
		if state.Terminated != nil {
			continue
		}
		terminated := corev1.ContainerStateTerminated{ExitCode: 1, Reason: reason, StartedAt: finishedAt, FinishedAt: finishedAt}
		if state.Running != nil && mayHaveBegun {
			terminated.StartedAt = state.Running.StartedAt
		}
		mayHaveBegun = false
		updated[i].ContainerState = crds.ContainerState{Terminated: &terminated}
		updated[i].TerminationReason = terminationReason
	}
	return updated
}

// StepsStarted reports whether the step states show that the first step has started. It ignores
// later steps, because their containers start early and wait for their turn.
func StepsStarted(states []crds.StepState) bool {
	return len(states) > 0 && (states[0].Running != nil || ranBeforeTerminating(states[0].Terminated))
}

// PodStarted reports whether the pod's status shows that the first step has started.
func PodStarted(pod *corev1.Pod) bool {
	statuses := stepStatuses(pod)
	return len(statuses) > 0 && (statuses[0].State.Running != nil || ranBeforeTerminating(statuses[0].State.Terminated))
}

// ranBeforeTerminating reports whether a terminated container had actually started.
func ranBeforeTerminating(terminated *corev1.ContainerStateTerminated) bool {
	if terminated == nil {
		return false
	}
	switch terminated.Reason {
	case "StartError", "ContainerCannotRun":
		return false
	case "ContainerStatusUnknown":
		return terminated.StartedAt.Unix() > 0 // in a cluster shared with Tekton, a missing time is stored as the Unix epoch
	default:
		return true
	}
}

// notBeforeRunStart moves the start times of an adopted pod's steps up to the run's start. Their
// containers started earlier, but only waited.
func notBeforeRunStart(states []crds.StepState, pod *corev1.Pod, start *metav1.Time) []crds.StepState {
	if start == nil || !layout.WasAdopted(pod) {
		return states
	}
	for i := range states {
		state := (*corev1.ContainerState)(&states[i].ContainerState).DeepCopy() // the pointers are shared with the pod
		var times []*metav1.Time
		if state.Running != nil {
			times = append(times, &state.Running.StartedAt)
		}
		if state.Terminated != nil {
			times = append(times, &state.Terminated.StartedAt, &state.Terminated.FinishedAt)
		}
		for _, t := range times {
			if t.Unix() > 0 && t.Before(start) {
				*t = *start
			}
		}
		states[i].ContainerState = crds.ContainerState(*state)
	}
	return states
}

// StepsAreBlocked reports whether the pod's status shows that no step has run its command. A step waits until the sidecars are ready
// and the containers of all steps have started.
func StepsAreBlocked(pod *corev1.Pod) bool {
	return !hasReadyAnnotation(pod) || slices.ContainsFunc(stepStatuses(pod), func(s corev1.ContainerStatus) bool {
		t := s.State.Terminated
		awaitsFirstStart := s.State.Waiting != nil && s.LastTerminationState.Terminated == nil
		couldNotStart := t != nil && t.Reason != reasonNotFound && !ranBeforeTerminating(t)
		return awaitsFirstStart || couldNotStart
	})
}

// AllStepsStarted reports whether the pod's status shows that the container of every step has started.
func AllStepsStarted(pod *corev1.Pod) bool {
	return PodStarted(pod) && !slices.ContainsFunc(stepStatuses(pod), func(s corev1.ContainerStatus) bool {
		return s.State.Running == nil && !ranBeforeTerminating(s.State.Terminated)
	})
}

// HasContainer reports whether the pod has a regular container with this name.
func HasContainer(pod *corev1.Pod, name string) bool {
	return slices.ContainsFunc(pod.Spec.Containers, func(c corev1.Container) bool { return c.Name == name })
}

// ContainerStatus returns the status of a container or init container, or the zero value if there is none.
func ContainerStatus(pod *corev1.Pod, name string) corev1.ContainerStatus {
	status, ok := findContainerStatus(pod.Status.ContainerStatuses, name)
	if !ok {
		status, _ = findContainerStatus(pod.Status.InitContainerStatuses, name)
	}
	return status
}
