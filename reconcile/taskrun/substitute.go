package taskrun

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"millrace/crds"
	"millrace/crds/reference"
	"millrace/crds/validation"
	"millrace/reconcile/variables"
)

// substitute returns the task of a run with its variables replaced and its
// StepActions inlined.
func substitute(run *crds.TaskRun, task *crds.Task, actions map[string]actionAnswer, c Config) (*crds.TaskSpec, *refusal) {
	marked, err := variables.Unseal(&run.ObjectMeta, run.Spec)
	if err != nil {
		return nil, invalid("%v", err)
	}
	spec, name := marked.TaskSpec, taskName(run)
	if task != nil {
		spec = &task.Spec
		if task.Name != "" {
			name = task.Name
		}
	}
	s := substitution{Passes: variables.Passes{Params: variables.New(), Others: contextVariables(run, name)}, actions: actions}
	s.Others.Budget = s.Params.Budget
	if s.values, err = paramValues(spec, marked.Params, s.Params.Budget); err != nil {
		return nil, invalid("invalid input params for task %s: %v", name, err)
	}
	s.Params.SetParams(s.values)
	s.Params.Faults = &variables.Faults{}
	setPaths(s.Others, spec)
	w, err := newWorkspaces(run, spec, s.Passes, c)
	if err != nil {
		return nil, invalid("%v", err)
	}
	s.Others.AttemptLater = run.Spec.Retries > 0
	s.Others.Artifacts = c.Artifacts
	out := *taskSpec(run, task) // fields that are not substituted must carry no marks
	out.Workspaces = w.declared
	if refused := s.apply(spec, &out); refused != nil {
		return nil, refused
	}
	return &out, refuseInTask(run, validation.TaskVariables(spec, s.values, whereTask(run)))
}

// contextVariables returns the $(context.*) variables of a run of the named task.
func contextVariables(run *crds.TaskRun, task string) variables.Set {
	v := variables.New()
	v.Strings["context.taskRun.name"] = run.Name
	v.Strings["context.taskRun.namespace"] = run.Namespace
	v.Strings["context.taskRun.uid"] = string(run.UID)
	v.Strings["context.task.name"] = task
	v.Strings["context.task.retry-count"] = strconv.Itoa(attempt(run))
	return v
}

// setPaths makes known where a step finds and leaves files.
func setPaths(v variables.Set, spec *crds.TaskSpec) {
	v.Strings["credentials.path"] = credentialsDir
	for _, result := range spec.Results {
		for _, spelling := range reference.Spellings("results", result.Name) {
			v.Strings[spelling+".path"] = resultsDir + "/" + result.Name
		}
	}
	for i, step := range spec.Steps {
		name := containerName(step, i)
		v.Strings["steps."+name+".exitCode.path"] = stepsDir + "/" + name + "/exitCode"
	}
}

// resultPaths are where a step leaves results of its own.
func resultPaths(container string, results []crds.StepResult) map[string]string {
	paths := map[string]string{}
	for _, result := range results {
		for _, spelling := range reference.Spellings("step.results", result.Name) {
			paths[spelling+".path"] = resultsOfStep(container) + "/" + result.Name
		}
	}
	return paths
}

// A substitution holds the variables and StepActions of one task.
type substitution struct {
	variables.Passes

	values  map[string]crds.ParamValue
	actions map[string]actionAnswer
}

// apply sets the fields of out that take variables.
func (s substitution) apply(spec, out *crds.TaskSpec) *refusal {
	var err error
	if out.Volumes, err = variables.Apply(s.Passes, spec.Volumes); err != nil {
		return invalid("volumes: %v", err)
	}
	out.Sidecars = slices.Clone(spec.Sidecars)
	for i, sidecar := range spec.Sidecars {
		if out.Sidecars[i], err = variables.Apply(withOwnPaths(s.Passes, sidecar.Workspaces), sidecar); err != nil {
			return invalid("sidecar %q: %v", variables.Plain(sidecar.Name), err)
		}
	}
	s.Others.OfSteps, s.Others.Faults = true, &variables.Faults{}
	if out.StepTemplate, err = variables.Apply(s.Passes, spec.StepTemplate); err != nil {
		return invalid("stepTemplate: %v", err)
	}
	out.Steps = slices.Clone(spec.Steps)
	for i, step := range spec.Steps {
		if out.Steps[i], err = s.step(step, i); err != nil {
			refused := invalid("step %q: %v", stepName(step, i), err)
			if misuse, ok := errors.AsType[actionError](err); ok {
				refused.reason = misuse.reason
			}
			return refused
		}
	}
	return s.faults()
}

func (s substitution) step(step crds.Step, i int) (crds.Step, error) {
	container := containerName(step, i)
	s.Passes = withOwnPaths(s.Passes, step.Workspaces)
	s.Others = s.Others.With(resultPaths(container, step.Results))
	if s.Others.Artifacts {
		s.Others = s.Others.With(artifactPaths(container))
	}
	given, when := step.Params, step.When
	step.DisplayName = variables.Literal(variables.Plain(step.DisplayName)) // takes no variables
	step.Params, step.When = nil, withoutExpressions(when)
	out, err := variables.Apply(s.Passes, step)
	for j := range out.When {
		if err == nil {
			out.When[j].CEL, err = s.Expression(when[j].CEL)
		}
	}
	if err != nil || step.Ref == nil {
		out.Params = given // for checkTask to reject
		return out, err
	}
	name := actionKey(step, i)
	action := s.actions[name].Action
	if action == nil {
		return out, fmt.Errorf("StepAction %q was not resolved", name)
	}
	s.Others = s.Others.With(resultPaths(container, action.Spec.Results))
	if out, err = s.inline(out, action.Spec, s.Params.Marked().Params(given)); err != nil {
		return out, fmt.Errorf("StepAction %q: %w", name, err)
	}
	return out, nil
}

// faults rejects references that are invalid because of the run's values.
func (s substitution) faults() *refusal {
	switch params, others := s.Params.Faults, s.Others.Faults; {
	case s.Overspent() != nil:
		return invalid("%v", s.Overspent())
	case len(params.Outside) > 0:
		slices.Sort(params.Outside)
		return invalid("non-existent param references:%v", params.Outside)
	case len(others.Misplaced) > 0:
		return invalid("stepResult substitutions are only allowed in env, command and args: %v", others.Misplaced)
	case len(others.Unserved) > 0:
		return invalid("%s: artifacts are not enabled: set enable-artifacts to \"true\" in the feature-flags ConfigMap", strings.Join(others.Unserved, ", "))
	default:
		return nil
	}
}
