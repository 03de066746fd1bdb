package kubelet

// These faults delay a pod's status by PodFault.Lasts. The node stays Ready, so nothing shows that the status is out of date.
const (
	ReportsLate = "reports late"          // the kubelet acts on changes to the pod, but its status updates fail
	Stalls      = "has a stalled kubelet" // the containers start and run, but the kubelet neither reports them nor sees changes to the pod
)

// IsLateFault reports whether a fault only delays what the kubelet does.
func IsLateFault(kind string) bool { return kind == ReportsLate || kind == Stalls }

func (k *Kubelet) withholdReports(m *podState) {
	m.muted = true
	k.later(m, m.faultLasts, m.faultLasts+1, "report again", func(m *podState) {
		m.muted = false
		k.writeStatus(m)
	})
}

func (k *Kubelet) stall(m *podState) {
	if m.over() {
		return
	}
	m.partitioned = true
	k.later(m, m.faultLasts, m.faultLasts+1, "resume", func(m *podState) {
		m.partitioned = false
		k.reconnect(m)
	})
}
