package kubelet

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// A PodFault is a disruption of one pod, such as an eviction.
type PodFault struct {
	Kind  string        // one of PodFaultKinds, or empty for no fault
	After time.Duration // delay from the pod's scheduling to the fault
	Lasts time.Duration // how long a ReportsLate or Stalls fault lasts
}

// A FaultChance gives the probability that a randomized simulation injects a fault into a pod, and the maximum delay before it does.
type FaultChance struct {
	Kind   string
	Chance float64
	Within time.Duration
}

// PodFaultKinds returns the names of all pod faults.
func PodFaultKinds() []string {
	all := faultTypes()
	kinds := make([]string, len(all))
	for i, m := range all {
		kinds[i] = m.kind
	}
	return kinds
}

// FaultChances returns the faults that can apply to this pod.
func FaultChances(pod *corev1.Pod) []FaultChance {
	var risks []FaultChance
	for _, m := range faultTypes() {
		if m.fits == nil || m.fits(pod) {
			risks = append(risks, FaultChance{m.kind, m.chance, m.within})
		}
	}
	return risks
}

const (
	admissionReason = "UnexpectedAdmissionError"
	shutdownReason  = "NodeShutdown"
	oomKilled       = "OOMKilled"
)

// These are the kubelet's status messages for two pods that it rejects, and for a pod that exceeded its storage limit.
const (
	NoDevices        = "Allocate failed due to no healthy devices present; cannot allocate unhealthy devices, which is unexpected"
	ShuttingDown     = "Pod was rejected as the node is shutting down."
	overStorageLimit = "Pod ephemeral local storage usage exceeds the total limit of containers 1Mi. "
)

// A faultType defines one kind of pod fault, such as eviction: its probability, the eligible pods and the function that injects it.
type faultType struct {
	kind   string
	chance float64
	within time.Duration
	fits   func(*corev1.Pod) bool // selects the eligible pods; nil selects all
	do     func(*Kubelet, *podState)
}

func faultTypes() []faultType {
	const (
		common, rare   = 0.03, 0.3 // probability per eligible pod; higher for faults for which pods are rarely eligible
		anyTime, early = 12 * time.Second, 50 * time.Millisecond
	)
	return []faultType{
		{"deleted", common, anyTime, nil, func(k *Kubelet, m *podState) { k.delete(m) }},
		{"deleted before it starts", common, early, nil, func(k *Kubelet, m *podState) {
			if k.firstOf(m) && m.main[0].waiting() {
				m.main[0].waitReason = &corev1.ContainerStateWaiting{Reason: "ContainerCreating"}
				k.delete(m)
			}
		}},
		{"evicted", common, anyTime, nil, (*Kubelet).evict},
		{"image pull backs off", common, early, nil, func(k *Kubelet, m *podState) {
			k.failPull(m, "failed to pull and unpack image", 5*time.Second, 10*time.Second, func(c *container) {
				c.waitReason = &corev1.ContainerStateWaiting{Reason: "ImagePullBackOff", Message: "Back-off pulling image"}
				k.report(m)
			})
		}},
		{"image pull fails once", common, early, nil, func(k *Kubelet, m *podState) {
			k.failPull(m, "registry: 503", 2*time.Second, 8*time.Second, func(c *container) {
				c.waitReason = nil
				k.startNext(m)
			})
		}},
		{"init container fails", rare, early, hasInitContainer, func(k *Kubelet, m *podState) { k.failInit(m, 1, "Error") }},
		{"init container out of memory", rare, early, hasInitContainer, func(k *Kubelet, m *podState) { k.failInit(m, 137, oomKilled) }},
		{"node knows no image volumes", common, early, mountsImage, func(k *Kubelet, m *podState) {
			for _, c := range m.main {
				if c.waiting() {
					c.waitReason = &corev1.ContainerStateWaiting{Reason: "CreateContainerError",
						Message: `failed to generate container spec: failed to mkdir "": mkdir : no such file or directory`}
				}
			}
			k.report(m)
		}},
		{NodeLost, common, anyTime, nil, (*Kubelet).loseNode},
		{"out of memory", common, anyTime, nil, (*Kubelet).oomKillStep},
		{"phase unknown for a while", common, anyTime, nil, (*Kubelet).reportUnknownPhase},
		{"preempted", common, anyTime, nil, deleteFor(corev1.PodReasonPreemptionByScheduler, "preempting to accommodate a higher priority pod")},
		{"refused by the node", common, early, nil, func(k *Kubelet, m *podState) {
			if m.over() || !m.untouched() {
				return
			}
			k.fail(m, admissionReason, NoDevices)
		}},
		{"sidecar out of memory", rare, anyTime, hasSidecar, (*Kubelet).oomKillSidecar},
		{"told to end at once", common, anyTime, nil, func(k *Kubelet, m *podState) {
			// Imitate an administrator who lowers activeDeadlineSeconds to stop a pod without losing its logs.
			_, _ = k.cfg.Server.Actor("cluster").Patch("pods", "", m.key, `{"spec":{"activeDeadlineSeconds":1}}`)
		}},
		{NodeDeleted, common / 2, anyTime, nil, (*Kubelet).deleteNode},
		{NodeRebooted, common / 2, anyTime, nil, (*Kubelet).rebootNode},
		{NodePartitioned, common / 2, anyTime, nil, (*Kubelet).partitionNode},
		{"drained", common / 2, anyTime, nil, deleteFor("EvictionByEvictionAPI", "Eviction API: evicting")},
		{"rejected during a shutdown", common / 2, early, nil, func(k *Kubelet, m *podState) {
			if !m.over() && m.untouched() {
				k.fail(m, shutdownReason, "Pod was rejected: "+ShuttingDown)
			}
		}},
		{"over its storage limit", common / 2, anyTime, nil, func(k *Kubelet, m *podState) {
			if !m.over() {
				m.kill(137, false)
				k.fail(m, "Evicted", overStorageLimit)
			}
		}},
		{ReportsLate, common, anyTime, nil, (*Kubelet).withholdReports},
		{Stalls, common, anyTime, nil, (*Kubelet).stall},
		registryFault(PullFails), registryFault(PullIsSlow), registryFault(FilesConflict), registryFault(PushFails), registryFault(PushIsSlow),
	}
}

// deleteFor returns a fault that marks a pod as a disruption target and deletes it.
func deleteFor(reason, message string) func(*Kubelet, *podState) {
	return func(k *Kubelet, m *podState) {
		if !m.over() {
			m.set(corev1.DisruptionTarget, reason, message)
			k.writeStatus(m)
			k.delete(m)
		}
	}
}

// oomKillStep kills the running step's container, including the entrypoint process that would tell the next step to start.
func (k *Kubelet) oomKillStep(m *podState) {
	for _, c := range m.main {
		if c.isStep() && c.commandStarted && c.running != nil && !m.over() {
			c.end(137, oomKilled, "")
			k.settle(m)
			k.report(m)
			return
		}
	}
}

func (k *Kubelet) oomKillSidecar(m *podState) {
	for _, c := range slices.Concat(m.init, m.main) {
		if c.sidecar && c.running != nil && !m.over() {
			k.endSidecar(m, c, 137, oomKilled)
			return
		}
	}
}

// reportUnknownPhase puts a running pod into the Unknown phase for up to 20 s.
func (k *Kubelet) reportUnknownPhase(m *podState) {
	if m.over() || m.currentPhase() != corev1.PodRunning {
		return
	}
	m.unknown = true
	k.writeStatus(m)
	k.later(m, 2*time.Second, 20*time.Second, "known", func(m *podState) {
		m.unknown = false
		k.report(m)
	})
}

func hasInitContainer(pod *corev1.Pod) bool {
	return slices.ContainsFunc(pod.Spec.InitContainers, func(c corev1.Container) bool { return c.RestartPolicy == nil })
}

func hasSidecar(pod *corev1.Pod) bool {
	return slices.ContainsFunc(containers(slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers)), func(c *container) bool { return c.sidecar })
}

func mountsImage(pod *corev1.Pod) bool {
	return slices.ContainsFunc(pod.Spec.Volumes, func(v corev1.Volume) bool { return v.Image != nil })
}

// untouched reports whether no container of the pod has ever started.
func (m *podState) untouched() bool {
	for _, c := range slices.Concat(m.init, m.main) {
		if !c.waiting() || c.restarts > 0 {
			return false
		}
	}
	return true
}

func (k *Kubelet) evict(m *podState) {
	if m.over() {
		return
	}
	m.kill(137, false)
	m.set(corev1.DisruptionTarget, "TerminationByKubelet", "The node was low on resource: memory.")
	k.fail(m, "Evicted", "The node was low on resource: memory.")
}

// failPull fails the image pull of the first step. After a random delay between low and high, it passes that step's container to the callback.
func (k *Kubelet) failPull(m *podState, why string, low, high time.Duration, then func(*container)) {
	c := m.main[0]
	if m.over() || !c.waiting() || c.waitReason != nil {
		return
	}
	c.waitReason = &corev1.ContainerStateWaiting{Reason: "ErrImagePull", Message: why}
	k.report(m)
	k.later(m, low, high, "pull again", func(m *podState) {
		if !m.over() {
			then(c)
		}
	})
}

func (k *Kubelet) failInit(m *podState, code int32, reason string) {
	for _, c := range m.init {
		if !c.native && c.ended == nil && !m.over() {
			if c.running == nil {
				c.begin()
			}
			k.endInit(m, c, code, reason, "")
			return
		}
	}
}

// firstOf reports whether the pod is the first one to have its name, and not a recreated pod.
func (k *Kubelet) firstOf(m *podState) bool {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.lives[m.key] == 1
}

// delete deletes the pod through the API server, as an outside client would. The kubelet then handles the deletion like any other.
func (k *Kubelet) delete(m *podState) {
	user := k.cfg.Server.Actor("cluster")
	_, _ = user.Delete("pods", m.key, metav1.DeleteOptions{Preconditions: &metav1.Preconditions{UID: &m.uid}})
}

// addCondition writes m.conditions to the pod's status, and changes no other field. It is for times when no kubelet updates the status: before scheduling, or
// while the node is down.
func (k *Kubelet) addCondition(m *podState) {
	conditions := slices.Clone(m.conditions)
	k.changeStatus(m, func(s *corev1.PodStatus) { s.Conditions = conditions })
}
