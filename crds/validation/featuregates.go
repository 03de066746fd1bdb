package validation

import (
	"slices"

	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
	"millrace/crds/reference"
)

const artifactsDisabledMessage = `artifacts are not enabled: set enable-artifacts to "true" in the feature-flags ConfigMap`

// validateInlineSpec rejects an embedded spec if disable-inline-spec lists the enclosing kind.
func (r *report) validateInlineSpec(used bool, kind string, fldPath *field.Path, name string) {
	if used && slices.Contains(r.DisableInlineSpec, kind) {
		r.forbidden(fldPath.Child(name+"Spec"), "disable-inline-spec in the feature-flags ConfigMap lists %q: use %sRef instead", kind, name)
	}
}

// validateBetaField rejects a beta field under enable-api-fields: stable.
func (r *report) validateBetaField(used bool, fldPath *field.Path, name string) {
	if used && r.Stable {
		r.forbidden(fldPath.Child(name), `this is a beta field: set enable-api-fields to "beta" in the feature-flags ConfigMap, or remove it`)
	}
}

func (r *report) validateBetaOverrides(steps, sidecars int, computeResources bool, fldPath *field.Path) {
	r.validateBetaField(steps > 0, fldPath, "stepSpecs")
	r.validateBetaField(sidecars > 0, fldPath, "sidecarSpecs")
	r.validateBetaField(computeResources, fldPath, "computeResources")
}

func (r *report) validateBetaWorkspaces(spec *crds.TaskSpec, fldPath *field.Path) {
	if !r.Stable {
		return
	}
	for i := range spec.Steps {
		r.validateBetaField(len(spec.Steps[i].Workspaces) > 0, fldPath.Child("steps").Index(i), "workspaces")
	}
	for i := range spec.Sidecars {
		r.validateBetaField(len(spec.Sidecars[i].Workspaces) > 0, fldPath.Child("sidecars").Index(i), "workspaces")
	}
}

func (r *report) validateDebug(debug *crds.TaskRunDebug, fldPath *field.Path) {
	if !r.Alpha {
		r.forbidden(fldPath, `breakpoints are not enabled: set enable-api-fields to "alpha" in the feature-flags ConfigMap, or remove debug`)
	}
	if debug.Breakpoints == nil {
		return
	}
	fldPath = fldPath.Child("breakpoints")
	if value := debug.Breakpoints.OnFailure; value != "enabled" {
		r.invalid(fldPath.Child("onFailure"), value, `must be "enabled", even if only beforeSteps is needed`)
	}
	forEachDuplicate(debug.Breakpoints.BeforeSteps, func(name string) string { return name }, func(i int, name string) {
		r.invalid(fldPath.Child("beforeSteps").Index(i), name, "duplicate step: remove one of them")
	})
}

func checkArtifactPlacement(name string, rules fieldRules) *refProblem {
	if rules.allowsStepResults || rules.isScript || !reference.IsStepArtifact(name) {
		return nil
	}
	return &refProblem{rejected: rules.stepIndex >= 0, misplacedStepRef: true, failsRun: rules.stepIndex >= 0, message: "step artifacts are available only in script, env, command and args of later steps: move the reference there"}
}
