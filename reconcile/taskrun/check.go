package taskrun

import (
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
	"millrace/crds/validation"
)

// What can be known to be wrong without a cluster, crds/validation knows: here it is
// asked again, strictly, whether a webhook has asked it before or not.

// options are what the configuration changes about that.
func (c Config) options() validation.Options {
	return validation.Options{ParamEnum: c.ParamEnum, CEL: c.CEL, Alpha: c.Alpha, Stable: c.Stable, DisableInlineSpec: c.DisableInlineSpec}
}

// maxTold is how many errors the message of a run has room for.
const maxTold = 5

// refuseAll is a refusal for these reasons; nil if there are none.
func refuseAll(errs field.ErrorList) *refusal {
	if len(errs) == 0 {
		return nil
	}
	var told []string
	for _, err := range errs[:min(len(errs), maxTold)] {
		told = append(told, err.Error())
	}
	if more := len(errs) - maxTold; more > 0 {
		told = append(told, fmt.Sprintf("and %d more", more))
	}
	return invalid("%s", strings.Join(told, "; "))
}

// checkTask finds what is wrong with a task whose variables have been replaced.
func checkTask(run *crds.TaskRun, spec *crds.TaskSpec, o validation.Options) *refusal {
	return refuseInTask(run, validation.ResolvedTask(spec, whereTask(run), o))
}

// causedByValues reports whether substitution introduced every error of the resolved task.
// Tekton finds such errors only when it builds the pod.
func causedByValues(run *crds.TaskRun, written, resolved *crds.TaskSpec, o validation.Options) bool {
	before := map[string]bool{}
	for _, err := range validation.ResolvedTask(written, whereTask(run), o) {
		before[err.Error()] = true
	}
	return !slices.ContainsFunc(validation.ResolvedTask(resolved, whereTask(run), o), func(err *field.Error) bool { return before[err.Error()] })
}

// refuseInTask is refuseAll for errors in a run's task. It names a referenced Task.
func refuseInTask(run *crds.TaskRun, errs field.ErrorList) *refusal {
	refused := refuseAll(errs)
	if refused != nil && run.Spec.TaskSpec == nil {
		refused.message = fmt.Sprintf("Task %q: %s", taskName(run), refused.message)
	}
	return refused
}

// whereTask is where its author has written the task.
func whereTask(run *crds.TaskRun) *field.Path {
	if run.Spec.TaskSpec != nil {
		return field.NewPath("spec", "taskSpec")
	}
	return field.NewPath("spec")
}

// checkRun finds what is wrong with what the run says itself.
func checkRun(run *crds.TaskRun, c Config) *refusal {
	if refused := refuseAll(validation.RunningTaskRun(run, c.options())); refused != nil {
		return refused
	}
	if n := len(taskName(run)); n > maxNameLength { // where a resolver has it from
		return invalid("the Task's name has %d characters but is used as a label value, which allows %d: shorten it", n, maxNameLength)
	}
	return nil
}
