package validation

import (
	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
)

// CustomRun tells what is wrong with a CustomRun. What its spec means, the controller
// knows that it is for.
func CustomRun(run *crds.CustomRun, o Options) (errs field.ErrorList, warnings []string) {
	r := &report{Options: o}
	spec, at := &run.Spec, field.NewPath("spec")
	r.metadata(&run.ObjectMeta)
	switch {
	case spec.CustomRef == nil && spec.CustomSpec == nil:
		r.required(at.Child("customRef"), "specify customRef or customSpec")
	case spec.CustomRef != nil && spec.CustomSpec != nil:
		r.forbidden(at.Child("customSpec"), "customRef and customSpec are mutually exclusive: remove one of them")
	case spec.CustomRef != nil:
		r.customRunKind(spec.CustomRef.APIVersion, spec.CustomRef.Kind, at.Child("customRef"))
	default:
		r.customRunKind(spec.CustomSpec.APIVersion, spec.CustomSpec.Kind, at.Child("customSpec"))
	}
	r.customRunStatus(spec, at)
	r.params(spec.Params, at.Child("params"))
	r.workspaceBindings(spec.Workspaces, at.Child("workspaces"))
	if spec.Retries < 0 {
		r.warn(at.Child("retries"), "a negative value is treated as 0: remove it")
	}
	if spec.Timeout != nil && spec.Timeout.Duration < 0 {
		r.warn(at.Child("timeout"), "a negative timeout is interpreted by the custom task's controller: use a positive duration, or 0 for no timeout")
	}
	return r.result()
}

// customRunKind: a controller finds its runs by both.
func (r *report) customRunKind(apiVersion, kind string, at *field.Path) {
	if apiVersion == "" {
		r.required(at.Child("apiVersion"), "specify the custom task's group/version, such as example.dev/v1")
	}
	if kind == "" {
		r.required(at.Child("kind"), "specify the kind of the custom task")
	}
}

func (r *report) customRunStatus(spec *crds.CustomRunSpec, at *field.Path) {
	switch {
	case spec.Status == "" && spec.StatusMessage != "":
		r.forbidden(at.Child("statusMessage"), "statusMessage requires status: set status, or remove statusMessage")
	case spec.Status != "" && spec.Status != crds.CustomRunSpecStatusCancelled:
		r.warn(at.Child("status"), "%q has no effect: use %s to cancel the run, or remove it", spec.Status, crds.CustomRunSpecStatusCancelled)
	}
}
