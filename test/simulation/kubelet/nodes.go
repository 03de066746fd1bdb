package kubelet

import (
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/test/simulation/apiserver"
)

// These faults affect a whole node. The targeted pod gets its own node, so that other pods are unaffected.
// The resulting pod statuses match those that test/e2e/lostnode_test.go asserts on real nodes.
const (
	NodeLost        = "node lost"
	NodeDeleted     = "node deleted"
	NodeRebooted    = "node rebooted"
	NodePartitioned = "node partitioned"
)

const (
	sharedNode = "node-1"
	// heartbeatGrace is how long the node controller waits before it marks a silent node as unreachable.
	heartbeatGrace = 50 * time.Second
)

// IsNodeFault reports whether a fault makes the pod's node unreachable. Each such outage lasts under three minutes.
func IsNodeFault(kind string) bool {
	return slices.Contains([]string{NodeLost, NodeDeleted, NodeRebooted, NodePartitioned}, kind)
}

// nodeFor picks a pod's node. If the fault to inject affects a whole node, the pod gets a new node of its own. All other pods share one node.
func (k *Kubelet) nodeFor(m *podState, fault PodFault) string {
	if !IsNodeFault(fault.Kind) {
		return sharedNode
	}
	name := "node-" + strings.ReplaceAll(m.name, "/", "-")
	k.registerNode(name)
	return name
}

func (k *Kubelet) registerNode(name string) {
	_, _ = k.actor.Create("nodes", &corev1.Node{Name: name})
	k.setNodeReady(name, corev1.ConditionTrue)
}

func (k *Kubelet) setNodeReady(name string, status corev1.ConditionStatus) {
	_, _ = apiserver.Change(k.actor, "nodes", "status", types.NamespacedName{Name: name}, func(node *corev1.Node) {
		node.Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: status}}
	})
}

func (k *Kubelet) markUnreachable(m *podState) { k.setNodeReady(m.node, corev1.ConditionUnknown) }

// loseNode powers the node off. Its pod is evicted, and stays terminating until the Node is deleted.
func (k *Kubelet) loseNode(m *podState) {
	if m.over() {
		return
	}
	m.lost = true
	k.later(m, heartbeatGrace, heartbeatGrace+5*time.Second, "unreachable", func(m *podState) {
		k.markUnreachable(m)
		k.later(m, 5*time.Second, 20*time.Second, "taint", func(m *podState) {
			m.set(corev1.DisruptionTarget, "DeletionByTaintManager", "Taint manager: deleting due to NoExecute taint")
			k.addCondition(m)
			k.delete(m)
			k.later(m, 10*time.Second, 30*time.Second, "delete node", k.collectOrphan)
		})
	})
}

func (k *Kubelet) deleteNode(m *podState) {
	if !m.over() {
		m.lost = true
		k.collectOrphan(m)
	}
}

// collectOrphan deletes the pod's Node. Like the pod garbage collector, it later marks the pod as Failed and deletes the pod. The container states do not
// change.
func (k *Kubelet) collectOrphan(m *podState) {
	_, _ = k.actor.Delete("nodes", types.NamespacedName{Name: m.node}, metav1.DeleteOptions{})
	k.later(m, 40*time.Second, 60*time.Second, "collect", func(m *podState) {
		m.set(corev1.DisruptionTarget, "DeletionByPodGC", "PodGC: node no longer exists")
		k.changeStatus(m, func(s *corev1.PodStatus) { s.Phase, s.Conditions = corev1.PodFailed, slices.Clone(m.conditions) })
		k.later(m, time.Millisecond, 300*time.Millisecond, "remove", k.remove)
	})
}

// rebootNode restarts the node. Containers that were running before the reboot are then reported as terminated.
func (k *Kubelet) rebootNode(m *podState) {
	if m.over() {
		return
	}
	m.lost = true
	k.later(m, 5*time.Second, 40*time.Second, "boot", func(m *podState) {
		m.lost = false
		for _, c := range slices.Concat(m.init, m.main) {
			if c.running != nil {
				c.end(255, "Unknown", "")
			}
		}
		if m.untouched() { // the kubelet starts the pod as if it were new
			k.startNext(m)
		} else {
			m.close()
		}
		k.reconnect(m)
	})
}

// partitionNode disconnects the node from the API server for 100 s. Its containers keep running.
func (k *Kubelet) partitionNode(m *podState) {
	if m.over() {
		return
	}
	m.partitioned = true
	k.later(m, heartbeatGrace, heartbeatGrace+5*time.Second, "unreachable", k.markUnreachable)
	k.later(m, 100*time.Second, 101*time.Second, "reconnect", func(m *podState) {
		m.partitioned = false
		k.setNodeReady(m.node, corev1.ConditionTrue)
		k.reconnect(m)
	})
}

// reconnect ends a node's outage. The kubelet updates the pod's status and handles the changes to the Pod object that it missed.
func (k *Kubelet) reconnect(m *podState) {
	k.report(m)
	switch pod, ok := k.cfg.Server.Object("pods", m.key); {
	case !ok:
	case pod.GetDeletionTimestamp() != nil:
		k.terminate(m)
	case deadline(pod) > 0:
		k.awaitDeadline(m, deadline(pod))
	}
}
