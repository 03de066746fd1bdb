package status

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/reconcile/internal/registryworkspaces/transfer"
	"millrace/reconcile/taskrun/internal/failure"
)

// readPush returns the report of the pod's workspace push container. It returns a failure unless the push saved all changes.
func readPush(pod *corev1.Pod) (report transfer.PushReport, _ *failure.Error) {
	container := transfer.PushStatus(pod)
	switch terminated := container.State.Terminated; {
	case terminated == nil:
		return report, failure.Newf(crds.TaskRunReasonWorkspacePushFailed, "the workspace files are lost: the pod ended before %q did", transfer.PushContainer)
	case terminated.ExitCode != 0 || json.Unmarshal([]byte(terminated.Message), &report) != nil:
		return report, failure.Newf(crds.TaskRunReasonWorkspacePushFailed, "%s", transferError(container))
	case !transfer.SavesWhenStopped(pod) && countSteps(pod) > 1 && anyStepReceivedSignal(pod):
		return report, failure.Newf(crds.TaskRunReasonWorkspacePushFailed,
			"the workspace files are lost: a step may have run during %q", transfer.PushContainer)
	}
	return report, nil
}

// transferError describes the failure of a workspace pull or push container.
func transferError(container corev1.ContainerStatus) string {
	switch terminated := container.State.Terminated; {
	case terminated.Reason == reasonOOMKilled:
		return exitMessage(container) + "; raise its memory limit in default-container-resource-requirements or the namespace's LimitRange"
	case terminated.ExitCode == exitCodeKilled && terminated.Message == "":
		return fmt.Sprintf("%q was killed with its pod; the steps must exit on SIGTERM, and the push must end, within the grace period", container.Name)
	default:
		return cmp.Or(terminated.Message, exitMessage(container))
	}
}

// StepsAreBlocked reports whether it is certain that no step has run its command. A step waits until the sidecars are ready and the
// containers of all steps have started.
func StepsAreBlocked(pod *corev1.Pod) bool {
	return !hasReadyAnnotation(pod) || slices.ContainsFunc(stepStatuses(pod), func(s corev1.ContainerStatus) bool {
		t := s.State.Terminated
		return s.State.Waiting != nil && s.LastTerminationState.Terminated == nil || t != nil && t.Reason != reasonNotFound && !ranBeforeTerminating(t)
	})
}

// UnfinishedTransfer returns the pod's workspace pull or push if it is running or has failed. It returns the zero
// value if the cluster or a user has stopped the pod, because the transfer is then not the cause of the failure.
func UnfinishedTransfer(pod *corev1.Pod) transfer.Unfinished {
	pull := transfer.PullStatus(pod)
	pullFailed := pull.State.Terminated != nil && pull.State.Terminated.ExitCode != 0
	// Pulled files use ephemeral storage, so blame the pull if the pod was evicted for using too much of it.
	if pullFailed && pod.Status.Reason == reasonEvicted && strings.Contains(pod.Status.Message, "ephemeral") {
		return transfer.Unfinished{
			Container: transfer.PullContainer, Error: "the workspace files count as ephemeral storage, so request more of it or use a PVC",
		}
	}
	timedOut := pod.Status.Reason == "DeadlineExceeded"
	if !transfer.UsedBy(pod) || pod.DeletionTimestamp != nil || pod.Status.Reason != "" && !timedOut || hasStopDeadline(pod) ||
		disruptionTarget(pod) != "" || lostContainer(pod) {
		return transfer.Unfinished{}
	}
	switch {
	case pull.State.Running != nil:
		return transfer.Unfinished{Container: transfer.PullContainer, Since: pull.State.Running.StartedAt.Time}
	case pullFailed:
		return transfer.Unfinished{Container: transfer.PullContainer, Error: transferError(pull)}
	case !allStepsTerminated(pod) || anyStepReceivedSignal(pod) || failedStepBlockingNext(pod) != "":
		return transfer.Unfinished{}
	case !transfer.PushDone(pod):
		return transfer.Unfinished{Container: transfer.PushContainer, Since: FinishedAt(pod)}
	}
	if _, failed := readPush(pod); failed != nil {
		return transfer.Unfinished{Container: transfer.PushContainer, Error: failed.Message}
	}
	return transfer.Unfinished{}
}

// WithWorkspaceOutputs records the files that a pod has pushed. It returns a failure if the push did not succeed.
func WithWorkspaceOutputs(run *crds.TaskRun, status crds.TaskRunStatus, pod *corev1.Pod) (crds.TaskRunStatus, *failure.Error) {
	if !transfer.UsedBy(pod) {
		return status, nil
	}
	report, failed := readPush(pod)
	if failed != nil {
		return status, failed
	}
	status, err := transfer.WithPushReport(run, status, report)
	if err != nil {
		return status, failure.Newf(crds.TaskRunReasonWorkspacePushFailed, "%v", err)
	}
	return status, nil
}

// HasPushed reports whether the pod has pushed all its workspace changes to an OCI registry.
func HasPushed(pod *corev1.Pod) bool {
	_, failed := readPush(pod)
	return failed == nil
}

// LastRetryCause returns the error that caused the last retry in the log of a workspace pull or push. It shortens the error to fit a condition's message.
func LastRetryCause(log []byte) string { return truncateMessage(transfer.LastRetryCause(log)) }
