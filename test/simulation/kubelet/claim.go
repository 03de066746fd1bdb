package kubelet

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/test/simulation/apiserver"
)

// FirstConsumer is a storage class with WaitForFirstConsumer binding. All other classes bind immediately.
const FirstConsumer = "first-consumer"

// claim is the state of a PVC. It is reset when the PVC is recreated.
type claim struct {
	lives        int // number of PVCs that have had this name
	exists       bool
	bound        bool
	provisioning bool // provisioning has started
	waits        bool // uses WaitForFirstConsumer binding
}

// sawClaim handles a PVC write. It starts provisioning, and retries the scheduling of pods that wait for a PVC.
func (k *Kubelet) sawClaim(e apiserver.Exchange) {
	k.mu.Lock()
	defer k.mu.Unlock()
	c := k.claims[e.Key]
	if c == nil {
		c = &claim{}
		k.claims[e.Key] = c
	}
	if e.After == nil {
		c.exists = false
		return
	}
	object := apiserver.As[corev1.PersistentVolumeClaim](e.After)
	if e.Before == nil {
		class := object.Spec.StorageClassName
		*c = claim{lives: c.lives + 1, exists: true, waits: class != nil && *class == FirstConsumer}
		if !c.waits {
			k.provisionLocked(e.Key, c)
		}
	}
	c.bound = object.Status.Phase == corev1.ClaimBound
	for _, m := range k.sortedLocked() {
		if m.unbound && m.key.Namespace == e.Key.Namespace {
			k.laterLocked(m, 10*time.Millisecond, 300*time.Millisecond, "bind again", k.bind)
		}
	}
}

func (k *Kubelet) sortedLocked() []*podState {
	return slices.SortedFunc(maps.Values(k.pods), func(a, b *podState) int { return strings.Compare(a.name, b.name) })
}

// provisionLocked binds a PVC to a new volume after a delay.
func (k *Kubelet) provisionLocked(key types.NamespacedName, c *claim) {
	if c.provisioning {
		return
	}
	c.provisioning = true
	life := c.lives
	wait := k.cfg.Seed.Between(100*time.Millisecond, 5*time.Second, "provisioner", key.String(), fmt.Sprint(life))
	k.cfg.Agenda.After(wait, func() {
		k.mu.Lock()
		same := c.exists && c.lives == life
		k.mu.Unlock()
		if !same {
			return
		}
		// Ignore errors, because the PVC may have been deleted.
		provisioner := k.cfg.Server.Actor("provisioner")
		_, _ = apiserver.Change(provisioner, "persistentvolumeclaims", "", key,
			func(p *corev1.PersistentVolumeClaim) { p.Spec.VolumeName = "pv-" + string(p.UID) })
		_, _ = apiserver.Change(provisioner, "persistentvolumeclaims", "status", key,
			func(p *corev1.PersistentVolumeClaim) { p.Status.Phase = corev1.ClaimBound })
	})
}

// claimsBound reports whether all PVCs of a pod are bound. It marks the pod Unschedulable if a PVC is missing or unbound. The exception is an unbound
// WaitForFirstConsumer PVC, for which it starts provisioning a volume.
func (k *Kubelet) claimsBound(m *podState) bool {
	k.mu.Lock()
	var why string
	ready := true
	for _, v := range m.spec.Volumes {
		if v.PersistentVolumeClaim == nil {
			continue
		}
		key := types.NamespacedName{Namespace: m.key.Namespace, Name: v.PersistentVolumeClaim.ClaimName}
		c := k.claims[key]
		switch {
		case c == nil || !c.exists:
			ready, why = false, fmt.Sprintf("0/1 nodes are available: persistentvolumeclaim %q not found.", key.Name)
		case c.bound:
		case c.waits:
			ready = false
			k.provisionLocked(key, c)
		default:
			ready, why = false, "0/1 nodes are available: pod has unbound immediate PersistentVolumeClaims."
		}
	}
	m.unbound = !ready
	k.mu.Unlock()
	if why != "" {
		m.put(corev1.PodCondition{
			Type: corev1.PodScheduled, Status: corev1.ConditionFalse, Reason: corev1.PodReasonUnschedulable, Message: why, LastTransitionTime: now(),
		})
		k.addCondition(m)
	}
	return ready
}
