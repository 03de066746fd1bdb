package kubelet

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"millrace/test/simulation/apiserver"
)

// report schedules an update of the pod's status. The update includes all changes made before it is sent.
func (k *Kubelet) report(m *podState) {
	if m.reported {
		return
	}
	m.reported = true
	k.later(m, 2*time.Millisecond, 150*time.Millisecond, "report", func(m *podState) {
		m.reported = false
		if !m.lost && !m.partitioned && !m.muted {
			k.writeStatus(m)
		}
	})
}

func (k *Kubelet) writeStatus(m *podState) {
	k.changeStatus(m, m.describe)
}

func (k *Kubelet) changeStatus(m *podState, change func(*corev1.PodStatus)) {
	// Ignore errors, because the pod may have been deleted.
	_, _ = apiserver.Change(k.actor, "pods", "status", m.key, func(pod *corev1.Pod) {
		if pod.UID == m.uid {
			change(&pod.Status)
		}
	})
}

// describe copies the pod's actual state into a status.
func (m *podState) describe(s *corev1.PodStatus) {
	s.Phase, s.Reason, s.Message = m.currentPhase(), m.reason, m.message
	if !m.started.IsZero() {
		s.StartTime = &m.started
	}
	s.Conditions = slices.Clone(m.conditions)
	s.ContainerStatuses, s.InitContainerStatuses = nil, nil
	if m.started.IsZero() {
		return
	}
	for _, c := range m.init {
		s.InitContainerStatuses = append(s.InitContainerStatuses, c.status())
	}
	// A real kubelet sorts container statuses by name, not in spec order.
	for _, c := range m.main {
		s.ContainerStatuses = append(s.ContainerStatuses, c.status())
	}
	slices.SortFunc(s.ContainerStatuses, func(a, b corev1.ContainerStatus) int {
		if a.Name < b.Name {
			return -1
		}
		return 1
	})
	if m.reason == admissionReason || m.reason == shutdownReason {
		s.ContainerStatuses, s.InitContainerStatuses = nil, nil
	}
	skew(s, m.clock)
}

// set makes a condition of the pod true.
func (m *podState) set(kind corev1.PodConditionType, reason, message string) {
	m.put(corev1.PodCondition{Type: kind, Status: corev1.ConditionTrue, Reason: reason, Message: message, LastTransitionTime: now()})
}

func (m *podState) put(c corev1.PodCondition) {
	i := slices.IndexFunc(m.conditions, func(old corev1.PodCondition) bool { return old.Type == c.Type })
	if i < 0 {
		m.conditions = append(m.conditions, c)
		return
	}
	if m.conditions[i].Status == c.Status {
		c.LastTransitionTime = m.conditions[i].LastTransitionTime
	}
	m.conditions[i] = c
}
