package validation

import (
	"cmp"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
	"millrace/internal/api/reference"
)

const artifactsDisabledMessage = `artifacts are not enabled: set enable-artifacts to "true" in the feature-flags ConfigMap`

// rejectDisabledInlineSpec rejects an embedded spec if the flag disable-inline-spec lists kind.
func (r *validationReport) rejectDisabledInlineSpec(isSet bool, kind string, fldPath *field.Path, fieldPrefix string) {
	if isSet && slices.Contains(r.DisableInlineSpec, kind) {
		r.addForbiddenf(fldPath.Child(fieldPrefix+"Spec"), "disable-inline-spec in the feature-flags ConfigMap lists %q: use %sRef instead", kind, fieldPrefix)
	}
}

// rejectBetaFieldIfStable rejects a beta field if the flag enable-api-fields is "stable".
func (r *validationReport) rejectBetaFieldIfStable(isSet bool, fldPath *field.Path, name string) {
	if isSet && r.Stable {
		r.addForbiddenf(fldPath.Child(name), `this is a beta field: set enable-api-fields to "beta" in the feature-flags ConfigMap, or remove it`)
	}
}

func (r *validationReport) validateBetaOverrides(numStepSpecs, numSidecarSpecs int, hasComputeResources bool, fldPath *field.Path) {
	r.rejectBetaFieldIfStable(numStepSpecs > 0, fldPath, "stepSpecs")
	r.rejectBetaFieldIfStable(numSidecarSpecs > 0, fldPath, "sidecarSpecs")
	r.rejectBetaFieldIfStable(hasComputeResources, fldPath, "computeResources")
}

func (r *validationReport) validateBetaWorkspaces(spec *crds.TaskSpec, fldPath *field.Path) {
	if !r.Stable {
		return
	}
	for i := range spec.Steps {
		r.rejectBetaFieldIfStable(len(spec.Steps[i].Workspaces) > 0, fldPath.Child("steps").Index(i), "workspaces")
	}
	for i := range spec.Sidecars {
		r.rejectBetaFieldIfStable(len(spec.Sidecars[i].Workspaces) > 0, fldPath.Child("sidecars").Index(i), "workspaces")
	}
}

func (r *validationReport) validateDebug(debug *crds.TaskRunDebug, embedded *crds.TaskSpec, fldPath *field.Path) {
	if !r.Alpha {
		r.addForbiddenf(fldPath, `breakpoints are not enabled: set enable-api-fields to "alpha" in the feature-flags ConfigMap, or remove debug`)
	}
	if debug.Breakpoints == nil {
		return
	}
	fldPath = fldPath.Child("breakpoints")
	if value := debug.Breakpoints.OnFailure; value != "enabled" {
		r.addInvalidf(fldPath.Child("onFailure"), value, `must be "enabled", even if only beforeSteps is needed`)
	}
	forEachDuplicate(debug.Breakpoints.BeforeSteps, func(name string) string { return name }, func(i int, name string) {
		r.addInvalidf(fldPath.Child("beforeSteps").Index(i), name, "duplicate step: remove one of them")
	})
	if embedded == nil {
		return
	}
	steps := map[string]bool{}
	for i, step := range embedded.Steps {
		steps[cmp.Or(step.Name, fmt.Sprintf("unnamed-%d", i))] = true
	}
	for i, name := range debug.Breakpoints.BeforeSteps {
		if !steps[name] {
			r.warnf(fldPath.Child("beforeSteps").Index(i), "the task has no step %q: use the name of one of its steps", name)
		}
	}
}

func checkArtifactPlacement(name string, rules fieldRules) *refProblem {
	if rules.allowsStepResults || rules.isScript || !reference.IsStepArtifact(name) {
		return nil
	}
	return &refProblem{
		isError: rules.stepIndex >= 0, misplacedStepRef: true, failsRun: rules.stepIndex >= 0,
		message: "step artifacts are available only in script, env, command and args of later steps: move the reference there",
	}
}
