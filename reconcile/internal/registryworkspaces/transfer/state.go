package transfer

import (
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
)

// UsedBy reports whether a pod has the containers that pull and push registry workspaces.
func UsedBy(pod *corev1.Pod) bool {
	return slices.ContainsFunc(pod.Spec.Containers, func(c corev1.Container) bool { return c.Name == PushContainer })
}

// PullStatus returns the status of the pull's container, or the zero value if there is none.
func PullStatus(pod *corev1.Pod) corev1.ContainerStatus {
	return statusOf(pod.Status.InitContainerStatuses, PullContainer)
}

// PushStatus returns the status of the push's container, or the zero value if there is none.
func PushStatus(pod *corev1.Pod) corev1.ContainerStatus {
	return statusOf(pod.Status.ContainerStatuses, PushContainer)
}

func statusOf(statuses []corev1.ContainerStatus, name string) corev1.ContainerStatus {
	if i := slices.IndexFunc(statuses, func(s corev1.ContainerStatus) bool { return s.Name == name }); i >= 0 {
		return statuses[i]
	}
	return corev1.ContainerStatus{}
}

// PushStarted reports whether the push's container is running.
func PushStarted(pod *corev1.Pod) bool { return PushStatus(pod).State.Running != nil }

// PushDone reports whether the push container has terminated, or the pod has no push container.
func PushDone(pod *corev1.Pod) bool { return PushStatus(pod).State.Terminated != nil || !UsedBy(pod) }

// SavesWhenStopped reports whether stopping the pod makes its push container wait for the steps to exit and then push their files.
// It is false for pods that an older Millrace release created.
func SavesWhenStopped(pod *corev1.Pod) bool {
	if !UsedBy(pod) {
		return false
	}
	args := pod.Spec.Containers[0].Args
	return slices.Contains(args[:max(0, slices.Index(args, "-step"))], LockFlag)
}

// MaySaveFiles reports whether the push can still succeed if the pod is stopped now.
func MaySaveFiles(pod *corev1.Pod) bool {
	return SavesWhenStopped(pod) && !PushDone(pod) && pod.Status.Phase != corev1.PodSucceeded && pod.Status.Phase != corev1.PodFailed
}

// MayReportPush reports whether a stopped pod can still report a successful push. A busy kubelet can publish the phase Failed
// with the containers' earlier states, and their last states afterwards.
func MayReportPush(pod *corev1.Pod) bool {
	return MaySaveFiles(pod) || SavesWhenStopped(pod) && PushStatus(pod).State.Running != nil
}

// PullError returns the error that the pull exited with. It returns "" if the pull has not failed, or was killed.
func PullError(pod *corev1.Pod) string {
	if terminated := PullStatus(pod).State.Terminated; terminated != nil && terminated.ExitCode == 1 {
		return terminated.Message
	}
	return ""
}

// Unfinished describes a pull or push that is running or has failed.
type Unfinished struct {
	Container string    // empty if there is no such pull or push
	Since     time.Time // when it started, by the node's clock
	Error     string    // empty while it runs
}

// Retrying returns the reason and message for a run whose pull or push is retrying after an error.
func (u Unfinished) Retrying(cause string) (crds.TaskRunReason, string) {
	reason := crds.TaskRunReasonRunning
	if u.Container == PullContainer {
		reason = crds.TaskRunReasonPending
	}
	return reason, fmt.Sprintf("%q is retrying after an error: %s", u.Container, cause)
}

// Interrupted returns the text to append to the message of an attempt that is cancelled or times out during the pull or push.
// The argument cause is the last error of the pull or push, or "".
func (u Unfinished) Interrupted(cause string) string {
	text := fmt.Sprintf("; %q had not moved the workspace files", u.Container)
	if cause != "" {
		return text + ": " + cause
	}
	return text + " yet; if it needs too long, check the registry or raise the timeout"
}

// Failed returns the reason and message for an attempt whose pull or push failed or was interrupted. c is the attempt's final condition.
// For a pull, the reason becomes a pull failure, unless c says that the attempt was cancelled or evicted. For a push, it becomes a push
// failure only if c is a timeout or an ignored failure. `onError: continue` ignores neither of the new reasons.
func (u Unfinished) Failed(c crds.Condition) (crds.TaskRunReason, string) {
	reason := crds.TaskRunReason(c.Reason)
	switch {
	case reason == crds.TaskRunReasonCancelled, reason == crds.TaskRunReasonPodEvicted:
	case u.Container == PullContainer:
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
	return reason, c.Message
}
