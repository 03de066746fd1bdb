package validation

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
	"millrace/internal/api/defaulting"
	"millrace/internal/api/fields/finding"
	"millrace/internal/api/graph"
	"millrace/internal/api/reference"
)

// An inputChecker warns about the params and workspaces that a pipeline gives to its tasks, where Tekton's admission accepts a mistake.
type inputChecker struct {
	*validationReport

	scope *variableScope // only the pipeline's own params and workspaces, and those of its run
}

func (r *validationReport) warnAboutTaskInputs(spec *crds.PipelineSpec, s *variableScope, fldPath *field.Path) {
	if r.Remote {
		return
	}
	c := inputChecker{r, s}
	for i := range spec.Tasks {
		c.checkTask(&spec.Tasks[i], fldPath.Child("tasks").Index(i))
	}
	for i := range spec.Finally {
		c.checkTask(&spec.Finally[i], fldPath.Child("finally").Index(i))
	}
}

func (c inputChecker) checkTask(t *crds.PipelineTask, fldPath *field.Path) {
	if hasEmbeddedSteps(*t) {
		c.checkEmbeddedParams(t, fldPath)
	}
	graph.TextsOutsideSpec(&crds.PipelineTask{When: t.When}, fldPath, c.checkText)
	defer c.failsOnlyIf(c.optionalTasks[t], finding.TaskFailsIfRun)()
	graph.TextsOutsideSpec(&crds.PipelineTask{TaskRef: t.TaskRef, PipelineRef: t.PipelineRef, Workspaces: t.Workspaces}, fldPath, c.checkText)
	var used map[string]bool
	if hasEmbeddedSteps(*t) {
		used = ParamsAlwaysUsed(&t.TaskSpec.TaskSpec)
		c.checkEmbeddedWorkspaces(t, fldPath.Child("workspaces"))
		c.checkEmbeddedSteps(t, fldPath.Child("taskSpec", "steps"))
	}
	checkParams := func(params crds.Params, fldPath *field.Path) {
		for i, param := range params {
			restore := c.failsOnlyIf(c.failureCertainty() == finding.RunWillFail && !used[param.Name], finding.FailsIfUsed)
			reference.EachOf(param.Value, func(name string) { c.checkReference(name, fldPath.Index(i).Child("value")) })
			restore()
		}
	}
	checkParams(t.Params, fldPath.Child("params"))
	if t.Matrix != nil {
		checkParams(t.Matrix.Params, fldPath.Child("matrix", "params"))
		for i, include := range t.Matrix.Include {
			checkParams(include.Params, fldPath.Child("matrix", "include").Index(i).Child("params"))
		}
	}
}

func (c inputChecker) checkText(text graph.Text) {
	reference.Each(text.Text, func(name string) { c.checkReference(name, text.At) })
}

func (c inputChecker) isRejected(fldPath *field.Path) bool {
	return c.atErrorLimit() || slices.ContainsFunc(c.errs, func(err finding.Finding) bool { return strings.HasPrefix(err.Field, fldPath.String()) })
}

func (c inputChecker) checkReference(name string, fldPath *field.Path) {
	if !strings.HasPrefix(name, "params.") && !strings.HasPrefix(name, "params[") || c.isRejected(fldPath) {
		return
	}
	v, ok := reference.Of("params", name)
	info, declared := c.scope.params[v.Name]
	key, keyed := v.Key()
	_, hasKey := info.objectKeys[key]
	var problem *refProblem
	switch {
	case ok && v.Rest != "" && c.scope.declaresParam(v.Name+v.Rest):
	case isUnquotedBracket(name, ok):
		problem = unquotedBracketWarning()
	case !declared && c.scope.isPipeline:
		c.warnAboutf(finding.Facts{Variable: name}, fldPath,
			"$(%s): the pipeline has no such param, so each run must pass it: declare it in params, or correct the name", truncate(name))
	case !declared:
		problem = c.scope.unknownParamProblem(name)
	case info.paramType == crds.ParamTypeArray:
		problem = checkIndex(v, info)
	case info.paramType == crds.ParamTypeObject:
		if keyed && !hasKey && len(info.objectKeys) > 0 {
			problem = refWarning("object %q has no key %q: declare it in its properties, or correct the name", truncate(v.Name), truncate(key))
		}
	case v.Whole() && info.quoteAdvice() != "":
		c.warnAboutReference(fldPath, name, stringParamProblem(v, info), finding.NoFailure)
	case v.Rest != "" && !v.Whole():
		problem = stringParamProblem(v, info)
	}
	if problem != nil {
		c.warnReferenceWillFail(fldPath, name, problem)
	}
}

// checkEmbeddedParams repeats a check that precedes the first task, so it does not matter whether t would run.
func (c inputChecker) checkEmbeddedParams(t *crds.PipelineTask, fldPath *field.Path) {
	declared, passed := indexParams(t.TaskSpec.Params), passedParams(t)
	for i, param := range t.Params {
		want, got := declared[param.Name].paramType, defaulting.ValueType(param.Value)
		if want != "" && want != got && !strings.HasPrefix(param.Value.StringVal, "$(") {
			c.warnAboutf(finding.Facts{Certainty: finding.RunWillFail}, fldPath.Child("params").Index(i).Child("value"),
				"param %q has type %s, but %s", truncate(param.Name), want,
				cmp.Or(defaulting.QuoteAdvice(param.Value), fmt.Sprintf("the value has type %s: change one of them", got)))
		}
	}
	for i, spec := range t.TaskSpec.Params {
		mayPropagate := c.scope.isPipeline || c.scope.declaresParam(spec.Name)
		if spec.Default == nil && !passed[spec.Name] && !mayPropagate {
			c.warnAboutf(finding.Facts{Certainty: finding.RunWillFail, Variable: "params." + spec.Name}, fldPath.Child("taskSpec", "params").Index(i),
				"$(params.%s) has no value and no default: pass it to the task", truncate(spec.Name))
		}
	}
}

// checkEmbeddedSteps finds the unknown params that admission accepts in a run: those in finally, and those that only another task has.
func (c inputChecker) checkEmbeddedSteps(t *crds.PipelineTask, fldPath *field.Path) {
	if c.scope.isPipeline {
		return
	}
	own, passed := &variableScope{params: indexParams(t.TaskSpec.Params), pipelineScope: c.scope}, passedParams(t)
	isKnown := func(name string) bool { return passed[name] || own.declaresParam(name) }
	for i := range t.TaskSpec.Steps {
		restore := c.failsOnlyIf(len(t.TaskSpec.Steps[i].When) > 0, finding.StepFailsIfRun)
		EachCommandReference(&t.TaskSpec.Steps[i], func(name string) {
			v, ok := reference.Of("params", name)
			isUnknownParam := ok && !isKnown(v.Name) && !isKnown(v.Name+v.Rest)
			if isUnknownParam && !c.isRejected(fldPath.Index(i)) {
				c.warnReferenceWillFail(fldPath.Index(i), name, own.unknownParamProblem(name))
			}
		})
		restore()
	}
}

func (c inputChecker) checkEmbeddedWorkspaces(t *crds.PipelineTask, fldPath *field.Path) {
	for i, w := range t.Workspaces {
		isRequired := func(d crds.WorkspaceDeclaration) bool { return d.Name == w.Name && !d.Optional && !c.scope.isPipeline }
		if name := cmp.Or(w.Workspace, w.Name); !c.scope.workspaces[name] && slices.ContainsFunc(t.TaskSpec.Workspaces, isRequired) {
			c.warnRunWillFailAboutf(finding.Facts{Workspace: name}, fldPath.Index(i), name,
				"the pipeline has no workspace %q: add it to spec.workspaces, or correct the name", truncate(name))
		}
	}
}
