package crds

import (
	"maps"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// LabelDashboardRerunOf names the run that the Tekton Dashboard copied.
const LabelDashboardRerunOf = "dashboard.tekton.dev/rerunOf"

// CopyRunMetadata returns the labels and annotations for a copy of a run. It omits the keys that hold the original run's state,
// such as those of Tekton Chains and Tekton Results.
func CopyRunMetadata(source metav1.Object) (labels, annotations map[string]string) {
	labels, annotations = maps.Clone(source.GetLabels()), maps.Clone(source.GetAnnotations())
	toolPrefixes := []string{"chains.tekton.dev", "results.tekton.dev", "pipelinesascode.tekton.dev", "kubectl.kubernetes.io"}
	perRun := []string{
		"pruner.tekton.dev/historyLimitCheckProcessed", "tekton.dev/pipelinerunSpanContext", "velero.io/backup-name", "velero.io/restore-name",
		AnnotationStatusMessage, AnnotationRerunOf, AnnotationReuseRequest, AnnotationDebug, AnnotationContinuedBy, AnnotationSkipFinally, LabelReuse,
	}
	for _, metadata := range []map[string]string{labels, annotations} {
		maps.DeleteFunc(metadata, func(name, _ string) bool {
			prefix, _, prefixed := strings.Cut(name, "/")
			return prefixed && slices.Contains(toolPrefixes, prefix) || slices.Contains(perRun, name)
		})
	}
	delete(labels, LabelDashboardRerunOf)
	PreventSigning(annotations)
	return labels, annotations
}

// StripGroupMembership removes the labels and annotations that make a run a member of a concurrency group.
func StripGroupMembership(labels, annotations map[string]string) {
	maps.DeleteFunc(labels, func(name, _ string) bool { return name == LabelQueue || strings.HasPrefix(name, LabelSlot) })
	delete(annotations, AnnotationQueueTicket)
	delete(annotations, AnnotationParentQueues)
}
