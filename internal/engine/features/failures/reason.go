package failures

import (
	"slices"

	"millrace/crds"
	"millrace/internal/engine/taskrun"
	"millrace/internal/engine/taskrun/planner"
)

// TaskRuns applies crds.AnnotationStepFailureReason.
func TaskRuns() taskrun.Feature {
	return taskrun.Feature{Plan: planner.Feature{Revise: func(pl *planner.Planner, p planner.Plan) planner.Plan {
		return clearInTaskRun(pl, useGenericReason(pl, fitInTaskRun(pl, p)))
	}}}
}

// useGenericReason changes only the run's last status, so retry policies still see StepFailed. It keeps StepOOM: for the reason Failed,
// Pipelines-as-Code quotes the log instead of the message, and a log does not show an OOM kill.
func useGenericReason(pl *planner.Planner, p planner.Plan) planner.Plan {
	if pl.Run.Annotations[crds.AnnotationStepFailureReason] != string(crds.TaskRunReasonFailed) {
		return p
	}
	i, final := pl.FailureWrite(p)
	if condition, _ := final.Conditions.Get(crds.ConditionSucceeded); i >= 0 && condition.Reason == string(crds.TaskRunReasonStepFailed) {
		condition.Reason = string(crds.TaskRunReasonFailed)
		p.Actions = slices.Clone(p.Actions)
		p.Actions[i] = planner.PatchStatus{Status: pl.WithCondition(final, condition)}
	}
	return p
}
