package status

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/reconcile/taskrun/internal/layout"
)

// WaitingPodProblem returns why a TaskRun must not adopt the pod that was created for it in advance (prestarted). It returns "" if the pod is
// running or starting normally. A new pod may succeed where this one failed, for example if an earlier task has since pushed a missing image.
// See [NodeProblem] for nodeState.
func WaitingPodProblem(pod *corev1.Pod, nodeState string, now time.Time) string {
	exited := slices.ContainsFunc(pod.Status.ContainerStatuses, func(s corev1.ContainerStatus) bool {
		return s.State.Terminated != nil && (layout.IsStep(s.Name) || s.Name == layout.ResultsSidecarName)
	})
	initFailed := slices.ContainsFunc(initContainerStatuses(pod), func(s corev1.ContainerStatus) bool { return stepFailed(s.State.Terminated) })
	switch stuck := stuckContainers(pod); {
	case pod.DeletionTimestamp != nil || disruptionTarget(pod) != "":
		return "it is being deleted"
	case NodeProblem(pod, nodeState) != "":
		return NodeProblem(pod, nodeState)
	case exited || initFailed || !IsPending(pod) && pod.Status.Phase != corev1.PodRunning:
		return "it has stopped"
	case layout.WasAdopted(pod):
		return "its steps were released without a TaskRun"
	case UnschedulableMessage(pod) != "":
		return "it cannot be scheduled"
	case len(stuck) > 0:
		return "it cannot start: " + stuck[0].reason
	case pod.CreationTimestamp.After(now): // adoption extends the pod's deadline by the pod's age, which would be negative
		return "its creation time is in the future"
	case mayAwaitMissingVolume(pod, now):
		return "it may be waiting for a Secret or ConfigMap that did not exist"
	case awaitsRootCheck(pod):
		return "its steps may be unable to create their working directories"
	case imageVolumeWasStripped(pod):
		return "it lacks the entrypoint's image volume"
	default:
		return ""
	}
}

func awaitsRootCheck(pod *corev1.Pod) bool {
	return slices.ContainsFunc(pod.Spec.InitContainers, func(c corev1.Container) bool {
		s, _ := findContainerStatus(pod.Status.InitContainerStatuses, c.Name)
		return slices.Contains(c.Command, layout.RequireRootFlag) && s.State.Terminated == nil
	})
}

// slowMountAfter is how long a waiting pod may take to mount its volumes and start its sandbox.
const slowMountAfter = 10 * time.Second

// mayAwaitMissingVolume reports whether the pod may be stuck on a Secret or ConfigMap that an earlier
// task creates. The kubelet retries such a mount with a backoff of up to two minutes.
func mayAwaitMissingVolume(pod *corev1.Pod, now time.Time) bool {
	noSandbox := slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool {
		return c.Type == corev1.PodReadyToStartContainers && c.Status == corev1.ConditionFalse
	})
	return noSandbox && now.Sub(pod.CreationTimestamp.Time) > slowMountAfter &&
		slices.ContainsFunc(pod.Spec.Volumes, func(v corev1.Volume) bool { return v.Secret != nil || v.ConfigMap != nil })
}

// notBeforeRunStart moves the start times of an adopted pod's steps up to the run's start. Their
// containers started earlier, but only waited.
func notBeforeRunStart(states []crds.StepState, pod *corev1.Pod, start *metav1.Time) []crds.StepState {
	if start == nil || !layout.WasAdopted(pod) {
		return states
	}
	for i := range states {
		state := (*corev1.ContainerState)(&states[i].ContainerState).DeepCopy() // the pointers are shared with the pod
		var times []*metav1.Time
		if state.Running != nil {
			times = append(times, &state.Running.StartedAt)
		}
		if state.Terminated != nil {
			times = append(times, &state.Terminated.StartedAt, &state.Terminated.FinishedAt)
		}
		for _, t := range times {
			if t.Unix() > 0 && t.Before(start) {
				*t = *start
			}
		}
		states[i].ContainerState = crds.ContainerState(*state)
	}
	return states
}
