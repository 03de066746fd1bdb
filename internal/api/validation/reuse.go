package validation

import (
	"slices"

	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
)

func (r *validationReport) validateReuseKey(kind, value string, fldPath *field.Path) {
	switch {
	case kind == crds.KindPipeline:
		r.warnf(fldPath, "has no effect on a Pipeline, which cannot tell a retest from a scheduled run: move it to the PipelineRun")
	case kind != crds.KindPipelineRun:
		r.warnf(fldPath, "has no effect on a task: move it to the PipelineRun")
	case value == "true" || value == "false":
		r.rejectIfNewf(fldPath, "the value is a key, not a switch: use the commit, such as $(params.revision), or remove the annotation")
	}
}

// validateReusableTasks checks that each name in crds.AnnotationReusableTasks is in the pipeline's tasks.
func (r *validationReport) validateReusableTasks(annotations map[string]string, spec *crds.PipelineSpec) {
	fldPath, value := annotationPath(nil, crds.AnnotationReusableTasks), annotations[crds.AnnotationReusableTasks]
	for _, name := range crds.ReusableTasks(annotations) {
		switch isNamed := func(t crds.PipelineTask) bool { return t.Name == name }; {
		case slices.ContainsFunc(spec.Finally, isNamed):
			r.addInvalidf(fldPath, value, "%q is a finally task, which always runs; remove the name", name)
		case !slices.ContainsFunc(spec.Tasks, isNamed):
			r.addInvalidf(fldPath, value, "the pipeline has no task %q; correct the name or remove it", name)
		}
	}
}

// warnIfNothingIsReusable checks the annotations of a PipelineRun, including those that it inherits from its Pipeline.
func (r *validationReport) warnIfNothingIsReusable(annotations map[string]string) {
	if annotations[crds.AnnotationReuseKey] != "" && len(crds.ReusableTasks(annotations)) == 0 {
		r.warnf(annotationPath(nil, crds.AnnotationReuseKey),
			"has no effect without reusable tasks: in %s, name the tasks whose only effects are their results and files", crds.AnnotationReusableTasks)
	}
}
