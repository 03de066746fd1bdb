package pipelinerun

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"millrace/crds"
	"millrace/crds/reference"
	"millrace/reconcile/variables"
)

// propagate returns a copy of an embedded task with the pipeline's variables replaced.
// A param of the pipeline task (own) overrides the pipeline's, which overrides the
// embedded task's default. Objects are merged key by key.
func (s scope) propagate(spec crds.TaskSpec, own crds.Params) (crds.TaskSpec, error) {
	names := referencesIn(substitutable(spec))
	if len(names) == 0 {
		return spec, nil
	}
	v := s.subset(names, own)
	out, err := variables.Apply(v, substitutable(spec))
	if err != nil {
		return out, err
	}
	out.Description, out.Params, out.Results = spec.Description, spec.Params, spec.Results
	for i, step := range spec.Steps { // these two fields are not plain strings
		out.Steps[i].Params = expandParams(v, step.Params)
		if out.Steps[i].When, err = expandWhen(v, step.When); err != nil {
			return out, err
		}
	}
	return out, nil
}

// substitutable returns the parts of an embedded task that see the pipeline's variables.
func substitutable(spec crds.TaskSpec) crds.TaskSpec {
	spec.Description, spec.Params, spec.Results = "", nil, nil
	return spec
}

// subset returns only the named variables, so that the cost for one task does not
// grow with the number of pipeline params.
func (s scope) subset(names []string, own crds.Params) variables.Set {
	v := variables.New().Marked()
	v.Budget = s.vars.Budget
	params := map[string]crds.ParamValue{}
	for _, name := range names {
		if param, value, known := paramOf(s.params, name); known {
			params[param] = value
		} else if text, known := s.vars.Strings[name]; known {
			v.Strings[name] = text
		} else if r, ok := reference.OfTask(name); ok && s.vars.Known(resultName(r)) {
			setResult(v, r.Task, r.Result, valueOf(s.vars, resultName(r)))
		}
	}
	for _, param := range own {
		if outer, used := params[param.Name]; used {
			maps.Copy(params, variables.Values(crds.ParamSpecs{{Name: param.Name, Default: &outer}}, crds.Params{param}))
		}
	}
	// A reference to a param would change its meaning inside the task.
	maps.DeleteFunc(params, func(_ string, value crds.ParamValue) bool { return anyString(value, hasParamReference) })
	v.SetParams(params)
	return v
}

// inherited returns the pipeline params that a child needs in addition to own: those
// that its embedded spec still refers to, or declares without a default.
func (d *decision) inherited(references []string, declared crds.ParamSpecs, own crds.Params) (params crds.Params) {
	needed := map[string]bool{}
	for _, param := range declared {
		needed[param.Name] = param.Default == nil
	}
	for _, written := range references {
		if name, _, known := paramOf(d.values, written); known {
			needed[name] = true
		}
	}
	for _, param := range own {
		delete(needed, param.Name)
	}
	for _, name := range slices.Sorted(maps.Keys(needed)) {
		if value, known := d.values[name]; known && needed[name] && d.vars.Budget.Afford(len(value.StringVal)) {
			params = append(params, crds.Param{Name: name, Value: value})
		}
	}
	return params
}

// referencesIn returns the name of every $(...) reference in a part of a spec.
func referencesIn[T any](spec T) (names []string) {
	raw, err := json.Marshal(spec)
	if err != nil {
		panic(err) // it was decoded from JSON
	}
	reference.Each(string(raw), func(name string) { names = append(names, strings.ReplaceAll(name, `\"`, `"`)) })
	return names
}

// paramOf is the parameter that a reference is to, as a whole or to a part of it:
// names can have dots themselves.
func paramOf(values map[string]crds.ParamValue, written string) (name string, value crds.ParamValue, known bool) {
	written = strings.TrimPrefix(written, "inputs.")
	rest, ok := strings.CutPrefix(written, "params.")
	for end := len(rest); ok && end > 0; end = max(strings.LastIndexByte(rest[:end], '['), strings.LastIndexByte(rest[:end], '.')) {
		if value, known = values[rest[:end]]; known {
			return rest[:end], value, true
		}
	}
	v, _ := reference.Of("params", written)
	value, known = values[v.Name]
	return v.Name, value, known
}

func valueOf(v variables.Set, name string) crds.ParamValue {
	if array, ok := v.Arrays[name]; ok {
		return crds.NewArray(array...)
	}
	if object, ok := v.Objects[name]; ok {
		return crds.NewObject(object)
	}
	return crds.NewString(v.Strings[name])
}
