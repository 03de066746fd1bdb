package taskspec

import (
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
	"millrace/internal/api/defaulting"
	"millrace/internal/api/validation"
	"millrace/internal/engine/taskrun/failure"
	"millrace/internal/engine/variables"
	"millrace/internal/formats/childname"
)

const maxReportedErrors = 5

// joinErrors combines validation errors into one failure, or returns nil if there are none.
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

// checkTask validates a substituted task, because the admission webhook may not have run.
func checkTask(run *crds.TaskRun, spec *crds.TaskSpec, o validation.Options) *failure.Error {
	return joinTaskErrors(run, validation.ResolvedTask(spec, specFieldPath(run), o))
}

// failsAtPodCreation reports whether Tekton would report all of the task's validation errors as a pod creation failure.
// Tekton does so for errors that appear only after substitution, and for errors that make the API server reject the pod.
func failsAtPodCreation(run *crds.TaskRun, written, resolved *crds.TaskSpec, o validation.Options) bool {
	writtenErrors := map[string]bool{}
	for _, err := range validation.ResolvedTask(written, specFieldPath(run), o) {
		writtenErrors[err.Error()] = err.Origin != validation.OriginPod
	}
	return !slices.ContainsFunc(validation.ResolvedTask(resolved, specFieldPath(run), o), func(err *field.Error) bool { return writtenErrors[err.Error()] })
}

// joinTaskErrors is like joinErrors, and names the Task if the run refers to one.
func joinTaskErrors(run *crds.TaskRun, errs field.ErrorList) *failure.Error {
	failed := joinErrors(errs)
	if failed != nil && run.Spec.TaskSpec == nil {
		failed.Message = fmt.Sprintf("Task %q: %s", Name(run), failed.Message)
	}
	return failed
}

func specFieldPath(run *crds.TaskRun) *field.Path {
	if run.Spec.TaskSpec != nil {
		return field.NewPath("spec", "taskSpec")
	}
	return field.NewPath("spec")
}

func checkRun(run *crds.TaskRun, c Config) *failure.Error {
	if failed := joinErrors(validation.RunningTaskRun(run, c.Validation)); failed != nil {
		return failed
	}
	if n := len(Name(run)); n > childname.MaxLength { // a Task from a resolver can have a name that is too long for a label
		return failure.Invalid("the Task's name has %d characters but is used as a label value, which allows %d: shorten it", n, childname.MaxLength)
	}
	return nil
}

// CheckNew validates the labels and annotations of a run that has no status yet. Later, the run could be one that an earlier release accepted.
func CheckNew(run *crds.TaskRun, task *crds.Task) *failure.Error {
	return joinErrors(validation.NewTaskRun(run, task))
}

// CheckStored validates status.taskSpec, which another client may have edited. Features that were
// enabled when the run started remain allowed.
func CheckStored(run *crds.TaskRun) *failure.Error {
	return checkTask(run, run.Status.TaskSpec, validation.Options{ParamEnum: true, CEL: true, Artifacts: true})
}

// checkStepRefs validates steps that refer to StepActions, before inlining merges their fields.
func checkStepRefs(run *crds.TaskRun, spec *crds.TaskSpec, o validation.Options) *failure.Error {
	o.Strict = true
	for i := range spec.Steps {
		step, path := &spec.Steps[i], specFieldPath(run).Child("steps").Index(i)
		if step.Ref == nil {
			continue
		}
		if failed := joinErrors(validation.ReferringStep(step, path, o)); failed != nil {
			return failed
		}
	}
	return nil
}

// checkResourceOverrides rejects stepSpecs and sidecarSpecs that match nothing in the task.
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

// checkEnums rejects a param value that is not in the param's enum, if enable-param-enum is set.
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
