package validation

import (
	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
)

// PipelineRunUpdate rejects changes to the spec, except to status before the run completes.
// Metadata may always be changed. The specs are compared as if both had their defaults;
// see TaskRunUpdate.
func PipelineRunUpdate(now, old *crds.PipelineRun, o Options) field.ErrorList {
	r := &report{Options: o}
	r.frozen(changed(now, old, func(run *crds.PipelineRun) crds.PipelineRunSpec { return run.Spec }, o.Defaults.PipelineRun), life{
		started: old.HasStarted() || old.Status.PipelineSpec != nil,
		ended:   old.IsDone(),
		free:    []string{"status"},
		waits:   now.IsPending() && !old.IsPending(),
		cancel:  string(crds.PipelineRunSpecStatusCancelled),
	})
	r.rerunUnchanged(now, old)
	return r.errs
}
