package check

import (
	"fmt"
	"slices"

	"millrace/crds"
	"millrace/internal/api/graph"
	"millrace/internal/api/reference"
	"millrace/internal/engine/pipelinerun/expand"
	"millrace/internal/engine/pipelinerun/failure"
	"millrace/internal/engine/pipelinerun/matrix"
	"millrace/internal/engine/pipelinerun/runinfo"
	"millrace/internal/engine/pipelinerun/scope"
	"millrace/internal/engine/variables"
	"millrace/internal/formats/runwarning"
)

// A stale reference names a param, key, index or workspace that the run does not have. It fails the run before any task starts only if
// Tekton does so too, or if it decides which task runs. Otherwise it fails only a task that starts and uses it.

// checkParamReferences rejects the stale references that must fail the whole run.
func (c *checker) checkParamReferences() *failure.Failure {
	var unknown, outOfRange []string
	for _, t := range c.tasks {
		graph.TextsOutsideSpec(t.PipelineTask, nil, func(text graph.Text) {
			reference.Each(text.Text, func(name string) {
				switch {
				case !c.scope.Vars.IsStaleParam(name):
				case c.scope.Vars.IsOutOfRange(name) && text.ChecksIndexEarly(t.Final):
					outOfRange = append(outOfRange, "$("+name+")")
				case text.Place == graph.When, text.Place == graph.Ref:
					unknown = append(unknown, "$("+name+")")
				}
			})
		})
	}
	slices.Sort(unknown)
	slices.Sort(outOfRange)
	switch {
	case len(outOfRange) > 0:
		return failure.New(crds.PipelineRunReasonParamArrayIndexingInvalid, "PipelineRun %s's Pipeline %s can't be Run: non-existent param references:%v",
			runinfo.Key(c.run), runinfo.QualifiedPipelineName(c.run), slices.Compact(outOfRange))
	case len(unknown) > 0:
		first, _ := reference.Whole(unknown[0])
		return c.invalidSpecFailure("non-existent variable in %v; %s", slices.Compact(unknown), c.scope.Vars.FixForStaleParam(first))
	default:
		return nil
	}
}

// hasStaleMatrix reports whether a param of t's matrix is a stale reference to a whole array.
func (c *checker) hasStaleMatrix(t *graph.Node) bool {
	return slices.ContainsFunc(t.Matrix.Params, func(p crds.Param) bool {
		name, whole := reference.Whole(p.Value.StringVal)
		return whole && c.scope.Vars.IsStaleParam(name)
	})
}

// A staleReference is one that the checks before the run let pass.
type staleReference struct {
	what, fix string
	effect    staleEffect
}

// A staleEffect continues the sentence that names a stale reference.
type staleEffect string

const (
	failsTask    staleEffect = ", so the task fails unless it is skipped"
	notUsed      staleEffect = " in a value that the task does not use"
	inTaskFields staleEffect = " in its taskSpec" // the TaskRun decides what follows
)

// StaleReferences returns a warning for each stale reference in written, the unsubstituted pipeline of s. It also returns a status
// annotation for each task that would use one. The annotation fails the task later, if it is not skipped.
func StaleReferences(s *scope.Scope, written *crds.PipelineSpec, definitions Definitions) (annotations map[string]string, warnings []runwarning.Warning) {
	c, annotations := newChecker(s, definitions, Options{}), map[string]string{}
	for _, tasks := range [][]crds.PipelineTask{written.Tasks, written.Finally} {
		for i := range tasks {
			t := c.taskByName(tasks[i].Name)
			for _, r := range slices.Concat(c.staleInParams(t, &tasks[i]), c.staleInWorkspaces(t, &tasks[i]), c.staleInGuardedSpec(t)) {
				problem := fmt.Sprintf("pipeline task %q refers to the non-existent %s", t.Name, r.what)
				warnings = append(warnings, runwarning.Warning{Reason: runwarning.StaleReference, Message: fmt.Sprintf("%s%s; %s", problem, r.effect, r.fix)})
				if key := crds.StatusMistyped + t.Name; r.effect == failsTask && annotations[key] == "" {
					annotations[key] = problem + "; " + r.fix
				}
			}
		}
	}
	return annotations, warnings
}

// staleIn returns the stale references of a value. It calls effect only if it finds one.
func (c *checker) staleIn(value crds.ParamValue, effect func() staleEffect) (found []staleReference) {
	reference.EachOf(value, func(name string) {
		if c.scope.Vars.IsStaleParam(name) {
			found = append(found, staleReference{"variable $(" + name + ")", c.scope.Vars.FixForStaleParam(name), effect()})
		}
	})
	return found
}

func failsTaskIf(used bool) staleEffect {
	if used {
		return failsTask
	}
	return notUsed
}

func (c *checker) staleInParams(t *graph.Node, written *crds.PipelineTask) (found []staleReference) {
	params := written.Params
	if m := written.Matrix; m != nil {
		params = slices.Concat(params, m.Params)
		for _, include := range m.Include {
			params = append(params, include.Params...)
		}
	}
	var uses map[string]bool
	for _, p := range params {
		found = append(found, c.staleIn(p.Value, func() staleEffect {
			if uses == nil {
				uses = c.usedParams(t)
			}
			isUsed := uses[p.Name] || uses[anyParam]
			return failsTaskIf(isUsed || t.Matrix != nil && c.hasStaleMatrix(t))
		})...)
	}
	return found
}

// anyParam is the entry in the result of usedParams for a child whose spec is not known. No param has this name.
const anyParam = "*"

// usedParams returns the names of the params that t's child refers to.
func (c *checker) usedParams(t *graph.Node) map[string]bool {
	parts := []any{c.run.Spec.Workspaces, c.run.Spec.TaskRunTemplate, c.run.Spec.TaskRunSpecs} // the child substitutes its params in these too
	switch spec := c.taskSpec(t); {
	case t.PipelineSpec != nil:
		return variables.ParamNames(expand.References(append(parts, t.PipelineSpec.WithoutDescriptions())))
	case spec == nil:
		return map[string]bool{anyParam: true}
	case t.TaskSpec != nil:
		return variables.ParamNames(expand.References(append(parts, spec.WithoutDescriptions(), t.TaskSpec.Metadata)))
	default:
		return variables.ParamNames(expand.References(append(parts, spec.WithoutDescriptions())))
	}
}

func (c *checker) staleInWorkspaces(t *graph.Node, written *crds.PipelineTask) (found []staleReference) {
	spec := c.taskSpec(t)
	for _, w := range written.Workspaces {
		name := runinfo.WorkspaceName(w)
		_, bound := c.scope.Binding(name)
		found = append(found, c.staleIn(crds.NewString(w.SubPath), func() staleEffect { return failsTaskIf(bound) })...)
		if bound || spec == nil || slices.ContainsFunc(c.scope.Spec.Workspaces, func(d crds.PipelineWorkspaceDeclaration) bool { return d.Name == name }) {
			continue
		}
		if !slices.ContainsFunc(spec.Workspaces, func(d crds.WorkspaceDeclaration) bool { return d.Name == w.Name && d.Optional }) {
			found = append(found, staleReference{fmt.Sprintf("workspace %q", name), "add it to spec.workspaces, or correct the name", failsTask})
		}
	}
	return found
}

// staleInGuardedSpec returns the stale references in the embedded spec of a task with when expressions. If that task is skipped, no
// TaskRun reports them.
func (c *checker) staleInGuardedSpec(t *graph.Node) (found []staleReference) {
	if len(t.When) == 0 || t.TaskSpec == nil || runinfo.IsCustomTask(t.PipelineTask) {
		return nil
	}
	passed := slices.Concat(t.Params, matrix.Placeholders(t.Matrix))
	for _, name := range expand.References(scope.Substitutable(t.TaskSpec.TaskSpec)) {
		if !c.scope.Vars.IsStaleParam(name) {
			continue
		}
		names := variables.ParamNames([]string{name})
		if !slices.ContainsFunc(passed, func(p crds.Param) bool { return names[p.Name] }) &&
			!slices.ContainsFunc(t.TaskSpec.Params, func(p crds.ParamSpec) bool { return names[p.Name] }) {
			found = append(found, staleReference{"variable $(" + name + ")", c.scope.Vars.FixForStaleParam(name), inTaskFields})
		}
	}
	return found
}
