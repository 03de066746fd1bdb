package taskspec

import (
	"millrace/crds"
	"millrace/internal/engine/variables"
	"millrace/internal/formats/runwarning"
)

// paramValues returns a run's param values, with defaults applied. A cycle of references among the
// defaults is an error only if the task uses one of those params.
func paramValues(spec *crds.TaskSpec, passed crds.Params, budget *variables.Budget) (map[string]crds.ParamValue, error) {
	specs, _ := variables.PinTaskDefaults(spec.Params, budget)
	if values, err := variables.Resolve(specs, passed, budget); err == nil {
		return values, nil
	}
	body := *spec
	body.Params = nil
	return variables.ResolveUsed(body, specs, passed, budget)
}

// IgnoredValues returns a warning for each default that the run uses, and that lacks the run's value of the param to which it refers.
func IgnoredValues(run *crds.TaskRun, spec *crds.TaskSpec) (warnings []runwarning.Warning) {
	specs, references := variables.PinTaskDefaults(spec.Params, variables.NewBudget())
	if len(references) == 0 {
		return nil
	}
	actual, passed := RunVariables(run, spec), variables.Values(nil, run.Spec.Params)
	for i, param := range spec.Params {
		_, overridden := passed[param.Name]
		if name, pinned := references[i]; pinned && !overridden &&
			variables.Plain(actual.Text(param.Default.StringVal)) != variables.Plain(specs[i].Default.StringVal) {
			warnings = append(warnings, runwarning.Warning{Reason: runwarning.ParamValueIgnored, Message: variables.DescribePinned(param.Name, name)})
		}
	}
	return warnings
}

// RunVariables returns the params to substitute into workspace bindings and the pod template.
// Substitution takes one pass, so references inside values are not expanded.
func RunVariables(run *crds.TaskRun, spec *crds.TaskSpec) variables.Set {
	v := variables.New()
	marked, err := variables.Unseal(&run.ObjectMeta, crds.TaskRunSpec{Params: run.Spec.Params})
	var values map[string]crds.ParamValue
	if err == nil {
		values, err = paramValues(spec, marked.Params, variables.NewBudget())
	}
	if err != nil { // the defaults cannot be expanded, so use them as written; only older releases started such runs
		values = variables.Values(spec.Params, run.Spec.Params)
	}
	v.SetParams(values)
	return v
}

// WithContext adds the $(context.*) variables to v, for use in workspace bindings. Tekton does not
// expand them there, but existing runs rely on the expansion to locate their data.
func WithContext(run *crds.TaskRun, v variables.Set) variables.Set {
	return v.With(contextVariables(run, Name(run)).Strings)
}
