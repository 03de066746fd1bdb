// Package placement holds the pure decisions of package coschedule, which describes them.
package placement

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/base/kubetext"
)

// The values of the coschedule feature flag.
const (
	Workspaces   = "workspaces"
	PipelineRuns = "pipelineruns"
	Isolate      = "isolate-pipelinerun"
	Disabled     = "disabled"
)

// These keys assign a child run and its pod to a coscheduling group or to an affinity assistant.
const (
	LabelGroup          = crds.LabelCoschedule
	AnnotationAssistant = "pipeline.tekton.dev/affinity-assistant"
)

// Group returns the value of LabelGroup for the pods of a run that mount claim.
func Group(run types.UID, claim string) string { return shortHash(string(run) + "/" + claim) }

// Apply adds the affinity that the pod's metadata asks for. A pod in a group prefers
// previousNode, or else the node with the fewest pods of other groups.
func Apply(pod *corev1.Pod, previousNode string) {
	peers := ColocatedPodLabels(pod)
	if peers == nil {
		return
	}
	affinity := cmp.Or(pod.Spec.Affinity.DeepCopy(), &corev1.Affinity{})
	affinity.PodAffinity = cmp.Or(affinity.PodAffinity, &corev1.PodAffinity{})
	required := &affinity.PodAffinity.RequiredDuringSchedulingIgnoredDuringExecution
	if group := peers[LabelGroup]; group != "" {
		if len(*required) > 0 {
			// Keep a pod with its own required affinity out of the group. The scheduler needs one
			// existing pod that matches all terms, so the group's first pod would be unschedulable.
			delete(pod.Labels, LabelGroup)
			return
		}
		if previousNode != "" {
			addPreferredNodeAffinity(affinity, previousNode)
		} else {
			spreadGroups(&pod.Spec)
		}
	}
	*required = append(*required, sameNodeTerm(metav1.LabelSelector{MatchLabels: peers}))
	pod.Spec.Affinity = affinity
}

// spreadGroups makes a pod prefer the node with the fewest coscheduled pods. Anti-affinity would not do: the scheduler
// applies it in both directions, so it would push the later pods of other groups off their previous nodes.
func spreadGroups(spec *corev1.PodSpec) {
	spread := corev1.TopologySpreadConstraint{
		MaxSkew: 1, TopologyKey: corev1.LabelHostname, WhenUnsatisfiable: corev1.ScheduleAnyway,
		LabelSelector: &metav1.LabelSelector{MatchExpressions: []metav1.LabelSelectorRequirement{{Key: LabelGroup, Operator: metav1.LabelSelectorOpExists}}},
	}
	for _, own := range spec.TopologySpreadConstraints {
		if own.TopologyKey == spread.TopologyKey && own.WhenUnsatisfiable == spread.WhenUnsatisfiable {
			return // the API server accepts only one constraint with these two values
		}
	}
	spec.TopologySpreadConstraints = append(slices.Clip(spec.TopologySpreadConstraints), spread)
}

// ColocatedPodLabels returns the labels of the pods with which pod must share a node, or nil.
func ColocatedPodLabels(pod *corev1.Pod) map[string]string {
	if name := pod.Annotations[AnnotationAssistant]; name != "" {
		return assistantLabels(name)
	}
	if group := pod.Labels[LabelGroup]; group != "" {
		return map[string]string{LabelGroup: group}
	}
	return nil
}

func addAntiAffinity(affinity *corev1.Affinity, required bool, pods metav1.LabelSelector) {
	anti := cmp.Or(affinity.PodAntiAffinity, &corev1.PodAntiAffinity{})
	if required {
		anti.RequiredDuringSchedulingIgnoredDuringExecution = append(anti.RequiredDuringSchedulingIgnoredDuringExecution, sameNodeTerm(pods))
	} else {
		anti.PreferredDuringSchedulingIgnoredDuringExecution = append(anti.PreferredDuringSchedulingIgnoredDuringExecution,
			corev1.WeightedPodAffinityTerm{Weight: 100, PodAffinityTerm: sameNodeTerm(pods)})
	}
	affinity.PodAntiAffinity = anti
}

func sameNodeTerm(pods metav1.LabelSelector) corev1.PodAffinityTerm {
	return corev1.PodAffinityTerm{LabelSelector: &pods, TopologyKey: corev1.LabelHostname}
}

func shortHash(s string) string {
	sum := sha256.Sum256([]byte(s))
	return hex.EncodeToString(sum[:5])
}

// Blocked reports whether an unschedulable pod needs [Unblock]. message is the scheduler's message.
func Blocked(pod *corev1.Pod, message string) bool {
	if !kubetext.ViolatesPodAffinity(message) || ColocatedPodLabels(pod) == nil {
		return false
	}
	if pod.Annotations[AnnotationAssistant] != "" {
		return kubetext.HasCordonedNode(message)
	}
	// If a node lacked resources, Unblock is not needed: the scheduler retries when any pod
	// completes.
	return !kubetext.LacksResources(message) && !kubetext.ExceedsPodLimit(message)
}

func addPreferredNodeAffinity(affinity *corev1.Affinity, node string) {
	affinity.NodeAffinity = cmp.Or(affinity.NodeAffinity, &corev1.NodeAffinity{})
	preferred := &affinity.NodeAffinity.PreferredDuringSchedulingIgnoredDuringExecution
	*preferred = append(*preferred, corev1.PreferredSchedulingTerm{Weight: 100, Preference: corev1.NodeSelectorTerm{
		MatchFields: []corev1.NodeSelectorRequirement{{Key: "metadata.name", Operator: corev1.NodeSelectorOpIn, Values: []string{node}}},
	}})
}

// NodeMissing describes a node whose Node object has been deleted. It completes the sentence `node "NAME" …`.
const NodeMissing = "does not exist"
