package validation

import (
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
)

// NoEffect describes the annotations and retries of a starting TaskRun or PipelineRun that have no effect.
// Each message has the form "FIELD: PROBLEM: FIX". pipeline is the resolved spec, or nil for a TaskRun.
// [UnknownKeys] and [Annotations] report unknown keys and invalid values.
func NoEffect(run metav1.Object, pipeline *crds.PipelineSpec) []string {
	r, annotations := &validationReport{Stored: true}, run.GetAnnotations()
	r.warnIfNoGroup(annotations)
	// A child inherits most annotations from its parent, which means them only for the tasks that they suit.
	if slices.ContainsFunc(run.GetOwnerReferences(), func(o metav1.OwnerReference) bool { return strings.HasPrefix(o.APIVersion, crds.Group+"/") }) {
		return r.warnings.Strings()
	}
	r.warnUnusedOptions(annotations, nil)
	switch run := run.(type) {
	case *crds.TaskRun:
		r.warnUnusedOnTask(annotations, run.Spec.Retries > 0, nil)
		r.warnIfNoRegistryWorkspace(run, run.Spec.Workspaces, nil)
	case *crds.PipelineRun:
		r.warnIfNoRegistryWorkspace(run, run.Spec.Workspaces, taskAnnotations(run, pipeline))
		if pipeline != nil {
			r.warnUnusedOnPipeline(run, pipeline)
		}
	}
	return r.warnings.Strings()
}

// warnIfNoGroup is not for the metadata of a pipeline task, whose group can come from its Task. The task's own run is checked instead.
func (r *validationReport) warnIfNoGroup(annotations map[string]string) {
	for _, name := range []string{crds.AnnotationConcurrencyLimit, crds.AnnotationConcurrencyPolicy} {
		if _, ok := annotations[name]; ok && annotations[crds.AnnotationConcurrencyGroup] == "" {
			r.warnf(annotationPath(nil, name), "has no effect without a group: set %s", crds.AnnotationConcurrencyGroup)
		}
	}
}

// warnIfNoRegistryWorkspace checks the annotations of a run and of its pipeline tasks.
func (r *validationReport) warnIfNoRegistryWorkspace(run metav1.Object, bindings []crds.WorkspaceBinding, ofTasks []map[string]string) {
	if registry, err := crds.RegistryWorkspacesOf(run.GetAnnotations(), bindings); err != nil || registry.Repository != "" {
		return
	}
	all := append(slices.Clip(ofTasks), run.GetAnnotations())
	for _, name := range []string{crds.AnnotationWorkspaceExclude, crds.AnnotationWorkspaceIdentical} {
		if slices.ContainsFunc(all, func(annotations map[string]string) bool { return annotations[name] != "" }) {
			r.warnf(annotationPath(nil, name), "has no effect, because no workspace passes through a registry: set %s, and bind a volumeClaimTemplate",
				crds.AnnotationWorkspaceRepository)
		}
	}
}

// taskAnnotations returns the annotations that a run and its pipeline, which may be nil, give to single tasks.
func taskAnnotations(run *crds.PipelineRun, pipeline *crds.PipelineSpec) (all []map[string]string) {
	for _, override := range run.Spec.TaskRunSpecs {
		if override.Metadata != nil {
			all = append(all, override.Metadata.Annotations)
		}
	}
	if pipeline != nil {
		for _, t := range slices.Concat(pipeline.Tasks, pipeline.Finally) {
			if t.TaskSpec != nil {
				all = append(all, t.TaskSpec.Metadata.Annotations)
			}
		}
	}
	return all
}

// warnUnusedOptions checks the annotations that a run of either kind can have.
func (r *validationReport) warnUnusedOptions(annotations map[string]string, parent *field.Path) {
	if value, ok := annotations[crds.AnnotationCache]; ok {
		r.validateCacheEntries(value, annotationPath(parent, crds.AnnotationCache))
	}
	if _, ok := annotations[crds.AnnotationRetryMemory]; ok {
		r.warnRetryMemoryExcluded(annotations, annotationPath(parent, crds.AnnotationRetryMemory))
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
	r.warnIfNothingIsReusable(run.Annotations)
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
