// Package runcopy selects the metadata that a copy of a run takes from its source.
package runcopy

import (
	"maps"
	"regexp"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/reconcile/concurrency"
)

// LabelDashboardRerunOf names the run that the Tekton Dashboard copied.
const LabelDashboardRerunOf = "dashboard.tekton.dev/rerunOf"

// perRun matches the labels and annotations in which tools keep state about one run.
var perRun = regexp.MustCompile(`^((chains|results|pipelinesascode)\.tekton\.dev/|kubectl\.kubernetes\.io/|pruner\.tekton\.dev/historyLimitCheckProcessed$|` +
	`tekton\.dev/pipelinerunSpanContext$|millrace\.dev/(status-message|rerun-of|reuse-request)$)`)

// Metadata returns the labels and annotations of source, without those that hold its state.
func Metadata(source metav1.Object) (labels, annotations map[string]string) {
	labels, annotations = maps.Clone(source.GetLabels()), maps.Clone(source.GetAnnotations())
	for _, metadata := range []map[string]string{labels, annotations} {
		maps.DeleteFunc(metadata, func(name, _ string) bool { return perRun.MatchString(name) })
	}
	delete(labels, LabelDashboardRerunOf)
	concurrency.Strip(labels, annotations)
	return labels, annotations
}
