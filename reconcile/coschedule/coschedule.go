// Package coschedule keeps the pods of a PipelineRun on one node.
//
// Pods that share a PVC form a group with a required affinity to its own label. The
// scheduler places the first pod freely and counts it before it is bound, so pods
// created at once still land together.
//
// A group holds its node only while one of its pods runs; a later pod merely prefers that
// node. The modes that keep a node for a whole run therefore use Tekton's affinity
// assistant, a one-pod StatefulSet.
package coschedule

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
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

// AnnotationSeveralPVCs is neither set nor read.
//
// Deprecated: A TaskRun may bind several PVCs without it.
const AnnotationSeveralPVCs = crds.AnnotationSeveralPVCs

// Group returns the value of LabelGroup for the pods of a run that mount claim.
func Group(run types.UID, claim string) string { return shortHash(string(run) + "/" + claim) }

// Apply adds the affinity that the pod's metadata asks for. A pod in a group prefers
// previousNode, or else the node with the fewest pods of other groups.
func Apply(pod *corev1.Pod, previousNode string) {
	peers := colocatedPodLabels(pod)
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

// colocatedPodLabels returns the labels of the pods with which pod must share a node, or nil.
func colocatedPodLabels(pod *corev1.Pod) map[string]string {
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
