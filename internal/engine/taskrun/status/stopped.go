package status

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/formats/layout"
)

// A pod's status can be out of date by any amount, until the kubelet has reported the pod's end. This file says what a status proves.

// ReasonDeadlineExceeded is the kubelet's reason for a pod that it stopped at activeDeadlineSeconds.
const ReasonDeadlineExceeded = "DeadlineExceeded"

// HasFinalPhase reports whether the pod's phase is Succeeded or Failed.
func HasFinalPhase(pod *corev1.Pod) bool {
	return pod.Status.Phase == corev1.PodSucceeded || pod.Status.Phase == corev1.PodFailed
}

// MayBeAhead reports whether the steps may have started or finished although the pod's status does not show it.
func MayBeAhead(pod *corev1.Pod) bool { return MayRunSteps(pod) && hasReadyAnnotation(pod) }

// EndIsReported reports whether the status holds the last state of the steps and the workspace push. A busy kubelet can publish the
// phase Failed with the containers' earlier states, and their last states afterwards.
func EndIsReported(pod *corev1.Pod) bool {
	running := func(s corev1.ContainerStatus) bool {
		return s.State.Running != nil && (layout.IsStep(s.Name) || s.Name == layout.PushContainer)
	}
	if HasFinalPhase(pod) {
		return !slices.ContainsFunc(pod.Status.ContainerStatuses, running)
	}
	return IsComplete(pod) && AllStepsTerminated(pod) && PushDone(pod)
}

// NeverStarted reports whether the last state of a pod proves that it ran no step. An unfinished status proves nothing, and neither
// does the phase Failed that the pod garbage collector gives the pods of a lost node.
func NeverStarted(pod *corev1.Pod) bool {
	if pod.Spec.NodeName == "" || !hasReadyAnnotation(pod) {
		return !PodStarted(pod)
	}
	failed := func(s corev1.ContainerStatus) bool { return crds.StepFailed(s.State.Terminated) }
	endedByKubelet := slices.ContainsFunc(slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses), failed)
	cause := podCondition(pod, corev1.DisruptionTarget).Reason
	nodeWasLost := cause == "DeletionByPodGC" || cause == "DeletionByTaintManager" || pod.Status.Reason == "NodeLost"
	statusIsFinal := pod.Status.Phase == corev1.PodFailed && (endedByKubelet || !nodeWasLost)
	return statusIsFinal && !PodStarted(pod)
}

// RejectedByNode reports whether the kubelet rejected the pod before it created a container, for example with OutOfcpu.
func RejectedByNode(pod *corev1.Pod) bool {
	failedOnNode := pod.Spec.NodeName != "" && pod.Status.Phase == corev1.PodFailed
	rejected := failedOnNode && pod.Status.Reason != "" && pod.Status.Reason != ReasonDeadlineExceeded
	hasNoContainers := len(pod.Status.InitContainerStatuses)+len(pod.Status.ContainerStatuses) == 0
	return rejected && hasNoContainers && NeverStarted(pod)
}

// BeforeStop returns a stopped pod as it was before the stop: the steps that the stop ended are still running or waiting.
// It returns the pod itself if the stop ended no step, or if the kubelet stopped the pod for a reason of its own.
func BeforeStop(pod *corev1.Pod) *corev1.Pod {
	if pod.Status.Reason != "" && pod.Status.Reason != ReasonDeadlineExceeded {
		return pod
	}
	before, failed, interrupted := *pod, false, false
	before.Status.Phase, before.Status.Reason, before.Status.Message = corev1.PodRunning, "", ""
	before.Status.ContainerStatuses = slices.Clone(pod.Status.ContainerStatuses)
	endedWithoutStop := func(t *corev1.ContainerStateTerminated) bool {
		return endedByItself(t) || failed && parseStepReport(t.Message).reason == reasonStepSkipped
	}
	for _, step := range stepStatuses(pod) {
		t := step.State.Terminated
		if !interrupted && t != nil && endedWithoutStop(t) {
			failed = failed || crds.StepFailed(t)
			continue
		}
		interrupted = true
		if t == nil {
			continue
		}
		state := corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "PodInitializing"}}
		if ranBeforeTerminating(t) {
			state = corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: t.StartedAt}}
		}
		i := slices.IndexFunc(pod.Status.ContainerStatuses, func(s corev1.ContainerStatus) bool { return s.Name == step.Name })
		before.Status.ContainerStatuses[i].State = state
	}
	if !interrupted {
		return pod
	}
	return &before
}

// endedByItself reports whether a step's command ended without a signal from the kubelet. It reads the step's
// termination message instead of comparing timestamps, because the clocks of the node and the API server may differ.
func endedByItself(step *corev1.ContainerStateTerminated) bool {
	if step.Reason == reasonNotFound {
		return false
	}
	if step.Reason == ReasonOOMKilled || !ranBeforeTerminating(step) {
		return true
	}
	report := parseStepReport(step.Message)
	entrypointSawExit := report.startedAt != nil || step.ExitCode == 0
	return entrypointSawExit && !report.receivedSignal && report.reason != reasonStepSkipped
}

// StepsFinishedAt returns when the last step finished, or the zero time if that is unknown. Every deadline is compared with this time.
// The steps' times come from the node's clock, and a deadline from the controller's. So it moves steps that seem to precede the run's start.
func StepsFinishedAt(steps []crds.StepState, runStart *metav1.Time) (last time.Time) {
	var first time.Time
	for _, step := range steps {
		t := step.Terminated
		if t == nil || step.TerminationReason == reasonStepSkipped && !last.IsZero() { // the controller may have terminated a skipped step
			continue
		}
		if first.IsZero() && t.StartedAt.Unix() > 0 {
			first = t.StartedAt.Time
		}
		if t.FinishedAt.Unix() > 0 && t.FinishedAt.After(last) {
			last = t.FinishedAt.Time
		}
	}
	precedesRun := runStart != nil && !first.IsZero() && first.Before(runStart.Time)
	if precedesRun && !last.IsZero() {
		last = last.Add(runStart.Sub(first))
	}
	return last
}
