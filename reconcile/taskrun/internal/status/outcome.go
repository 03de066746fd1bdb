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
	oomKilled        = "OOMKilled"
	podEvicted       = "Evicted"
	stepTimeout      = "TimeoutExceeded"
	stepSignalFailed = "NextStepNotTold"
)

// IsComplete tells whether nothing more can come of the pod's steps.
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

// blockingStep names a step that has failed without its entrypoint having told so:
// killed from outside (exit 137, reason Error), never started (StartError), or on a
// node whose disk is full or read-only.
// Then nobody has written the file that the next step waits for, and it would
// wait until the time-out: Tekton's issues 10371 and 3330.
func blockingStep(pod *corev1.Pod) string {
	for _, status := range stepStatuses(pod) {
		terminated := status.State.Terminated
		if terminated == nil || terminated.ExitCode == 0 {
			continue
		}
		if report := parseReport(terminated.Message); report.startedAt == nil || report.reason == stepSignalFailed {
			return status.Name
		}
	}
	return ""
}

// IsPending is also true of a pod that the kubelet has not reported on. A pod
// stays so while any of its containers has not started, though others run.
func IsPending(pod *corev1.Pod) bool {
	return pod.Status.Phase == corev1.PodPending || pod.Status.Phase == ""
}

// NeedsStop tells whether a container of the pod runs or may yet run that does not end
// by itself when the steps have, and nobody has seen to that it stops.
func NeedsStop(pod *corev1.Pod) bool {
	ended := pod.Status.Phase == corev1.PodSucceeded || pod.Status.Phase == corev1.PodFailed
	stopped := pod.Spec.ActiveDeadlineSeconds != nil && *pod.Spec.ActiveDeadlineSeconds <= layout.StopDeadline
	return !ended && !stopped && pod.DeletionTimestamp == nil && (!allStepsTerminated(pod) || sidecarKeepsPodRunning(pod))
}

// sidecarKeepsPodRunning tells of a container that would keep the pod running after its
// steps: a regular sidecar, declared or injected. A supervised sidecar stops by itself,
// unless a failed step was killed before it could write its post file.
func sidecarKeepsPodRunning(pod *corev1.Pod) bool {
	return slices.ContainsFunc(pod.Status.ContainerStatuses, func(s corev1.ContainerStatus) bool {
		return !layout.IsStep(s.Name) && s.State.Terminated == nil && (!isSupervised(pod, s.Name) || PodFailed(pod))
	})
}

// PodFailed tells whether a complete pod fails its run. One whose steps have all
// succeeded does not, unless the pod was stopped while one of them ran.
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

// stepFailed counts a step that lost a child to the out-of-memory killer as
// failed even if it then went on to end well: what it made cannot be trusted.
func stepFailed(terminated *corev1.ContainerStateTerminated) bool {
	return terminated != nil && (terminated.ExitCode != 0 || terminated.Reason == oomKilled)
}

// FinishedAt is when the last step ended, or the zero time where that is not known.
func FinishedAt(pod *corev1.Pod) time.Time {
	var last time.Time
	for _, status := range stepStatuses(pod) {
		if terminated := status.State.Terminated; terminated != nil && terminated.FinishedAt.After(last) {
			last = terminated.FinishedAt.Time
		}
	}
	return last
}

// finalCondition is the condition of a run whose pod is complete.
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

// failureCause finds why a pod failed: what happened to the whole pod, then to an init
// container, then to a step, then whatever the kubelet says. Reason and message
// are always about the same container.
func failureCause(pod *corev1.Pod) (crds.TaskRunReason, string) {
	if pod.Status.Reason == podEvicted {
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

// initStatuses leaves out init containers that go on beside the steps (native
// sidecars): that they end with an error when they are stopped means nothing.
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

// firstFailure takes the first container that ran out of memory, else the first that failed.
func firstFailure(statuses []corev1.ContainerStatus, oom, failed crds.TaskRunReason) (crds.TaskRunReason, string, bool) {
	for _, status := range statuses {
		if t := status.State.Terminated; t != nil && t.Reason == oomKilled {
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
	if report.reason == stepTimeout {
		return fmt.Sprintf("%q exited because the step exceeded the specified timeout limit", status.Name)
	}
	message := fmt.Sprintf("%q exited with code %d: %s", status.Name, terminated.ExitCode, terminated.Reason)
	if report.reason == stepSignalFailed {
		message += ": it could not signal the next step; check its log and the node's free disk space"
	}
	// A container that could not start has no log; its message is all there is.
	if !hasRun(terminated) && report.userMessage != "" {
		message += ": " + strings.TrimSpace(report.userMessage)
	}
	return message
}

// deletionMessage says that somebody had the pod deleted while it had steps to run;
// empty if nobody had, or if a step had failed before.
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

// deletionRequest is when the deletion of the pod was asked for, and why if it was
// not a person but the cluster (a drain, a preemption, a lost node).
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

// applyPipelineOnError is a failure of the pod in the words for a run whose pipeline goes
// on regardless, and has said so when it made the run.
func applyPipelineOnError(run *crds.TaskRun, condition crds.Condition) crds.Condition {
	if condition.Status == corev1.ConditionFalse && run.Annotations[annotationOnError] == "continue" {
		condition.Reason = string(crds.TaskRunReasonFailureIgnored)
	}
	return condition
}

const annotationOnError = "pipeline.tekton.dev/pipeline-task-on-error" // set by the parent PipelineRun

// A step that is stopped with its pod can still exit 0: it traps SIGTERM, or has
// onError: continue. The entrypoint reports the signal, and the pod shows
// whether it came from the kubelet or from the step itself.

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

// EvictionWait returns how long to wait before a signalled step counts as
// successful. The kubelet reports its own evictions only with the final phase,
// after all containers have stopped.
func EvictionWait(pod *corev1.Pod, now time.Time) time.Duration {
	if pod.Status.Phase != corev1.PodRunning || !stepSignalled(pod) || PodFailed(pod) {
		return 0
	}
	return FinishedAt(pod).Add(evictionDelay).Sub(now)
}
