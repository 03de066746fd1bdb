// Package externalqueue recognizes a PipelineRun that another controller queues. That controller makes the run pending when it is
// created, and admits it by clearing spec.status. Nothing else may clear that field.
package externalqueue

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

const (
	// LabelKueue names a LocalQueue. The webhook of tekton-kueue adds it to every PipelineRun.
	LabelKueue = "kueue.x-k8s.io/queue-name"
	// AnnotationPAC is added by Pipelines-as-Code, after it has created a run for a Repository with a concurrency_limit.
	AnnotationPAC = "pipelinesascode.tekton.dev/execution-order"
)

// Controller returns the name of the program that admits a PipelineRun, or "". The result does not change on admission.
func Controller(run metav1.Object) string {
	switch {
	case run.GetLabels()[LabelKueue] != "":
		return "Kueue"
	case run.GetAnnotations()[AnnotationPAC] != "":
		return "Pipelines-as-Code"
	default:
		return ""
	}
}
