package lint

import (
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
	"millrace/internal/api/graph"
	"millrace/internal/api/reference"
	"millrace/internal/api/validation"
)

// A referenceChecker checks an object against the Tasks, Pipelines and StepActions that it names.
// The admission webhook sees one object at a time, so a cluster finds these errors only in a run.
type referenceChecker struct {
	referrer            *Object
	index               *objectIndex
	totals              *Report // counts the tasks and pipelines that are not checked
	hasDefaultWorkspace bool
	inOptionalTask      bool // see validation.OptionalTasks
}

func (r referenceChecker) check() {
	at := field.NewPath("spec")
	switch v := r.referrer.Typed.(type) {
	case *crds.Task:
		r.checkSteps(v.Spec.Steps, at)
	case *crds.Pipeline:
		r.checkPipeline(&v.Spec, at)
	case *crds.TaskRun:
		r.checkTaskRun(&v.Spec, at)
	case *crds.PipelineRun:
		r.checkPipelineRun(v, at)
	}
}

// find returns the definition that a reference names, or nil if it is remote, missing or ambiguous.
func (r referenceChecker) find(kind, name string, resolver crds.ResolverRef, at *field.Path) *use {
	checkResolverParams(r.referrer, resolver, at)
	isByLiteralName := name != "" && resolver.Resolver == "" && !strings.Contains(name, "$(")
	if !isByLiteralName || !r.index.kinds[kind] {
		return nil
	}
	switch m := r.index.find(r.referrer, kind, name); {
	case len(m.nearest) == 0:
		r.referrer.report(RuleMissingDefinition, Warning, at.Child("name").String(),
			fmt.Sprintf("%s %q is not in these files, so its use is not checked", kind, name))
	case m.likeliest == nil:
		r.referrer.report(ruleAmbiguousDefinition, Warning, at.Child("name").String(),
			fmt.Sprintf("%s %q is defined in %s and again in %s, so its use is not checked",
				kind, name, m.nearest[0].document, m.nearest[1].document))
	case m.likeliest.signature != nil:
		return &use{signature: m.likeliest.signature, referrer: r.referrer, definition: m.likeliest, guessed: len(m.nearest) > 1, optional: r.inOptionalTask}
	}
	return nil
}

func (r referenceChecker) findTask(ref *crds.TaskRef, at *field.Path) (task *use) {
	if ref == nil {
		return nil
	}
	if !IsCustomTask(ref) {
		task = r.find(crds.KindTask, ref.Name, ref.ResolverRef, at.Child("taskRef"))
	}
	if task != nil && !task.definition.hasVersion(r.referrer.requestedVersions[at.String()]) {
		task = nil
	}
	if task == nil {
		r.totals.UncheckedTasks++
	}
	return task
}

// IsCustomTask reports whether ref names something other than a Task.
func IsCustomTask(ref *crds.TaskRef) bool {
	return ref.Kind != "" && ref.Kind != crds.KindTask || !crds.IsGroup(ref.APIVersion)
}

func (r referenceChecker) findPipeline(ref *crds.PipelineRef, at *field.Path) *use {
	if ref == nil {
		return nil
	}
	pipeline := r.find(crds.KindPipeline, ref.Name, ref.ResolverRef, at.Child("pipelineRef"))
	if pipeline == nil {
		r.totals.UncheckedPipelines++
	}
	return pipeline
}

func (r referenceChecker) checkSteps(steps []crds.Step, spec *field.Path) {
	for i, step := range steps {
		if step.Ref == nil {
			continue
		}
		at := spec.Child("steps").Index(i)
		if action := r.find(crds.KindStepAction, step.Ref.Name, step.Ref.ResolverRef, at.Child("ref")); action != nil {
			action.checkParams(step.Params, nil, at)
			action.confirmFailures(step.Params, at)
		}
	}
}

func (r referenceChecker) checkTaskRun(run *crds.TaskRunSpec, at *field.Path) {
	if run.TaskSpec != nil {
		r.checkSteps(run.TaskSpec.Steps, at.Child("taskSpec"))
		checkEmbeddedParams(r.referrer, run.TaskSpec.Params, run.Params, at)
		checkObjectKeys(r.referrer, run.TaskSpec.Params, run.Params, at)
		checkStepIndexes(r.referrer, run.TaskSpec, run.Params, at.Child("taskSpec"))
		checkMounts(r.referrer, run.TaskSpec, []*crds.PodTemplate{run.PodTemplate}, at.Child("taskSpec"))
		r.embedded("the embedded Task", run.TaskSpec).checkStepSpecs(run.StepSpecs, at)
	}
	task := r.findTask(run.TaskRef, at)
	if task == nil {
		return
	}
	task.checkParams(run.Params, nil, at)
	task.checkStepSpecs(run.StepSpecs, at)
	if definition, ok := task.definition.Typed.(*crds.Task); ok && !task.guessed {
		checkStepIndexes(r.referrer, &definition.Spec, run.Params, at.Child("taskRef"))
	}
	if !r.hasDefaultWorkspace {
		task.checkRequiredWorkspaces(boundWorkspaces(run.Workspaces), at)
	}
	for i, w := range run.Workspaces {
		task.checkWorkspaceBinding(w.Name, false, at.Child("workspaces").Index(i))
	}
}

func (r referenceChecker) checkPipelineRun(run *crds.PipelineRun, at *field.Path) {
	if spec := run.Spec.PipelineSpec; spec != nil {
		r.checkPipeline(spec, at.Child("pipelineSpec"))
		checkEmbeddedParams(r.referrer, spec.Params, run.Spec.Params, at)
		checkObjectKeys(r.referrer, spec.Params, run.Spec.Params, at)
		r.checkEmbeddedTasks(&run.Spec, at)
		checkTaskIndexes(r.referrer, spec, run.Spec.Params, at.Child("pipelineSpec"))
	}
	pipeline := r.findPipeline(run.Spec.PipelineRef, at)
	if pipeline == nil {
		return
	}
	pipeline.checkParams(run.Spec.Params, nil, at)
	pipeline.checkRequiredWorkspaces(boundWorkspaces(run.Spec.Workspaces), at)
	for i, spec := range run.Spec.TaskRunSpecs {
		if !pipeline.tasks[spec.PipelineTaskName] {
			pipeline.errorf(ruleUnknownTask, at.Child("taskRunSpecs").Index(i), "%s has no task %q: correct pipelineTaskName",
				pipeline.title, spec.PipelineTaskName)
		}
	}
	pipeline.checkTaskNames(run.Annotations)
	if definition, ok := pipeline.definition.Typed.(*crds.Pipeline); ok && !pipeline.guessed {
		checkTaskIndexes(r.referrer, &definition.Spec, run.Spec.Params, at.Child("pipelineRef"))
	}
}

func eachTask(spec *crds.PipelineSpec, at *field.Path, visit func(*crds.PipelineTask, *field.Path)) {
	for i := range spec.Tasks {
		visit(&spec.Tasks[i], at.Child("tasks").Index(i))
	}
	for i := range spec.Finally {
		visit(&spec.Finally[i], at.Child("finally").Index(i))
	}
}

func (r referenceChecker) checkPipeline(spec *crds.PipelineSpec, at *field.Path) {
	optionalWorkspaces := map[string]bool{}
	for _, w := range spec.Workspaces {
		optionalWorkspaces[w.Name] = w.Optional
	}
	tasks, optionalTasks := map[string]*use{}, validation.OptionalTasks(spec)
	eachTask(spec, at, func(t *crds.PipelineTask, at *field.Path) {
		inner := r
		inner.inOptionalTask = r.inOptionalTask || optionalTasks[t.Name]
		tasks[t.Name] = inner.checkPipelineTask(t, optionalWorkspaces, at)
	})
	eachTask(spec, at, func(t *crds.PipelineTask, at *field.Path) {
		graph.Texts(t, at, func(text graph.Text) { checkResults(tasks, crds.NewString(text.Text), text.At) })
	})
	r.checkGuardedResults(spec, tasks, at.Child("results"))
	eachTask(spec, nil, func(t *crds.PipelineTask, _ *field.Path) { // admission has checked only the tasks' references to these
		if len(spec.Results) > 0 && t.TaskSpec != nil && !t.TaskSpec.IsCustom() {
			tasks[t.Name] = r.embeddedTask(t)
			tasks[t.Name].stringResults = nil
		}
	})
	for i, result := range spec.Results {
		checkResults(tasks, result.Value, at.Child("results").Index(i).Child("value"))
	}
}

// checkGuardedResults warns about a pipeline result that comes from a step with a when expression.
func (r referenceChecker) checkGuardedResults(spec *crds.PipelineSpec, tasks map[string]*use, at *field.Path) {
	if len(spec.Results) == 0 {
		return
	}
	steps := map[string]string{} // by TASK.results.RESULT
	eachTask(spec, nil, func(t *crds.PipelineTask, _ *field.Path) {
		var guarded map[string]string
		if t.TaskSpec != nil {
			guarded = guardedResults(&t.TaskSpec.TaskSpec)
		} else if task := tasks[t.Name]; task != nil {
			guarded = task.guardedResults
		}
		for result, step := range guarded {
			steps[t.Name+".results."+result] = step
		}
	})
	for i, result := range spec.Results {
		reference.EachOf(result.Value, func(name string) {
			_, rest, _ := strings.Cut(name, ".") // after tasks or finally
			ref, _ := reference.OfTask("tasks." + rest)
			if step, ok := steps[ref.Task+".results."+ref.Result]; ok {
				r.referrer.report(ruleUnknownResult, Warning, at.Index(i).Child("value").String(), fmt.Sprintf(
					"$(%s) has no value if the step %q is skipped: write the result in a step without when, or move when to the task", name, step))
			}
		})
	}
}

// checkPipelineTask checks one pipeline task, and returns the Task that it refers to, or nil.
func (r referenceChecker) checkPipelineTask(t *crds.PipelineTask, optionalWorkspaces map[string]bool, at *field.Path) *use {
	bound := namesOf(t.Workspaces, func(w crds.WorkspacePipelineTaskBinding) string { return w.Name })
	if t.TaskSpec != nil && !t.TaskSpec.IsCustom() {
		r.checkSteps(t.TaskSpec.Steps, at.Child("taskSpec"))
		checkEmbeddedParams(r.referrer, t.TaskSpec.Params, t.Params, at)
	}
	if t.PipelineSpec != nil {
		r.checkPipeline(t.PipelineSpec, at.Child("pipelineSpec"))
		checkEmbeddedParams(r.referrer, t.PipelineSpec.Params, t.Params, at)
	}
	if pipeline := r.findPipeline(t.PipelineRef, at); pipeline != nil {
		pipeline.checkParams(t.Params, t.Matrix, at)
		pipeline.checkRequiredWorkspaces(bound, at)
	}
	r.checkClusterTask(t.TaskRef, at)
	task := r.findTask(t.TaskRef, at)
	if task == nil {
		return nil
	}
	if task.propagated = r.referrer.inlinedWith; task.propagated != nil {
		task.definition.inlinedWith = task.propagated
	}
	task.checkParams(t.Params, t.Matrix, at)
	task.confirmFailures(t.Params, at)
	if !r.hasDefaultWorkspace {
		task.checkRequiredWorkspaces(bound, at)
	}
	for i, w := range t.Workspaces {
		task.checkWorkspaceBinding(w.Name, optionalWorkspaces[w.Workspace], at.Child("workspaces").Index(i))
	}
	return task
}

// checkClusterTask reports a pipeline task's reference to a ClusterTask that has Tekton's apiVersion.
// Admission accepts it as a custom task, but no controller would run it.
func (r referenceChecker) checkClusterTask(ref *crds.TaskRef, at *field.Path) {
	hasTektonGroup := ref != nil && ref.APIVersion != "" && crds.IsGroup(ref.APIVersion)
	if hasTektonGroup && ref.Kind == "ClusterTask" {
		r.referrer.report(ruleDeprecated, Error, at.Child("taskRef", "apiVersion").String(),
			"ClusterTasks were removed: create a Task and refer to it with resolver: cluster")
	}
}

// checkResults checks that each task result that value refers to is declared by its Task.
func checkResults(tasks map[string]*use, value crds.ParamValue, at *field.Path) {
	var names []string
	reference.EachOf(value, func(name string) { names = append(names, name) })
	slices.Sort(names)
	for _, name := range names {
		ref, ok := reference.OfTask(name)
		task := tasks[ref.Task]
		if task == nil {
			continue
		}
		if ok && ref.Result != "" && !task.results[ref.Result] {
			task.errorf(ruleUnknownResult, at, "%s has no result %q: correct the name, or declare it there", task.title, ref.Result)
		} else if problem := validation.StringResultProblem(ref); problem != "" && task.stringResults[ref.Result] {
			task.reportf(ruleUnknownResult, Warning, at, "%s", problem)
		}
	}
}

func boundWorkspaces(bindings []crds.WorkspaceBinding) map[string]bool {
	return namesOf(bindings, func(b crds.WorkspaceBinding) string { return b.Name })
}
