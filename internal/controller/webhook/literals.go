package webhook

import (
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/api/fields/finding"
	"millrace/internal/api/validation"
	"millrace/internal/engine/variables"
)

func validateTaskRun(run *crds.TaskRun, o validation.Options) (finding.List, finding.List) {
	copied := *run
	return validateIgnoringResultText(&copied.ObjectMeta, &copied.Spec, func() (finding.List, finding.List) { return validation.TaskRun(&copied, o) })
}

func validatePipelineRun(run *crds.PipelineRun, o validation.Options) (finding.List, finding.List) {
	copied := *run
	return validateIgnoringResultText(&copied.ObjectMeta, &copied.Spec, func() (finding.List, finding.List) { return validation.PipelineRun(&copied, o) })
}

// validateIgnoringResultText validates a run whose spec may contain text from task results. Such
// text is never expanded, so errors about a "$(...)" inside it are dropped. To find them, it marks
// the text in *spec and calls validate again, so validate must read *spec.
func validateIgnoringResultText[S any](meta *metav1.ObjectMeta, spec *S, validate func() (finding.List, finding.List)) (finding.List, finding.List) {
	errs, warnings := validate()
	if len(errs) == 0 || meta.Annotations[variables.LiteralsAnnotation] == "" {
		return errs, warnings
	}
	var err error
	if *spec, err = variables.Unseal(meta, *spec); err != nil {
		return errs, warnings
	}
	remaining, _ := validate()
	return slices.DeleteFunc(errs, func(e finding.Finding) bool {
		return !slices.ContainsFunc(remaining, func(r finding.Finding) bool { return r.Field == e.Field })
	}), warnings
}
