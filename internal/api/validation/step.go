package validation

import (
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
	"millrace/internal/api/fields/finding"
)

// MaxContainers limits a task's steps and sidecars, which share 12 KiB of termination messages.
const MaxContainers = 100

func (r *validationReport) validateSteps(spec *crds.TaskSpec, fldPath *field.Path) {
	workspaces := declaredWorkspaces(spec)
	if len(spec.Steps) == 0 {
		r.addRequiredf(fldPath, "a task needs at least one step")
	}
	r.validateContainerCount(spec, fldPath)
	names := make(map[string]bool, len(spec.Steps))
	for i := range spec.Steps {
		step := &spec.Steps[i]
		r.validateStepName(step.Name, effectiveStepName(*step, i), fldPath.Index(i).Child("name"), names)
		if step.Ref != nil {
			r.validateStepWithRef(step, fldPath.Index(i))
		} else {
			r.validateInlineStep(spec, step, fldPath.Index(i))
		}
		r.validateCommonStepFields(spec, step, workspaces, fldPath.Index(i))
	}
}

func (r *validationReport) validateContainerCount(spec *crds.TaskSpec, fldPath *field.Path) {
	if n := len(spec.Steps) + len(spec.Sidecars); n > MaxContainers {
		r.warnRunWillFailf(fldPath, field.OmitValueType{}, "the task has %d steps and sidecars and the limit is %d, "+
			"because they share the pod's termination message space: merge some steps", n, MaxContainers)
	}
}

// validateStepName checks that a step's name is valid and unique. For an unnamed step, declaredName
// is empty and name is the generated name.
func (r *validationReport) validateStepName(declaredName, name string, fldPath *field.Path, taken map[string]bool) {
	if declaredName != "" && len(validation.IsDNS1123Label(declaredName)) > 0 {
		r.addInvalidf(fldPath, declaredName, "invalid container name: use at most %d lowercase letters, "+
			"digits and -, starting and ending with a letter or digit", validation.DNS1123LabelMaxLength)
	}
	container := containerName("step-", name)
	switch {
	case declaredName != "" && taken["step "+declaredName]:
		r.addInvalidf(fldPath, declaredName, "duplicate step name: rename one of the steps")
	case taken[container]:
		r.warnInvalidPodf(fldPath, name, "duplicate container name, only the first %d characters of a step name count: rename one of the steps",
			validation.DNS1123LabelMaxLength-len("step-"))
	}
	taken["step "+declaredName], taken[container] = true, true
}

// containerName returns the name that the controller gives to the container of a step or sidecar.
func containerName(prefix, name string) string {
	return prefix + strings.TrimRight(name[:min(len(name), validation.DNS1123LabelMaxLength-len(prefix))], "-")
}

func (r *validationReport) validateInlineStep(spec *crds.TaskSpec, step *crds.Step, fldPath *field.Path) {
	if step.Image == "" && (spec.StepTemplate == nil || spec.StepTemplate.Image == "") {
		r.addRequiredf(fldPath.Child("image"), "specify the image, here or in stepTemplate")
	}
	if step.Script != "" && len(step.Command) > 0 {
		r.addForbiddenf(fldPath.Child("script"), "script and command are mutually exclusive: remove one of them")
	}
	if len(step.Params) > 0 {
		r.addForbiddenf(fldPath.Child("params"), "step params require a StepAction: set ref, or use the task's params")
	}
	r.rejectWindowsScript(step.Script, fldPath.Child("script"))
}

func (r *validationReport) rejectWindowsScript(script string, fldPath *field.Path) {
	if strings.HasPrefix(strings.TrimSpace(script), "#!win") {
		r.addForbiddenf(fldPath, "Windows scripts are not supported: use a Linux script")
	}
}

func (r *validationReport) validateStepWithRef(step *crds.Step, fldPath *field.Path) {
	r.validateRef(step.Ref.Name, step.Ref.ResolverRef, fldPath.Child("ref"))
	for _, candidate := range []struct {
		field string
		isSet bool
	}{
		{"image", step.Image != ""}, {"command", len(step.Command) > 0}, {"args", len(step.Args) > 0},
		{"script", step.Script != ""}, {"workingDir", step.WorkingDir != ""}, {"env", step.Env != nil},
		{"volumeMounts", len(step.VolumeMounts) > 0}, {"results", len(step.Results) > 0}, {"artifacts", step.Artifacts != nil},
	} {
		if candidate.isSet {
			r.addForbiddenf(fldPath.Child(candidate.field), "this field cannot be combined with ref: set it in the StepAction, or remove ref")
		}
	}
}

func (r *validationReport) validateCommonStepFields(spec *crds.TaskSpec, step *crds.Step, workspaces map[string]bool, fldPath *field.Path) {
	r.validateTimeout(step.Timeout, fldPath.Child("timeout"))
	r.validateStepOnError(step.OnError, fldPath.Child("onError"))
	r.validateMounts(step.VolumeMounts, fldPath.Child("volumeMounts"))
	r.validateWorkspaceUsages(step.Workspaces, workspaces, step.Script != "", fldPath.Child("workspaces"))
	r.validateStepResults(step.Results, fldPath.Child("results"))
	r.validateStepArtifacts(step.Artifacts, fldPath.Child("artifacts"))
	r.validateWhen(step.When, fldPath.Child("when"))
	r.validateResourceRequests(spec, step, fldPath.Child("computeResources", "requests"))
}

func (r *validationReport) validateStepOnError(onError crds.OnErrorType, fldPath *field.Path) {
	known := []crds.OnErrorType{crds.OnErrorContinue, crds.OnErrorContinueAndFail, crds.OnErrorStopAndFail}
	awaitsSubstitution := strings.HasPrefix(string(onError), "$(params") && !r.variablesSubstituted
	if onError == "" || slices.Contains(known, onError) || awaitsSubstitution {
		return
	}
	addUnsupportedValue(r, fldPath, onError, known)
}

// validateResourceRequests reports a request that exceeds its limit, which would fail pod creation.
func (r *validationReport) validateResourceRequests(spec *crds.TaskSpec, step *crds.Step, fldPath *field.Path) {
	for _, resource := range slices.Sorted(maps.Keys(step.ComputeResources.Requests)) {
		request := step.ComputeResources.Requests[resource]
		limit, ok := step.ComputeResources.Limits[resource]
		if !ok && spec.StepTemplate != nil {
			limit, ok = spec.StepTemplate.ComputeResources.Limits[resource]
		}
		if ok && limit.Cmp(request) < 0 {
			r.warnRunWillFailf(fldPath.Key(string(resource)), request.String(),
				"the request exceeds the limit of %s: lower the request, or raise the limit", limit.String())
		}
	}
}

func (r *validationReport) validateStepVariables(step *crds.Step, i int, fldPath *field.Path, s *variableScope) {
	for j, guard := range step.When {
		rules := fieldRules{stepIndex: i, allowsWholeValue: true, allowsStepResults: true, isInGuard: guard.Operator == crds.WhenIn}
		r.validateNestedVariables(fldPath.Child("when").Index(j), guard, s, rules)
	}
	defer r.failsOnlyIf(len(step.When) > 0, finding.StepFailsIfRun)()
	text := fieldRules{rejectsInvalidRefs: true, stepIndex: i}
	script := fieldRules{rejectsInvalidRefs: true, stepIndex: i, isScript: true, declaredStepResults: stepResultNames(step.Results)}
	for _, item := range []struct {
		field, text string
		rules       fieldRules
	}{
		{"name", step.Name, text}, {"image", step.Image, text}, {"workingDir", step.WorkingDir, text},
		{"onError", string(step.OnError), text}, {"script", step.Script, script},
	} {
		if mayHaveVariable(item.text) {
			r.validateStringVariables(fldPath.Child(item.field), item.text, s, item.rules)
		}
	}
	element := fieldRules{rejectsInvalidRefs: true, stepIndex: i, allowsArrayElement: true, allowsStepResults: true}
	r.validateListVariables(fldPath.Child("command"), step.Command, s, element)
	r.validateListVariables(fldPath.Child("args"), step.Args, s, element)
	r.validateEnvVariables(fldPath.Child("env"), step.Env, s, fieldRules{rejectsInvalidRefs: true, stepIndex: i, allowsStepResults: true})
	r.validateMountVariables(fldPath.Child("volumeMounts"), step.VolumeMounts, s, text)
	r.validateRemainingStepFieldVariables(step, i, fldPath, s)
}

func (r *validationReport) validateListVariables(fldPath *field.Path, list []string, s *variableScope, rules fieldRules) {
	for i, item := range list {
		if mayHaveVariable(item) {
			r.validateStringVariables(fldPath.Index(i), item, s, rules)
		}
	}
}

func (r *validationReport) validateEnvVariables(fldPath *field.Path, env []corev1.EnvVar, s *variableScope, rules fieldRules) {
	for i, item := range env {
		if mayHaveVariable(item.Value) {
			r.validateStringVariables(fldPath.Index(i).Child("value"), item.Value, s, rules)
		}
	}
}

func (r *validationReport) validateMountVariables(fldPath *field.Path, mounts []corev1.VolumeMount, s *variableScope, rules fieldRules) {
	for i, mount := range mounts {
		r.validateStringVariables(fldPath.Index(i).Child("name"), mount.Name, s, rules)
		r.validateStringVariables(fldPath.Index(i).Child("mountPath"), mount.MountPath, s, rules)
		r.validateStringVariables(fldPath.Index(i).Child("subPath"), mount.SubPath, s, rules)
	}
}

func stepResultNames(results []crds.StepResult) map[string]bool {
	return nameSet(results, func(result crds.StepResult) string { return result.Name })
}

// validateRemainingStepFieldVariables checks the variables in a step's remaining fields, such as
// params and ref. Tekton checks most of these fields only at run time.
func (r *validationReport) validateRemainingStepFieldVariables(step *crds.Step, i int, fldPath *field.Path, s *variableScope) {
	inlined := fieldRules{stepIndex: i, allowsWholeValue: true, allowsStepResults: true, isStepActionParam: true}
	r.validateNestedVariables(fldPath.Child("params"), step.Params, s, inlined)
	r.validateNestedVariables(fldPath.Child("ref"), step.Ref, s, fieldRules{stepIndex: i, allowsWholeValue: true})
	container := crds.Step{EnvFrom: step.EnvFrom, VolumeDevices: step.VolumeDevices, ImagePullPolicy: step.ImagePullPolicy}
	r.validateNestedVariables(fldPath, container, s, fieldRules{stepIndex: i, rejectsMisplacedStepRefs: true})
	rest := crds.Step{
		ComputeResources: step.ComputeResources, SecurityContext: step.SecurityContext, Workspaces: step.Workspaces,
		StdoutConfig: step.StdoutConfig, StderrConfig: step.StderrConfig,
	}
	for j, env := range step.Env {
		if env.ValueFrom != nil {
			r.validateNestedVariables(fldPath.Child("env").Index(j).Child("valueFrom"), env.ValueFrom, s, fieldRules{stepIndex: i})
		}
	}
	r.validateNestedVariables(fldPath, rest, s, fieldRules{stepIndex: i})
}
