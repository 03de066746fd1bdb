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
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/engine/placement"
)

// The values of the coschedule feature flag.
const (
	Workspaces   = placement.Workspaces
	PipelineRuns = placement.PipelineRuns
	Isolate      = placement.Isolate
	Disabled     = placement.Disabled
)

// These keys assign a child run and its pod to a coscheduling group or to an affinity assistant.
const (
	LabelGroup          = placement.LabelGroup
	AnnotationAssistant = placement.AnnotationAssistant
)

// AnnotationSeveralPVCs is neither set nor read.
//
// Deprecated: A TaskRun may bind several PVCs without it.
const AnnotationSeveralPVCs = crds.AnnotationSeveralPVCs

// Config selects how pods are placed. The zero value is the mode Workspaces.
type Config = placement.Config

// Template is the affinity assistant's pod template.
type Template = placement.Template

// Group returns the value of LabelGroup for the pods of a run that mount claim.
func Group(run types.UID, claim string) string { return placement.Group(run, claim) }

// Apply adds the affinity that the pod's metadata asks for. A pod in a group prefers previousNode.
func Apply(pod *corev1.Pod, previousNode string) { placement.Apply(pod, previousNode) }

// Blocked reports whether the scheduler's message blames the pod's coscheduling group.
func Blocked(pod *corev1.Pod, message string) bool { return placement.Blocked(pod, message) }

// AssistantName returns the name of the affinity assistant of a workspace, or of the whole run if workspace is "".
func AssistantName(run, workspace string) string { return placement.AssistantName(run, workspace) }

// ClaimName returns the name of the PVC for a volumeClaimTemplate.
func ClaimName(run types.UID, b crds.WorkspaceBinding) string { return placement.ClaimName(run, b) }

// TektonClaimName is like ClaimName, for a PVC that Tekton's controller created.
func TektonClaimName(run types.UID, b crds.WorkspaceBinding) string {
	return placement.TektonClaimName(run, b)
}

// TektonAssistantClaimName is like ClaimName, for a PVC that the StatefulSet of Tekton's affinity assistant created.
func TektonAssistantClaimName(run metav1.Object, b crds.WorkspaceBinding) string {
	return placement.TektonAssistantClaimName(run, b)
}
