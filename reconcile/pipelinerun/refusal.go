package pipelinerun

import (
	"fmt"

	"millrace/crds"
	"millrace/reconcile/internal/shell"
)

// A refusal is why a run cannot go on, final unless a person changes something and
// starts another run. Reason and message become those of the condition.
type refusal struct {
	reason  crds.PipelineRunReason
	message string
}

func (r *refusal) Error() string { return string(r.reason) + ": " + r.message }

func refused(reason crds.PipelineRunReason, format string, args ...any) *refusal {
	return &refusal{reason: reason, message: fmt.Sprintf(format, args...)}
}

func invalid(format string, args ...any) *refusal {
	return refused(crds.PipelineRunReasonFailedValidation, format, args...)
}

// condition returns the failure, with Tekton's prefix for the reasons that have it there.
func (r *refusal) condition() crds.Condition {
	switch r.reason {
	case crds.PipelineRunReasonFailedValidation, crds.PipelineRunReasonInvalidGraph,
		crds.PipelineRunReasonParameterMissing, crds.PipelineRunReasonParameterTypeMismatch,
		crds.PipelineRunReasonInvalidParamValue, crds.PipelineRunReasonObjectParameterMissKeys,
		crds.PipelineRunReasonParamArrayIndexingInvalid, crds.PipelineRunReasonInvalidMatrixParameterTypes,
		crds.PipelineRunReasonInvalidWorkspaceBinding, crds.PipelineRunReasonRequiredWorkspaceMarkedOptional,
		crds.PipelineRunReasonInvalidTaskRunSpec, crds.PipelineRunReasonCELEvaluationFailed:
		return failure(r.reason, shell.UserError(r.message))
	default:
		return failure(r.reason, r.message)
	}
}
