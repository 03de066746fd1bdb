package prestart

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	"millrace/internal/engine/placement"
)

// A claimUse says how a waiting pod may mount a PVC.
type claimUse int

const (
	notAtAll  claimUse = iota // the PVC is ReadWriteOncePod, missing or being deleted
	onItsNode                 // the PVC is ReadWriteOnce, or its first pod has yet to choose where its volume is
	onAnyNode
)

func claimUseOf(claim *corev1.PersistentVolumeClaim) claimUse {
	has := func(mode corev1.PersistentVolumeAccessMode) bool {
		return slices.Contains(claim.Spec.AccessModes, mode)
	}
	switch {
	case claim.DeletionTimestamp != nil, has(corev1.ReadWriteOncePod):
		return notAtAll
	case claim.Status.Phase == corev1.ClaimBound && (has(corev1.ReadWriteMany) || has(corev1.ReadOnlyMany)):
		return onAnyNode
	default:
		return onItsNode
	}
}

func claimNames(pod *corev1.Pod) (names []string) {
	for _, v := range pod.Spec.Volumes {
		if v.PersistentVolumeClaim != nil {
			names = append(names, v.PersistentVolumeClaim.ClaimName)
		}
	}
	return names
}

// A podPlacement is what a predecessor's pod holds.
type podPlacement struct {
	node             string // empty if the pod is not bound, or not cached
	group, assistant string
	claims           []string
}

func placementOf(pod *corev1.Pod) podPlacement {
	return podPlacement{
		node: pod.Spec.NodeName, group: pod.Labels[placement.LabelGroup], assistant: pod.Annotations[placement.AnnotationAssistant], claims: claimNames(pod),
	}
}

// followsPredecessors reports whether a waiting pod holds only the coscheduling group and the
// single-node PVCs that its predecessors hold, on their node.
func followsPredecessors(pod *corev1.Pod, predecessors []podPlacement, claims map[string]claimUse) bool {
	own := placementOf(pod)
	var onSameNode []podPlacement
	for _, p := range predecessors {
		tied := own.group != "" && own.group == p.group
		if own.assistant != "" {
			tied = own.assistant == p.assistant
		}
		sharesNode := p.node != "" && (own.node == "" || own.node == p.node)
		if tied && sharesNode {
			onSameNode = append(onSameNode, p)
		}
	}
	if own.assistant == "" && own.group != "" && len(onSameNode) == 0 {
		return false
	}
	for _, name := range own.claims {
		held := slices.ContainsFunc(onSameNode, func(p podPlacement) bool { return slices.Contains(p.claims, name) })
		if claims[name] == notAtAll || claims[name] == onItsNode && !held {
			return false
		}
	}
	return true
}

// needsOwnResources reports whether the cluster would provision a volume or allocate a device for
// the pod. Giving way cannot free those promptly.
func needsOwnResources(pod *corev1.Pod) bool {
	return len(pod.Spec.ResourceClaims) > 0 || slices.ContainsFunc(pod.Spec.Volumes, func(v corev1.Volume) bool { return v.Ephemeral != nil })
}
