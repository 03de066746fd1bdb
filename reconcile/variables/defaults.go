package variables

import (
	"fmt"
	"slices"
	"strings"

	"millrace/crds"
	"millrace/crds/reference"
)

// MaxDepth is the longest chain of defaults that refer to each other.
const MaxDepth = 1000

// Resolve is Values with references to params replaced in the defaults, in
// dependency order. Given values are not expanded, other references stay as they
// are, and the marks of Literal are kept. A cycle is an error that names its params.
func Resolve(specs crds.ParamSpecs, given crds.Params, budget *Budget) (map[string]crds.ParamValue, error) {
	names := make([]string, len(specs))
	for i, spec := range specs {
		names[i] = spec.Name
	}
	return newResolver(specs, given, budget).resolveAll(names)
}

// ResolveUsed is Resolve for only the params that the strings in body refer to,
// directly or through defaults. Other defaults are returned unexpanded.
func ResolveUsed(body any, specs crds.ParamSpecs, given crds.Params, budget *Budget) (map[string]crds.ParamValue, error) {
	var texts []string
	if _, err := rewriteStrings(body, func(_, s string) string {
		texts = append(texts, s)
		return s
	}); err != nil {
		return nil, err
	}
	r := newResolver(specs, given, budget)
	return r.resolveAll(r.dependencies(crds.NewArray(texts...)))
}

type resolver struct {
	set           Set // the resolved params that a default has referred to
	values, given map[string]crds.ParamValue
	resolved      map[string]bool
}

func newResolver(specs crds.ParamSpecs, given crds.Params, budget *Budget) resolver {
	r := resolver{set: New().Marked(), values: Values(specs, given), given: Values(nil, given), resolved: map[string]bool{}}
	r.set.Budget = budget
	return r
}

func (r resolver) resolveAll(names []string) (map[string]crds.ParamValue, error) {
	for _, name := range names {
		if err := r.resolve(name, nil); err != nil {
			return nil, err
		}
	}
	return r.values, r.set.Overspent()
}

// resolve expands the default of one param. chain holds the params waiting for it.
func (r resolver) resolve(name string, chain []string) error {
	if r.resolved[name] {
		return nil
	}
	if i := slices.Index(chain, name); i >= 0 {
		return fmt.Errorf("circular dependency detected in param defaults: %s -> %s; remove one of these references", strings.Join(chain[i:], " -> "), name)
	}
	if len(chain) > MaxDepth {
		return fmt.Errorf("the default of param %q depends on a chain of more than %d other defaults; shorten the chain", chain[0], MaxDepth)
	}
	value := r.defaultPart(name)
	dependencies := r.dependencies(value)
	chain = append(chain, name)
	for _, dependency := range dependencies {
		if err := r.resolve(dependency, chain); err != nil {
			return err
		}
		if !r.set.Known("params['" + dependency + "']") {
			r.set.SetParams(map[string]crds.ParamValue{dependency: r.values[dependency]})
		}
	}
	if len(dependencies) > 0 {
		r.values[name] = overlay(r.values[name], r.set.Param(value))
	}
	r.resolved[name] = true
	return nil
}

// defaultPart returns the part of a param's value that comes from its default.
func (r resolver) defaultPart(name string) crds.ParamValue {
	given, ok := r.given[name]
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

// dependencies returns the known params that a value refers to, sorted.
func (r resolver) dependencies(value crds.ParamValue) []string {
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
