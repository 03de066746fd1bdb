package status

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/base/kubetext"
	"millrace/internal/engine/taskrun/failure"
	"millrace/internal/formats/layout"
	"millrace/internal/formats/runmessage"
)

// GracePeriods limit how long a container may fail to start before its run fails.
type GracePeriods struct{ ImagePull, CreateContainer time.Duration }

// The kubelet's reasons for a waiting container.
const (
	reasonConfigError      = "CreateContainerConfigError"
	reasonCreateError      = "CreateContainerError"
	reasonRunError         = "RunContainerError"
	reasonPullBackOff      = "ImagePullBackOff"
	reasonInvalidImageName = "InvalidImageName"
)

// A stuckContainer describes a waiting container that cannot start.
type stuckContainer struct {
	role    string // runmessage.RoleStep, "sidecar" or "init container"
	name    string // the container's name without the step- or sidecar- prefix
	image   string
	reason  string
	message string
}

// stuckContainers returns the containers whose waiting reason indicates a problem, steps first.
func stuckContainers(pod *corev1.Pod) []stuckContainer {
	var waitingList []stuckContainer
	add := func(role, name string, status corev1.ContainerStatus) {
		waiting := status.State.Waiting
		normalReasons := []string{"", "ContainerCreating", "PodInitializing"}
		if waiting != nil && !slices.Contains(normalReasons, waiting.Reason) {
			waitingList = append(waitingList, stuckContainer{
				role: role, name: name, image: imageFromSpec(pod, status), reason: waiting.Reason, message: waiting.Message,
			})
		}
	}
	for _, status := range stepStatuses(pod) {
		add(runmessage.RoleStep, strings.TrimPrefix(status.Name, layout.StepPrefix), status)
	}
	if !PodStarted(pod) || IsPending(pod) { // once the steps have started, a waiting sidecar is only restarting, so ignore it
		for _, status := range sidecarStatuses(pod) {
			add("sidecar", strings.TrimPrefix(status.Name, layout.SidecarPrefix), status)
		}
	}
	for _, status := range InitContainerStatuses(pod) {
		if step := stepOfInitializer(pod, status); step != "" {
			add(runmessage.RoleStep, step, status)
		} else {
			add("init container", status.Name, status)
		}
	}
	return waitingList
}

// stepOfInitializer takes the status of an init container that creates working directories, and returns the name of the first step with the same
// image. It returns "" for any other container. Errors name that step, because the user can edit the step but not the init container.
func stepOfInitializer(pod *corev1.Pod, status corev1.ContainerStatus) string {
	image := imageFromSpec(pod, status)
	for _, c := range pod.Spec.Containers {
		if strings.HasPrefix(status.Name, layout.WorkingDirInitializer) && layout.IsStep(c.Name) && c.Image == image {
			return strings.TrimPrefix(c.Name, layout.StepPrefix)
		}
	}
	return ""
}

// imageFromSpec returns the image from the pod's spec, because the status lacks it after a failed pull.
func imageFromSpec(pod *corev1.Pod, status corev1.ContainerStatus) string {
	for _, containers := range [][]corev1.Container{pod.Spec.Containers, pod.Spec.InitContainers} {
		for _, container := range containers {
			if container.Name == status.Name {
				return container.Image
			}
		}
	}
	return status.Image
}

func (w stuckContainer) isPullError() bool {
	switch w.reason {
	case reasonPullBackOff, reasonInvalidImageName, "ErrImagePull", "ErrImageNeverPull", "ImageInspectError", "RegistryUnavailable":
		return true
	default:
		return false
	}
}

// gracePeriod returns how long the container may wait before the run fails. ok is false if there is
// no limit, because the kubelet may recover.
func (w stuckContainer) gracePeriod(periods GracePeriods) (grace time.Duration, ok bool) {
	switch w.reason {
	case reasonInvalidImageName, "ErrImageNeverPull":
		return 0, true
	case reasonPullBackOff:
		return periods.ImagePull, true
	case reasonCreateError:
		return periods.CreateContainer, true
	case reasonConfigError:
		if kubetext.IsRuntimeTimeout(w.message) {
			return periods.CreateContainer, true
		}
		return 0, !kubetext.AwaitsKubeletCache(w.message)
	default:
		return 0, false
	}
}

func (w stuckContainer) asFailure(run *crds.TaskRun) *failure.Error {
	switch {
	case w.isPullError():
		return failure.Newf(crds.TaskRunReasonImagePullFailed, `%s. The pod errored with the message: "%s."`,
			runmessage.PullFailed.Format(w.role, w.name, run.Name, w.image), w.message)
	case w.reason == reasonConfigError:
		return &failure.Error{Reason: crds.TaskRunReasonCreateContainerConfigError, Message: runmessage.ConfigInvalid.Format(w.role, w.name, w.message)}
	default:
		return failure.Newf(crds.TaskRunReasonPodCreationFailed,
			`%s. The pod errored with the message: "%s." Check its command, workingDir, mounts and memory limit.`,
			runmessage.StartFailed.Format(w.role, w.name, run.Name), strings.TrimSpace(w.message))
	}
}

// StartFailure returns an error for the first container that has exceeded its grace period.
// failAt is when that grace period ended, or else when the earliest one ends. It is zero if there is none.
func StartFailure(pod *corev1.Pod, run *crds.TaskRun, now time.Time, periods GracePeriods) (failed *failure.Error, failAt time.Time) {
	since := cmp.Or(pod.Status.StartTime, &pod.CreationTimestamp).Time
	if start := run.Status.StartTime; layout.WasAdopted(pod) && start != nil && start.After(since) {
		since = start.Time
	}
	for _, w := range stuckContainers(pod) {
		grace, ok := w.gracePeriod(periods)
		if !ok {
			continue
		}
		deadline := since.Add(grace)
		if grace == 0 {
			return w.asFailure(run), time.Time{}
		}
		if !now.Before(deadline) {
			return w.asFailure(run), deadline
		}
		if failAt.IsZero() || deadline.Before(failAt) {
			failAt = deadline
		}
	}
	return nil, failAt
}

// SandboxFailure returns an error if warningEvent shows that the node will never create the pod's sandbox, and otherwise nil.
// The kubelet reports that only in events, and retries until the pod is deleted. Other causes, such as a lack of IP addresses, can pass.
func SandboxFailure(pod *corev1.Pod, run *crds.TaskRun, warningEvent string) *failure.Error {
	message, ok := kubetext.SandboxError(warningEvent)
	if !ok || !IsPending(pod) || PodStarted(pod) {
		return nil
	}
	var fix string
	switch {
	case kubetext.IsMemoryLimitTooLow(message):
		fix = "Raise the memory limits of the steps."
	case kubetext.LacksUserNamespaces(message):
		fix = "Remove hostUsers from the pod template, or select nodes that support user namespaces."
	default:
		return nil
	}
	return failure.Newf(crds.TaskRunReasonPodCreationFailed,
		`the pod of TaskRun %q failed to start. The pod errored with the message: "%s." %s`, run.Name, message, fix)
}

// PendingCondition returns the condition for a pending pod. abnormal is false for a normal startup.
func PendingCondition(pod *corev1.Pod) (condition crds.Condition, abnormal bool) {
	if exceedsNodeResources(pod) {
		return InProgress(crds.TaskRunReasonExceededNodeResources, "TaskRun Pod exceeded available resources"), true
	}
	if slices.ContainsFunc(stuckContainers(pod), stuckContainer.isPullError) {
		return InProgress(crds.TaskRunReasonPullImageFailed, waitingMessage(pod)), true
	}
	return InProgress(crds.TaskRunReasonPending, waitingMessage(pod)), false
}

func exceedsNodeResources(pod *corev1.Pod) bool {
	return slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool {
		return c.Reason == corev1.PodReasonUnschedulable && kubetext.LacksResources(c.Message)
	})
}

func waitingMessage(pod *corev1.Pod) string {
	for _, w := range stuckContainers(pod) {
		if w.message != "" {
			return fmt.Sprintf("build step %q is pending with reason %q", w.containerName(), w.message)
		}
	}
	for _, condition := range pod.Status.Conditions {
		if condition.Status != corev1.ConditionTrue {
			if condition.Type == corev1.PodReadyToStartContainers && condition.Message == "" { // the kubelet gives the reason only in events
				condition.Message = fmt.Sprintf("the node is mounting volumes, setting up the network or pulling images; "+
					"if this lasts, run kubectl describe pod %s -n %s", pod.Name, pod.Namespace)
			}
			return runmessage.PodConditionUnmet.Format(condition.Type, condition.Status, condition.Message)
		}
	}
	return cmp.Or(pod.Status.Message, runmessage.PodPending)
}

func (w stuckContainer) containerName() string {
	switch w.role {
	case runmessage.RoleStep:
		return layout.StepPrefix + w.name
	case "sidecar":
		return layout.SidecarPrefix + w.name
	default:
		return w.name
	}
}

// LacksWaitingReason reports whether a scheduled pod's status does not say why it is pending. The
// kubelet reports volume and network problems only in events.
func LacksWaitingReason(pod *corev1.Pod) bool {
	return pod.Spec.NodeName != "" && !slices.ContainsFunc(stuckContainers(pod), func(w stuckContainer) bool { return w.message != "" })
}

// UnschedulableMessage returns the scheduler's message for an unscheduled pod, or "".
func UnschedulableMessage(pod *corev1.Pod) string {
	condition, _ := find(pod.Status.Conditions, func(c corev1.PodCondition) bool {
		return c.Type == corev1.PodScheduled && c.Status == corev1.ConditionFalse
	})
	return condition.Message
}

// ScheduledAt returns when the pod was assigned to a node, or the zero time.
func ScheduledAt(pod *corev1.Pod) time.Time {
	condition, _ := find(pod.Status.Conditions, func(c corev1.PodCondition) bool {
		return c.Type == corev1.PodScheduled && c.Status == corev1.ConditionTrue
	})
	return condition.LastTransitionTime.Time
}

// StuckReason returns the waiting reason of the first container that cannot start, or "".
func StuckReason(pod *corev1.Pod) string {
	if stuck := stuckContainers(pod); len(stuck) > 0 {
		return stuck[0].reason
	}
	return ""
}
