package taskspec

import (
	"cmp"
	"errors"
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"

	"millrace/crds"
	"millrace/internal/api/reference"
	"millrace/internal/api/validation"
	"millrace/internal/engine/taskrun/failure"
	"millrace/internal/engine/taskrun/workspace"
	"millrace/internal/engine/variables"
	"millrace/internal/formats/layout"
)

// substituteTask returns the run's task with variables replaced and StepActions inlined.
func substituteTask(run *crds.TaskRun, task *crds.Task, actions Actions, c Config) (*crds.TaskSpec, *failure.Error) {
	marked, err := variables.Unseal(&run.ObjectMeta, run.Spec)
	if err != nil {
		return nil, failure.Invalid("%v", err)
	}
	spec, name := marked.TaskSpec, Name(run)
	if task != nil {
		spec, name = &task.Spec, cmp.Or(task.Name, name)
	}
	s := taskSubstituter{Params: variables.New(), Others: contextVariables(run, name), stepActions: actions}
	s.Others.Budget = s.Params.Budget
	if s.paramValues, err = paramValues(spec, marked.Params, s.Params.Budget); err != nil {
		return nil, failure.Invalid("invalid input params for task %s: %v", name, err)
	}
	s.Params.SetParams(s.paramValues)
	s.Params.Faults = &variables.Faults{}
	spec, _ = excuseStaleReferences(spec, s.Params, actions)
	setPathVariables(s.Others, spec)
	w, err := workspace.Resolve(run, spec, s.Passes, WithContext(run, RunVariables(run, spec)), c.Workspaces)
	if err != nil {
		return nil, failure.Invalid("%v", err)
	}
	s.Others.AttemptLater = run.Spec.Retries > 0
	s.Others.Artifacts = c.Artifacts
	out := *Written(run, task) // start from the original task: spec contains no-expand markers (see variables.Literal), which must not be stored
	out.Workspaces = w.Declared
	if failed := s.substituteSpec(spec, &out); failed != nil {
		return nil, failed
	}
	return &out, joinTaskErrors(run, validation.TaskVariables(spec, s.paramValues, specFieldPath(run)))
}

func contextVariables(run *crds.TaskRun, task string) variables.Set {
	v := variables.New()
	v.Strings["context.taskRun.name"] = run.Name
	v.Strings["context.taskRun.namespace"] = run.Namespace
	v.Strings["context.taskRun.uid"] = string(run.UID)
	v.Strings["context.task.name"] = task
	v.Strings["context.task.retry-count"] = strconv.Itoa(layout.Attempt(run))
	return v
}

func setPathVariables(v variables.Set, spec *crds.TaskSpec) {
	v.Strings["credentials.path"] = crds.PathCredentials
	for _, result := range spec.Results {
		for _, spelling := range reference.Spellings("results", result.Name) {
			v.Strings[spelling+".path"] = crds.PathResults + "/" + result.Name
		}
	}
	for i, step := range spec.Steps {
		container := layout.StepContainer(step, i)
		// The two names differ if the step's name is too long for a container name.
		for _, name := range []string{container, layout.StepPrefix + cmp.Or(step.Name, layout.StepName(step, i))} {
			v.Strings["steps."+name+".exitCode.path"] = crds.PathSteps + "/" + container + "/exitCode"
		}
	}
}

// resultPathVariables returns the $(step.results.<name>.path) variables of a step.
func resultPathVariables(container string, results []crds.StepResult) map[string]string {
	paths := map[string]string{}
	for _, result := range results {
		for _, spelling := range reference.Spellings("step.results", result.Name) {
			paths[spelling+".path"] = path.Join(crds.PathSteps, container, "results") + "/" + result.Name
		}
	}
	return paths
}

// A taskSubstituter substitutes variables into one task and inlines its StepActions.
type taskSubstituter struct {
	variables.Passes

	paramValues map[string]crds.ParamValue
	stepActions Actions
}

// substituteSpec substitutes the fields of spec that allow variables, and stores them in out.
func (s taskSubstituter) substituteSpec(spec, out *crds.TaskSpec) *failure.Error {
	var err error
	if out.Volumes, err = variables.Apply(s.Passes, spec.Volumes); err != nil {
		return failure.Invalid("volumes: %v", err)
	}
	out.Sidecars = slices.Clone(spec.Sidecars)
	for i, sidecar := range spec.Sidecars {
		if out.Sidecars[i], err = variables.Apply(workspace.WithMountPaths(s.Passes, sidecar.Workspaces), sidecar); err != nil {
			return failure.Invalid("sidecar %q: %v", variables.Plain(sidecar.Name), err)
		}
	}
	s.Others.OfSteps, s.Others.Faults = true, &variables.Faults{}
	if out.StepTemplate, err = variables.Apply(s.Passes, spec.StepTemplate); err != nil {
		return failure.Invalid("stepTemplate: %v", err)
	}
	out.Steps = slices.Clone(spec.Steps)
	for i, step := range spec.Steps {
		if out.Steps[i], err = s.substituteStep(step, i); err != nil {
			failed := failure.Invalid("step %q: %v", layout.StepName(step, i), err)
			if actionErr, ok := errors.AsType[stepActionError](err); ok {
				failed.Reason = actionErr.reason
			}
			return failed
		}
	}
	return s.checkReferences()
}

func (s taskSubstituter) substituteStep(step crds.Step, i int) (crds.Step, error) {
	container := layout.StepContainer(step, i)
	s.Passes = workspace.WithMountPaths(s.Passes, step.Workspaces)
	s.Others = s.Others.With(resultPathVariables(container, step.Results))
	if s.Others.Artifacts {
		s.Others = s.Others.With(artifactPathVariables(container))
	}
	passed, when := step.Params, step.When
	step.DisplayName = variables.Literal(variables.Plain(step.DisplayName)) // variables are not allowed in displayName, so protect it from substitution
	step.Params, step.When = nil, withoutCEL(when)
	out, err := variables.Apply(s.Passes, step)
	for j := range out.When {
		if err == nil {
			out.When[j].CEL, err = s.Expression(when[j].CEL)
		}
	}
	if err != nil || step.Ref == nil {
		out.Params = passed // keep the params, so that checkTask can reject them on a step without a ref
		return out, err
	}
	name := ActionKey(step, i)
	action := s.stepActions[name].Action
	if action == nil {
		return out, fmt.Errorf("StepAction %q was not resolved", name)
	}
	s.Others = s.Others.With(resultPathVariables(container, action.Spec.Results))
	if out, err = s.inlineStepAction(out, action.Spec, s.Params.Marked().Params(passed)); err != nil {
		return out, fmt.Errorf("StepAction %q: %w", name, err)
	}
	return out, nil
}

// checkReferences returns a failure for the invalid references that substitution has found.
func (s taskSubstituter) checkReferences() *failure.Error {
	switch params, others := s.Params.Faults, s.Others.Faults; {
	case s.Overspent() != nil:
		return failure.Invalid("%v", s.Overspent())
	case len(params.Outside) > 0:
		slices.Sort(params.Outside)
		return failure.Invalid("non-existent param references:%v", params.Outside)
	case len(others.Misplaced) > 0:
		return failure.Invalid("stepResult substitutions are only allowed in env, command and args: %v", others.Misplaced)
	case len(others.Unserved) > 0:
		return failure.Invalid("%s: artifacts are not enabled: set enable-artifacts to \"true\" in the feature-flags ConfigMap",
			strings.Join(others.Unserved, ", "))
	default:
		return nil
	}
}

func artifactPathVariables(container string) map[string]string {
	return map[string]string{
		"artifacts.path":      "/tekton/" + layout.ArtifactsFile,
		"step.artifacts.path": crds.PathSteps + "/" + container + "/" + layout.ArtifactsFile,
	}
}
