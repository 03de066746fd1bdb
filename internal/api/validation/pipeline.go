package validation

import (
	"slices"

	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
	"millrace/internal/api/fields/finding"
	"millrace/internal/api/reference"
)

// Pipeline validates a Pipeline, which must declare everything that its tasks use.
func Pipeline(pipeline *crds.Pipeline, o Options) (errs, warnings finding.List) {
	r := &validationReport{Options: o}
	r.validateMetadata(&pipeline.ObjectMeta)
	r.validateAnnotations(crds.KindPipeline, pipeline.Annotations, nil)
	r.warnAboutArtifactStorage(pipeline.Annotations)
	r.warnAboutCacheTasks(pipeline.Annotations, &pipeline.Spec)
	r.validateTaskNames(pipeline.Annotations, &pipeline.Spec)
	r.warnPipelineWithoutRetries(pipeline.Annotations, &pipeline.Spec)
	fldPath := field.NewPath("spec")
	r.validatePipelineSpec(&pipeline.Spec, fldPath)
	r.validatePipelineVariables(&pipeline.Spec, fldPath)
	return r.errorsAndWarnings()
}

// PipelineSpec validates a run's embedded or resolved pipeline, which may use undeclared params.
func PipelineSpec(spec *crds.PipelineSpec, fldPath *field.Path, o Options) (field.ErrorList, []string) {
	o.Stored = true
	r := &validationReport{Options: o}
	r.validatePipelineSpec(spec, fldPath)
	return r.errs.FieldErrors(), r.warnings.Strings()
}

func (r *validationReport) validatePipelineSpec(spec *crds.PipelineSpec, fldPath *field.Path) {
	r.markOptionalTasks(spec)
	r.validateParamTypes(spec.Params, fldPath.Child("params"))
	r.validatePipelineTasks(spec, fldPath)
	r.validateGraph(spec, fldPath)
	r.validatePipelineWorkspaces(spec.Workspaces, fldPath.Child("workspaces"))
	r.validatePipelineResults(spec, fldPath.Child("results"))
	r.validatePipelineArtifacts(spec, fldPath)
}

func (r *validationReport) validatePipelineTasks(spec *crds.PipelineSpec, fldPath *field.Path) {
	tasks, finally := fldPath.Child("tasks"), fldPath.Child("finally")
	switch {
	case len(spec.Tasks) == 0 && len(spec.Finally) > 0:
		r.addRequiredf(tasks, "tasks must not be empty when finally is set: add a task, or move one from finally")
	case len(spec.Tasks) == 0 && isEmptyPipeline(spec):
		r.addRequiredf(tasks, "a pipeline needs at least one task")
	case len(spec.Tasks) == 0:
		r.warnRunWillFailf(tasks, field.OmitValueType{}, "a pipeline needs at least one task")
	}
	names := map[string]bool{}
	for i := range spec.Tasks {
		r.validatePipelineTask(&spec.Tasks[i], names, tasks.Index(i))
	}
	for i := range spec.Finally {
		t, fldPath := &spec.Finally[i], finally.Index(i)
		r.validatePipelineTask(t, names, fldPath)
		if len(t.RunAfter) > 0 {
			r.addForbiddenf(fldPath.Child("runAfter"), "finally tasks run in parallel after all other tasks: remove runAfter")
		}
	}
	r.validateContextVariables(spec.Tasks, tasks)
	r.validateContextVariables(spec.Finally, finally)
}

func isEmptyPipeline(spec *crds.PipelineSpec) bool {
	return spec.DisplayName == "" && spec.Description == "" &&
		len(spec.Params)+len(spec.Tasks)+len(spec.Finally)+len(spec.Workspaces)+len(spec.Results) == 0
}

func (r *validationReport) validatePipelineWorkspaces(declared []crds.PipelineWorkspaceDeclaration, fldPath *field.Path) {
	forEachDuplicate(declared, func(w crds.PipelineWorkspaceDeclaration) string { return w.Name }, func(i int, name string) {
		r.addInvalidf(fldPath.Index(i).Child("name"), name, "duplicate workspace: remove one of the declarations")
	})
	for i, w := range declared {
		if w.Name == "" {
			r.addRequiredf(fldPath.Index(i).Child("name"), "specify the name of the workspace")
		}
	}
}

// validatePipelineVariables checks that tasks use only declared params and workspaces.
func (r *validationReport) validatePipelineVariables(spec *crds.PipelineSpec, fldPath *field.Path) {
	workspaces := nameSet(spec.Workspaces, func(w crds.PipelineWorkspaceDeclaration) string { return w.Name })
	known := &variableScope{params: indexParams(spec.Params), workspaces: workspaces, isPipeline: true}
	r.validateTaskListVariables(spec.Tasks, known, fldPath.Child("tasks"))
	r.validateTaskListVariables(spec.Finally, known, fldPath.Child("finally"))
	if slices.ContainsFunc(slices.Concat(spec.Tasks, spec.Finally), func(t crds.PipelineTask) bool { return t.TaskSpec != nil }) {
		r.requireObjectProperties(spec.Params, fldPath.Child("params"))
	}
	r.warnAboutTaskInputs(spec, known, fldPath)
}

func (r *validationReport) validateTaskListVariables(tasks []crds.PipelineTask, known *variableScope, fldPath *field.Path) {
	for i := range tasks {
		t, fldPath := &tasks[i], fldPath.Index(i)
		r.validateTaskParamRefs(t, known, fldPath)
		r.validateTaskWorkspaces(t.Workspaces, known.workspaces, fldPath.Child("workspaces"))
		if hasEmbeddedSteps(*t) {
			r.validateEmbeddedVariables(t, known, fldPath.Child("taskSpec"))
		}
	}
}

// hasEmbeddedSteps reports whether t embeds a regular task rather than a custom task.
func hasEmbeddedSteps(t crds.PipelineTask) bool {
	return t.TaskSpec != nil && t.TaskSpec.APIVersion == "" && len(t.TaskSpec.Steps) > 0
}

// passedParams returns the names of the params that a pipeline task passes to its run.
func passedParams(t *crds.PipelineTask) map[string]bool {
	passed := map[string]bool{}
	if t.Matrix != nil {
		passed = matrixParamNames(t.Matrix)
	}
	for _, p := range t.Params {
		passed[p.Name] = true
	}
	return passed
}

// validateEmbeddedVariables checks the variables in an embedded task, which may also use the
// pipeline's params and workspaces.
func (r *validationReport) validateEmbeddedVariables(t *crds.PipelineTask, known *variableScope, fldPath *field.Path) {
	s := taskScope(&t.TaskSpec.TaskSpec)
	s.pipelineScope, s.passedParams, s.passedStrings = known, passedParams(t), map[string]bool{}
	for _, p := range t.Params {
		_, isReference := reference.Whole(p.Value.StringVal)
		s.passedStrings[p.Name] = p.Value.StringVal != "" && !isReference
	}
	defer r.failsOnlyIf(r.optionalTasks[t], finding.TaskFailsIfRun)()
	for _, w := range t.Workspaces {
		s.workspaces[w.Name] = true
	}
	r.requireObjectProperties(t.TaskSpec.Params, fldPath.Child("params"))
	r.validateTaskVariables(&t.TaskSpec.TaskSpec, fldPath, s)
}
