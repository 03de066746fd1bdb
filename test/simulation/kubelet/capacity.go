package kubelet

import (
	"time"

	corev1 "k8s.io/api/core/v1"
)

// Pods whose nodeSelector has the key SmallNode all run on one node with limited capacity. SmallNodePods is how many pods fit on it.
const (
	SmallNode     = "example.com/small"
	SmallNodePods = 2
)

// NoRoom is the message of a pod that is unschedulable because the small node is full.
const NoRoom = "0/1 nodes are available: 1 Too many pods."

// fits reports whether the pod's node has room. If not, it marks the pod as unschedulable and
// schedules another attempt.
func (k *Kubelet) fits(m *podState) bool {
	if m.spec.NodeSelector[SmallNode] == "" || k.podsOnSmallNode() < SmallNodePods {
		return true
	}
	m.put(corev1.PodCondition{
		Type: corev1.PodScheduled, Status: corev1.ConditionFalse, Reason: corev1.PodReasonUnschedulable, Message: NoRoom, LastTransitionTime: now(),
	})
	k.addCondition(m)
	k.later(m, time.Second, 3*time.Second, "find room", k.bind)
	return false
}

func (k *Kubelet) podsOnSmallNode() (n int) {
	k.mu.Lock()
	defer k.mu.Unlock()
	for _, m := range k.pods {
		if m.spec.NodeSelector[SmallNode] != "" && !m.started.IsZero() && !m.ended {
			n++
		}
	}
	return n
}
