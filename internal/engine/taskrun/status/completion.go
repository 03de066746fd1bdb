package status

import (
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/formats/layout"
	"millrace/internal/formats/runmessage"
)

// These reasons come from the kubelet and the entrypoint.
const (
	ReasonOOMKilled      = "OOMKilled"
	ReasonEvicted        = "Evicted"
	reasonStepTimeout    = "TimeoutExceeded"
	reasonStepSkipped    = "Skipped"
	reasonPostFileFailed = "NextStepNotTold"
)

// IsComplete reports whether the pod's steps can make no more progress.
func IsComplete(pod *corev1.Pod) bool {
	if HasFinalPhase(pod) {
		return true
	}
	if IsPending(pod) {
		return succeededWhilePending(pod)
	}
	if pod.Status.Phase != corev1.PodRunning {
		return false
	}
	allWorkDone := AllStepsTerminated(pod) && resultsSidecarDone(pod) && PushDone(pod)
	return allWorkDone || FailedStepBlockingNext(pod) != ""
}

// succeededWhilePending reports whether all containers exited, and all steps succeeded, before the
// kubelet saw the pod run. The kubelet keeps the phase Pending until it has stopped the sandbox,
// about a second later. Any other outcome waits for that report, which may name an eviction.
func succeededWhilePending(pod *corev1.Pod) bool {
	allExited := AllStepsTerminated(pod) && resultsSidecarDone(pod) && !slices.ContainsFunc(pod.Status.ContainerStatuses, notTerminated)
	return allExited && !PodFailed(pod) && !AnyStepReceivedSignal(pod)
}

func notTerminated(s corev1.ContainerStatus) bool { return s.State.Terminated == nil }

// AllStepsTerminated reports whether the container of every step has exited.
func AllStepsTerminated(pod *corev1.Pod) bool {
	statuses := stepStatuses(pod)
	return len(statuses) > 0 && len(statuses) == CountSteps(pod) && !slices.ContainsFunc(statuses, notTerminated)
}

// FailedStepBlockingNext returns the name of a failed step that never signalled the next step, because it was
// killed, never started or could not write to disk. The next step would wait until the timeout.
func FailedStepBlockingNext(pod *corev1.Pod) string {
	for _, status := range stepStatuses(pod) {
		terminated := status.State.Terminated
		if terminated == nil || terminated.ExitCode == 0 || terminated.Message == messageInLog {
			continue
		}
		if report := parseStepReport(terminated.Message); report.startedAt == nil || report.reason == reasonPostFileFailed {
			return status.Name
		}
	}
	return ""
}

// IsPending reports whether the pod's phase is Pending or unset. Some containers may be running.
func IsPending(pod *corev1.Pod) bool {
	return pod.Status.Phase == corev1.PodPending || pod.Status.Phase == ""
}

// NeedsStop reports whether the pod has containers that will not exit unless the pod is stopped.
func NeedsStop(pod *corev1.Pod) bool {
	isEnding := HasFinalPhase(pod) || HasStopDeadline(pod) || pod.DeletionTimestamp != nil
	if isEnding {
		return false
	}
	return !AllStepsTerminated(pod) || sidecarKeepsPodRunning(pod) || !PushDone(pod)
}

// HasStopDeadline reports whether the controller has stopped the pod by lowering its activeDeadlineSeconds.
func HasStopDeadline(pod *corev1.Pod) bool {
	return pod.Spec.ActiveDeadlineSeconds != nil && *pod.Spec.ActiveDeadlineSeconds <= layout.StopDeadline
}

// sidecarKeepsPodRunning reports whether a declared or injected sidecar would outlive the steps. A
// sidecar that runs under the entrypoint stops by itself, but that is not certain after a step
// fails.
func sidecarKeepsPodRunning(pod *corev1.Pod) bool {
	return slices.ContainsFunc(pod.Status.ContainerStatuses, func(s corev1.ContainerStatus) bool {
		isLiveSidecar := !layout.IsStep(s.Name) && s.State.Terminated == nil
		return isLiveSidecar && (!isSupervisedSidecar(pod, s.Name) || PodFailed(pod))
	})
}

// PodFailed reports whether a completed pod fails its run. If all steps exited with 0, the run
// fails only if a step was OOM-killed, or the pod was deleted, evicted or stopped while a step ran.
func PodFailed(pod *corev1.Pod) bool {
	endedBeforeSteps := pod.Status.Phase == corev1.PodFailed && !AllStepsTerminated(pod)
	stoppedDuringStep := IsPodBeingStopped(pod) && AnyStepReceivedSignal(pod)
	return endedBeforeSteps || stoppedDuringStep || firstFailedStep(pod) != nil
}

// FinishedAt returns when the last step terminated, or the zero time if that is unknown.
func FinishedAt(pod *corev1.Pod) time.Time {
	var last time.Time
	for _, status := range stepStatuses(pod) {
		if terminated := status.State.Terminated; terminated != nil && terminated.FinishedAt.After(last) {
			last = terminated.FinishedAt.Time
		}
	}
	return last
}

func finalCondition(pod *corev1.Pod) crds.Condition {
	if !PodFailed(pod) {
		return crds.Condition{
			Type:    crds.ConditionSucceeded,
			Status:  corev1.ConditionTrue,
			Reason:  string(crds.TaskRunReasonSuccessful),
			Message: "All Steps have completed executing",
		}
	}
	return Failed(failureCause(pod))
}

// failureCause returns why a pod failed. It checks the pod, then init containers, then steps.
func failureCause(pod *corev1.Pod) (crds.TaskRunReason, string) {
	if pod.Status.Reason == ReasonEvicted {
		return crds.TaskRunReasonPodEvicted, pod.Status.Message
	}
	if message := deletionMessage(pod); message != "" {
		return crds.TaskRunReasonPodDeleted, message
	}
	if t := ContainerStatus(pod, layout.PullContainer).State.Terminated; t != nil && t.ExitCode == 1 && t.Message != "" {
		return crds.TaskRunReasonWorkspacePullFailed, t.Message
	}
	if reason, message, ok := describeFirstFailedContainer(InitContainerStatuses(pod),
		crds.TaskRunReasonInitContainerOOM, crds.TaskRunReasonInitContainerFailed); ok {
		return reason, runmessage.InitContainerFailed.Format(message)
	}
	if r := resultReportingFailure(pod); r != nil {
		return r.Reason, r.Message
	}
	if reason, message, ok := describeFirstFailedContainer(stepStatuses(pod), crds.TaskRunReasonStepOOM, crds.TaskRunReasonStepFailed); ok {
		if sidecarReason, detail, ok := sidecarFailure(pod); ok && (reason != crds.TaskRunReasonStepOOM || sidecarReason == crds.TaskRunReasonSidecarOOM) {
			return sidecarReason, detail + "; " + message
		}
		return reason, message + describeSidecarCrashes(pod)
	}
	if pod.Status.Message != "" {
		return crds.TaskRunReasonFailed, pod.Status.Message
	}
	if cause := DisruptionTarget(pod); cause != "" {
		return crds.TaskRunReasonFailed, fmt.Sprintf("the cluster stopped pod %q: %s", pod.Name, cause)
	}
	return crds.TaskRunReasonFailed, "the pod failed without reporting a reason; check its events"
}

// InitContainerStatuses returns the statuses of the init containers. It omits native sidecars,
// which normally exit with an error when they are stopped.
func InitContainerStatuses(pod *corev1.Pod) []corev1.ContainerStatus {
	return statusesOf(pod.Spec.InitContainers, pod.Status.InitContainerStatuses, func(c corev1.Container) bool { return !isNativeSidecar(c) })
}

// describeFirstFailedContainer describes the first OOM-killed container, or else the first failed container.
func describeFirstFailedContainer(statuses []corev1.ContainerStatus, oomReason, failedReason crds.TaskRunReason) (crds.TaskRunReason, string, bool) {
	for _, status := range statuses {
		if t := status.State.Terminated; t != nil && t.Reason == ReasonOOMKilled {
			return oomReason, ExitMessage(status), true
		}
	}
	for _, status := range statuses {
		if crds.StepFailed(status.State.Terminated) {
			return failedReason, ExitMessage(status), true
		}
	}
	return "", "", false
}

// ExitMessage describes how a terminated container failed.
func ExitMessage(status corev1.ContainerStatus) string {
	terminated := status.State.Terminated
	report := parseStepReport(terminated.Message)
	if report.reason == reasonStepTimeout {
		return fmt.Sprintf("%q exited because the step exceeded the specified timeout limit", status.Name)
	}
	message := runmessage.Exited.Format(status.Name, terminated.ExitCode) + ": " + terminated.Reason
	if runtimeMissedExit(status) {
		message += ": its node or container runtime restarted"
	}
	if report.reason == reasonPostFileFailed {
		message += ": it could not signal the next step; check its log and the node's free disk space"
	}
	// A container that could not start has no log, so include its termination message.
	if !ranBeforeTerminating(terminated) && report.userMessage != "" {
		message += ": " + strings.TrimSpace(report.userMessage)
	}
	return message
}

// deletionMessage returns the message for a pod that was deleted before any step failed, or "".
func deletionMessage(pod *corev1.Pod) string {
	if pod.DeletionTimestamp == nil || stepFailedByItself(pod) {
		return ""
	}
	return strings.TrimSuffix(fmt.Sprintf("pod %q was deleted before its steps completed: %s", pod.Name, DisruptionTarget(pod)), ": ")
}

// FailedByDeletion reports whether a completed pod fails its run only because it was deleted.
func FailedByDeletion(pod *corev1.Pod) bool { return PodFailed(pod) && deletionMessage(pod) != "" }

// applyPipelineOnError sets the reason FailureIgnored if the pipeline task has onError: continue.
func applyPipelineOnError(run *crds.TaskRun, condition crds.Condition) crds.Condition {
	if condition.Status == corev1.ConditionFalse && run.Annotations[annotationOnError] == "continue" {
		condition.Reason = string(crds.TaskRunReasonFailureIgnored)
	}
	return condition
}

const annotationOnError = "pipeline.tekton.dev/pipeline-task-on-error" // set by the parent PipelineRun

// AnyStepReceivedSignal reports whether a step received a signal. Such a step can still exit with 0, if it
// traps SIGTERM or has onError: continue.
func AnyStepReceivedSignal(pod *corev1.Pod) bool {
	return slices.ContainsFunc(stepStatuses(pod), func(s corev1.ContainerStatus) bool {
		return s.State.Terminated != nil && parseStepReport(s.State.Terminated.Message).receivedSignal
	})
}

// IsPodBeingStopped reports whether the pod was deleted, evicted, shut down or ran past its deadline.
func IsPodBeingStopped(pod *corev1.Pod) bool {
	return pod.DeletionTimestamp != nil || pod.Status.Reason != ""
}

// SignalMayBeEviction reports whether a step exited with 0 after a signal, and the kubelet may still report that it evicted the pod.
func SignalMayBeEviction(pod *corev1.Pod) bool {
	return pod.Status.Phase == corev1.PodRunning && AnyStepReceivedSignal(pod) && !PodFailed(pod)
}

// PushDone reports whether layout.PushContainer has terminated, or the pod has no such container.
func PushDone(pod *corev1.Pod) bool {
	return !HasContainer(pod, layout.PushContainer) || ContainerStatus(pod, layout.PushContainer).State.Terminated != nil
}
