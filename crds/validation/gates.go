package validation

import (
	"slices"

	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
	"millrace/crds/reference"
)

const artifactsDisabled = `artifacts are not enabled: set enable-artifacts to "true" in the feature-flags ConfigMap`

// inlineSpec rejects an embedded spec if disable-inline-spec lists the kind that holds it.
func (r *report) inlineSpec(used bool, kind string, at *field.Path, name string) {
	if used && slices.Contains(r.DisableInlineSpec, kind) {
		r.forbidden(at.Child(name+"Spec"), "disable-inline-spec in the feature-flags ConfigMap lists %q: use %sRef instead", kind, name)
	}
}

// betaField rejects a beta field under enable-api-fields: stable.
func (r *report) betaField(used bool, at *field.Path, name string) {
	if used && r.Stable {
		r.forbidden(at.Child(name), `this is a beta field: set enable-api-fields to "beta" in the feature-flags ConfigMap, or remove it`)
	}
}

// betaOverrides applies betaField to the resource overrides of a TaskRun or of a taskRunSpecs entry.
func (r *report) betaOverrides(steps, sidecars int, computeResources bool, at *field.Path) {
	r.betaField(steps > 0, at, "stepSpecs")
	r.betaField(sidecars > 0, at, "sidecarSpecs")
	r.betaField(computeResources, at, "computeResources")
}

// betaWorkspaces applies betaField to the isolated workspaces of a task.
func (r *report) betaWorkspaces(spec *crds.TaskSpec, at *field.Path) {
	if !r.Stable {
		return
	}
	for i := range spec.Steps {
		r.betaField(len(spec.Steps[i].Workspaces) > 0, at.Child("steps").Index(i), "workspaces")
	}
	for i := range spec.Sidecars {
		r.betaField(len(spec.Sidecars[i].Workspaces) > 0, at.Child("sidecars").Index(i), "workspaces")
	}
}

func (r *report) debug(debug *crds.TaskRunDebug, at *field.Path) {
	if !r.Alpha {
		r.forbidden(at, `breakpoints are not enabled: set enable-api-fields to "alpha" in the feature-flags ConfigMap, or remove debug`)
	}
	if debug.Breakpoints == nil {
		return
	}
	at = at.Child("breakpoints")
	if value := debug.Breakpoints.OnFailure; value != "enabled" {
		r.invalid(at.Child("onFailure"), value, `must be "enabled", even if only beforeSteps is needed`)
	}
	twice(debug.Breakpoints.BeforeSteps, func(name string) string { return name }, func(i int, name string) {
		r.invalid(at.Child("beforeSteps").Index(i), name, "duplicate step: remove one of them")
	})
}

func artifactPlacement(name string, in place) *fault {
	if in.later || in.script || !reference.IsStepArtifact(name) {
		return nil
	}
	return &fault{refused: in.step >= 0, early: true, fails: in.step >= 0, why: "step artifacts are available only in script, env, command and args of later steps: move the reference there"}
}
