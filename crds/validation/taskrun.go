package validation

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
)

// TaskRun tells what is wrong with a TaskRun, and with the task that is written in it.
// Such a task need not declare the parameters and workspaces that the run gives.
func TaskRun(run *crds.TaskRun, o Options) (errs field.ErrorList, warnings []string) {
	r := &report{Options: o}
	r.metadata(&run.ObjectMeta)
	r.annotations(crds.KindTaskRun, run.Annotations, nil)
	r.taskRunSpec(&run.Spec, field.NewPath("spec"))
	r.statusMessage(&run.Spec, field.NewPath("spec"))
	if task := run.Spec.TaskSpec; task != nil {
		at := field.NewPath("spec", "taskSpec")
		s := scopeOf(task)
		r.givenNames(run.Spec.Params, s.params, field.NewPath("spec", "params"))
		s.give(run.Spec.Params, run.Spec.Workspaces)
		s.keepArrays(task.Params)
		r.taskSpec(task, at)
		r.objects(task.Params, at.Child("params"))
		r.taskVariables(task, at, s)
		r.unfitParams(run.Spec.Params, task.Params, at.Child("params"))
	}
	return r.result()
}

// RunningTaskRun tells what is wrong with a TaskRun that is about to run, apart from the
// task that it runs, wherever that is written; see ResolvedTask.
func RunningTaskRun(run *crds.TaskRun, o Options) field.ErrorList {
	o.Strict = true
	r := &report{Options: o}
	r.metadata(&run.ObjectMeta)
	r.taskRunSpec(&run.Spec, field.NewPath("spec"))
	return r.errs
}

// taskRunSpec looks at what a run says itself.
func (r *report) taskRunSpec(spec *crds.TaskRunSpec, at *field.Path) {
	r.taskOfRun(spec, at)
	r.inlineSpec(spec.TaskSpec != nil, "taskrun", at, "task")
	r.betaOverrides(len(spec.StepSpecs), len(spec.SidecarSpecs), spec.ComputeResources != nil, at)
	r.params(spec.Params, at.Child("params"))
	r.workspaceBindings(spec.Workspaces, at.Child("workspaces"))
	if spec.Debug != nil {
		r.debug(spec.Debug, at.Child("debug"))
	}
	r.stepSpecs(spec.StepSpecs, at.Child("stepSpecs"))
	r.sidecarSpecs(spec.SidecarSpecs, at.Child("sidecarSpecs"))
	if spec.ComputeResources != nil {
		r.resourcesTwice(spec.StepSpecs, at.Child("stepSpecs"))
	}
	r.taskRunStatus(spec, at)
	if spec.Retries < 0 {
		r.invalid(at.Child("retries"), spec.Retries, "must not be negative: use 0 for no retries")
	}
	r.timeout(spec.Timeout, at.Child("timeout"))
	r.podTemplate(spec.PodTemplate, at.Child("podTemplate"))
}

func (r *report) taskOfRun(spec *crds.TaskRunSpec, at *field.Path) {
	switch {
	case spec.TaskRef == nil && spec.TaskSpec == nil:
		r.required(at.Child("taskRef"), "specify taskRef or taskSpec")
	case spec.TaskRef != nil && spec.TaskSpec != nil:
		r.forbidden(at.Child("taskSpec"), "taskRef and taskSpec are mutually exclusive: remove one of them")
	}
	if ref := spec.TaskRef; ref != nil {
		r.ref(ref.Name, ref.ResolverRef, at.Child("taskRef"))
		r.taskKind(ref, at.Child("taskRef"))
	}
}

// taskKind: what a Task is only a name of its kind tells; its name becomes the value of a
// label.
func (r *report) taskKind(ref *crds.TaskRef, at *field.Path) {
	if ref.Kind != "" && !strings.EqualFold(ref.Kind, crds.KindTask) && ref.Resolver == "" {
		r.warn(at.Child("kind"), "kind %q is ignored and the Task of this name is used: set it to %s, or remove it", cut(ref.Kind), crds.KindTask)
	}
	if len(ref.Name) > maxName {
		r.fails(at.Child("name"), ref.Name, "the name is used as a label value, which allows %d characters: shorten the Task's name", maxName)
	}
}

func (r *report) taskRunStatus(spec *crds.TaskRunSpec, at *field.Path) {
	known := []crds.TaskRunSpecStatus{crds.TaskRunSpecStatusCancelled, crds.TaskRunSpecStatusPending}
	if spec.Status != "" && !slices.Contains(known, spec.Status) {
		unsupported(r, at.Child("status"), spec.Status, known)
	}
}

// statusMessage: one about nothing does no harm to a run.
func (r *report) statusMessage(spec *crds.TaskRunSpec, at *field.Path) {
	if spec.Status == "" && spec.StatusMessage != "" {
		r.forbidden(at.Child("statusMessage"), "statusMessage requires status: set status, or remove statusMessage")
	}
}

// timeout looks at how long something may take; 0 is for ever.
func (r *report) timeout(limit *metav1.Duration, at *field.Path) {
	if limit != nil && limit.Duration < 0 {
		r.invalid(at, limit.Duration.String(), "must not be negative: use a duration such as 90s or 1h30m, or 0 for no timeout")
	}
}

func (r *report) stepSpecs(specs []crds.TaskRunStepSpec, at *field.Path) {
	r.overrides(len(specs), func(i int) string { return specs[i].Name }, "step", at)
}

func (r *report) sidecarSpecs(specs []crds.TaskRunSidecarSpec, at *field.Path) {
	r.overrides(len(specs), func(i int) string { return specs[i].Name }, "sidecar", at)
}

// overrides are for a step or a sidecar each, by its name.
func (r *report) overrides(n int, name func(int) string, of string, at *field.Path) {
	seen := make(map[string]bool, n)
	for i := range n {
		switch lower := strings.ToLower(name(i)); {
		case lower == "":
			r.required(at.Index(i).Child("name"), "specify the name of the %s", of)
		case seen[lower]:
			r.invalid(at.Index(i).Child("name"), name(i), "duplicate entry for this %s (names are case-insensitive): remove one of them", of)
		default:
			seen[lower] = true
		}
	}
}

// resourcesTwice: what all steps have together says what each has.
func (r *report) resourcesTwice(specs []crds.TaskRunStepSpec, at *field.Path) {
	for i, spec := range specs {
		c := spec.ComputeResources
		if len(c.Limits) > 0 || len(c.Requests) > 0 || len(c.Claims) > 0 {
			r.forbidden(at.Index(i).Child("computeResources"), "step-level and task-level computeResources are mutually exclusive: remove one of them")
			continue
		}
		r.warn(at.Index(i), "this entry has no effect with task-level computeResources: remove it")
	}
}

// podTemplate looks at what a run wants of its pods. What the administrator's own
// template has put there nobody is blamed for.
func (r *report) podTemplate(template *crds.PodTemplate, at *field.Path) {
	if template == nil {
		return
	}
	for i, env := range template.Env {
		if slices.Contains(r.ForbiddenEnv, env.Name) && !r.byDefault(env) {
			r.forbidden(at.Child("env").Index(i).Child("name"), "%s is listed in default-forbidden-env in the config-defaults ConfigMap: remove it from the pod template", env.Name)
		}
	}
}

func (r *report) byDefault(env corev1.EnvVar) bool {
	template := r.Defaults.PodTemplate
	return template != nil && slices.ContainsFunc(template.Env, func(e corev1.EnvVar) bool { return equality.Semantic.DeepEqual(e, env) })
}
