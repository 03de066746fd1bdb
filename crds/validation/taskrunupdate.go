package validation

import (
	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
)

// TaskRunUpdate rejects spec changes once the run has started, except to status and statusMessage
// before it completes. It compares the specs after defaulting, so omitting a default is not a change.
func TaskRunUpdate(updated, old *crds.TaskRun, o Options) field.ErrorList {
	r := &validationReport{Options: o}
	r.validateImmutable(changedFields(updated, old, func(run *crds.TaskRun) crds.TaskRunSpec { return run.Spec }, o.Defaults.TaskRun), updatePolicy{
		started:        old.HasStarted() || old.Status.TaskSpec != nil || len(old.Status.RetriesStatus) > 0,
		completed:      old.IsDone(),
		mutableFields:  []string{"status", "statusMessage"},
		becomesPending: updated.IsPending() && !old.IsPending(),
		cancelStatus:   string(crds.TaskRunSpecStatusCancelled),
	})
	r.validateLabelsUnchanged(updated.Labels, old.Labels)
	r.validateGroupParamsUnchanged(old, updated.Spec.Params, old.Spec.Params)
	return r.errs
}
