package taskrun

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"millrace/crds"
	"millrace/crds/defaulting"
	"millrace/crds/reference"
	"millrace/reconcile/resolution"
	"millrace/reconcile/variables"
)

// actionAnswer is what became of the look for a StepAction.
type actionAnswer struct {
	Action *crds.StepAction
	resolution.Outcome
}

// actionKey identifies a step's StepAction: by name, or by the step's index if it
// comes from a resolver.
func actionKey(step crds.Step, i int) string {
	if step.Ref == nil || usesResolver(step) {
		return fmt.Sprintf("steps[%d].ref", i)
	}
	return variables.Plain(step.Ref.Name)
}

// actionNames are the StepActions that the steps of a task refer to, each once.
func actionNames(spec *crds.TaskSpec) []string {
	var names []string
	for _, step := range spec.Steps {
		if step.Ref != nil && step.Ref.Name != "" {
			names = appendOnce(names, step.Ref.Name)
		}
	}
	return names
}

// An actionError is a misuse of a StepAction, with the reason that Tekton fails the run with.
type actionError struct {
	error

	reason crds.TaskRunReason
}

// inline copies what a StepAction runs into a step. given are the step's params, in
// which the task's params have been replaced.
func (s substitution) inline(step crds.Step, action crds.StepActionSpec, given crds.Params) (crds.Step, error) {
	err := checkAction(action, given)
	if err != nil {
		return step, actionError{err, crds.TaskRunReasonFailedResolution}
	}
	if s.Params, err = s.actionParams(action, given); err != nil {
		return step, err
	}
	body, err := variables.Apply(s.Passes, bodyOf(action))
	if err != nil {
		return step, err
	}
	if err := checkActionReferences(s.Params.Faults); err != nil {
		return step, actionError{err, crds.TaskRunReasonPodCreationFailed}
	}
	step.Ref, step.Params = nil, nil
	step.Image, step.Command, step.Args, step.Script = body.Image, body.Command, body.Args, body.Script
	step.Env, step.VolumeMounts = body.Env, body.VolumeMounts
	step.WorkingDir = body.WorkingDir
	step.Results = body.Results
	for i, result := range step.Results { // unlike an inline step's, these always have a type
		step.Results[i].Type = defaulting.ParamType(crds.ParamSpec{Type: result.Type, Properties: result.Properties})
	}
	if body.SecurityContext != nil {
		step.SecurityContext = body.SecurityContext
	}
	return step, nil
}

func bodyOf(spec crds.StepActionSpec) crds.Step {
	return crds.Step{
		Image: spec.Image, Command: spec.Command, Args: spec.Args, Env: spec.Env, Script: spec.Script,
		WorkingDir: spec.WorkingDir, Results: spec.Results, SecurityContext: spec.SecurityContext, VolumeMounts: spec.VolumeMounts,
	}
}

// checkAction validates a StepAction, which may have bypassed admission, and the names
// of the params that a step passes to it.
func checkAction(action crds.StepActionSpec, given crds.Params) error {
	extra := variables.Values(nil, given)
	unknown := unknownInDefaults(action.Params, extra)
	var missing []string
	for _, spec := range action.Params {
		if _, ok := extra[spec.Name]; !ok && spec.Default == nil {
			missing = append(missing, spec.Name)
		}
		delete(extra, spec.Name)
	}
	switch {
	case action.Image == "":
		return errors.New("it has no image: set spec.image")
	case action.Script != "" && len(action.Command) > 0:
		return errors.New("it has both a script and a command: remove one of them")
	case len(missing) > 0:
		return fmt.Errorf("non-existent params in Step: %v", missing)
	case len(extra) > 0:
		return fmt.Errorf("extra params passed by Step to StepAction: %v", slices.Sorted(maps.Keys(extra)))
	case len(unknown) > 0:
		return fmt.Errorf("a default references non-existent parameters %v: declare them in the StepAction, or pass the value from the step", unknown)
	default:
		return nil
	}
}

// unknownInDefaults returns the undeclared params that the defaults in effect refer to.
func unknownInDefaults(specs crds.ParamSpecs, given map[string]crds.ParamValue) []string {
	declared := map[string]bool{}
	for _, spec := range specs {
		declared[spec.Name] = true
	}
	var unknown []string
	for _, spec := range specs {
		if _, overridden := given[spec.Name]; overridden || spec.Default == nil {
			continue
		}
		for _, name := range paramReferences(spec.Default.StringVal) {
			if v, ok := reference.Of("params", name); ok && !declared[v.Name] && !declared[v.Name+v.Rest] {
				unknown = append(unknown, name)
			}
		}
	}
	return unknown
}

// actionParams returns the params that a StepAction sees: its own, and those of the
// task that it does not declare.
func (s substitution) actionParams(action crds.StepActionSpec, given crds.Params) (variables.Set, error) {
	v := variables.New()
	v.Budget, v.Faults = s.Params.Budget, &variables.Faults{}
	own, err := variables.Resolve(action.Params, given, v.Budget)
	if err != nil {
		return v, actionError{err, crds.TaskRunReasonFailedResolution}
	}
	inherited := maps.Clone(s.values)
	maps.DeleteFunc(inherited, func(name string, _ crds.ParamValue) bool { _, ok := own[name]; return ok })
	v.SetParams(inherited)
	var wrong []string
	reason := crds.TaskRunReasonPodCreationFailed
	for _, spec := range action.Params {
		if !setActionParam(v, spec, own[spec.Name]) {
			wrong = append(wrong, spec.Name)
			if spec.Default != nil { // Tekton notices that the value and the default conflict
				reason = crds.TaskRunReasonFailedResolution
			}
		}
	}
	if len(wrong) > 0 {
		return v, actionError{fmt.Errorf("param types don't match the user-specified type: %v", wrong), reason}
	}
	return v, nil
}

// setActionParam adds a param to v and reports whether the value has a usable type. An
// array or object may be the result of an earlier step. As in Tekton, a string passed
// for an object leaves the defaults of its keys in effect.
func setActionParam(v variables.Set, spec crds.ParamSpec, value crds.ParamValue) bool {
	want, got := defaulting.ParamType(spec), defaulting.ValueType(value)
	name, whole := reference.Whole(value.StringVal)
	switch {
	case got == want:
		v.SetParams(map[string]crds.ParamValue{spec.Name: value})
	case whole && reference.IsStepResult(name):
		for _, spelling := range reference.Spellings("params", spec.Name) {
			v.Results[spelling] = strings.TrimSuffix(name, "[*]")
		}
	case want == crds.ParamTypeObject && got == crds.ParamTypeString:
		v.SetParams(variables.Values(crds.ParamSpecs{spec}, nil))
		v.SetParams(map[string]crds.ParamValue{spec.Name: value})
	default:
		return false
	}
	return true
}

// checkActionReferences rejects the param references that a StepAction has left over.
func checkActionReferences(f *variables.Faults) error {
	unknown := slices.DeleteFunc(f.Unknown, func(written string) bool { return !strings.HasPrefix(written, "$(params") })
	switch {
	case len(f.Outside) > 0:
		return fmt.Errorf("non-existent param references:%v", f.Outside)
	case len(f.Isolated) > 0:
		return fmt.Errorf("variable is not properly isolated: %v: use an array as a whole element of command or args", f.Isolated)
	case len(unknown) > 0:
		return fmt.Errorf("non-existent variable: %v: declare it in params, or correct the name", unknown)
	default:
		return nil
	}
}
