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

// warnRetryMemoryWithoutRetries warns if no task of a pipeline can be retried. A nested pipeline may have such a task.
func (r *validationReport) warnRetryMemoryWithoutRetries(annotations map[string]string, spec *crds.PipelineSpec) {
	mayRetry := func(t crds.PipelineTask) bool { return t.Retries > 0 || t.PipelineRef != nil || t.PipelineSpec != nil }
	if _, ok := annotations[crds.AnnotationRetryMemory]; ok && !slices.ContainsFunc(slices.Concat(spec.Tasks, spec.Finally), mayRetry) {
		r.warnf(annotationPath(nil, crds.AnnotationRetryMemory), "has no effect without retries: set retries in a pipeline task")
	}
}
