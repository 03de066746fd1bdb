package validation

import (
	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
	"millrace/internal/api/fields/finding"
)

// CustomRun validates a CustomRun, except for the custom task's own spec.
func CustomRun(run *crds.CustomRun, o Options) (errs, warnings finding.List) {
	r := &validationReport{Options: o}
	spec, fldPath := &run.Spec, field.NewPath("spec")
	r.validateMetadata(&run.ObjectMeta)
	r.validateAnnotations(crds.KindCustomRun, run.Annotations, nil)
	switch {
	case spec.CustomRef == nil && spec.CustomSpec == nil:
		r.addRequiredf(fldPath.Child("customRef"), "specify customRef or customSpec")
	case spec.CustomRef != nil && spec.CustomSpec != nil:
		r.addForbiddenf(fldPath.Child("customSpec"), "customRef and customSpec are mutually exclusive: remove one of them")
	case spec.CustomRef != nil:
		r.validateCustomRunKind(spec.CustomRef.APIVersion, spec.CustomRef.Kind, fldPath.Child("customRef"))
	default:
		r.validateCustomRunKind(spec.CustomSpec.APIVersion, spec.CustomSpec.Kind, fldPath.Child("customSpec"))
		r.validateEmbeddedMetadata(crds.KindCustomRun, &spec.CustomSpec.Metadata, fldPath.Child("customSpec"))
	}
	r.validateCustomRunStatus(spec, fldPath)
	r.validateParams(spec.Params, fldPath.Child("params"))
	r.validateWorkspaceBindings(spec.Workspaces, fldPath.Child("workspaces"))
	if spec.Retries < 0 {
		r.warnf(fldPath.Child("retries"), "a negative value is treated as 0: remove it")
	}
	if spec.Timeout != nil && spec.Timeout.Duration < 0 {
		r.warnf(fldPath.Child("timeout"), "a negative timeout is interpreted by the custom task's controller: use a positive duration, or 0 for no timeout")
	}
	return r.errorsAndWarnings()
}

func (r *validationReport) validateCustomRunKind(apiVersion, kind string, fldPath *field.Path) {
	if apiVersion == "" {
		r.addRequiredf(fldPath.Child("apiVersion"), "specify the custom task's group/version, such as example.dev/v1")
	}
	if kind == "" {
		r.addRequiredf(fldPath.Child("kind"), "specify the kind of the custom task")
	}
}

func (r *validationReport) validateCustomRunStatus(spec *crds.CustomRunSpec, fldPath *field.Path) {
	switch {
	case spec.Status == "" && spec.StatusMessage != "":
		r.addForbiddenf(fldPath.Child("statusMessage"), "statusMessage requires status: set status, or remove statusMessage")
	case spec.Status != "" && spec.Status != crds.CustomRunSpecStatusCancelled:
		r.warnf(fldPath.Child("status"), "%q has no effect: use %s to cancel the run, or remove it", spec.Status, crds.CustomRunSpecStatusCancelled)
	}
}
