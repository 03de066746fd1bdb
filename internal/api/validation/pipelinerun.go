package validation

import (
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
	"millrace/internal/api/defaulting"
	"millrace/internal/api/fields/finding"
	"millrace/internal/api/reference"
)

// PipelineRun validates a PipelineRun and its embedded pipeline, which may use the run's params and
// workspaces without declaring them.
func PipelineRun(run *crds.PipelineRun, o Options) (errs, warnings finding.List) {
	r := &validationReport{Options: o}
	r.validatePipelineRun(run)
	if spec := run.Spec.PipelineSpec; spec != nil {
		fldPath := field.NewPath("spec", "pipelineSpec")
		r.validatePipelineSpec(spec, fldPath)
		r.validateInlineVariables(run, fldPath)
		r.validateRunParamsAndWorkspaces(run, fldPath)
		r.warnAboutTaskInputs(spec, runScope(run), fldPath)
	}
	return r.errorsAndWarnings()
}

// RunningPipelineRun validates a run in the reconciler, before the run starts, with Options.Strict
// set. It does not check the run's pipeline; use [PipelineSpec] for that.
func RunningPipelineRun(run *crds.PipelineRun, o Options) field.ErrorList {
	o.Strict, o.Stored = true, true
	r := &validationReport{Options: o}
	r.validatePipelineRun(run)
	return r.errs.FieldErrors()
}

func (r *validationReport) validatePipelineRun(run *crds.PipelineRun) {
	spec, fldPath := &run.Spec, field.NewPath("spec")
	r.validateMetadata(&run.ObjectMeta)
	r.validateAnnotations(crds.KindPipelineRun, run.Annotations, nil)
	r.warnAboutArtifactStorage(run.Annotations)
	if spec.PipelineSpec != nil {
		r.warnAboutCacheTasks(run.Annotations, spec.PipelineSpec)
		r.validateTaskNames(run.Annotations, spec.PipelineSpec)
		r.warnIfNothingIsReusable(run.Annotations)
		if len(run.OwnerReferences) == 0 { // a nested run inherits its parent's annotation
			r.warnPipelineWithoutRetries(run.Annotations, spec.PipelineSpec)
		}
	}
	r.validatePipelineRefOrSpec(spec, fldPath)
	r.rejectDisabledInlineSpec(spec.PipelineSpec != nil, "pipelinerun", fldPath, "pipeline")
	r.validateParams(spec.Params, fldPath.Child("params"))
	for i, param := range spec.Params {
		r.rejectResultRefs(param, fldPath.Child("params").Index(i).Child("value"))
	}
	r.validatePipelineRunStatus(run, fldPath.Child("status"))
	r.validateRunArtifacts(spec.Artifacts, fldPath.Child("artifacts"))
	r.validateTimeouts(spec, fldPath)
	r.validateTaskRunSpecs(spec, fldPath.Child("taskRunSpecs"))
	r.validatePodTemplate(spec.TaskRunTemplate.PodTemplate, fldPath.Child("taskRunTemplate", "podTemplate"))
	forEachDuplicate(spec.Workspaces, func(b crds.WorkspaceBinding) string { return b.Name }, func(i int, name string) {
		r.addInvalidf(fldPath.Child("workspaces").Index(i).Child("name"), name, "duplicate workspace binding: remove one of them")
	})
	for i, b := range spec.Workspaces {
		r.validateWorkspaceBinding(b, fldPath.Child("workspaces").Index(i))
	}
}

func (r *validationReport) validatePipelineRefOrSpec(spec *crds.PipelineRunSpec, fldPath *field.Path) {
	switch {
	case spec.PipelineRef == nil && spec.PipelineSpec == nil:
		r.addRequiredf(fldPath.Child("pipelineRef"), "specify pipelineRef or pipelineSpec")
	case spec.PipelineRef != nil && spec.PipelineSpec != nil:
		r.addForbiddenf(fldPath.Child("pipelineSpec"), "pipelineRef and pipelineSpec are mutually exclusive: remove one of them")
	}
	if ref := spec.PipelineRef; ref != nil {
		r.validateRef(ref.Name, ref.ResolverRef, fldPath.Child("pipelineRef"))
	}
}

func (r *validationReport) rejectResultRefs(param crds.Param, fldPath *field.Path) {
	first := ""
	reference.EachOf(param.Value, func(name string) {
		if resultSourceTask(name) != "" && first == "" {
			first = name
		}
	})
	if first != "" {
		r.addInvalidf(fldPath, field.OmitValueType{},
			"$(%s): task results are not available in a run's params: use it in a task's params or in the pipeline's results", first)
	}
}

func (r *validationReport) validatePipelineRunStatus(run *crds.PipelineRun, fldPath *field.Path) {
	known := []crds.PipelineRunSpecStatus{
		crds.PipelineRunSpecStatusCancelled, crds.PipelineRunSpecStatusCancelledRunFinally,
		crds.PipelineRunSpecStatusStoppedRunFinally, crds.PipelineRunSpecStatusPending,
	}
	switch {
	case run.Spec.Status != "" && !slices.Contains(known, run.Spec.Status):
		r.addError(field.NotSupported(fldPath, run.Spec.Status, known))
	case run.IsPending() && run.HasStarted():
		r.addForbiddenf(fldPath, "a run that has started cannot become pending: to stop it, use %s", crds.PipelineRunSpecStatusCancelled)
	}
}

func (r *validationReport) validateTaskRunSpecs(spec *crds.PipelineRunSpec, fldPath *field.Path) {
	forEachDuplicate(spec.TaskRunSpecs, func(s crds.PipelineTaskRunSpec) string { return s.PipelineTaskName }, func(i int, name string) {
		r.warnf(fldPath.Index(i).Child("pipelineTaskName"), "duplicate entry for task %q, only the last one applies: merge them", name)
	})
	for i, override := range spec.TaskRunSpecs {
		fldPath := fldPath.Index(i)
		r.validateBetaOverrides(len(override.StepSpecs), len(override.SidecarSpecs), override.ComputeResources != nil, fldPath)
		r.validateEmbeddedMetadata(crds.KindTaskRun, override.Metadata, fldPath)
		r.validateOverrides(override.StepSpecs, override.SidecarSpecs, override.ComputeResources != nil, fldPath)
		r.validatePodTemplate(override.PodTemplate, fldPath.Child("podTemplate"))
		r.validateTimeout(override.Timeout, fldPath.Child("timeout"))
	}
}

// validateRunParamsAndWorkspaces warns of missing params and workspaces, and of overrides for
// unknown tasks.
func (r *validationReport) validateRunParamsAndWorkspaces(run *crds.PipelineRun, fldPath *field.Path) {
	spec := run.Spec.PipelineSpec
	r.validateSuppliedParams(run.Spec.Params, spec.Params, fldPath.Child("params"))
	bound := nameSet(run.Spec.Workspaces, func(w crds.WorkspaceBinding) string { return w.Name })
	for i, w := range spec.Workspaces {
		if !w.Optional && !bound[w.Name] {
			r.warnAboutf(finding.Facts{Certainty: finding.RunWillFail, Workspace: w.Name}, fldPath.Child("workspaces").Index(i),
				"workspace %q is not bound: add it to spec.workspaces, or make it optional", w.Name)
		}
	}
	tasks := nameSet(slices.Concat(spec.Tasks, spec.Finally), func(t crds.PipelineTask) string { return t.Name })
	for i, s := range run.Spec.TaskRunSpecs {
		if !tasks[s.PipelineTaskName] {
			r.warnAboutf(finding.Facts{Certainty: finding.RunWillFail}, field.NewPath("spec", "taskRunSpecs").Index(i).Child("pipelineTaskName"),
				"the pipeline has no task %q: correct the name", s.PipelineTaskName)
		}
	}
}

// validateInlineVariables checks the variables of a run's embedded pipeline. Two rules match
// Tekton's: a param passed to one task counts as declared in all tasks, and finally tasks may use
// undeclared params.
func (r *validationReport) validateInlineVariables(run *crds.PipelineRun, fldPath *field.Path) {
	spec := run.Spec.PipelineSpec
	known := embeddedPipelineScope(run)
	for i := range spec.Tasks {
		t, fldPath := &spec.Tasks[i], fldPath.Child("tasks").Index(i)
		r.validateTaskParamRefs(t, known, fldPath)
		if hasEmbeddedSteps(*t) {
			r.validateEmbeddedVariables(t, known, fldPath.Child("taskSpec"))
		}
	}
	for i := range spec.Finally {
		t, fldPath := &spec.Finally[i], fldPath.Child("finally").Index(i)
		r.validateTaskParamRefs(t, &variableScope{pipelineScope: known, allowsUndeclared: true}, fldPath)
		if hasEmbeddedSteps(*t) {
			s := taskScope(&t.TaskSpec.TaskSpec)
			s.allowsUndeclared = true
			restore := r.failsOnlyIf(r.optionalTasks[t], finding.TaskFailsIfRun)
			r.validateTaskVariables(&t.TaskSpec.TaskSpec, fldPath.Child("taskSpec"), s)
			restore()
		}
	}
	if slices.ContainsFunc(spec.Tasks, hasEmbeddedSteps) {
		r.requireObjectProperties(spec.Params, fldPath.Child("params"))
		r.validateInlineParamNames(run, fldPath)
	}
}

// validateInlineParamNames checks the syntax of all param names in a run and its embedded pipeline.
// Tekton checks them only if a task has inline steps, so call it only then.
func (r *validationReport) validateInlineParamNames(run *crds.PipelineRun, fldPath *field.Path) {
	spec := run.Spec.PipelineSpec
	declared := indexParams(spec.Params)
	r.validateSuppliedParamNames(run.Spec.Params, declared, field.NewPath("spec", "params"))
	for i, p := range spec.Params {
		r.validateParamName(p, fldPath.Child("params").Index(i))
	}
	for i, t := range spec.Tasks {
		if t.TaskSpec != nil {
			maps.Copy(declared, indexParams(t.TaskSpec.Params))
		}
		r.validateSuppliedParamNames(t.Params, declared, fldPath.Child("tasks").Index(i).Child("params"))
	}
}

// addTaskParam adds a pipeline task's param to the scope. A known object param gains the new keys.
func (s *variableScope) addTaskParam(p crds.Param) {
	known, ok := s.params[p.Name]
	switch {
	case !ok:
		s.params[p.Name] = paramInfo{paramType: defaulting.ValueType(p.Value), objectKeys: objectKeys(p.Value)}
	case known.objectKeys != nil:
		maps.Copy(known.objectKeys, objectKeys(p.Value))
	}
}

// runScope returns the params and workspaces of a run and its embedded pipeline.
func runScope(run *crds.PipelineRun) *variableScope {
	spec := run.Spec.PipelineSpec
	s := &variableScope{params: indexParams(spec.Params), workspaces: map[string]bool{}}
	s.addRunInputs(spec.Params, run.Spec.Params, run.Spec.Workspaces)
	for _, w := range spec.Workspaces {
		s.workspaces[w.Name] = true
	}
	return s
}

func embeddedPipelineScope(run *crds.PipelineRun) *variableScope {
	s := runScope(run)
	for _, t := range run.Spec.PipelineSpec.Tasks {
		for _, p := range t.Params {
			s.addTaskParam(p)
		}
		for _, w := range t.Workspaces {
			s.workspaces[w.Name] = true
		}
		if t.TaskSpec == nil {
			continue
		}
		for name, p := range indexParams(t.TaskSpec.Params) {
			if _, exists := s.params[name]; !exists {
				s.params[name] = p
			}
		}
	}
	return s
}
