// Package failure defines the error that fails a TaskRun attempt.
package failure

import (
	"fmt"

	"millrace/crds"
)

// An Error fails an attempt. Its fields become the reason and message of the run's condition.
type Error struct {
	Reason  crds.TaskRunReason
	Message string
}

func (r *Error) Error() string { return string(r.Reason) + ": " + r.Message }

// Newf returns an Error with a formatted message.
func Newf(reason crds.TaskRunReason, format string, args ...any) *Error {
	return &Error{Reason: reason, Message: fmt.Sprintf(format, args...)}
}

// Invalid returns the failure for a mistake in the run or its Task. The condition marks its message as a user error.
func Invalid(format string, args ...any) *Error {
	return Newf(crds.TaskRunReasonFailedValidation, format, args...)
}

// Unresolved returns a failure to resolve a reference.
func Unresolved(format string, args ...any) *Error {
	return Newf(crds.TaskRunReasonFailedResolution, format, args...)
}

// PodCreation returns a failure to create the run's pod, in Tekton's wording.
func PodCreation(run *crds.TaskRun, err error) *Error {
	hint := "invalid TaskSpec"
	if run.Spec.TaskRef != nil {
		hint = fmt.Sprintf("missing or invalid Task %s/%s", run.Namespace, run.Spec.TaskRef.Name)
	}
	return Newf(crds.TaskRunReasonPodCreationFailed, "failed to create task run pod %q: %v. Maybe %s", run.Name, err, hint)
}
