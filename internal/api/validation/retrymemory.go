package validation

import (
	"slices"

	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
)

// warnRetryMemoryExcluded warns if the same object's retry-on annotation excludes the failure that retry-memory is for.
func (r *validationReport) warnRetryMemoryExcluded(annotations map[string]string, fldPath *field.Path) {
	const exitCodeKilled = 137
	on, err := crds.ParseRetryOn(annotations[crds.AnnotationRetryOn])
	if err == nil && !slices.Contains(on.Reasons, crds.TaskRunReasonStepOOM) && !slices.Contains(on.ExitCodes, exitCodeKilled) {
		r.warnf(fldPath, "has no effect on an OOMKilled step, because that failure is not retried: add %s to %s",
			crds.TaskRunReasonStepOOM, crds.AnnotationRetryOn)
	}
}
