package variables

import (
	"fmt"
	"slices"
	"strings"

	"millrace/crds"
	"millrace/internal/api/reference"
)

// MaxDepth limits the length of a chain of param defaults in which each refers to the next.
const MaxDepth = 1000

// Resolve returns the param values, like [Values], and also expands the $(params.*) references in
// the defaults. It leaves given values, other references and text protected by [Literal] as is. A
// cycle among the defaults is an error that names the params involved.
func Resolve(specs crds.ParamSpecs, given crds.Params, budget *Budget) (map[string]crds.ParamValue, error) {
	if !slices.ContainsFunc(specs, func(spec crds.ParamSpec) bool { return spec.Default != nil }) {
		return Values(nil, given), budget.Overspent()
	}
	names := make([]string, len(specs))
	for i, spec := range specs {
		names[i] = spec.Name
	}
	return newDefaultsResolver(specs, given, budget).expandDefaults(names)
}

// ResolveUsed is like Resolve, but expands only the defaults of the params that body refers to,
// directly or indirectly. Other defaults are returned unexpanded.
func ResolveUsed(body any, specs crds.ParamSpecs, given crds.Params, budget *Budget) (map[string]crds.ParamValue, error) {
	var texts []string
	if _, err := rewriteStrings(body, func(_, s string) string {
		texts = append(texts, s)
		return s
	}); err != nil {
		return nil, err
	}
	r := newDefaultsResolver(specs, given, budget)
	return r.expandDefaults(r.dependencies(crds.NewArray(texts...)))
}

// PinTaskDefaults expands each of a Task's string defaults that refers to exactly one other param. As in Tekton, it uses the other param's
// default, even if a run overrides that param. Resolve gives the other references the run's values; Tekton leaves those unexpanded.
// references holds the variable of each expanded default, by the index in specs.
func PinTaskDefaults(specs crds.ParamSpecs, budget *Budget) (_ crds.ParamSpecs, references map[int]string) {
	defaults := New().Marked()
	defaults.Budget = budget
	for _, spec := range specs {
		if spec.Default != nil && len(ParamReferences(spec.Default.StringVal)) == 0 {
			defaults.SetParam("params."+spec.Name, *spec.Default)
		}
	}
	specs, references = slices.Clone(specs), map[int]string{}
	for i, spec := range specs {
		if spec.Default == nil {
			continue
		}
		if names := ParamReferences(spec.Default.StringVal); len(names) == 1 && defaults.Known(names[0]) {
			pinned := crds.NewString(defaults.Text(spec.Default.StringVal))
			specs[i].Default, references[i] = &pinned, names[0]
			defaults.SetParam("params."+spec.Name, pinned)
		}
	}
	return specs, references
}

// DescribePinned returns the warning for a param whose default, which PinTaskDefaults has expanded, lacks a run's value for the variable.
func DescribePinned(param, variable string) string {
	return fmt.Sprintf("in the default of param %q, $(%s) gives that param's default, as on Tekton, and not this run's value; "+
		"pass %[1]q too, or use $(%[2]s) in the steps", param, variable)
}

// ParamReferences returns the distinct $(params.*) references of a string.
func ParamReferences(s string) []string {
	var names []string
	reference.Each(s, func(name string) {
		if strings.HasPrefix(name, "params.") {
			names = append(names, name)
		}
	})
	slices.Sort(names)
	return slices.Compact(names)
}

type defaultsResolver struct {
	expandedParams      Set // the expanded values of the params that defaults have referred to so far
	values, givenValues map[string]crds.ParamValue
	isParamExpanded     map[string]bool
}

func newDefaultsResolver(specs crds.ParamSpecs, given crds.Params, budget *Budget) defaultsResolver {
	r := defaultsResolver{expandedParams: New().Marked(), values: Values(specs, given), givenValues: Values(nil, given), isParamExpanded: map[string]bool{}}
	r.expandedParams.Budget = budget
	return r
}

func (r defaultsResolver) expandDefaults(names []string) (map[string]crds.ParamValue, error) {
	for _, name := range names {
		if err := r.expandDefault(name, nil); err != nil {
			return nil, err
		}
	}
	return r.values, r.expandedParams.Overspent()
}

// expandDefault expands one param's default. stack lists the params in progress, to detect cycles.
func (r defaultsResolver) expandDefault(name string, stack []string) error {
	if r.isParamExpanded[name] {
		return nil
	}
	if i := slices.Index(stack, name); i >= 0 {
		return fmt.Errorf("circular dependency detected in param defaults: %s -> %s; remove one of these references", strings.Join(stack[i:], " -> "), name)
	}
	if len(stack) > MaxDepth {
		return fmt.Errorf("the default of param %q depends on a chain of more than %d other defaults; shorten the chain", stack[0], MaxDepth)
	}
	value := r.valueFromDefault(name)
	dependencies := r.dependencies(value)
	stack = append(stack, name)
	for _, dependency := range dependencies {
		if err := r.expandDefault(dependency, stack); err != nil {
			return err
		}
		if !r.expandedParams.Known("params['" + dependency + "']") {
			r.expandedParams.SetParams(map[string]crds.ParamValue{dependency: r.values[dependency]})
		}
	}
	if len(dependencies) > 0 {
		r.values[name] = mergeParamValue(r.values[name], r.expandedParams.Param(value))
	}
	r.isParamExpanded[name] = true
	return nil
}

// valueFromDefault returns the part of a param's value that comes from its default.
func (r defaultsResolver) valueFromDefault(name string) crds.ParamValue {
	given, ok := r.givenValues[name]
	if !ok {
		return r.values[name]
	}
	keys := map[string]string{}
	for key, value := range r.values[name].ObjectVal {
		if _, ok := given.ObjectVal[key]; !ok {
			keys[key] = value
		}
	}
	return crds.NewObject(keys)
}

// dependencies returns the sorted names of the known params that a value refers to.
func (r defaultsResolver) dependencies(value crds.ParamValue) []string {
	var names []string
	reference.EachOf(value, func(name string) {
		v, ok := reference.Of("params", strings.TrimPrefix(name, "inputs."))
		dotted, _, _ := strings.Cut(v.Rest, "[") // a param's name may contain dots
		for _, candidate := range []string{v.Name + dotted, v.Name} {
			if _, known := r.values[candidate]; ok && known {
				names = append(names, candidate)
				return
			}
		}
	})
	slices.Sort(names)
	return slices.Compact(names)
}
