package validation

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
	"millrace/internal/api/fields/finding"
)

// TaskRun validates a TaskRun and its embedded task, which may use the run's params and workspaces
// without declaring them.
func TaskRun(run *crds.TaskRun, o Options) (errs, warnings finding.List) {
	r := &validationReport{Options: o}
	r.validateMetadata(&run.ObjectMeta)
	r.validateAnnotations(crds.KindTaskRun, run.Annotations, nil)
	r.warnAboutArtifactStorage(run.Annotations)
	r.warnRetryPolicyWithoutRetries(run)
	r.validateTaskRunSpec(&run.Spec, field.NewPath("spec"))
	r.validateStatusMessage(&run.Spec, field.NewPath("spec"))
	if task := run.Spec.TaskSpec; task != nil {
		fldPath := field.NewPath("spec", "taskSpec")
		s := taskScope(task)
		r.validateSuppliedParamNames(run.Spec.Params, s.params, field.NewPath("spec", "params"))
		s.addRunInputs(task.Params, run.Spec.Params, run.Spec.Workspaces)
		s.keepDeclaredArrayTypes(task.Params)
		r.validateTaskSpec(task, fldPath)
		r.requireObjectProperties(task.Params, fldPath.Child("params"))
		r.validateTaskVariables(task, fldPath, s)
		r.validateSuppliedParams(run.Spec.Params, task.Params, fldPath.Child("params"))
	}
	return r.errorsAndWarnings()
}

// RunningTaskRun validates a run in the reconciler, before the run starts, with Options.Strict set.
// It does not check the run's task; use [ResolvedTask] for that.
func RunningTaskRun(run *crds.TaskRun, o Options) field.ErrorList {
	o.Strict, o.Stored = true, true
	r := &validationReport{Options: o}
	r.validateMetadata(&run.ObjectMeta)
	r.validateTaskRunSpec(&run.Spec, field.NewPath("spec"))
	return r.errs.FieldErrors()
}

func (r *validationReport) validateTaskRunSpec(spec *crds.TaskRunSpec, fldPath *field.Path) {
	r.validateTaskRefOrSpec(spec, fldPath)
	r.rejectDisabledInlineSpec(spec.TaskSpec != nil, "taskrun", fldPath, "task")
	r.validateBetaOverrides(len(spec.StepSpecs), len(spec.SidecarSpecs), spec.ComputeResources != nil, fldPath)
	r.validateParams(spec.Params, fldPath.Child("params"))
	r.validateWorkspaceBindings(spec.Workspaces, fldPath.Child("workspaces"))
	if spec.Debug != nil {
		r.validateDebug(spec.Debug, spec.TaskSpec, fldPath.Child("debug"))
	}
	r.validateOverrides(spec.StepSpecs, spec.SidecarSpecs, spec.ComputeResources != nil, fldPath)
	r.validateTaskRunStatus(spec, fldPath)
	if spec.Retries < 0 {
		r.addInvalidf(fldPath.Child("retries"), spec.Retries, "must not be negative: use 0 for no retries")
	}
	r.validateTimeout(spec.Timeout, fldPath.Child("timeout"))
	r.validatePodTemplate(spec.PodTemplate, fldPath.Child("podTemplate"))
}

func (r *validationReport) validateTaskRefOrSpec(spec *crds.TaskRunSpec, fldPath *field.Path) {
	switch {
	case spec.TaskRef == nil && spec.TaskSpec == nil:
		r.addRequiredf(fldPath.Child("taskRef"), "specify taskRef or taskSpec")
	case spec.TaskRef != nil && spec.TaskSpec != nil:
		r.addForbiddenf(fldPath.Child("taskSpec"), "taskRef and taskSpec are mutually exclusive: remove one of them")
	}
	if ref := spec.TaskRef; ref != nil {
		r.validateRef(ref.Name, ref.ResolverRef, fldPath.Child("taskRef"))
		r.validateTaskKindAndName(ref, fldPath.Child("taskRef"))
	}
}

func (r *validationReport) validateTaskKindAndName(ref *crds.TaskRef, fldPath *field.Path) {
	if ref.Kind != "" && !strings.EqualFold(ref.Kind, crds.KindTask) && ref.Resolver == "" {
		r.warnf(fldPath.Child("kind"), "kind %q is ignored and the Task of this name is used: set it to %s, or remove it", truncate(ref.Kind), crds.KindTask)
	}
	if len(ref.Name) > maxNameLength {
		r.warnRunWillFailf(fldPath.Child("name"), ref.Name,
			"the name is used as a label value, which allows %d characters: shorten the Task's name", maxNameLength)
	}
}

func (r *validationReport) validateTaskRunStatus(spec *crds.TaskRunSpec, fldPath *field.Path) {
	known := []crds.TaskRunSpecStatus{crds.TaskRunSpecStatusCancelled, crds.TaskRunSpecStatusPending}
	if spec.Status != "" && !slices.Contains(known, spec.Status) {
		addUnsupportedValue(r, fldPath.Child("status"), spec.Status, known)
	}
}

// validateStatusMessage rejects a statusMessage without a status. Only admission calls it, because
// the message does not harm a run.
func (r *validationReport) validateStatusMessage(spec *crds.TaskRunSpec, fldPath *field.Path) {
	if spec.Status == "" && spec.StatusMessage != "" {
		r.addForbiddenf(fldPath.Child("statusMessage"), "statusMessage requires status: set status, or remove statusMessage")
	}
}

func (r *validationReport) validateTimeout(limit *metav1.Duration, fldPath *field.Path) {
	if limit != nil && limit.Duration < 0 {
		r.addInvalidf(fldPath, limit.Duration.String(), "must not be negative: use a duration such as 90s or 1h30m, or 0 for no timeout")
	}
}

func (r *validationReport) validateOverrides(steps []crds.TaskRunStepSpec, sidecars []crds.TaskRunSidecarSpec, hasComputeResources bool, fldPath *field.Path) {
	r.validateOverrideNames(len(steps), func(i int) string { return steps[i].Name }, "step", fldPath.Child("stepSpecs"))
	r.validateOverrideNames(len(sidecars), func(i int) string { return sidecars[i].Name }, "sidecar", fldPath.Child("sidecarSpecs"))
	if hasComputeResources {
		r.rejectStepLevelResources(steps, fldPath.Child("stepSpecs"))
	}
}

func (r *validationReport) validateOverrideNames(count int, nameAt func(int) string, containerKind string, fldPath *field.Path) {
	seen := make(map[string]bool, count)
	for i := range count {
		switch lower := strings.ToLower(nameAt(i)); {
		case lower == "":
			r.addRequiredf(fldPath.Index(i).Child("name"), "specify the name of the %s", containerKind)
		case seen[lower]:
			r.addInvalidf(fldPath.Index(i).Child("name"), nameAt(i),
				"duplicate entry for this %s (names are case-insensitive): remove one of them", containerKind)
		default:
			seen[lower] = true
		}
	}
}

func (r *validationReport) rejectStepLevelResources(specs []crds.TaskRunStepSpec, fldPath *field.Path) {
	for i, spec := range specs {
		c := spec.ComputeResources
		if len(c.Limits) > 0 || len(c.Requests) > 0 || len(c.Claims) > 0 {
			r.addForbiddenf(fldPath.Index(i).Child("computeResources"), "step-level and task-level computeResources are mutually exclusive: remove one of them")
			continue
		}
		r.warnf(fldPath.Index(i), "this entry has no effect with task-level computeResources: remove it")
	}
}

// validatePodTemplate rejects forbidden env variables, unless the default pod template set them.
func (r *validationReport) validatePodTemplate(template *crds.PodTemplate, fldPath *field.Path) {
	if template == nil {
		return
	}
	for i, env := range template.Env {
		if slices.Contains(r.ForbiddenEnv, env.Name) && !r.defaultPodTemplateHasEnv(env) {
			r.addForbiddenf(fldPath.Child("env").Index(i).Child("name"),
				"%s is listed in default-forbidden-env in the config-defaults ConfigMap: remove it from the pod template", env.Name)
		}
	}
}

func (r *validationReport) defaultPodTemplateHasEnv(env corev1.EnvVar) bool {
	template := r.Defaults.PodTemplate
	return template != nil && slices.ContainsFunc(template.Env, func(e corev1.EnvVar) bool { return equality.Semantic.DeepEqual(e, env) })
}
