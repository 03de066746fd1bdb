package status

import (
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/reconcile/taskrun/internal/layout"
)

const (
	reasonOOMKilled      = "OOMKilled"
	reasonEvicted        = "Evicted"
	reasonStepTimeout    = "TimeoutExceeded"
	reasonPostFileFailed = "NextStepNotTold"
)

// IsComplete reports whether the pod's steps can make no more progress.
func IsComplete(pod *corev1.Pod) bool {
	if pod.Status.Phase == corev1.PodSucceeded || pod.Status.Phase == corev1.PodFailed {
		return true
	}
	if pod.Status.Phase != corev1.PodRunning {
		return false
	}
	return allStepsTerminated(pod) && collectorDone(pod) || blockingStep(pod) != ""
}

func allStepsTerminated(pod *corev1.Pod) bool {
	statuses := stepStatuses(pod)
	for _, status := range statuses {
		if status.State.Terminated == nil {
			return false
		}
	}
	return len(statuses) > 0 && len(statuses) == countSteps(pod)
}

// blockingStep returns a step that failed without writing its post file, because it was killed,
// never started or could not write to disk. The next step would wait until the timeout.
func blockingStep(pod *corev1.Pod) string {
	for _, status := range stepStatuses(pod) {
		terminated := status.State.Terminated
		if terminated == nil || terminated.ExitCode == 0 {
			continue
		}
		if report := parseReport(terminated.Message); report.startedAt == nil || report.reason == reasonPostFileFailed {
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
	ended := pod.Status.Phase == corev1.PodSucceeded || pod.Status.Phase == corev1.PodFailed
	stopped := pod.Spec.ActiveDeadlineSeconds != nil && *pod.Spec.ActiveDeadlineSeconds <= layout.StopDeadline
	return !ended && !stopped && pod.DeletionTimestamp == nil && (!allStepsTerminated(pod) || sidecarKeepsPodRunning(pod))
}

// sidecarKeepsPodRunning reports whether a declared or injected sidecar would outlive the steps. A
// supervised sidecar stops by itself, unless a failed step never wrote its post file.
func sidecarKeepsPodRunning(pod *corev1.Pod) bool {
	return slices.ContainsFunc(pod.Status.ContainerStatuses, func(s corev1.ContainerStatus) bool {
		return !layout.IsStep(s.Name) && s.State.Terminated == nil && (!isSupervised(pod, s.Name) || PodFailed(pod))
	})
}

// PodFailed reports whether a complete pod fails its run. A pod whose steps all succeeded fails
// only if it was stopped while a step ran.
func PodFailed(pod *corev1.Pod) bool {
	if pod.Status.Phase == corev1.PodFailed && !allStepsTerminated(pod) || beingStopped(pod) && stepSignalled(pod) {
		return true
	}
	for _, status := range stepStatuses(pod) {
		if stepFailed(status.State.Terminated) {
			return true
		}
	}
	return false
}

// stepFailed treats an OOM kill as a failure even with exit code 0, since a child process died.
func stepFailed(terminated *corev1.ContainerStateTerminated) bool {
	return terminated != nil && (terminated.ExitCode != 0 || terminated.Reason == reasonOOMKilled)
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

// failureCause explains a failed pod. It checks the pod, then init containers, then steps.
func failureCause(pod *corev1.Pod) (crds.TaskRunReason, string) {
	if pod.Status.Reason == reasonEvicted {
		return crds.TaskRunReasonPodEvicted, pod.Status.Message
	}
	if message := deletionMessage(pod); message != "" {
		return crds.TaskRunReasonPodDeleted, message
	}
	if reason, message, ok := firstFailure(initStatuses(pod), crds.TaskRunReasonInitContainerOOM, crds.TaskRunReasonInitContainerFailed); ok {
		return reason, "init container failed, " + message
	}
	if r := resultFailure(pod); r != nil {
		return r.Reason, r.Message
	}
	if reason, message, ok := firstFailure(stepStatuses(pod), crds.TaskRunReasonStepOOM, crds.TaskRunReasonStepFailed); ok {
		if sidecarReason, detail, ok := sidecarFailure(pod); ok && (reason != crds.TaskRunReasonStepOOM || sidecarReason == crds.TaskRunReasonSidecarOOM) {
			return sidecarReason, detail + "; " + message
		}
		return reason, message + sidecarCrashes(pod)
	}
	if pod.Status.Message != "" {
		return crds.TaskRunReasonFailed, pod.Status.Message
	}
	return crds.TaskRunReasonFailed, "the pod failed without reporting a reason; check its events"
}

// initStatuses omits native sidecars, which normally exit with an error when they are stopped.
func initStatuses(pod *corev1.Pod) []corev1.ContainerStatus {
	var statuses []corev1.ContainerStatus
	for _, container := range pod.Spec.InitContainers {
		if isNativeSidecar(container) {
			continue
		}
		if status, ok := findStatus(pod.Status.InitContainerStatuses, container.Name); ok {
			statuses = append(statuses, status)
		}
	}
	return statuses
}

// firstFailure describes the first OOM-killed container, or else the first failed container.
func firstFailure(statuses []corev1.ContainerStatus, oom, failed crds.TaskRunReason) (crds.TaskRunReason, string, bool) {
	for _, status := range statuses {
		if t := status.State.Terminated; t != nil && t.Reason == reasonOOMKilled {
			return oom, exitMessage(status), true
		}
	}
	for _, status := range statuses {
		if stepFailed(status.State.Terminated) {
			return failed, exitMessage(status), true
		}
	}
	return "", "", false
}

func exitMessage(status corev1.ContainerStatus) string {
	terminated := status.State.Terminated
	report := parseReport(terminated.Message)
	if report.reason == reasonStepTimeout {
		return fmt.Sprintf("%q exited because the step exceeded the specified timeout limit", status.Name)
	}
	message := fmt.Sprintf("%q exited with code %d: %s", status.Name, terminated.ExitCode, terminated.Reason)
	if report.reason == reasonPostFileFailed {
		message += ": it could not signal the next step; check its log and the node's free disk space"
	}
	// A container that could not start has no log, so include its message.
	if !hasRun(terminated) && report.userMessage != "" {
		message += ": " + strings.TrimSpace(report.userMessage)
	}
	return message
}

// deletionMessage returns "" unless the pod was deleted before any step failed.
func deletionMessage(pod *corev1.Pod) string {
	requestedAt, reason := deletionRequest(pod)
	if requestedAt.IsZero() {
		return ""
	}
	for _, status := range stepStatuses(pod) {
		if t := status.State.Terminated; stepFailed(t) && t.FinishedAt.Time.Before(requestedAt) {
			return ""
		}
	}
	message := fmt.Sprintf("pod %q was deleted before its steps completed", pod.Name)
	if reason != "" {
		message += ": " + reason
	}
	return message
}

// deletionRequest returns when the pod's deletion was requested, and any DisruptionTarget reason.
func deletionRequest(pod *corev1.Pod) (requestedAt time.Time, reason string) {
	if pod.DeletionTimestamp == nil {
		return time.Time{}, ""
	}
	requestedAt = pod.DeletionTimestamp.Time
	if grace := pod.DeletionGracePeriodSeconds; grace != nil {
		requestedAt = requestedAt.Add(-time.Duration(*grace) * time.Second)
	}
	for _, condition := range pod.Status.Conditions {
		if condition.Type == corev1.DisruptionTarget && condition.Status == corev1.ConditionTrue {
			reason = strings.TrimSuffix(condition.Reason+": "+condition.Message, ": ")
		}
	}
	return requestedAt, reason
}

// applyPipelineOnError changes a failure's reason if the pipeline task has onError: continue.
func applyPipelineOnError(run *crds.TaskRun, condition crds.Condition) crds.Condition {
	if condition.Status == corev1.ConditionFalse && run.Annotations[annotationOnError] == "continue" {
		condition.Reason = string(crds.TaskRunReasonFailureIgnored)
	}
	return condition
}

const annotationOnError = "pipeline.tekton.dev/pipeline-task-on-error" // set by the parent PipelineRun

// stepSignalled reports whether a step received a signal. Such a step can still exit with 0, if it
// traps SIGTERM or has onError: continue.

func stepSignalled(pod *corev1.Pod) bool {
	return slices.ContainsFunc(stepStatuses(pod), func(s corev1.ContainerStatus) bool {
		return s.State.Terminated != nil && parseReport(s.State.Terminated.Message).signalled
	})
}

// beingStopped reports a deletion, eviction, node shutdown or exceeded deadline.
func beingStopped(pod *corev1.Pod) bool {
	return pod.DeletionTimestamp != nil || pod.Status.Reason != ""
}

// evictionDelay exceeds the termination grace period of a run's pod.
const evictionDelay = (corev1.DefaultTerminationGracePeriodSeconds + 10) * time.Second

// EvictionWait returns how long to wait before a signalled step counts as successful. The kubelet
// reports an eviction only with the final phase, after all containers have stopped.
func EvictionWait(pod *corev1.Pod, now time.Time) time.Duration {
	if pod.Status.Phase != corev1.PodRunning || !stepSignalled(pod) || PodFailed(pod) {
		return 0
	}
	return FinishedAt(pod).Add(evictionDelay).Sub(now)
}
