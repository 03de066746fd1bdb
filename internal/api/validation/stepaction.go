package validation

import (
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
	"millrace/internal/api/fields/finding"
	"millrace/internal/api/reference"
)

// StepAction validates a StepAction, which cannot use its task's params or volumes.
func StepAction(action *crds.StepAction, o Options) (errs, warnings finding.List) {
	r := &validationReport{Options: o}
	fldPath := field.NewPath("spec")
	spec := &action.Spec
	r.validateMetadata(&action.ObjectMeta)
	r.validateAnnotations(crds.KindStepAction, action.Annotations, nil)
	if spec.Image == "" {
		r.addRequiredf(fldPath.Child("image"), "specify the image to run")
	}
	if spec.Script != "" && len(spec.Command) > 0 {
		r.addForbiddenf(fldPath.Child("script"), "script and command are mutually exclusive: remove one of them")
	}
	r.rejectWindowsScript(spec.Script, fldPath.Child("script"))
	params := slices.Clone(spec.Params)
	for i := range params {
		if len(params[i].Enum) > 0 {
			r.warnf(fldPath.Child("params").Index(i).Child("enum"), "enum is not enforced in a StepAction: declare it on the Task's param")
			params[i].Enum = nil
		}
	}
	r.validateParamSpecs(params, fldPath.Child("params"))
	r.requireObjectProperties(spec.Params, fldPath.Child("params"))
	r.validateStepResults(spec.Results, fldPath.Child("results"))
	r.validateStepArtifacts(spec.Artifacts, fldPath.Child("artifacts"))
	r.validateActionMounts(spec, fldPath.Child("volumeMounts"))
	r.validateActionVariables(spec, fldPath)
	return r.errorsAndWarnings()
}

// validateActionMounts requires a StepAction to take its volume names from params, because the task
// declares the volumes.
func (r *validationReport) validateActionMounts(spec *crds.StepActionSpec, fldPath *field.Path) {
	for i, mount := range spec.VolumeMounts {
		name, whole := reference.Whole(mount.Name)
		if _, isParam := reference.Of("params", name); (!whole || !isParam) && !r.Remote {
			r.addInvalidf(fldPath.Index(i).Child("name"), mount.Name, "a StepAction must take its volume names from params: use $(params.<name>)")
		}
	}
	r.validateActionMountPaths(spec.VolumeMounts, fldPath)
}

func (r *validationReport) validateActionVariables(spec *crds.StepActionSpec, fldPath *field.Path) {
	s := &variableScope{params: indexParams(spec.Params), isStepAction: true}
	text := fieldRules{rejectsInvalidRefs: true, stepIndex: -1}
	inScript := false
	reference.Each(spec.Script, func(name string) {
		_, isParam := reference.Of("params", name)
		if isParam && !inScript {
			detail := fmt.Sprintf("$(%s) in a script allows command injection: pass it in env, {name: X, value: $(%s)}, and use \"$X\"", name, name)
			r.reject(finding.Facts{Reason: finding.ScriptInjection}, field.Forbidden(fldPath.Child("script"), detail))
		}
		inScript = inScript || isParam
	})
	if !inScript {
		r.validateStringVariables(fldPath.Child("script"), spec.Script, s,
			fieldRules{rejectsInvalidRefs: true, stepIndex: -1, declaredStepResults: stepResultNames(spec.Results)})
	}
	r.validateStringVariables(fldPath.Child("image"), spec.Image, s, text)
	r.validateStringVariables(fldPath.Child("workingDir"), spec.WorkingDir, s, fieldRules{stepIndex: -1})
	element := fieldRules{rejectsInvalidRefs: true, stepIndex: -1, allowsArrayElement: true, allowsStepResults: true}
	r.validateListVariables(fldPath.Child("command"), spec.Command, s, element)
	r.validateListVariables(fldPath.Child("args"), spec.Args, s, element)
	r.validateEnvVariables(fldPath.Child("env"), spec.Env, s, fieldRules{rejectsInvalidRefs: true, stepIndex: -1, allowsStepResults: true})
	for i, mount := range spec.VolumeMounts {
		r.validateStringVariables(fldPath.Child("volumeMounts").Index(i).Child("name"), mount.Name, s, text)
	}
}
