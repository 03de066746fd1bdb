package taskrun

import (
	"errors"
	"fmt"

	"millrace/crds"
	"millrace/crds/validation"
	"millrace/reconcile/variables"
)

// A refusal is why a run cannot go on, final unless a person changes something
// and starts another run. Reason and message become those of the condition.
type refusal struct {
	reason  crds.TaskRunReason
	message string
}

func (r *refusal) Error() string { return string(r.reason) + ": " + r.message }

func invalid(format string, args ...any) *refusal {
	return &refusal{reason: crds.TaskRunReasonFailedValidation, message: fmt.Sprintf(format, args...)}
}

// resolve turns the task of a run into what the run will execute: checked
// against the run, and with its variables replaced. The result is stored in
// status.taskSpec before anything is started, and from then on only that copy is
// read: a Task that is edited or deleted in mid-run changes nothing.
//
// task is the Task of spec.taskRef, and nil for an embedded one; actions are the
// StepActions that its steps refer to.
func resolve(run *crds.TaskRun, task *crds.Task, actions map[string]actionAnswer, c Config) (*crds.TaskSpec, *refusal) {
	spec := taskSpec(run, task)
	if refused := refuseAll(validation.TooMany(spec, whereTask(run))); refused != nil {
		return nil, refused
	}
	if refused := checkRefs(run, spec, c.options()); refused != nil {
		return nil, refused
	}
	if refused := checkRun(run, c); refused != nil {
		return nil, refused
	}
	if refused := checkSpecs(run, spec); refused != nil {
		return nil, refused
	}
	if err := variables.Check(spec.Params, run.Spec.Params); err != nil {
		return nil, invalid("invalid input params for task %s: %v", taskName(run), err)
	}
	if refused := checkExpressions(spec, c); refused != nil {
		return nil, refused
	}
	if refused := checkEnums(spec.Params, run.Spec.Params, c); refused != nil {
		return nil, refused
	}
	if refused := checkSinglePVC(run, spec, c); refused != nil {
		return nil, refused
	}
	resolved, refused := substitute(run, task, actions, c)
	if refused != nil {
		return nil, refused
	}
	if refused := checkTask(run, resolved, c.options()); refused != nil {
		if causedByValues(run, spec, resolved, c.options()) {
			refused = &refusal{crds.TaskRunReasonPodCreationFailed, creationFailed(run, errors.New(refused.message))}
		}
		return resolved, refused
	}
	_, refused = forAttempt(run, resolved)
	return resolved, refused
}

// taskSpec is what the author of the task wrote.
func taskSpec(run *crds.TaskRun, task *crds.Task) *crds.TaskSpec {
	if task != nil {
		return &task.Spec
	}
	return run.Spec.TaskSpec
}

func stepName(step crds.Step, i int) string {
	return containerName(step, i)[len(stepPrefix):]
}
