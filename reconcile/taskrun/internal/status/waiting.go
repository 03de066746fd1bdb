package status

import (
	"fmt"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/reconcile/taskrun/internal/failure"
	"millrace/reconcile/taskrun/internal/layout"
)

// GracePeriods limit how long a container may fail to start before its run fails.
type GracePeriods struct{ ImagePull, CreateContainer time.Duration }

// Reasons for which a kubelet keeps a container waiting.
const (
	waitConfigError      = "CreateContainerConfigError"
	waitCreateError      = "CreateContainerError"
	waitRunError         = "RunContainerError"
	waitPullBackOff      = "ImagePullBackOff"
	waitInvalidImageName = "InvalidImageName"
)

// A hold is a container that does not start, and why.
type waitingContainer struct {
	kind    string // "step", "sidecar" or "init container"
	name    string // as the task names it
	image   string
	reason  string
	message string
}

// waitingContainers lists the waiting containers that say why, steps first.
func waitingContainers(pod *corev1.Pod) []waitingContainer {
	var waitingList []waitingContainer
	add := func(kind, name string, status corev1.ContainerStatus) {
		waiting := status.State.Waiting
		if waiting != nil && waiting.Reason != "" && waiting.Reason != "ContainerCreating" && waiting.Reason != "PodInitializing" {
			waitingList = append(waitingList, waitingContainer{kind, name, specImage(pod, status), waiting.Reason, waiting.Message})
		}
	}
	for _, status := range stepStatuses(pod) {
		add("step", strings.TrimPrefix(status.Name, layout.StepPrefix), status)
	}
	if !PodStarted(pod) || IsPending(pod) { // later, only a native sidecar waits, for its restart
		for _, status := range sidecarStatuses(pod) {
			add("sidecar", strings.TrimPrefix(status.Name, layout.SidecarPrefix), status)
		}
	}
	for _, status := range initStatuses(pod) {
		add("init container", status.Name, status)
	}
	return waitingList
}

// specImage is the image as the spec has it: a status names it by what was pulled,
// which is nothing when the pull fails.
func specImage(pod *corev1.Pod, status corev1.ContainerStatus) string {
	for _, containers := range [][]corev1.Container{pod.Spec.Containers, pod.Spec.InitContainers} {
		for _, container := range containers {
			if container.Name == status.Name {
				return container.Image
			}
		}
	}
	return status.Image
}

func (w waitingContainer) isPullError() bool {
	switch w.reason {
	case waitPullBackOff, waitInvalidImageName, "ErrImagePull", "ErrImageNeverPull", "ImageInspectError", "RegistryUnavailable":
		return true
	default:
		return false
	}
}

// gracePeriod is how long a run bears with the hold; ok is false for holds that
// the kubelet may get over.
func (w waitingContainer) gracePeriod(periods GracePeriods) (grace time.Duration, ok bool) {
	switch w.reason {
	case waitInvalidImageName, "ErrImageNeverPull":
		return 0, true
	case waitPullBackOff:
		return periods.ImagePull, true
	case waitCreateError:
		return periods.CreateContainer, true
	case waitConfigError:
		if strings.Contains(w.message, "context deadline exceeded") {
			return periods.CreateContainer, true
		}
		// A kubelet that has not fetched a Secret yet reports it in these words.
		return 0, !strings.Contains(w.message, "failed to sync")
	default:
		return 0, false
	}
}

// asFailure is the end of a run that has lost patience with the hold.
func (w waitingContainer) asFailure(run *crds.TaskRun) *failure.Error {
	switch {
	case w.isPullError():
		return failure.Newf(crds.TaskRunReasonImagePullFailed,
			`the %s %q in TaskRun %q failed to pull the image %q. The pod errored with the message: "%s."`, w.kind, w.name, run.Name, w.image, w.message)
	case w.reason == waitConfigError:
		return failure.Newf(crds.TaskRunReasonCreateContainerConfigError,
			"Failed to create pod due to config error: %s %q: %s", w.kind, w.name, w.message)
	default:
		return failure.Newf(crds.TaskRunReasonPodCreationFailed,
			`the %s %q in TaskRun %q failed to start. The pod errored with the message: "%s."`, w.kind, w.name, run.Name, w.message)
	}
}

// StartFailure is the first hold that the run bears with no longer; else, if there
// is one that it bears with for a time, when that time is over.
func StartFailure(pod *corev1.Pod, run *crds.TaskRun, now time.Time, periods GracePeriods) (failed *failure.Error, failAt time.Time) {
	since := pod.CreationTimestamp.Time
	if pod.Status.StartTime != nil {
		since = pod.Status.StartTime.Time
	}
	for _, w := range waitingContainers(pod) {
		grace, ok := w.gracePeriod(periods)
		if !ok {
			continue
		}
		override := since.Add(grace)
		if grace == 0 || !now.Before(override) {
			return w.asFailure(run), time.Time{}
		}
		if failAt.IsZero() || override.Before(failAt) {
			failAt = override
		}
	}
	return nil, failAt
}

// PendingCondition is the condition of a run whose pod has not started. sure is false
// while it is what every pod goes through on its way.
func PendingCondition(pod *corev1.Pod) (condition crds.Condition, abnormal bool) {
	if exceedsNodeResources(pod) {
		return InProgress(crds.TaskRunReasonExceededNodeResources, "TaskRun Pod exceeded available resources"), true
	}
	for _, w := range waitingContainers(pod) {
		if w.isPullError() {
			return InProgress(crds.TaskRunReasonPullImageFailed, waitingMessage(pod)), true
		}
	}
	return InProgress(crds.TaskRunReasonPending, waitingMessage(pod)), false
}

func exceedsNodeResources(pod *corev1.Pod) bool {
	for _, condition := range pod.Status.Conditions {
		if condition.Reason == corev1.PodReasonUnschedulable && strings.Contains(condition.Message, "Insufficient") {
			return true
		}
	}
	return false
}

func waitingMessage(pod *corev1.Pod) string {
	for _, w := range waitingContainers(pod) {
		if w.message != "" {
			return fmt.Sprintf("build step %q is pending with reason %q", w.containerName(), w.message)
		}
	}
	for _, condition := range pod.Status.Conditions {
		if condition.Status != corev1.ConditionTrue {
			return fmt.Sprintf("pod status %q:%q; message: %q", condition.Type, condition.Status, condition.Message)
		}
	}
	if pod.Status.Message != "" {
		return pod.Status.Message
	}
	return "Pending"
}

func (w waitingContainer) containerName() string {
	switch w.kind {
	case "step":
		return layout.StepPrefix + w.name
	case "sidecar":
		return layout.SidecarPrefix + w.name
	default:
		return w.name
	}
}

// IsSilent tells a pod that is on a node, has not started, and does not say why: what
// is wrong with its volumes, or its network, the kubelet tells in events alone.
func IsSilent(pod *corev1.Pod) bool {
	if pod.Spec.NodeName == "" {
		return false
	}
	for _, w := range waitingContainers(pod) {
		if w.message != "" {
			return false
		}
	}
	return true
}

// UnschedulableMessage is why there is no node for the pod, in the scheduler's words.
func UnschedulableMessage(pod *corev1.Pod) string {
	for _, c := range pod.Status.Conditions {
		if c.Type == corev1.PodScheduled && c.Status == corev1.ConditionFalse {
			return c.Message
		}
	}
	return ""
}
