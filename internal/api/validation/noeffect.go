package validation

import (
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
)

// NoEffect describes the annotations and retries of a starting top-level TaskRun or PipelineRun that have no effect.
// Each message has the form "FIELD: PROBLEM: FIX". pipeline is the resolved spec, or nil for a TaskRun.
// [UnknownKeys] and [Annotations] report unknown keys and invalid values.
func NoEffect(run metav1.Object, pipeline *crds.PipelineSpec) []string {
	r, annotations := &validationReport{Options: Options{Stored: true}}, run.GetAnnotations()
	switch run := run.(type) {
	case *crds.TaskRun:
		r.warnUnusedOnTask(annotations, run.Spec.Retries > 0, nil)
		r.warnUnusedOptions(annotations, nil)
	case *crds.PipelineRun:
		r.warnUnusedOptions(annotations, nil)
		if pipeline != nil {
			r.warnUnusedOnPipeline(run, pipeline)
		}
	}
	return r.warnings
}

// warnUnusedOptions checks the annotations that a run of either kind can have.
func (r *validationReport) warnUnusedOptions(annotations map[string]string, parent *field.Path) {
	if value, ok := annotations[crds.AnnotationCache]; ok {
		r.validateCacheEntries(value, annotationPath(parent, crds.AnnotationCache))
	}
	if _, ok := annotations[crds.AnnotationRetryMemory]; ok {
		r.warnRetryMemoryExcluded(annotations, annotationPath(parent, crds.AnnotationRetryMemory))
	}
	if parent != nil { // the group of a pipeline task can come from its Task
		return
	}
	for _, name := range []string{crds.AnnotationConcurrencyLimit, crds.AnnotationConcurrencyPolicy} {
		if _, ok := annotations[name]; ok && annotations[crds.AnnotationConcurrencyGroup] == "" {
			r.warnf(annotationPath(nil, name), "has no effect without a group: set %s", crds.AnnotationConcurrencyGroup)
		}
	}
}

func (r *validationReport) warnUnusedOnTask(annotations map[string]string, mayRetry bool, parent *field.Path) {
	for _, name := range retryControls() {
		if _, ok := annotations[name]; ok && !mayRetry {
			r.warnf(annotationPath(parent, name), "has no effect without retries: set retries")
		}
	}
	if value := annotations[crds.AnnotationReuseKey]; value != "" {
		r.validateReuseKey(crds.KindTask, value, annotationPath(parent, crds.AnnotationReuseKey))
	}
}

func (r *validationReport) warnUnusedOnPipeline(run *crds.PipelineRun, spec *crds.PipelineSpec) {
	if _, ok := run.Annotations[crds.AnnotationCache]; ok {
		r.warnAboutCacheTasks(run.Annotations, spec)
	}
	r.warnPipelineWithoutRetries(run.Annotations, spec)
	if _, ok := run.Annotations[crds.AnnotationMatrixMaxParallel]; ok && !hasTask(spec, func(t crds.PipelineTask) bool { return t.Matrix != nil }) {
		r.warnf(annotationPath(nil, crds.AnnotationMatrixMaxParallel),
			"has no effect, because no task has a matrix: remove it, or use %s to limit tasks", crds.AnnotationMaxParallel)
	}
	r.warnUnusedInTasks(spec.Tasks, "tasks")
	r.warnUnusedInTasks(spec.Finally, "finally")
	for i, override := range run.Spec.TaskRunSpecs {
		if meta := override.Metadata; meta != nil && len(meta.Annotations) > 0 {
			parent := field.NewPath("spec", "taskRunSpecs").Index(i)
			mayRetry := hasTask(spec, func(t crds.PipelineTask) bool {
				return t.Name == override.PipelineTaskName && (t.Retries > 0 || isNested(&t))
			})
			r.warnUnusedOnTask(meta.Annotations, mayRetry, parent)
			r.warnUnusedOptions(meta.Annotations, parent)
		}
	}
}

func (r *validationReport) warnUnusedInTasks(tasks []crds.PipelineTask, list string) {
	for i := range tasks {
		switch t := &tasks[i]; {
		case t.Retries > 0 && isNested(t):
			r.warnf(field.NewPath(list).Key(t.Name).Child("retries"), "has no effect on a nested pipeline: set retries in that pipeline's tasks")
		case t.TaskSpec != nil && len(t.TaskSpec.Metadata.Annotations) > 0:
			parent := field.NewPath(list).Key(t.Name).Child("taskSpec")
			r.warnUnusedOnTask(t.TaskSpec.Metadata.Annotations, t.Retries > 0, parent)
			r.warnUnusedOptions(t.TaskSpec.Metadata.Annotations, parent)
		}
	}
}

func isNested(t *crds.PipelineTask) bool { return t.PipelineRef != nil || t.PipelineSpec != nil }

func hasTask(spec *crds.PipelineSpec, matches func(crds.PipelineTask) bool) bool {
	return slices.ContainsFunc(spec.Tasks, matches) || slices.ContainsFunc(spec.Finally, matches)
}
