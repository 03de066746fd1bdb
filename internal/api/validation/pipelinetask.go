package validation

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
	"millrace/internal/api/fields/finding"
)

// validatePipelineTask checks one task in isolation. names holds the names of earlier tasks.
func (r *validationReport) validatePipelineTask(t *crds.PipelineTask, names map[string]bool, fldPath *field.Path) {
	switch {
	case len(validation.IsDNS1123Label(t.Name)) > 0:
		r.addInvalidf(fldPath.Child("name"), t.Name,
			"invalid task name: use at most %d lowercase letters, digits and -, starting and ending with a letter or digit", maxNameLength)
	case names[t.Name]:
		r.addInvalidf(fldPath.Child("name"), t.Name, "duplicate task name: rename one of the tasks")
	}
	names[t.Name] = true
	r.validateTaskRefOrEmbedded(t, fldPath)
	r.rejectBetaFieldIfStable(t.OnError != "", fldPath, "onError")
	r.rejectBetaFieldIfStable(t.Matrix != nil && len(t.Matrix.Params)+len(t.Matrix.Include) > 0, fldPath, "matrix")
	r.validateTaskOnError(t, fldPath)
	r.validateWhen(t.When, fldPath.Child("when"))
	r.validateTaskParams(t.Params, fldPath.Child("params"))
	r.validateMatrix(t, fldPath)
	if t.Retries < 0 {
		r.warnf(fldPath.Child("retries"), "a negative value is treated as 0: remove it")
	}
	if t.Timeout != nil && t.Timeout.Duration < 0 {
		r.warnRunWillFailf(fldPath.Child("timeout"), t.Timeout.Duration.String(),
			"must not be negative: use a duration such as 90s or 1h30m, or 0 for no timeout")
	}
}

func (r *validationReport) validateTaskRefOrEmbedded(t *crds.PipelineTask, fldPath *field.Path) {
	r.validateNestedPipelineEnabled(t, fldPath)
	r.rejectDisabledInlineSpec(t.TaskSpec != nil, "pipeline", fldPath, "task")
	r.rejectDisabledInlineSpec(t.PipelineSpec != nil, "pipeline", fldPath, "pipeline")
	switch given := taskSourceFields(t); len(given) {
	case 0:
		r.addRequiredf(fldPath.Child("taskRef"), "specify taskRef or taskSpec")
	case 1:
	default:
		r.addForbiddenf(fldPath.Child(given[1]), "%s are mutually exclusive: keep only one", strings.Join(given, " and "))
	}
	if t.TaskRef != nil {
		r.validateTaskRef(t.TaskRef, fldPath.Child("taskRef"))
	}
	if t.TaskSpec != nil {
		restore := r.failsOnlyIf(r.optionalTasks[t], finding.TaskFailsIfRun)
		r.validateEmbeddedTask(t.TaskSpec, fldPath.Child("taskSpec"))
		restore()
	}
	if t.PipelineRef != nil {
		r.validateRef(t.PipelineRef.Name, t.PipelineRef.ResolverRef, fldPath.Child("pipelineRef"))
	}
	if t.PipelineSpec != nil {
		r.validatePipelineSpec(t.PipelineSpec, fldPath.Child("pipelineSpec"))
	}
}

func taskSourceFields(t *crds.PipelineTask) []string {
	var given []string
	for _, source := range []struct {
		name  string
		isSet bool
	}{
		{"taskRef", t.TaskRef != nil}, {"taskSpec", t.TaskSpec != nil},
		{"pipelineRef", t.PipelineRef != nil}, {"pipelineSpec", t.PipelineSpec != nil},
	} {
		if source.isSet {
			given = append(given, source.name)
		}
	}
	return given
}

func (r *validationReport) validateNestedPipelineEnabled(t *crds.PipelineTask, fldPath *field.Path) {
	const message = "nested pipelines are disabled: set enable-api-fields to \"alpha\" in the feature-flags ConfigMap, or move the tasks into this pipeline"
	if t.PipelineRef != nil && !r.Alpha {
		r.addForbiddenf(fldPath.Child("pipelineRef"), message)
	}
	if t.PipelineSpec != nil && !r.Alpha {
		r.addForbiddenf(fldPath.Child("pipelineSpec"), message)
	}
}

// validateTaskRef checks a taskRef. An apiVersion, or a kind other than Task, means a custom task.
func (r *validationReport) validateTaskRef(ref *crds.TaskRef, fldPath *field.Path) {
	switch {
	case ref.Kind == "ClusterTask" && ref.APIVersion == "":
		r.addInvalidf(fldPath.Child("apiVersion"), "", "ClusterTasks were removed: create a Task and refer to it with resolver: cluster")
	case ref.APIVersion != "" || ref.Kind != "" && ref.Kind != crds.KindTask:
		r.validateCustomTaskKind(ref.APIVersion, ref.Kind, fldPath)
	default:
		r.validateRef(ref.Name, ref.ResolverRef, fldPath)
	}
}

func (r *validationReport) validateEmbeddedTask(t *crds.EmbeddedTask, fldPath *field.Path) {
	r.validateEmbeddedMetadata(crds.KindTask, &t.Metadata, fldPath)
	if t.APIVersion != "" {
		r.rejectRetryPolicy(t.Metadata.Annotations, fldPath)
	}
	if len(t.Steps) > 0 && t.APIVersion != "" {
		r.addForbiddenf(fldPath.Child("apiVersion"), "this field is for custom tasks and cannot be combined with steps: remove one of them")
	}
	if len(t.Steps) > 0 && t.Kind != "" {
		r.addForbiddenf(fldPath.Child("kind"), "this field is for custom tasks and cannot be combined with steps: remove one of them")
	}
	if t.APIVersion != "" || t.Kind != "" && t.Kind != crds.KindTask {
		r.validateCustomTaskKind(t.APIVersion, t.Kind, fldPath)
		return
	}
	// Turn off Strict, so that a problem in an embedded task fails only its TaskRun, which
	// validates the task again, and not the whole PipelineRun.
	defer func(strict bool) { r.Strict = strict }(r.Strict)
	r.Strict = false
	r.validateTaskSpec(&t.TaskSpec, fldPath)
}

func (r *validationReport) validateCustomTaskKind(apiVersion, kind string, fldPath *field.Path) {
	group, version, _ := strings.Cut(apiVersion, "/")
	switch {
	case apiVersion == "":
		r.addRequiredf(fldPath.Child("apiVersion"), "a custom task requires apiVersion: specify group/version, or remove kind to run a Task")
	case group == "" || version == "" || strings.Contains(version, "/"):
		r.addInvalidf(fldPath.Child("apiVersion"), apiVersion, "invalid apiVersion: use group/version, such as example.dev/v1")
	}
	if kind == "" {
		r.addRequiredf(fldPath.Child("kind"), "a custom task requires kind: specify it, or remove apiVersion to run a Task")
	}
}

func (r *validationReport) validateTaskOnError(t *crds.PipelineTask, fldPath *field.Path) {
	fldPath = fldPath.Child("onError")
	known := []crds.PipelineTaskOnErrorType{crds.PipelineTaskContinue, crds.PipelineTaskStopAndFail}
	switch {
	case t.OnError == "":
	case strings.HasPrefix(string(t.OnError), "$(params"): // resolved at run time
	case !slices.Contains(known, t.OnError):
		r.addError(field.NotSupported(fldPath, t.OnError, known))
	case t.OnError == crds.PipelineTaskContinue && t.Retries > 0:
		r.addForbiddenf(fldPath, "onError: continue cannot be combined with retries: remove one of them")
	}
}

// validateTaskParams rejects duplicate names. Unlike validateParams, it is case-sensitive.
func (r *validationReport) validateTaskParams(params crds.Params, fldPath *field.Path) {
	forEachDuplicate(params, func(p crds.Param) string { return p.Name }, func(i int, name string) {
		r.addInvalidf(fldPath.Index(i).Child("name"), name, "duplicate param: remove one of them")
	})
}
