package webhook

import (
	"regexp"

	"millrace/crds"
	"millrace/crds/defaulting"
)

// controllerCancelMessage matches the statusMessage that a concurrency group or a parent
// PipelineRun gives a run that it cancels.
var controllerCancelMessage = regexp.MustCompile(`^(Superseded by "|(Task|Custom)Run cancelled as )`)

// dropCopiedState handles a new run that is a copy of another run: it removes what the controller wrote on the original. The
// Dashboard and tkn clear spec.status in a copy, but keep the message that explains that status.
func dropCopiedState(object any) {
	switch run := object.(type) {
	case *crds.TaskRun:
		if !run.IsCancelled() && controllerCancelMessage.MatchString(string(run.Spec.StatusMessage)) {
			run.Spec.StatusMessage = ""
		}
	case *crds.CustomRun:
		if run.Spec.Status == "" && controllerCancelMessage.MatchString(string(run.Spec.StatusMessage)) {
			run.Spec.StatusMessage = ""
		}
	case *crds.PipelineRun:
		if run.Spec.Status == "" || run.IsPending() {
			delete(run.Annotations, crds.AnnotationStatusMessage)
		}
		if len(run.OwnerReferences) == 0 { // its nested runs would inherit the annotation
			delete(run.Annotations, crds.AnnotationLegacyParams)
		}
	}
}

func defaultCustomRun(req admissionRequest, d defaulting.Defaults, run *crds.CustomRun) {
	d.CustomRun(run)
	if !req.isUpdate {
		dropCopiedState(run)
	}
}
