package taskspec

import (
	"slices"
	"strings"

	"millrace/crds"
	"millrace/internal/api/reference"
	"millrace/internal/engine/variables"
)

// paramValues returns a run's param values, with defaults applied. A cycle of references among the
// defaults is an error only if the task uses one of those params.
func paramValues(spec *crds.TaskSpec, passed crds.Params, budget *variables.Budget) (map[string]crds.ParamValue, error) {
	specs := expandDefaultsLikeTekton(spec.Params, budget)
	if values, err := variables.Resolve(specs, passed, budget); err == nil {
		return values, nil
	}
	body := *spec
	body.Params = nil
	return variables.ResolveUsed(body, specs, passed, budget)
}

// expandDefaultsLikeTekton expands each string default that refers to exactly one other param. As
// in Tekton, it uses the other param's default, even if the run overrides that param. Other
// references in defaults get the run's values later; Tekton leaves those unexpanded.
func expandDefaultsLikeTekton(specs crds.ParamSpecs, budget *variables.Budget) crds.ParamSpecs {
	defaults := variables.New().Marked()
	defaults.Budget = budget
	for _, spec := range specs {
		if spec.Default != nil && len(paramReferences(spec.Default.StringVal)) == 0 {
			defaults.SetParam("params."+spec.Name, *spec.Default)
		}
	}
	specs = slices.Clone(specs)
	for i, spec := range specs {
		if spec.Default == nil {
			continue
		}
		if names := paramReferences(spec.Default.StringVal); len(names) == 1 && defaults.Known(names[0]) {
			pinned := crds.NewString(defaults.Text(spec.Default.StringVal))
			specs[i].Default = &pinned
			defaults.SetParam("params."+spec.Name, pinned)
		}
	}
	return specs
}

// paramReferences returns the distinct $(params.*) references of a string.
func paramReferences(s string) []string {
	var names []string
	reference.Each(s, func(name string) {
		if strings.HasPrefix(name, "params.") {
			names = append(names, name)
		}
	})
	slices.Sort(names)
	return slices.Compact(names)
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
