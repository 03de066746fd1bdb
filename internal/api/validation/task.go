package validation

import (
	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
	"millrace/internal/api/defaulting"
	"millrace/internal/api/fields/finding"
)

// Task validates a Task, which must declare every param that it uses.
func Task(task *crds.Task, o Options) (errs, warnings finding.List) {
	r := &validationReport{Options: o}
	fldPath := field.NewPath("spec")
	r.validateMetadata(&task.ObjectMeta)
	r.validateAnnotations(crds.KindTask, task.Annotations, nil)
	r.validateTaskSpec(&task.Spec, fldPath)
	r.requireObjectProperties(task.Spec.Params, fldPath.Child("params"))
	r.validateTaskVariables(&task.Spec, fldPath, taskScope(&task.Spec))
	return r.errorsAndWarnings()
}

// ResolvedTask validates a task after variable substitution, with Options.Strict set.
func ResolvedTask(spec *crds.TaskSpec, fldPath *field.Path, o Options) field.ErrorList {
	o.Strict = true
	r := &validationReport{Options: o, variablesSubstituted: true}
	r.validateTaskSpec(spec, fldPath)
	return r.errs.FieldErrors()
}

// TaskVariables returns an error for each variable in a task that is invalid for these param
// values.
func TaskVariables(spec *crds.TaskSpec, values map[string]crds.ParamValue, fldPath *field.Path) field.ErrorList {
	r := &validationReport{Strict: true, Artifacts: true} // enable-artifacts is enforced later, during substitution
	s := taskScope(spec)
	s.alwaysValidRefs = map[string]bool{}
	for name, value := range values {
		p := paramInfo{paramType: defaulting.ValueType(value), objectKeys: objectKeys(value)}
		s.params[name] = p
		// Accept $(params.a.b) for a string param named "a.b". Only admission requires the form
		// $(params["a.b"]).
		s.alwaysValidRefs["params."+name] = p.paramType == crds.ParamTypeString
	}
	r.validateTaskVariables(spec, fldPath, s)
	return r.errs.FieldErrors()
}

// TooMany returns an error if a task exceeds MaxContainers. Call it before any per-step work.
func TooMany(spec *crds.TaskSpec, fldPath *field.Path) field.ErrorList {
	r := &validationReport{Strict: true}
	r.validateContainerCount(spec, fldPath.Child("steps"))
	return r.errs.FieldErrors()
}

// ReferringStep validates a step that refers to a StepAction.
func ReferringStep(step *crds.Step, fldPath *field.Path, o Options) field.ErrorList {
	r := &validationReport{Options: o}
	r.validateStepWithRef(step, fldPath)
	return r.errs.FieldErrors()
}

func (r *validationReport) validateTaskSpec(spec *crds.TaskSpec, fldPath *field.Path) {
	r.validateSteps(spec, fldPath.Child("steps"))
	if spec.StepTemplate != nil {
		r.validateMounts(spec.StepTemplate.VolumeMounts, fldPath.Child("stepTemplate", "volumeMounts"))
	}
	r.validateSidecars(spec, fldPath.Child("sidecars"))
	r.validateVolumes(spec.Volumes, fldPath.Child("volumes"))
	r.validateBetaWorkspaces(spec, fldPath)
	r.validateWorkspaceDeclarations(spec, fldPath.Child("workspaces"))
	r.validateParamSpecs(spec.Params, fldPath.Child("params"))
	r.validateTaskResults(spec, fldPath.Child("results"))
	r.validateTaskArtifacts(spec, fldPath.Child("artifacts"))
}

func (r *validationReport) validateTaskVariables(spec *crds.TaskSpec, fldPath *field.Path, s *variableScope) {
	for i := range spec.Steps {
		r.validateStepVariables(&spec.Steps[i], i, fldPath.Child("steps").Index(i), s)
	}
	r.validateTemplateVariables(spec, fldPath.Child("stepTemplate"), s)
	for i := range spec.Sidecars {
		r.validateSidecarVariables(&spec.Sidecars[i], fldPath.Child("sidecars").Index(i), s)
	}
	r.validateNestedVariables(fldPath.Child("volumes"), spec.Volumes, s, fieldRules{stepIndex: -1})
	for i, w := range spec.Workspaces {
		r.validateStringVariables(fldPath.Child("workspaces").Index(i).Child("mountPath"), w.MountPath, s, fieldRules{stepIndex: -1})
	}
}

// validateTemplateVariables checks the variables in stepTemplate. As in Tekton, the only errors are
// step results or artifacts in fields that do not support them.
func (r *validationReport) validateTemplateVariables(spec *crds.TaskSpec, fldPath *field.Path, s *variableScope) {
	if spec.StepTemplate == nil {
		return
	}
	withStepResults := *spec.StepTemplate
	withoutStepResults := crds.StepTemplate{
		Image: withStepResults.Image, WorkingDir: withStepResults.WorkingDir, ImagePullPolicy: withStepResults.ImagePullPolicy,
		EnvFrom: withStepResults.EnvFrom, VolumeMounts: withStepResults.VolumeMounts, VolumeDevices: withStepResults.VolumeDevices,
	}
	withStepResults.Image, withStepResults.WorkingDir, withStepResults.ImagePullPolicy = "", "", ""
	withStepResults.EnvFrom, withStepResults.VolumeMounts, withStepResults.VolumeDevices = nil, nil, nil
	rules := fieldRules{stepIndex: len(spec.Steps), allowsArrayElement: true, rejectsMisplacedStepRefs: true}
	r.validateNestedVariables(fldPath, withoutStepResults, s, rules)
	rules.allowsStepResults = true
	r.validateNestedVariables(fldPath, withStepResults, s, rules)
}

func (r *validationReport) validateSidecarVariables(sidecar *crds.Sidecar, fldPath *field.Path, s *variableScope) {
	r.validateNestedVariables(fldPath, sidecar, s, fieldRules{stepIndex: -1, allowsArrayElement: true})
	r.warnScriptInjection(fldPath.Child("script"), sidecar.Script)
}
