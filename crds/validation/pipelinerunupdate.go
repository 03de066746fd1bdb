package validation

import (
	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
)

// PipelineRunUpdate is like [TaskRunUpdate], but only spec.status of a started run may change.
func PipelineRunUpdate(updated, old *crds.PipelineRun, o Options) field.ErrorList {
	r := &validationReport{Options: o}
	r.validateImmutable(changedFields(updated, old, func(run *crds.PipelineRun) crds.PipelineRunSpec { return run.Spec }, o.Defaults.PipelineRun), updatePolicy{
		started:        old.HasStarted() || old.Status.PipelineSpec != nil,
		completed:      old.IsDone(),
		mutableFields:  []string{"status"},
		becomesPending: updated.IsPending() && !old.IsPending(),
		cancelStatus:   string(crds.PipelineRunSpecStatusCancelled),
	})
	r.validateLabelsUnchanged(updated.Labels, old.Labels)
	r.validateGroupParamsUnchanged(old, updated.Spec.Params, old.Spec.Params)
	r.validateRerunUnchanged(updated, old)
	return r.errs
}
