package rerunplan

import (
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
)

// CopyMetadata returns the labels and annotations that a copy of source inherits. The copy is in no concurrency group yet.
func CopyMetadata(source metav1.Object) (labels, annotations map[string]string) {
	labels, annotations = crds.CopyRunMetadata(source)
	crds.StripGroupMembership(labels, annotations)
	return labels, annotations
}

func reuseRequesterName(run *crds.PipelineRun) string {
	if name, source, _ := strings.Cut(run.Annotations[crds.AnnotationReuseRequest], "/"); source == run.Annotations[crds.AnnotationRerunOf] {
		return name
	}
	return ""
}

// NeedsRequester reports whether a run has a rerun-of annotation but no matching reuse-request
// annotation, in which the controller then writes the run's name. A copy of the run inherits both
// annotations. Its name does not match, so it runs every task instead of reusing any.
func NeedsRequester(run *crds.PipelineRun) bool {
	return run.Annotations[crds.AnnotationRerunOf] != "" && reuseRequesterName(run) == ""
}

// Requested reports whether a run should reuse tasks. It is false for a copy of a rerun, and once [Verify] has found an obstacle.
func Requested(run *crds.PipelineRun) bool {
	awaitsVerification := reuseRequesterName(run) == run.Name && run.Status.Annotations[crds.StatusNotReused] == ""
	return IsRerun(run) || NeedsRequester(run) || awaitsVerification
}
