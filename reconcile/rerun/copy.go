package rerun

import (
	"maps"
	"regexp"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
)

// LabelDashboardRerunOf names the run that the Tekton Dashboard copied.
const LabelDashboardRerunOf = "dashboard.tekton.dev/rerunOf"

// perRunState matches the labels and annotations in which tools keep state about one run.
var perRunState = regexp.MustCompile(`^((chains|results|pipelinesascode)\.tekton\.dev/|kubectl\.kubernetes\.io/|pruner\.tekton\.dev/historyLimitCheckProcessed$|` +
	`tekton\.dev/pipelinerunSpanContext$|millrace\.dev/(status-message|rerun-of|reuse-request)$)`)

// CopyMetadata returns the labels and annotations that a copy of source inherits.
// leaveGroup removes the membership of a concurrency group; pass concurrency.Strip.
func CopyMetadata(source metav1.Object, leaveGroup func(labels, annotations map[string]string)) (labels, annotations map[string]string) {
	labels, annotations = maps.Clone(source.GetLabels()), maps.Clone(source.GetAnnotations())
	for _, metadata := range []map[string]string{labels, annotations} {
		maps.DeleteFunc(metadata, func(name, _ string) bool { return perRunState.MatchString(name) })
	}
	delete(labels, LabelDashboardRerunOf)
	leaveGroup(labels, annotations)
	return labels, annotations
}

func requester(run *crds.PipelineRun) string {
	if name, source, _ := strings.Cut(run.Annotations[crds.AnnotationReuseRequest], "/"); source == run.Annotations[crds.AnnotationRerunOf] {
		return name
	}
	return ""
}

// NeedsRequester reports whether a run has a rerun-of annotation but no recorded requester. Tools
// that copy a run copy that annotation, but their users expect every task to run. So the controller
// records the requesting run's name, which a copy inherits but does not match.
func NeedsRequester(run *crds.PipelineRun) bool {
	return run.Annotations[crds.AnnotationRerunOf] != "" && requester(run) == ""
}

// Requested reports whether a run is a rerun, or requests reuse and is not a copy.
func Requested(run *crds.PipelineRun) bool {
	return IsRerun(run) || NeedsRequester(run) || requester(run) == run.Name
}
