package status

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/formats/layout"
	"millrace/internal/formats/runmessage"
)

// reasonNotFound is the kubelet's reason for a container that the runtime does not know.
const reasonNotFound = "ContainerStatusUnknown"

// runtimeMissedExit reports whether the runtime did not see a container exit, because the node or the runtime restarted. Every runtime then
// reports the exit code 255, but only containerd has a reason for it. A step whose command exits with 255 has the entrypoint's report.
func runtimeMissedExit(status corev1.ContainerStatus) bool {
	t := status.State.Terminated
	exitedWithoutReport := t.Reason == "Error" && t.ExitCode == 255 && t.Message == ""
	return t.Reason == "Unknown" || layout.IsStep(status.Name) && exitedWithoutReport
}

// podCondition returns the zero value if the pod has no such condition.
func podCondition(pod *corev1.Pod, kind corev1.PodConditionType) corev1.PodCondition {
	condition, _ := find(pod.Status.Conditions, func(c corev1.PodCondition) bool { return c.Type == kind })
	return condition
}

// DisruptionTarget returns the reason and message of the pod's DisruptionTarget condition if its status is True, and otherwise "".
func DisruptionTarget(pod *corev1.Pod) string {
	if c := podCondition(pod, corev1.DisruptionTarget); c.Status == corev1.ConditionTrue {
		return strings.TrimSuffix(c.Reason+": "+c.Message, ": ")
	}
	return ""
}

// WasDisrupted reports whether the cluster stopped the pod, as in a node shutdown. It is false if a step had already failed by itself.
func WasDisrupted(pod *corev1.Pod) bool {
	nodeStopped := slices.Contains([]string{"NodeShutdown", "Terminated", "NodeLost"}, pod.Status.Reason)
	stoppedByCluster := nodeStopped || DisruptionTarget(pod) != "" || LostContainer(pod)
	return stoppedByCluster && !stepFailedByItself(pod)
}

// stepFailedByItself reports whether the first failed step ended without a signal from the kubelet.
func stepFailedByItself(pod *corev1.Pod) bool {
	step := firstFailedStep(pod)
	return step != nil && endedByItself(step)
}

// LostContainer reports whether the first failed container vanished, as it does in a node reboot. The reason ContainerStatusUnknown does not
// count if the kubelet stopped the pod, because it then means that the container never started.
func LostContainer(pod *corev1.Pod) bool {
	for _, status := range slices.Concat(InitContainerStatuses(pod), stepStatuses(pod)) {
		if t := status.State.Terminated; crds.StepFailed(t) {
			return runtimeMissedExit(status) || t.Reason == reasonNotFound && pod.Status.Reason == ""
		}
	}
	return false
}

// NodeProblem describes the pod's node if that node is not ready, and otherwise returns "". nodeState is a phrase from the Node's status, such as
// "is unreachable". If it is empty, the controller may be unable to watch Nodes, so NodeProblem checks the pod's conditions instead.
// On a lost node, a pod that was ready has Ready=false but still has ContainersReady=true.
func NodeProblem(pod *corev1.Pod, nodeState string) string {
	onlyPodIsUnready := podCondition(pod, corev1.PodReady).Status == corev1.ConditionFalse &&
		podCondition(pod, corev1.ContainersReady).Status == corev1.ConditionTrue
	if nodeState == "" && onlyPodIsUnready && len(pod.Spec.ReadinessGates) == 0 {
		nodeState = "is not ready"
	}
	if nodeState == "" {
		return ""
	}
	return runmessage.AboutNode.Format(pod.Spec.NodeName, nodeState)
}

// MayRunSteps reports whether the pod is bound to a node and has not completed. Even a terminating or pending pod may
// be running steps, because an unreachable node does not update the pod's status.
func MayRunSteps(pod *corev1.Pod) bool { return pod.Spec.NodeName != "" && !IsComplete(pod) }
