package pipelinerun

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"millrace/crds"
	"millrace/reconcile/variables"
)

// A combination is what one run of a matrix is given.
type combination struct {
	params crds.Params
}

// combinations returns one combination for each child of a task. The first param of a
// matrix varies fastest. An include entry extends the generated combinations that it
// does not contradict, and may add one of its own.
func (d *decision) combinations(v variables.Set, t *task) ([]combination, *refusal) {
	if t.Matrix == nil {
		return []combination{{}}, nil
	}
	v, most, legacy := v.Marked(), d.config.maxMatrix(), hasLegacyParams(d.Run)
	all, r := multiplied(v, t, most)
	if r != nil {
		return nil, r
	}
	extensible, axes := all, axesOf(all)
	for _, include := range t.Matrix.Include {
		own := includeParams(v, include)
		fitted := false
		for _, one := range extensible {
			if contradicts(one, own) {
				continue
			}
			if !afford(v, own) {
				return nil, invalid("%v", v.Overspent())
			}
			fitted = true
			maps.Copy(one, own)
		}
		switch {
		case fitted:
		case legacy:
			all = append(all, own)
			extensible = all
		case len(axes) == 0 || axes.lack(own):
			all = append(all, own)
		}
		if len(all) > most {
			return nil, tooManyCombinations(t, most)
		}
	}
	return toCombinations(all), nil
}

// matrixAxes holds the set of values of each matrix param.
type matrixAxes map[string]map[string]bool

func axesOf(product []map[string]string) matrixAxes {
	axes := matrixAxes{}
	for _, one := range product {
		for name, value := range one {
			if axes[name] == nil {
				axes[name] = map[string]bool{}
			}
			axes[name][variables.Plain(value)] = true
		}
	}
	return axes
}

// lack reports whether an include entry gives a matrix param a new value.
func (a matrixAxes) lack(include map[string]string) bool {
	for name, value := range include {
		if a[name] != nil && !a[name][variables.Plain(value)] {
			return true
		}
	}
	return false
}

// matrixPlaceholders returns the params that a matrix sets. Their values differ by
// child, so each is a reference to itself.
func matrixPlaceholders(m *crds.Matrix) crds.Params {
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

// matrixLength is the number of combinations, whether or not the task has run.
func (d *decision) matrixLength(t *task) int {
	if t.DynamicMatrix {
		return len(t.runs)
	}
	return d.mostRuns(t)
}

// mostRuns is how many runs a task can have at the most: as many as it has combinations,
// where these do not depend on results, which need not be known yet.
func (d *decision) mostRuns(t *task) int {
	if t.Matrix == nil {
		return 1
	}
	if !t.DynamicMatrix {
		v := d.of(t)
		v.Budget = variables.NewBudget() // nothing is put in anywhere
		if all, r := d.combinations(v, t); r == nil {
			return len(all)
		}
	}
	return d.config.maxMatrix()
}

func typeOf(value crds.ParamValue) crds.ParamType {
	if value.Type == "" {
		return crds.ParamTypeString
	}
	return value.Type
}

func tooManyCombinations(t *task, most int) *refusal {
	return refused(crds.PipelineRunReasonInvalidMatrixParameterTypes, "expected 0 <= combinations of the matrix of pipelineTask %q <= %d; use fewer values or raise default-max-matrix-combinations-count", t.Name, most)
}

// multiplied is the product of the parameters of a matrix.
func multiplied(v variables.Set, t *task, most int) ([]map[string]string, *refusal) {
	values := make([][]string, len(t.Matrix.Params))
	total := min(len(values), 1)
	for i, param := range t.Matrix.Params {
		value := v.Param(param.Value)
		if value.Type != crds.ParamTypeArray {
			return nil, refused(crds.PipelineRunReasonInvalidMatrixParameterTypes, "parameters of type array only are allowed, but param %q has type %q in pipelineTask %q", param.Name, typeOf(value), t.Name)
		}
		values[i] = value.ArrayVal
		total = min(total, most+1) * len(value.ArrayVal) // one without elements makes nothing of any number
	}
	if total > most {
		return nil, tooManyCombinations(t, most)
	}
	product := make([]map[string]string, total)
	for at := range product {
		product[at] = make(map[string]string, len(values))
		rest := at
		for i, param := range t.Matrix.Params {
			product[at][param.Name] = values[i][rest%len(values[i])]
			rest /= len(values[i])
		}
		if !afford(v, product[at]) {
			return nil, invalid("%v", v.Overspent())
		}
	}
	return product, nil
}

// afford counts what a run is given: many parameters for many runs are more than there
// is memory.
func afford(v variables.Set, params map[string]string) bool {
	bytes := 0
	for name, value := range params {
		bytes += len(name) + len(value)
	}
	return v.Budget.Afford(bytes)
}

func includeParams(v variables.Set, include crds.MatrixInclude) map[string]string {
	own := make(map[string]string, len(include.Params))
	for _, param := range include.Params {
		own[param.Name] = v.Param(param.Value).StringVal
	}
	return own
}

// contradicts tells that an include has another value for a parameter of one.
func contradicts(one, own map[string]string) bool {
	for name, value := range own {
		if have, ok := one[name]; ok && variables.Plain(have) != variables.Plain(value) {
			return true
		}
	}
	return false
}

func toCombinations(product []map[string]string) []combination {
	all := make([]combination, len(product))
	for i, one := range product {
		for _, name := range slices.Sorted(maps.Keys(one)) {
			all[i].params = append(all[i].params, crds.Param{Name: name, Value: crds.NewString(one[name])})
		}
	}
	return all
}

// emptyMatrix tells that a parameter of the matrix has no elements, so that there is
// nothing to run.
func (d *decision) emptyMatrix(t *task) bool {
	if t.Matrix == nil {
		return false
	}
	return slices.ContainsFunc(t.Matrix.Params, func(param crds.Param) bool {
		value := d.of(t).Param(param.Value)
		return value.Type == crds.ParamTypeArray && len(value.ArrayVal) == 0
	})
}

// displayName returns the names of the include entries that match a combination, or
// else the task's display name. The child's params override the pipeline's.
func displayName(v variables.Set, t *task, c combination) string {
	text := cmp.Or(includeNames(v, t, c), t.DisplayName)
	if !hasVariables(text) {
		return text
	}
	own := variables.New()
	own.SetParams(variables.Values(nil, childParams(v, t, c)))
	return v.With(own.Strings).Text(text)
}

func includeNames(v variables.Set, t *task, c combination) string {
	if t.Matrix == nil {
		return ""
	}
	values := variables.Values(nil, c.params)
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
