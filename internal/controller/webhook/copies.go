package webhook

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/api/defaulting"
	"millrace/internal/formats/runmessage"
	"millrace/internal/formats/velero"
)

// dropCopiedState removes controller-written messages and annotations from a new run that was copied from an older run.
// For example, the Dashboard and tkn clear spec.status when they copy a cancelled run, but leave the cancellation message.
func dropCopiedState(object metav1.Object) {
	for _, key := range copiedResultsAnnotations(object) {
		delete(object.GetAnnotations(), key)
	}
	switch run := object.(type) {
	case *crds.TaskRun:
		if !run.IsCancelled() && runmessage.IsFromController(string(run.Spec.StatusMessage)) {
			run.Spec.StatusMessage = ""
		}
	case *crds.CustomRun:
		if run.Spec.Status == "" && runmessage.IsFromController(string(run.Spec.StatusMessage)) {
			run.Spec.StatusMessage = ""
		}
	case *crds.PipelineRun:
		if run.Spec.Status == "" || run.IsPending() {
			delete(run.Annotations, crds.AnnotationStatusMessage)
		}
		if len(run.OwnerReferences) == 0 { // AnnotationLegacyParams is only for nested PipelineRuns; a top-level run would pass it to its children
			delete(run.Annotations, crds.AnnotationLegacyParams)
		}
	}
}

func defaultCustomRun(req admissionRequest, d defaulting.Defaults, run *crds.CustomRun) {
	d.CustomRun(run)
	if !req.isUpdate {
		dropCopiedState(run)
		cancelIfRestored(run)
	}
}

// cancelIfRestored cancels a CustomRun that comes from a backup. Its own controller would otherwise execute it again.
func cancelIfRestored(run *crds.CustomRun) {
	if velero.Restored(run) && !run.IsCancelled() {
		run.Spec.Status, run.Spec.StatusMessage = crds.CustomRunSpecStatusCancelled, crds.CustomRunSpecStatusMessage(velero.Message(run))
	}
}
