package status

import (
	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/engine/controls"
)

// CauseOf returns the cause of an attempt that failed with this reason. pod is nil if it has none.
func CauseOf(reason crds.TaskRunReason, pod *corev1.Pod) controls.Cause {
	if pod != nil && hidesCause(reason, pod) {
		reason, _ = failureCause(pod)
	}
	cause := controls.Cause{Reason: reason}
	switch {
	case reason == crds.TaskRunReasonPodEvicted, reason == crds.TaskRunReasonPodDeleted:
		cause.Evicted = true
	case pod == nil:
	case reason == crds.TaskRunReasonTimedOut: // the run may have timed out while it waited for a lost node
		cause.Evicted = !IsComplete(pod) && WasDisrupted(pod)
	case terminatedByKubelet(pod), RejectedByNode(pod):
		cause.Evicted = true
	case reason == crds.TaskRunReasonWorkspacePushFailed:
		cause.Evicted = pod.DeletionTimestamp != nil || WasDisrupted(pod)
	default:
		cause.Evicted = PodFailed(pod) && WasDisrupted(pod)
		if step := firstFailedStep(pod); step != nil {
			cause.ExitCode = step.ExitCode
		}
	}
	return cause
}

// terminatedByKubelet reports whether the kubelet stopped the pod for node pressure, a graceful
// node shutdown or a critical pod. Only the first sets the pod's reason to Evicted.
func terminatedByKubelet(pod *corev1.Pod) bool {
	c := podCondition(pod, corev1.DisruptionTarget)
	return c.Status == corev1.ConditionTrue && c.Reason == corev1.PodReasonTerminationByKubelet
}

func firstFailedStep(pod *corev1.Pod) *corev1.ContainerStateTerminated {
	status, _ := findFailedStep(pod)
	return status.State.Terminated
}

func findFailedStep(pod *corev1.Pod) (_ corev1.ContainerStatus, found bool) {
	return find(stepStatuses(pod), func(s corev1.ContainerStatus) bool { return crds.StepFailed(s.State.Terminated) })
}

// ExitCodeKilled is the exit code of a container that received SIGKILL.
const ExitCodeKilled = 137

// hidesCause reports whether an attempt's reason has replaced the one for which its pod failed.
func hidesCause(reason crds.TaskRunReason, pod *corev1.Pod) bool {
	return reason == crds.TaskRunReasonFailureIgnored || reason == crds.TaskRunReasonWorkspacePushFailed && PodFailed(pod)
}

// UnexplainedKill returns the container of the first failed step if it exited with the code of SIGKILL, and neither the runtime, the
// entrypoint nor the pod's status says why. Otherwise it returns "". Such a step probably ran out of memory: under the systemd cgroup
// driver, the cgroup can vanish before containerd has read its OOM counter.
func UnexplainedKill(pod *corev1.Pod) string {
	status, failed := findFailedStep(pod)
	if !failed || pod.Status.Reason != "" && !HasStopDeadline(pod) { // the controller itself stops the pod after such a kill
		return ""
	}
	step := status.State.Terminated
	report := parseStepReport(step.Message)
	isExplained := step.Reason != "Error" || report.reason != "" || report.receivedSignal
	if step.ExitCode != ExitCodeKilled || isExplained {
		return ""
	}
	return status.Name
}

// KillMayBeEviction is like [SignalMayBeEviction], for a step that failed after its container received a signal.
func KillMayBeEviction(pod *corev1.Pod) bool {
	step := firstFailedStep(pod)
	seemsUndisturbed := pod.Status.Phase == corev1.PodRunning && !IsPodBeingStopped(pod)
	if !seemsUndisturbed || step == nil || step.Reason == ReasonOOMKilled {
		return false
	}
	report := parseStepReport(step.Message)
	return step.ExitCode == ExitCodeKilled && report.startedAt == nil || report.receivedSignal
}
