package taskrun

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
)

// A step that is stopped with its pod can still exit 0: it traps SIGTERM, or has
// onError: continue. The entrypoint reports the signal, and the pod shows
// whether it came from the kubelet or from the step itself.

func stepSignalled(pod *corev1.Pod) bool {
	return slices.ContainsFunc(stepStatuses(pod), func(s corev1.ContainerStatus) bool {
		return s.State.Terminated != nil && readReport(s.State.Terminated.Message).signalled
	})
}

// beingStopped reports a deletion, eviction, node shutdown or exceeded deadline.
func beingStopped(pod *corev1.Pod) bool {
	return pod.DeletionTimestamp != nil || pod.Status.Reason != ""
}

// evictionDelay exceeds the termination grace period of a run's pod.
const evictionDelay = (corev1.DefaultTerminationGracePeriodSeconds + 10) * time.Second

// evictionWait returns how long to wait before a signalled step counts as
// successful. The kubelet reports its own evictions only with the final phase,
// after all containers have stopped.
func evictionWait(pod *corev1.Pod, now time.Time) time.Duration {
	if pod.Status.Phase != corev1.PodRunning || !stepSignalled(pod) || failed(pod) {
		return 0
	}
	return finishedAt(pod).Add(evictionDelay).Sub(now)
}
