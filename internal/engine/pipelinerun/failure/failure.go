// Package failure describes why a PipelineRun, or one of its tasks, cannot continue.
package failure

import (
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
)

// A Failure is a permanent error. It becomes the reason and message of the Succeeded condition.
type Failure struct {
	Reason  crds.PipelineRunReason
	Message string
}

// New returns a Failure with a formatted message.
func New(reason crds.PipelineRunReason, format string, args ...any) *Failure {
	return &Failure{Reason: reason, Message: fmt.Sprintf(format, args...)}
}

// Invalid returns a Failure with the reason PipelineValidationFailed.
func Invalid(format string, args ...any) *Failure {
	return New(crds.PipelineRunReasonFailedValidation, format, args...)
}

// IsUserError reports whether Tekton labels a failure with this reason as a user error.
func (f *Failure) IsUserError() bool {
	switch f.Reason {
	case crds.PipelineRunReasonFailedValidation, crds.PipelineRunReasonInvalidGraph,
		crds.PipelineRunReasonParameterMissing, crds.PipelineRunReasonParameterTypeMismatch,
		crds.PipelineRunReasonInvalidParamValue, crds.PipelineRunReasonObjectParameterMissKeys,
		crds.PipelineRunReasonParamArrayIndexingInvalid, crds.PipelineRunReasonInvalidMatrixParameterTypes,
		crds.PipelineRunReasonInvalidWorkspaceBinding, crds.PipelineRunReasonRequiredWorkspaceMarkedOptional,
		crds.PipelineRunReasonInvalidTaskRunSpec, crds.PipelineRunReasonCELEvaluationFailed:
		return true
	default:
		return false
	}
}

// Summarize joins the first few validation errors into one message.
func Summarize(errs field.ErrorList) string {
	const limit = 5
	var messages []string
	for _, err := range errs[:min(len(errs), limit)] {
		messages = append(messages, err.Error())
	}
	if more := len(errs) - limit; more > 0 {
		messages = append(messages, fmt.Sprintf("and %d more", more))
	}
	return strings.Join(messages, "; ")
}
