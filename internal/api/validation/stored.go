package validation

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
	"millrace/internal/api/fields/finding"
	"millrace/internal/formats/origin"
	"millrace/internal/formats/velero"
)

// This file tells new objects from stored ones. Millrace's labels and annotations must be right on a new object,
// but a release with other rules may have stored an object, and that object must keep working.

// rejectIfNewf reports a mistake in a label or annotation. It is an error for a new object, and otherwise a warning.
func (r *validationReport) rejectIfNewf(fldPath *field.Path, format string, args ...any) {
	r.rejectIfNewAboutf(finding.Facts{}, fldPath, format, args...)
}

func (r *validationReport) rejectIfNewAboutf(facts finding.Facts, fldPath *field.Path, format string, args ...any) {
	if r.Stored || r.IgnoreInvalidAnnotations {
		r.warnAboutf(facts, fldPath, format, args...)
		return
	}
	r.reject(facts, field.Forbidden(fldPath, fmt.Sprintf(format, args...)))
}

// RepeatsStored reports whether a new object has its metadata from a stored one: it is a child run, a rerun, or comes from a Velero backup.
func RepeatsStored(object metav1.Object) bool {
	return isChild(object) || origin.IsCopy(object) || velero.Restored(object)
}

func isChild(object metav1.Object) bool {
	parent := metav1.GetControllerOfNoCopy(object)
	return parent != nil && parent.Kind == crds.KindPipelineRun
}

type runWithCondition interface {
	metav1.Object
	Succeeded() crds.Condition
	HasStarted() bool
}

// InFlight reports whether a run has started, is a child of a PipelineRun, or is already queued, pending or waiting for a resolver.
// An invalid annotation must not fail such a run, because an older release may have admitted the run or its parent
// without validating that annotation.
func InFlight(object metav1.Object) bool {
	if isChild(object) {
		return true
	}
	run, ok := object.(runWithCondition)
	if !ok {
		return false
	}
	reason := run.Succeeded().Reason
	isWaiting := reason == crds.ReasonQueued || strings.HasSuffix(reason, "RunPending") || strings.HasPrefix(reason, "Resolving")
	return run.HasStarted() || isWaiting
}

// NewTaskRun repeats admission's checks of Millrace's labels and annotations, for a run that may have bypassed the webhook.
// It accepts a run that has a condition, because an earlier release may have accepted that run. task is the Task that the run refers to, or nil.
func NewTaskRun(run *crds.TaskRun, task *crds.Task) field.ErrorList {
	if len(run.Status.Conditions) > 0 || run.HasStarted() || RepeatsStored(run) {
		return nil
	}
	var definition metav1.ObjectMeta
	if task != nil {
		definition = task.ObjectMeta
	}
	r := &validationReport{}
	r.validateOwnMetadata(crds.KindTaskRun, &run.ObjectMeta, &definition)
	return r.errs.FieldErrors()
}

// NewPipelineRun is like [NewTaskRun]. It also checks the metadata that the run's spec embeds.
func NewPipelineRun(run *crds.PipelineRun, pipeline *crds.Pipeline) field.ErrorList {
	if len(run.Status.Conditions) > 0 || run.HasStarted() || RepeatsStored(run) {
		return nil
	}
	var definition metav1.ObjectMeta
	if pipeline != nil {
		definition = pipeline.ObjectMeta
	}
	r, fldPath := &validationReport{}, field.NewPath("spec")
	r.validateOwnMetadata(crds.KindPipelineRun, &run.ObjectMeta, &definition)
	for i, override := range run.Spec.TaskRunSpecs {
		r.validateEmbeddedMetadata(crds.KindTaskRun, override.Metadata, fldPath.Child("taskRunSpecs").Index(i))
	}
	r.validateTaskMetadata(run.Spec.PipelineSpec, fldPath.Child("pipelineSpec"))
	return r.errs.FieldErrors()
}

// validateOwnMetadata skips what the run may have inherited from its stored definition, which happens before its first status write.
func (r *validationReport) validateOwnMetadata(kind string, run, definition *metav1.ObjectMeta) {
	own := func(all, inherited map[string]string) map[string]string {
		all = maps.Clone(all)
		maps.DeleteFunc(all, func(key, value string) bool { other, ok := inherited[key]; return ok && other == value })
		return all
	}
	r.validateLabels(own(run.Labels, definition.Labels), nil)
	r.validateAnnotations(kind, own(run.Annotations, definition.Annotations), nil)
}

func (r *validationReport) validateTaskMetadata(spec *crds.PipelineSpec, fldPath *field.Path) {
	if spec == nil {
		return
	}
	for i, task := range slices.Concat(spec.Tasks, spec.Finally) {
		taskPath := fldPath.Child("tasks").Index(i)
		if i >= len(spec.Tasks) {
			taskPath = fldPath.Child("finally").Index(i - len(spec.Tasks))
		}
		if task.TaskSpec != nil {
			r.validateEmbeddedMetadata(crds.KindTask, &task.TaskSpec.Metadata, taskPath.Child("taskSpec"))
		}
		r.validateTaskMetadata(task.PipelineSpec, taskPath.Child("pipelineSpec"))
	}
}
