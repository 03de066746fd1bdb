package plan

import (
	"cmp"
	"maps"
	"strings"

	"k8s.io/apimachinery/pkg/api/validate/content"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/cli/cmd/run/definitions"
	"millrace/internal/cli/lint"
	"millrace/internal/engine/placement"
	"millrace/internal/formats/origin"
)

// newMetadata returns the metadata of a new run. The argument written is the metadata in the user's file. newMetadata sets
// generateName and copies the labels and annotations, except those that record an earlier run's state or parent.
// A copy of an exported run gets no more trust than that run's origin.
func newMetadata(target *lint.Object, written *metav1.ObjectMeta) metav1.ObjectMeta {
	const maxPrefix = content.LabelValueMaxLength - len("-xxxxx")
	name, labels, annotations := definitions.NameOf(target), written.Labels, written.Annotations
	if definitions.IsExported(written) {
		name = cmp.Or(written.GenerateName, name)
		labels, annotations = crds.CopyRunMetadata(written)
		crds.StripGroupMembership(labels, annotations)
		// Drop tekton.dev/pipeline and tekton.dev/task if they were derived from the exported run's name or its parent. The controller sets them again.
		isChild := labels[crds.LabelPipelineRun] != ""
		maps.DeleteFunc(labels, func(key, value string) bool {
			isFromParent := key == crds.LabelPipeline && isChild
			isFromName := (key == crds.LabelPipeline || key == crds.LabelTask) && value == written.Name
			return isFromParent || isFromName
		})
		for _, key := range append(parentKeys(), crds.AnnotationRelease, "tekton.dev/taskrunSpanContext") {
			delete(labels, key)
			delete(annotations, key)
		}
	}
	delete(annotations, crds.AnnotationLiterals) // sealLiterals recomputes this annotation for the new spec
	meta := metav1.ObjectMeta{
		GenerateName: strings.TrimRight(name[:min(len(name), maxPrefix)], ".-") + "-",
		Namespace:    target.Namespace,
		Labels:       labels,
		Annotations:  annotations,
	}
	if definitions.IsExported(written) {
		origin.Of(target.Typed, target.StatusAnnotations).LimitCopy(&meta)
	}
	return meta
}

// parentKeys returns the labels and annotations that tie a child run to its PipelineRun.
func parentKeys() []string {
	return []string{
		crds.LabelPipelineRun, crds.LabelPipelineRunUID, crds.LabelPipelineTask, crds.LabelMemberOf,
		"pipeline.tekton.dev/pipeline-task-on-error", placement.AnnotationAssistant,
		crds.LabelCoschedule, crds.AnnotationPipelineClaims, crds.AnnotationLegacyParams, crds.AnnotationSeveralPVCs,
	}
}
