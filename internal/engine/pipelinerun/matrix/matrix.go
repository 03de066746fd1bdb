// Package matrix fans a pipeline task out into combinations of params, one per child run.
package matrix

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"millrace/crds"
	"millrace/internal/engine/pipelinerun/expand"
	"millrace/internal/engine/pipelinerun/failure"
	"millrace/internal/engine/variables"
)

// Combinations returns the matrix params of each child of t, or one empty combination if t has no
// matrix. The first param varies fastest. An include entry adds its params to every combination
// that it does not contradict. If it contradicts all of them, it may become a new combination.
// legacy selects the include rules of older releases; see legacy.HasOldParams.
func Combinations(v variables.Set, t *crds.PipelineTask, limit int, legacy bool) ([]crds.Params, *failure.Failure) {
	if t.Matrix == nil {
		return []crds.Params{nil}, nil
	}
	v = v.Marked()
	all, f := crossProduct(v, t, limit)
	if f != nil {
		return nil, f
	}
	extensible, axes := all, collectValuesByParam(all)
	for _, include := range t.Matrix.Include {
		extra := includeParams(v, include)
		extended := false
		for _, combination := range extensible {
			if includeContradicts(combination, extra) {
				continue
			}
			if !chargeSubstitutionBudget(v, extra) {
				return nil, failure.Invalid("%v", v.Overspent())
			}
			extended = true
			maps.Copy(combination, extra)
		}
		switch {
		case extended:
		case legacy:
			all = append(all, extra)
			extensible = all
		case len(axes) == 0 || axes.hasUnlistedValue(extra):
			all = append(all, extra)
		}
		if len(all) > limit {
			return nil, tooManyCombinations(t, limit)
		}
	}
	return combinationsToParams(all), nil
}

type valueSetsByParam map[string]map[string]bool

func collectValuesByParam(product []map[string]string) valueSetsByParam {
	axes := valueSetsByParam{}
	for _, combination := range product {
		for name, value := range combination {
			if axes[name] == nil {
				axes[name] = map[string]bool{}
			}
			axes[name][variables.Plain(value)] = true
		}
	}
	return axes
}

// hasUnlistedValue reports whether include sets a matrix param to a value that the matrix lacks.
func (a valueSetsByParam) hasUnlistedValue(include map[string]string) bool {
	for name, value := range include {
		if a[name] != nil && !a[name][variables.Plain(value)] {
			return true
		}
	}
	return false
}

func tooManyCombinations(t *crds.PipelineTask, limit int) *failure.Failure {
	return failure.New(crds.PipelineRunReasonInvalidMatrixParameterTypes,
		"expected 0 <= combinations of the matrix of pipelineTask %q <= %d; use fewer values or raise default-max-matrix-combinations-count", t.Name, limit)
}

func crossProduct(v variables.Set, t *crds.PipelineTask, limit int) ([]map[string]string, *failure.Failure) {
	values := make([][]string, len(t.Matrix.Params))
	total := min(len(values), 1)
	for i, param := range t.Matrix.Params {
		value := v.Param(param.Value)
		if value.Type != crds.ParamTypeArray {
			return nil, failure.New(crds.PipelineRunReasonInvalidMatrixParameterTypes,
				"parameters of type array only are allowed, but param %q has type %q in pipelineTask %q%s",
				param.Name, expand.TypeOf(value), t.Name, variables.QuoteHint(value))
		}
		values[i] = value.ArrayVal
		total = min(total, limit+1) * len(value.ArrayVal) // cap total to avoid overflow; an empty array still makes it 0
	}
	if total > limit {
		return nil, tooManyCombinations(t, limit)
	}
	product := make([]map[string]string, total)
	for n := range product {
		product[n] = make(map[string]string, len(values))
		rest := n
		for i, param := range t.Matrix.Params {
			product[n][param.Name] = values[i][rest%len(values[i])]
			rest /= len(values[i])
		}
		if !chargeSubstitutionBudget(v, product[n]) {
			return nil, failure.Invalid("%v", v.Overspent())
		}
	}
	return product, nil
}

// chargeSubstitutionBudget counts params against the limit on substituted text, which bounds
// memory.
func chargeSubstitutionBudget(v variables.Set, params map[string]string) bool {
	size := 0
	for name, value := range params {
		size += len(name) + len(value)
	}
	return v.Budget.Afford(size)
}

func includeParams(v variables.Set, include crds.MatrixInclude) map[string]string {
	values := make(map[string]string, len(include.Params))
	for _, param := range include.Params {
		values[param.Name] = v.Param(param.Value).StringVal
	}
	return values
}

func includeContradicts(combination, include map[string]string) bool {
	for name, value := range include {
		if existing, ok := combination[name]; ok && variables.Plain(existing) != variables.Plain(value) {
			return true
		}
	}
	return false
}

func combinationsToParams(product []map[string]string) []crds.Params {
	all := make([]crds.Params, len(product))
	for i, combination := range product {
		for _, name := range slices.Sorted(maps.Keys(combination)) {
			all[i] = append(all[i], crds.Param{Name: name, Value: crds.NewString(combination[name])})
		}
	}
	return all
}

// Placeholders returns the params that a matrix sets. The values differ for each child, so each
// param has the placeholder value $(params.NAME).
func Placeholders(m *crds.Matrix) crds.Params {
	if m == nil {
		return nil
	}
	params := slices.Clone(m.Params)
	for _, include := range m.Include {
		params = append(params, include.Params...)
	}
	for i := range params {
		params[i].Value = crds.NewString("$(params." + params[i].Name + ")")
	}
	return params
}

// ChildParams returns the params of one child: its matrix combination, then the task's params.
func ChildParams(v variables.Set, t *crds.PipelineTask, combination crds.Params) crds.Params {
	return slices.Concat(combination, expand.Params(v, t.Params))
}

// DisplayName returns the names of the include entries that match a combination, or else the
// task's display name. The child's params override the pipeline's.
func DisplayName(v variables.Set, t *crds.PipelineTask, combination crds.Params) string {
	text := cmp.Or(matchingIncludeNames(v, t, combination), t.DisplayName)
	if !expand.HasVariables(text) {
		return text
	}
	overrides := variables.New()
	overrides.SetParams(variables.Values(nil, ChildParams(v, t, combination)))
	return v.With(overrides.Strings).Text(text)
}

func matchingIncludeNames(v variables.Set, t *crds.PipelineTask, combination crds.Params) string {
	if t.Matrix == nil {
		return ""
	}
	values := variables.Values(nil, combination)
	differs := func(param crds.Param) bool {
		value, ok := values[param.Name]
		return !ok || variables.Plain(value.StringVal) != v.Text(param.Value.StringVal)
	}
	var names []string
	for _, include := range t.Matrix.Include {
		if include.Name != "" && !slices.ContainsFunc(include.Params, differs) {
			names = append(names, include.Name)
		}
	}
	return strings.Join(names, " ")
}
