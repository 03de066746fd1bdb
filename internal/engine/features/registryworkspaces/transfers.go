package registryworkspaces

import (
	"cmp"
	"encoding/json"
	"fmt"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/base/kubetext"
	"millrace/internal/engine/legacy"
	"millrace/internal/engine/taskrun/failure"
	"millrace/internal/engine/taskrun/status"
	"millrace/internal/engine/taskrun/transfer"
	"millrace/internal/formats/layout"
	"millrace/internal/formats/runmessage"
)

// unfinished describes a pull or push that is running or has failed.
type unfinished struct {
	Container string    // empty if there is no such pull or push
	Since     time.Time // when it started, by the node's clock
	Error     string    // empty while it runs
	Blocked   bool      // Istio lets the container make no connection
}

func (u unfinished) explain(message string) string {
	if u.Blocked {
		return transfer.BlameIstio(message)
	}
	return message
}

// Retrying returns the reason and message for a run whose pull or push is retrying after an error.
func (u unfinished) Retrying(cause string) (crds.TaskRunReason, string) {
	reason := crds.TaskRunReasonRunning
	if u.Container == layout.PullContainer {
		reason = crds.TaskRunReasonPending
	}
	return reason, runmessage.TransferRetrying.Format(u.Container, u.explain(cause))
}

// Interrupted returns the text to append to the message of an attempt that is cancelled or times out during the pull or push.
// The argument cause is the last error of the pull or push, or "".
func (u unfinished) Interrupted(cause string) string {
	text := fmt.Sprintf("; %q had not moved the workspace files", u.Container)
	if cause != "" {
		return text + ": " + u.explain(cause)
	}
	return text + " yet; if it needs too long, check the registry or raise the timeout"
}

// Failed returns the reason and message for an attempt whose pull or push failed or was interrupted. c is the attempt's final condition.
// For a pull, the reason becomes a pull failure, unless c says that the attempt was cancelled or evicted. For a push, it becomes a push
// failure only if c is a timeout or an ignored failure. `onError: continue` ignores neither of the new reasons.
func (u unfinished) Failed(c crds.Condition) (crds.TaskRunReason, string) {
	reason := crds.TaskRunReason(c.Reason)
	switch {
	case reason == crds.TaskRunReasonCancelled, reason == crds.TaskRunReasonPodEvicted:
	case u.Container == layout.PullContainer:
		reason = crds.TaskRunReasonWorkspacePullFailed
	case reason == crds.TaskRunReasonTimedOut, reason == crds.TaskRunReasonFailureIgnored:
		reason = crds.TaskRunReasonWorkspacePushFailed
	}
	switch problem, advice, _ := strings.Cut(u.Error, "; "); {
	case strings.Contains(c.Message, u.Error):
	case strings.HasSuffix(c.Message, problem):
		c.Message += "; " + advice
	default:
		c.Message += "; " + u.Error
	}
	return reason, u.explain(c.Message)
}

// readPush returns the report of the pod's workspace push container. It returns a failure unless the push saved all changes.
func readPush(pod *corev1.Pod) (report pushReport, _ *failure.Error) {
	container := pushStatus(pod)
	switch terminated := container.State.Terminated; {
	case terminated == nil:
		return report, failure.Newf(crds.TaskRunReasonWorkspacePushFailed, "the workspace files are lost: the pod ended before %q did", layout.PushContainer)
	case terminated.ExitCode != 0 || json.Unmarshal([]byte(terminated.Message), &report) != nil:
		return report, failure.Newf(crds.TaskRunReasonWorkspacePushFailed, "%s", transferError(container))
	case !savesWhenStopped(pod) && status.CountSteps(pod) > 1 && status.AnyStepReceivedSignal(pod):
		return report, failure.Newf(crds.TaskRunReasonWorkspacePushFailed,
			"the workspace files are lost: a step may have run during %q", layout.PushContainer)
	}
	return report, nil
}

// transferError describes the failure of a workspace pull or push container.
func transferError(container corev1.ContainerStatus) string {
	switch terminated := container.State.Terminated; {
	case terminated.Reason == status.ReasonOOMKilled:
		return status.ExitMessage(container) + "; raise its memory limit in default-container-resource-requirements or the namespace's LimitRange"
	case terminated.ExitCode == status.ExitCodeKilled && terminated.Message == "":
		return fmt.Sprintf("%q was killed with its pod; the steps must exit on SIGTERM, and the push must end, within the grace period", container.Name)
	default:
		return cmp.Or(terminated.Message, status.ExitMessage(container))
	}
}

// transferOfPod returns the pod's workspace pull or push if it is running or has failed. It returns the zero
// value if the cluster or a user has stopped the pod, because the transfer is then not the cause of the failure.
func transferOfPod(pod *corev1.Pod) unfinished {
	pull := pullStatus(pod)
	pullFailed := pull.State.Terminated != nil && pull.State.Terminated.ExitCode != 0
	// Pulled files use ephemeral storage, so blame the pull if the pod was evicted for using too much of it.
	if pullFailed && pod.Status.Reason == status.ReasonEvicted && kubetext.BlamesEphemeralStorage(pod.Status.Message) {
		return unfinished{
			Container: layout.PullContainer, Error: "the workspace files count as ephemeral storage, so request more of it or use a PVC",
		}
	}
	if !usedBy(pod) || wasStopped(pod) {
		return unfinished{}
	}
	switch blocked := transfer.IstioBlocks(pod, layout.PullContainer); {
	case pull.State.Running != nil:
		return unfinished{Container: layout.PullContainer, Since: pull.State.Running.StartedAt.Time, Blocked: blocked}
	case pullFailed:
		return unfinished{Container: layout.PullContainer, Error: transferError(pull), Blocked: blocked}
	case !status.AllStepsTerminated(pod) || status.AnyStepReceivedSignal(pod) || status.FailedStepBlockingNext(pod) != "":
		return unfinished{}
	case !status.PushDone(pod):
		return unfinished{Container: layout.PushContainer, Since: status.FinishedAt(pod)}
	}
	if _, failed := readPush(pod); failed != nil {
		return unfinished{Container: layout.PushContainer, Error: failed.Message}
	}
	return unfinished{}
}

// wasStopped reports whether a user, the controller or the cluster has stopped the pod. Reaching its original deadline does not count.
func wasStopped(pod *corev1.Pod) bool {
	onRequest := pod.DeletionTimestamp != nil || status.HasStopDeadline(pod)
	byKubelet := pod.Status.Reason != "" && pod.Status.Reason != status.ReasonDeadlineExceeded
	byDisruption := status.DisruptionTarget(pod) != "" || status.LostContainer(pod)
	return onRequest || byKubelet || byDisruption
}

// withWorkspaceOutputs records the files that a pod has pushed. It returns a failure if the push did not succeed.
func withWorkspaceOutputs(run *crds.TaskRun, next crds.TaskRunStatus, pod *corev1.Pod) (crds.TaskRunStatus, *failure.Error) {
	if !usedBy(pod) {
		return next, nil
	}
	report, failed := readPush(pod)
	if failed != nil {
		return next, failed
	}
	next, err := withPushReport(run, next, report)
	if err != nil {
		return next, failure.Newf(crds.TaskRunReasonWorkspacePushFailed, "%v", err)
	}
	return next, nil
}

// hasPushed reports whether the pod has pushed all its workspace changes to an OCI registry.
func hasPushed(pod *corev1.Pod) bool {
	_, failed := readPush(pod)
	return failed == nil
}

func usedBy(pod *corev1.Pod) bool { return status.HasContainer(pod, layout.PushContainer) }

func pullStatus(pod *corev1.Pod) corev1.ContainerStatus {
	return status.ContainerStatus(pod, layout.PullContainer)
}

func pushStatus(pod *corev1.Pod) corev1.ContainerStatus {
	return status.ContainerStatus(pod, layout.PushContainer)
}

// savesWhenStopped reports whether stopping the pod makes its push container wait for the steps to exit and then push their files.
func savesWhenStopped(pod *corev1.Pod) bool { return usedBy(pod) && legacy.StepsHoldLock(pod) }

// pushStarted reports whether the push's container is running.
func pushStarted(pod *corev1.Pod) bool { return pushStatus(pod).State.Running != nil }

// maySaveFiles reports whether the push can still succeed if the pod is stopped now.
func maySaveFiles(pod *corev1.Pod) bool {
	return savesWhenStopped(pod) && !status.PushDone(pod) && !status.HasFinalPhase(pod)
}
