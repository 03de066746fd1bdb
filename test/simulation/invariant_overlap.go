package simulation

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/test/simulation/apiserver"
)

// noOverlappingAttempts checks invariant I1b: a retry gets no pod while the previous pod may still run. Unlike I1, it counts a pod that is being
// deleted or stopped, because such a pod keeps running on an unreachable node.
func noOverlappingAttempts(_ *Facts, report report) Check {
	lastPod := map[types.UID]*apiserver.Object{} // the latest pod of each run, by run UID; nil after the pod's deletion
	runOf := map[types.UID]types.UID{}           // maps a pod's UID to its run's UID
	return Check{OnExchange: func(e apiserver.Exchange) {
		if run, ok := createdFor(e, "pods"); ok {
			if earlier := lastPod[run]; earlier != nil && mayRunSteps(apiserver.As[corev1.Pod](earlier)) {
				report("%s is created although no kubelet has reported that %s stopped", e.Key, earlier.Key())
			}
			lastPod[run], runOf[e.After.GetUID()] = e.After, run
		} else if e.Resource == "pods" && e.Committed() && e.Before != nil {
			if run := runOf[e.Before.GetUID()]; lastPod[run] != nil && lastPod[run].GetUID() == e.Before.GetUID() {
				lastPod[run] = e.After
			}
		}
	}}
}

// mayRunSteps reports whether a pod is scheduled to a node, has unfinished steps and has no failed step.
func mayRunSteps(pod *corev1.Pod) bool {
	if pod.Spec.NodeName == "" || stepsEnded(pod) {
		return false
	}
	steps := slices.DeleteFunc(slices.Clone(pod.Status.ContainerStatuses), func(s corev1.ContainerStatus) bool { return !strings.HasPrefix(s.Name, "step-") })
	failed := slices.ContainsFunc(steps, func(s corev1.ContainerStatus) bool {
		return s.State.Terminated != nil && s.State.Terminated.ExitCode != 0
	})
	return !failed && (len(steps) == 0 || slices.ContainsFunc(steps, func(s corev1.ContainerStatus) bool { return s.State.Terminated == nil }))
}
