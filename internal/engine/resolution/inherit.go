package resolution

import (
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/api/conversion"
	"millrace/internal/api/validation"
	"millrace/internal/engine/variables"
	"millrace/internal/formats/origin"
	"millrace/internal/formats/velero"
)

// Inherited returns the labels and annotations that a run takes from its definition and
// does not have yet. The run's own values take precedence. It leaves out invalid annotations, which
// a release that did not know them may have stored. An invalid value of crds.AnnotationMaskSecrets turns masking on instead.
// It also leaves out the keys that would give the run trust: those of its origin, and the list of its own PVCs.
// The labels of a restored definition would make the run look restored, so they are left out too.
func Inherited(definition, run metav1.Object) (labels, annotations map[string]string) {
	labels, annotations = map[string]string{}, map[string]string{}
	for name, value := range definition.GetLabels() {
		if _, exists := run.GetLabels()[name]; !exists && !origin.Reads(name) && !velero.IsRestoreLabel(name) {
			labels[name] = value
		}
	}
	kind := crds.KindTask
	if _, ok := definition.(*crds.Pipeline); ok {
		kind = crds.KindPipeline
	}
	for name, value := range validation.ValidAnnotations(kind, definition.GetAnnotations()) {
		isSetOnlyOnRuns := origin.Reads(name) || name == crds.AnnotationPipelineClaims
		if _, exists := run.GetAnnotations()[name]; !exists && IsInheritable(name) && !isSetOnlyOnRuns {
			annotations[name] = value
		}
	}
	if value, ok := definition.GetAnnotations()[crds.AnnotationMaskSecrets]; ok && value != "false" {
		if _, exists := run.GetAnnotations()[crds.AnnotationMaskSecrets]; !exists {
			annotations[crds.AnnotationMaskSecrets] = "true"
		}
	}
	return labels, annotations
}

// IsInheritable reports whether an annotation is copied from a definition to its run, and from a
// run to its children and pods. Annotations that describe a single object are not copied.
func IsInheritable(annotation string) bool {
	switch annotation {
	case corev1.LastAppliedConfigAnnotation, crds.AnnotationRerunOf, crds.AnnotationReuseRequest, variables.LiteralsAnnotation,
		crds.AnnotationWorkspaceInputs, crds.AnnotationSecretMarks, crds.AnnotationSecretFiles, crds.AnnotationReuseKey:
		return false
	default:
		return !conversion.Keeps(annotation)
	}
}
