package taskspec

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"millrace/crds"
	"millrace/internal/api/defaulting"
	"millrace/internal/api/reference"
	"millrace/internal/engine/resolution"
	"millrace/internal/engine/taskrun/failure"
	"millrace/internal/engine/variables"
	"millrace/internal/formats/layout"
)

// An ActionLookup holds a StepAction, or the outcome that says why it is not available.
type ActionLookup struct {
	Action *crds.StepAction
	resolution.Outcome
}

// Actions holds the StepAction lookups of a task, by ActionKey.
type Actions map[string]ActionLookup

// Check returns an error for the first step whose StepAction could not be resolved.
func (a Actions) Check(spec *crds.TaskSpec) *failure.Error {
	for i, step := range spec.Steps {
		if step.Ref == nil {
			continue
		}
		if err := a[ActionKey(step, i)].Err; err != nil {
			failed := failure.Unresolved("failed to resolve step ref for step %q (index %d): %v", layout.StepName(step, i), i, err)
			if errors.Is(err, resolution.ErrInvalid) {
				failed.Reason = crds.TaskRunReasonTaskFailedValidation
			}
			return failed
		}
	}
	return nil
}

// Pending returns the lookups that are waiting for a resolver.
func (a Actions) Pending(spec *crds.TaskSpec) []resolution.Outcome {
	var pending []resolution.Outcome
	for i, step := range spec.Steps {
		if lookup := a[ActionKey(step, i)]; lookup.Pending {
			pending = append(pending, lookup.Outcome)
		}
	}
	return pending
}

// Provenance returns step states that record the source of each StepAction from a resolver. They
// must be stored when the run starts, because StepActions are not resolved again.
func (a Actions) Provenance(written, resolved *crds.TaskSpec) []crds.StepState {
	var states []crds.StepState
	for i, step := range written.Steps {
		if source := a[ActionKey(step, i)].Source; source != nil {
			step = resolved.Steps[i]
			states = append(states,
				crds.StepState{Name: layout.StepName(step, i), Container: layout.StepContainer(step, i), Provenance: &crds.Provenance{RefSource: source}})
		}
	}
	return states
}

// ActionKey returns a step's key in Actions: the StepAction's name, or else the step's index.
func ActionKey(step crds.Step, i int) string {
	if step.Ref == nil || UsesResolver(step) {
		return fmt.Sprintf("steps[%d].ref", i)
	}
	return variables.Plain(step.Ref.Name)
}

// ActionNames returns the distinct names of the StepActions that a task refers to.
func ActionNames(spec *crds.TaskSpec) []string {
	var names []string
	for _, step := range spec.Steps {
		if step.Ref != nil && step.Ref.Name != "" && !slices.Contains(names, step.Ref.Name) {
			names = append(names, step.Ref.Name)
		}
	}
	return names
}

// A stepActionError is an invalid use of a StepAction, with Tekton's failure reason.
type stepActionError struct {
	error

	reason crds.TaskRunReason
}

// inlineStepAction copies a StepAction into a step. passed holds the step's substituted params.
func (s taskSubstituter) inlineStepAction(step crds.Step, action crds.StepActionSpec, passed crds.Params) (crds.Step, error) {
	err := checkStepAction(action, passed)
	if err != nil {
		return step, stepActionError{error: err, reason: crds.TaskRunReasonFailedResolution}
	}
	if s.Params, err = s.stepActionParams(action, passed); err != nil {
		return step, err
	}
	body, err := variables.Apply(s.Passes, stepActionToStep(action))
	if err != nil {
		return step, err
	}
	if err := checkUsedDefaults(action.Params, passed, body); err != nil {
		return step, stepActionError{error: err, reason: crds.TaskRunReasonFailedResolution}
	}
	if err := checkStepActionReferences(s.Params.Faults); err != nil {
		return step, stepActionError{error: err, reason: crds.TaskRunReasonPodCreationFailed}
	}
	step.Ref, step.Params = nil, nil
	step.Image, step.Command, step.Args, step.Script = body.Image, body.Command, body.Args, body.Script
	step.Env, step.VolumeMounts = body.Env, body.VolumeMounts
	step.WorkingDir = body.WorkingDir
	step.Results = body.Results
	for i, result := range step.Results { // default the type of each result, as admission does for a StepAction
		step.Results[i].Type = defaulting.ParamType(crds.ParamSpec{Type: result.Type, Properties: result.Properties})
	}
	step.SecurityContext = cmp.Or(body.SecurityContext, step.SecurityContext)
	return step, nil
}

func stepActionToStep(spec crds.StepActionSpec) crds.Step {
	return crds.Step{
		Image: spec.Image, Command: spec.Command, Args: spec.Args, Env: spec.Env, Script: spec.Script,
		WorkingDir: spec.WorkingDir, Results: spec.Results, SecurityContext: spec.SecurityContext, VolumeMounts: spec.VolumeMounts,
	}
}

// checkStepAction validates a StepAction and its passed params, in case admission did not run.
func checkStepAction(action crds.StepActionSpec, passed crds.Params) error {
	extra := variables.Values(nil, passed)
	var missing []string
	for _, spec := range action.Params {
		if _, ok := extra[spec.Name]; !ok && spec.Default == nil {
			missing = append(missing, spec.Name)
		}
		delete(extra, spec.Name)
	}
	switch {
	case action.Image == "":
		return errors.New("the StepAction has no image: set spec.image")
	case action.Script != "" && len(action.Command) > 0:
		return errors.New("the StepAction has both a script and a command: remove one of them")
	case len(missing) > 0:
		return fmt.Errorf("non-existent params in Step: %v", missing)
	case len(extra) > 0:
		return fmt.Errorf("extra params passed by Step to StepAction: %v", slices.Sorted(maps.Keys(extra)))
	default:
		return nil
	}
}

// checkUsedDefaults returns an error if the step uses a StepAction param whose default refers to an undeclared param.
func checkUsedDefaults(specs crds.ParamSpecs, passed crds.Params, substituted crds.Step) error {
	unknown := undeclaredParamsInDefaults(specs, variables.Values(nil, passed))
	if len(unknown) == 0 {
		return nil
	}
	raw, err := json.Marshal(substituted)
	if err != nil {
		return err
	}
	unknown = slices.DeleteFunc(unknown, func(name string) bool { return !strings.Contains(string(raw), "$("+name+")") })
	if len(unknown) > 0 {
		return fmt.Errorf("a default references non-existent parameters %v: declare them in the StepAction, or pass the value from the step", unknown)
	}
	return nil
}

// undeclaredParamsInDefaults returns the undeclared params that non-overridden defaults refer to.
func undeclaredParamsInDefaults(specs crds.ParamSpecs, passed map[string]crds.ParamValue) []string {
	declared := map[string]bool{}
	for _, spec := range specs {
		declared[spec.Name] = true
	}
	var unknown []string
	for _, spec := range specs {
		if _, overridden := passed[spec.Name]; overridden || spec.Default == nil {
			continue
		}
		for _, name := range variables.ParamReferences(spec.Default.StringVal) {
			if v, ok := reference.Of("params", name); ok && !declared[v.Name] && !declared[v.Name+v.Rest] {
				unknown = append(unknown, name)
			}
		}
	}
	return unknown
}

// stepActionParams returns the params that a StepAction can use: its own, and then the task's.
func (s taskSubstituter) stepActionParams(action crds.StepActionSpec, passed crds.Params) (variables.Set, error) {
	v := variables.New()
	v.Budget, v.Faults = s.Params.Budget, &variables.Faults{}
	declared, err := variables.Resolve(action.Params, passed, v.Budget)
	if err != nil {
		return v, stepActionError{error: err, reason: crds.TaskRunReasonFailedResolution}
	}
	inherited := maps.Clone(s.paramValues)
	maps.DeleteFunc(inherited, func(name string, _ crds.ParamValue) bool { _, ok := declared[name]; return ok })
	v.SetParams(inherited)
	var mistyped []string
	reason := crds.TaskRunReasonPodCreationFailed
	for _, spec := range action.Params {
		if !setStepActionParam(v, spec, declared[spec.Name]) {
			mistyped = append(mistyped, spec.Name)
			if spec.Default != nil { // Tekton reports a wrong type as a resolution failure if the param has a default
				reason = crds.TaskRunReasonFailedResolution
			}
		}
	}
	if len(mistyped) > 0 {
		return v, stepActionError{error: fmt.Errorf("param types don't match the user-specified type: %v", mistyped), reason: reason}
	}
	return v, nil
}

// setStepActionParam adds a param to v and reports whether the value has a usable type. A reference
// to a step result is accepted for an array or object. As in Tekton, a string is accepted for an
// object, whose keys then keep their defaults.
func setStepActionParam(v variables.Set, spec crds.ParamSpec, value crds.ParamValue) bool {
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

// checkStepActionReferences rejects the param references that could not be substituted.
func checkStepActionReferences(f *variables.Faults) error {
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
