package kubetext

import (
	"fmt"
	"regexp"
	"strings"

	corev1 "k8s.io/api/core/v1"
)

// The scheduler's message counts the nodes that each of its filters rejected, so several of these functions can be true of one message.

// LacksResources reports whether a node has too little of a resource that the pod requests.
func LacksResources(message string) bool { return strings.Contains(message, "Insufficient") }

var insufficient = regexp.MustCompile(`Insufficient ([^\s,]*[^\s,.])`)

// LackingResources returns the resources for which [LacksResources] is true, in the order of the message.
func LackingResources(message string) (names []corev1.ResourceName) {
	for _, match := range insufficient.FindAllStringSubmatch(message, -1) {
		names = append(names, corev1.ResourceName(match[1]))
	}
	return names
}

// ExceedsPodLimit reports whether a node already runs as many pods as it may.
func ExceedsPodLimit(message string) bool { return strings.Contains(message, "Too many pods") }

// ExceedsVolumeLimit reports whether a node cannot attach more volumes.
func ExceedsVolumeLimit(message string) bool {
	return strings.Contains(message, "exceed max volume count")
}

// ViolatesPodAffinity reports whether a node lacks the pods that the pod must run beside. It is false for anti-affinity.
func ViolatesPodAffinity(message string) bool { return strings.Contains(message, "pod affinity rules") }

// ConflictsWithOtherPods reports whether the pods on a node keep the pod away, by anti-affinity or by a topology spread constraint.
func ConflictsWithOtherPods(message string) bool {
	return containsAny(message, "anti-affinity rules", "pod topology spread constraints")
}

// HasCordonedNode reports whether a node was rejected because its spec.unschedulable is set.
func HasCordonedNode(message string) bool { return strings.Contains(message, "were unschedulable") }

var preemptionIsUseless = regexp.MustCompile(`preemption: 0/\d+ nodes are available: \d+ Preemption is not helpful for scheduling\.`)

// PreemptionCannotHelp reports whether the scheduler found that removing other pods would help on no node.
func PreemptionCannotHelp(message string) bool { return preemptionIsUseless.MatchString(message) }

// AwaitsUnboundClaim reports whether the pod cannot be scheduled until a PVC with immediate binding has a volume.
func AwaitsUnboundClaim(message string) bool {
	return strings.Contains(message, "unbound immediate PersistentVolumeClaims")
}

// IsFromVolumeBinding reports whether the message is an error of the plugin that binds a pod's PVCs. The scheduler retries after such an error.
func IsFromVolumeBinding(message string) bool { return strings.Contains(message, `"VolumeBinding"`) }

// BlamesClaim reports whether the scheduler names this PVC, as it does if the PVC is missing or being deleted.
func BlamesClaim(message, name string) bool {
	return strings.Contains(message, fmt.Sprintf("persistentvolumeclaim %q", name))
}
