package taskspec

import (
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/validate/content"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
	"millrace/crds/defaulting"
	"millrace/crds/validation"
	"millrace/reconcile/taskrun/internal/failure"
	"millrace/reconcile/variables"
)

// maxReportedErrors is how many errors the message of a run has room for.
const maxReportedErrors = 5

// joinErrors is a refusal for these reasons; nil if there are none.
func joinErrors(errs field.ErrorList) *failure.Error {
	if len(errs) == 0 {
		return nil
	}
	var messages []string
	for _, err := range errs[:min(len(errs), maxReportedErrors)] {
		messages = append(messages, err.Error())
	}
	if more := len(errs) - maxReportedErrors; more > 0 {
		messages = append(messages, fmt.Sprintf("and %d more", more))
	}
	return failure.Invalid("%s", strings.Join(messages, "; "))
}

// checkTask finds what is wrong with a task whose variables have been replaced.
func checkTask(run *crds.TaskRun, spec *crds.TaskSpec, o validation.Options) *failure.Error {
	return joinTaskErrors(run, validation.ResolvedTask(spec, specPath(run), o))
}

// causedByValues reports whether substitution introduced every error of the resolved task.
// Tekton finds such errors only when it builds the pod.
func causedByValues(run *crds.TaskRun, written, resolved *crds.TaskSpec, o validation.Options) bool {
	writtenErrors := map[string]bool{}
	for _, err := range validation.ResolvedTask(written, specPath(run), o) {
		writtenErrors[err.Error()] = true
	}
	return !slices.ContainsFunc(validation.ResolvedTask(resolved, specPath(run), o), func(err *field.Error) bool { return writtenErrors[err.Error()] })
}

// joinTaskErrors is joinErrors for errors in a run's task. It names a referenced Task.
func joinTaskErrors(run *crds.TaskRun, errs field.ErrorList) *failure.Error {
	failed := joinErrors(errs)
	if failed != nil && run.Spec.TaskSpec == nil {
		failed.Message = fmt.Sprintf("Task %q: %s", Name(run), failed.Message)
	}
	return failed
}

// specPath is where its author has written the task.
func specPath(run *crds.TaskRun) *field.Path {
	if run.Spec.TaskSpec != nil {
		return field.NewPath("spec", "taskSpec")
	}
	return field.NewPath("spec")
}

// checkRun finds what is wrong with what the run says itself.
func checkRun(run *crds.TaskRun, c Config) *failure.Error {
	if failed := joinErrors(validation.RunningTaskRun(run, c.Validation)); failed != nil {
		return failed
	}
	if n := len(Name(run)); n > content.LabelValueMaxLength { // where a resolver has it from
		return failure.Invalid("the Task's name has %d characters but is used as a label value, which allows %d: shorten it", n, content.LabelValueMaxLength)
	}
	return nil
}

// CheckStored validates status.taskSpec, which another client may have edited. Features that were
// enabled when the run started remain allowed.
func CheckStored(run *crds.TaskRun) *failure.Error {
	return checkTask(run, run.Status.TaskSpec, validation.Options{ParamEnum: true, CEL: true})
}

// checkStepRefs finds what is wrong with steps that refer to StepActions: once those are in
// their place, nobody could tell who said what.
func checkStepRefs(run *crds.TaskRun, spec *crds.TaskSpec, o validation.Options) *failure.Error {
	o.Strict = true
	for i := range spec.Steps {
		step, path := &spec.Steps[i], specPath(run).Child("steps").Index(i)
		if step.Ref == nil {
			continue
		}
		if failed := joinErrors(validation.ReferringStep(step, path, o)); failed != nil {
			return failed
		}
	}
	return nil
}

// checkResourceOverrides refuses resources for what the task does not have.
func checkResourceOverrides(run *crds.TaskRun, spec *crds.TaskSpec) *failure.Error {
	for _, override := range run.Spec.StepSpecs {
		if !slices.ContainsFunc(spec.Steps, func(s crds.Step) bool { return s.Name == override.Name }) {
			return failure.Invalid("spec.stepSpecs: the task has no step %q", override.Name)
		}
	}
	for _, override := range run.Spec.SidecarSpecs {
		if !slices.ContainsFunc(spec.Sidecars, func(s crds.Sidecar) bool { return s.Name == override.Name }) {
			return failure.Invalid("spec.sidecarSpecs: the task has no sidecar %q", override.Name)
		}
	}
	return nil
}

// checkEnums holds a run to the only values that its task accepts for some of its
// parameters. Tekton has this behind a flag, and so has who relies on it; without it
// checkTask refuses the declaration.
func checkEnums(specs crds.ParamSpecs, params crds.Params, c Config) *failure.Error {
	values := variables.Values(nil, params)
	for _, spec := range specs {
		value := values[spec.Name]
		enforced := c.Validation.ParamEnum && len(spec.Enum) > 0 && defaulting.ParamType(spec) == crds.ParamTypeString
		if enforced && value.StringVal != "" && !slices.Contains(spec.Enum, value.StringVal) {
			return failure.Newf(crds.TaskRunReasonInvalidParamValue, "param `%s` value: %s is not in the enum list", spec.Name, value.StringVal)
		}
	}
	return nil
}
