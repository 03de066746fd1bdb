package validation

import (
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
	"millrace/internal/formats/retrymemory"
)

func pipelineControls() []string {
	return []string{crds.AnnotationFailFast, crds.AnnotationMaxParallel, crds.AnnotationMatrixMaxParallel}
}

func retryControls() []string {
	return []string{crds.AnnotationRetryOn, crds.AnnotationRetryBackoff, crds.AnnotationRetryMemory}
}

func controls() []string { return slices.Concat(pipelineControls(), retryControls()) }

func (r *validationReport) validateControl(kind, name, value string, fldPath *field.Path) {
	var err error
	switch name {
	case crds.AnnotationFailFast:
		_, err = crds.ParseFailFast(value)
	case crds.AnnotationMaxParallel:
		_, err = crds.ParseMaxParallel(value)
	case crds.AnnotationMatrixMaxParallel:
		_, err = crds.ParseMatrixMaxParallel(value)
	case crds.AnnotationRetryOn:
		_, err = crds.ParseRetryOn(value)
	case crds.AnnotationRetryBackoff:
		_, err = crds.ParseRetryBackoff(value)
	case crds.AnnotationRetryMemory:
		_, err = retrymemory.Parse(value)
	}
	if slices.Contains(pipelineControls(), name) && kind != crds.KindPipeline && kind != crds.KindPipelineRun {
		r.addForbiddenf(fldPath, "the annotation applies to a whole pipeline; move it to the Pipeline or PipelineRun")
	} else if err != nil {
		r.addInvalidf(fldPath, value, "%v", err)
	}
}

// TaskNames checks the names of tasks in the annotations of a Pipeline or PipelineRun. [Annotations] checks the syntax.
func TaskNames(annotations map[string]string, spec *crds.PipelineSpec) field.ErrorList {
	r := &validationReport{}
	r.validateTaskNames(annotations, spec)
	return r.errs.FieldErrors()
}

func (r *validationReport) validateTaskNames(annotations map[string]string, spec *crds.PipelineSpec) {
	if !r.IgnoreInvalidAnnotations {
		r.validateMatrixLimits(annotations, spec)
		r.validateReusableTasks(annotations, spec)
	}
}

// validateMatrixLimits checks that each task named by the matrix-max-parallel annotation is a matrix task of the pipeline.
func (r *validationReport) validateMatrixLimits(annotations map[string]string, spec *crds.PipelineSpec) {
	value, ok := annotations[crds.AnnotationMatrixMaxParallel]
	if !ok {
		return
	}
	limits, _ := crds.ParseMatrixMaxParallel(value) // validateControl reports the error
	for _, task := range slices.Concat(spec.Tasks, spec.Finally) {
		if m := task.Matrix; m != nil && len(m.Params)+len(m.Include) > 0 {
			delete(limits.ByTask, task.Name)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(limits.ByTask)) {
		r.addInvalidf(annotationPath(nil, crds.AnnotationMatrixMaxParallel), value,
			"the pipeline has no task %q with a matrix; correct the name or remove its limit", name)
	}
}

// rejectRetryPolicy rejects the retry annotations of an embedded custom task.
func (r *validationReport) rejectRetryPolicy(annotations map[string]string, parent *field.Path) {
	for _, name := range retryControls() {
		if _, ok := annotations[name]; ok && !r.IgnoreInvalidAnnotations {
			r.addForbiddenf(annotationPath(parent, name), "a custom task's own controller retries it; remove the annotation")
		}
	}
}

func (r *validationReport) warnRetryPolicyWithoutRetries(run *crds.TaskRun) {
	for _, name := range retryControls() {
		if _, ok := run.Annotations[name]; ok && run.Spec.Retries == 0 && len(run.OwnerReferences) == 0 { // a child inherits its pipeline's policy
			r.warnf(annotationPath(nil, name), "has no effect without retries: set spec.retries")
		}
	}
}

// warnPipelineWithoutRetries warns of a retry policy if no task of a pipeline can be retried. A nested pipeline may have such a task.
func (r *validationReport) warnPipelineWithoutRetries(annotations map[string]string, spec *crds.PipelineSpec) {
	mayRetry := func(t crds.PipelineTask) bool { return t.Retries > 0 || t.PipelineRef != nil || t.PipelineSpec != nil }
	for _, name := range retryControls() {
		if _, ok := annotations[name]; ok && !slices.ContainsFunc(slices.Concat(spec.Tasks, spec.Finally), mayRetry) {
			r.warnf(annotationPath(nil, name), "has no effect without retries: set retries in a pipeline task")
		}
	}
}
