package plan

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync"

	"millrace/crds"
	"millrace/internal/api/defaulting"
	"millrace/internal/api/reference"
	"millrace/internal/cli/cmd/run/definitions"
	"millrace/internal/cli/lint"
	"millrace/internal/engine/variables"
)

// inlineStepActions replaces each reference to a local StepAction with an ordinary step, because a
// step cannot embed a StepAction. referrer contains the steps, which can use taskParams.
func (e *embedder) inlineStepActions(referrer *lint.Object, steps []crds.Step, taskParams crds.ParamSpecs) error {
	index := sync.OnceValue(func() paramIndex { return indexParams(taskParams) })
	for i := range steps {
		step := &steps[i]
		if step.Ref == nil {
			continue
		}
		local, err := e.find(referrer, crds.KindStepAction, step.Ref.Name, step.Ref.ResolverRef)
		if err != nil {
			return err
		} else if local == nil {
			continue
		}
		action := definition[crds.StepAction](local)
		defaulting.Defaults{}.StepAction(action) // unlike a step's, a StepAction's results default to strings
		if err := inlineStepAction(step, action.Spec, index()); err != nil {
			return fmt.Errorf("cannot embed %s: %w", definitions.Describe(local), err)
		}
	}
	return nil
}

func inlineStepAction(step *crds.Step, action crds.StepActionSpec, taskParams paramIndex) error {
	values, err := variables.Resolve(action.Params, step.Params, variables.NewBudget())
	if err != nil {
		return err
	}
	p := &actionParams{specs: indexParams(action.Params), values: values, taskParams: taskParams}
	action.Description, action.Params = "", nil
	// An array becomes one placeholder per element first, so that each value is substituted only once.
	action.Command, action.Args = p.spreadArrays(action.Command), p.spreadArrays(action.Args)
	rewrite(&action, p.replace)

	step.Ref, step.Params = nil, nil
	step.Image, step.Command, step.Args, step.Script = action.Image, action.Command, action.Args, action.Script
	step.Env, step.VolumeMounts, step.WorkingDir, step.Results = action.Env, action.VolumeMounts, action.WorkingDir, action.Results
	step.SecurityContext = cmp.Or(action.SecurityContext, step.SecurityContext)
	return p.err
}

// actionParams replaces a StepAction's params with what its step passes. The values may still
// contain variables of the Task, which the controller expands.
type actionParams struct {
	specs      paramIndex
	values     map[string]crds.ParamValue
	taskParams paramIndex
	err        error // the first reference that could not be replaced
}

// elementSelector marks a reference to an element of a passed array as written, before the
// controller expands any arrays inside it. No valid selector starts this way.
const elementSelector = "[#"

func (p *actionParams) spreadArrays(list []string) (out []string) {
	for _, item := range list {
		variable, _ := reference.Whole(item)
		spec, selector := referencedParam(p.specs, variable)
		isArray := spec != nil && p.values[spec.Name].Type == crds.ParamTypeArray
		isWhole := selector == "" || selector == "[*]"
		if !isArray || !isWhole {
			out = append(out, item)
			continue
		}
		for i := range p.values[spec.Name].ArrayVal {
			out = append(out, fmt.Sprintf("$(params[%q]%s%d])", spec.Name, elementSelector, i))
		}
	}
	return out
}

func (p *actionParams) replace(variable string) (string, bool) {
	spec, selector := referencedParam(p.specs, variable)
	if spec == nil {
		return "", false
	}
	text, ok := p.selectValue(spec, reference.Variable{Name: spec.Name, Rest: selector})
	if !ok && p.err == nil {
		p.err = fmt.Errorf("$(%s) has no value before the run starts; check the step's param %q, or apply the StepAction to the cluster and leave its file out",
			variable, spec.Name)
	}
	return text, ok
}

func (p *actionParams) selectValue(spec *crds.ParamSpec, v reference.Variable) (string, bool) {
	value, ok := p.values[spec.Name]
	switch {
	case !ok:
		return "", false
	case value.Type == crds.ParamTypeArray:
		rest, asWritten := strings.CutPrefix(v.Rest, elementSelector)
		if asWritten {
			v.Rest = "[" + rest
		}
		i, ok := v.Index()
		if !ok || i < 0 || i >= len(value.ArrayVal) {
			return "", false
		}
		if mayShift := !asWritten && slices.ContainsFunc(value.ArrayVal[:i+1], p.isArrayReference); mayShift {
			return "", false
		}
		return value.ArrayVal[i], true
	case value.Type == crds.ParamTypeObject:
		key, _ := v.Key()
		text, ok := value.ObjectVal[key]
		return text, ok
	case spec.Type == crds.ParamTypeString:
		return value.StringVal, v.Rest == ""
	}
	// The step passes an array or object of the Task, or a step result, as a whole.
	source, whole := reference.Whole(value.StringVal)
	source = strings.TrimSuffix(source, "[*]")
	if key, ok := v.Key(); ok && spec.Default != nil {
		if text, ok := spec.Default.ObjectVal[key]; ok && p.lacksKey(source, key) {
			return text, true
		}
	}
	return "$(" + source + cmp.Or(v.Rest, "[*]") + ")", whole
}

// lacksKey reports whether a variable is an object param of the Task that does not have the key.
func (p *actionParams) lacksKey(variable, key string) bool {
	spec, _ := referencedParam(p.taskParams, variable)
	if spec == nil || spec.Properties == nil {
		return false
	}
	_, ok := spec.Properties[key]
	return !ok
}

// isArrayReference reports whether an element expands to an unknown number of elements.
func (p *actionParams) isArrayReference(element string) bool {
	variable, _ := reference.Whole(element)
	spec, selector := referencedParam(p.taskParams, variable)
	isArrayParam := spec != nil && selector == "" && defaulting.ParamType(*spec) == crds.ParamTypeArray
	return strings.HasSuffix(variable, "[*]") || isArrayParam
}
