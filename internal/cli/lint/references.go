package lint

import (
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
	"millrace/crds/graph"
	"millrace/crds/reference"
	"millrace/reconcile/variables"
)

// A referenceChecker checks an object against the Tasks, Pipelines and StepActions that it names.
// The admission webhook sees one object at a time, so a cluster finds these errors only in a run.
type referenceChecker struct {
	referrer            *Object
	index               objectIndex
	hasDefaultWorkspace bool
}

func (r referenceChecker) errorf(at *field.Path, format string, args ...any) {
	r.referrer.addFinding(Error, at.String(), fmt.Sprintf(format, args...))
}

func (r referenceChecker) check() {
	at := field.NewPath("spec")
	switch v := r.referrer.Typed.(type) {
	case *crds.Task:
		r.checkSteps(v.Spec.Steps, at)
	case *crds.Pipeline:
		r.checkPipeline(&v.Spec, nil, at)
	case *crds.TaskRun:
		if v.Spec.TaskSpec != nil {
			r.checkSteps(v.Spec.TaskSpec.Steps, at.Child("taskSpec"))
		}
		if task := r.findTask(v.Spec.TaskRef, at); task != nil {
			r.checkParams(fmt.Sprintf("Task %q", task.Name), task.Spec.Params, v.Spec.Params, nil, at)
			bound := workspaceNames(v.Spec.Workspaces)
			r.checkRequiredWorkspaces(task, bound, at)
			for i, name := range bound {
				r.checkWorkspaceBinding(task, name, false, at.Child("workspaces").Index(i))
			}
		}
	case *crds.PipelineRun:
		r.checkPipelineRun(&v.Spec, at)
	}
}

func (r referenceChecker) findTask(ref *crds.TaskRef, at *field.Path) *crds.Task {
	if ref == nil || ref.Kind != "" && (ref.Kind != crds.KindTask || ref.APIVersion != "") {
		return nil // no reference, or a custom task, which lint cannot check
	}
	task, _ := r.index.findDefinition(r.referrer, crds.KindTask, ref.Name, ref.ResolverRef, at.Child("taskRef")).(*crds.Task)
	return task
}

func (r referenceChecker) checkSteps(steps []crds.Step, spec *field.Path) {
	for i, step := range steps {
		if step.Ref == nil {
			continue
		}
		at := spec.Child("steps").Index(i)
		action, ok := r.index.findDefinition(r.referrer, crds.KindStepAction, step.Ref.Name, step.Ref.ResolverRef, at.Child("ref")).(*crds.StepAction)
		if !ok {
			continue
		}
		r.checkParams(fmt.Sprintf("StepAction %q", action.Name), action.Spec.Params, nil, step.Params, at)
		for j, param := range step.Params {
			if !slices.ContainsFunc(action.Spec.Params, func(p crds.ParamSpec) bool { return p.Name == param.Name }) {
				r.errorf(at.Child("params").Index(j), "StepAction %q has no param %q: remove it, or declare it there", action.Name, param.Name)
			}
		}
	}
}

func (r referenceChecker) checkPipelineRun(run *crds.PipelineRunSpec, at *field.Path) {
	bound := workspaceNames(run.Workspaces)
	if run.PipelineSpec != nil {
		r.checkPipeline(run.PipelineSpec, bound, at.Child("pipelineSpec"))
	}
	if run.PipelineRef == nil {
		return
	}
	pipeline, ok := r.index.findDefinition(r.referrer, crds.KindPipeline, run.PipelineRef.Name, run.PipelineRef.ResolverRef, at.Child("pipelineRef")).(*crds.Pipeline)
	if !ok {
		return
	}
	r.checkParams(fmt.Sprintf("Pipeline %q", pipeline.Name), pipeline.Spec.Params, run.Params, nil, at)
	for _, w := range pipeline.Spec.Workspaces {
		if !w.Optional && !slices.Contains(bound, w.Name) {
			r.errorf(at.Child("workspaces"), "Pipeline %q requires the workspace %q: bind it", pipeline.Name, w.Name)
		}
	}
	tasks := slices.Concat(pipeline.Spec.Tasks, pipeline.Spec.Finally)
	for i, spec := range run.TaskRunSpecs {
		if !slices.ContainsFunc(tasks, func(t crds.PipelineTask) bool { return t.Name == spec.PipelineTaskName }) {
			r.errorf(at.Child("taskRunSpecs").Index(i), "Pipeline %q has no task %q: correct pipelineTaskName", pipeline.Name, spec.PipelineTaskName)
		}
	}
}

// checkPipeline checks the references in a Pipeline spec. propagated lists the workspaces that an
// embedded spec inherits from its run.
func (r referenceChecker) checkPipeline(spec *crds.PipelineSpec, propagated []string, at *field.Path) {
	eachTask := func(visit func(*crds.PipelineTask, *field.Path)) {
		for i := range spec.Tasks {
			visit(&spec.Tasks[i], at.Child("tasks").Index(i))
		}
		for i := range spec.Finally {
			visit(&spec.Finally[i], at.Child("finally").Index(i))
		}
	}
	tasks := map[string]*crds.Task{}
	eachTask(func(t *crds.PipelineTask, at *field.Path) {
		tasks[t.Name] = r.checkPipelineTask(spec, t, propagated, at)
	})
	eachTask(func(t *crds.PipelineTask, at *field.Path) {
		graph.Texts(t, at, func(text graph.Text) { r.checkResults(tasks, crds.NewString(text.Text), text.At) })
	})
	for i, result := range spec.Results {
		r.checkResults(tasks, result.Value, at.Child("results").Index(i).Child("value"))
	}
}

// checkPipelineTask checks one pipeline task, and returns the Task that it refers to, or nil.
func (r referenceChecker) checkPipelineTask(spec *crds.PipelineSpec, t *crds.PipelineTask, propagatedWorkspaces []string, at *field.Path) *crds.Task {
	bound := slices.Clone(propagatedWorkspaces)
	for _, w := range t.Workspaces {
		bound = append(bound, w.Name)
	}
	if t.TaskSpec != nil {
		r.checkSteps(t.TaskSpec.Steps, at.Child("taskSpec"))
	}
	if t.PipelineSpec != nil {
		r.checkPipeline(t.PipelineSpec, bound, at.Child("pipelineSpec"))
	}
	task := r.findTask(t.TaskRef, at)
	if task == nil {
		return nil
	}
	var matrix crds.Params
	if t.Matrix != nil {
		matrix = slices.Clone(t.Matrix.Params)
		for _, include := range t.Matrix.Include {
			matrix = append(matrix, include.Params...)
		}
	}
	r.checkParams(fmt.Sprintf("Task %q", task.Name), task.Spec.Params, t.Params, matrix, at)
	r.checkRequiredWorkspaces(task, bound, at)
	for i, w := range t.Workspaces {
		optional := slices.ContainsFunc(spec.Workspaces, func(d crds.PipelineWorkspaceDeclaration) bool { return d.Optional && d.Name == w.Workspace })
		r.checkWorkspaceBinding(task, w.Name, optional, at.Child("workspaces").Index(i))
	}
	return task
}

// checkParams checks that every required param has a value of the declared type. Params in
// presenceOnly, such as matrix params, count as present and are not type-checked.
func (r referenceChecker) checkParams(definitionName string, declared crds.ParamSpecs, given, presenceOnly crds.Params, at *field.Path) {
	for _, spec := range declared {
		named := func(p crds.Param) bool { return p.Name == spec.Name }
		if i := slices.IndexFunc(given, named); i >= 0 {
			if err := variables.Check(crds.ParamSpecs{spec}, given[i:i+1]); err != nil {
				r.errorf(at.Child("params").Index(i).Child("value"), "the value does not fit its declaration in %s: %v", definitionName, err)
			}
		} else if spec.Default == nil && !slices.ContainsFunc(presenceOnly, named) {
			r.errorf(at.Child("params"), "%s requires the param %q: pass it, or give it a default", definitionName, spec.Name)
		}
	}
}

func (r referenceChecker) checkRequiredWorkspaces(task *crds.Task, boundWorkspaces []string, at *field.Path) {
	for _, w := range task.Spec.Workspaces {
		if !w.Optional && !r.hasDefaultWorkspace && !slices.Contains(boundWorkspaces, w.Name) {
			r.errorf(at.Child("workspaces"), "Task %q requires the workspace %q: bind it", task.Name, w.Name)
		}
	}
}

// checkWorkspaceBinding checks a pipeline task's binding against the workspaces that task declares.
func (r referenceChecker) checkWorkspaceBinding(task *crds.Task, workspace string, optionalInPipeline bool, at *field.Path) {
	switch i := slices.IndexFunc(task.Spec.Workspaces, func(w crds.WorkspaceDeclaration) bool { return w.Name == workspace }); {
	case i < 0 && !optionalInPipeline:
		r.errorf(at, "Task %q has no workspace %q: remove the binding, or declare it there", task.Name, workspace)
	case i >= 0 && optionalInPipeline && !task.Spec.Workspaces[i].Optional:
		r.errorf(at, "Task %q requires the workspace %q, but the Pipeline's is optional: make both optional or both required", task.Name, workspace)
	}
}

// checkResults checks that each task result that value refers to is declared by its Task.
func (r referenceChecker) checkResults(tasks map[string]*crds.Task, value crds.ParamValue, at *field.Path) {
	var names []string
	reference.EachOf(value, func(name string) { names = append(names, name) })
	slices.Sort(names)
	for _, name := range names {
		ref, ok := reference.OfTask(name)
		if task := tasks[ref.Task]; ok && ref.Result != "" && task != nil &&
			!slices.ContainsFunc(task.Spec.Results, func(result crds.TaskResult) bool { return result.Name == ref.Result }) {
			r.errorf(at, "Task %q has no result %q: correct the name, or declare it there", task.Name, ref.Result)
		}
	}
}

func workspaceNames(bindings []crds.WorkspaceBinding) []string {
	names := make([]string, len(bindings))
	for i, b := range bindings {
		names[i] = b.Name
	}
	return names
}
