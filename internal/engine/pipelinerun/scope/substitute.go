package scope

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"millrace/crds"
	"millrace/internal/api/reference"
	"millrace/internal/engine/legacy"
	"millrace/internal/engine/pipelinerun/expand"
	"millrace/internal/engine/pipelinerun/matrix"
	"millrace/internal/engine/pipelinerun/runinfo"
	"millrace/internal/engine/variables"
)

// A variableEnv holds the variables to substitute, and the pipeline params that they include.
type variableEnv struct {
	vars   variables.Set
	params map[string]crds.ParamValue
}

// Substitute returns a copy of the pipeline with params, context and workspaces.NAME.bound replaced.
func (s *Scope) Substitute() (*crds.PipelineSpec, error) {
	first := s.variablesForStoredSpec(s.params)
	later := first
	if s.Run.Spec.PipelineRef != nil {
		// Tekton substitutes a referenced Pipeline on every reconcile, so a param that refers to
		// another param is expanded twice for tasks that start after the first reconcile. Do the
		// same.
		later = s.variablesForStoredSpec(expand.Values(s.Vars, s.params))
	}
	contextOnly := s.variablesForStoredSpec(nil)
	spec := *s.Spec
	spec.Tasks, spec.Finally = nil, nil
	for _, t := range s.Graph.Nodes {
		env := first
		if t.Final || len(t.Needs) > 0 {
			env = later
		}
		out, err := env.substituteTask(*t.PipelineTask)
		if err != nil {
			return nil, fmt.Errorf("pipeline task %q: %w", t.Name, err)
		}
		if legacy.HasOldParams(s.Run) {
			out.TaskSpec = t.TaskSpec // substitute the embedded task only when its child is built, with the param precedence of older releases
		}
		if t.Matrix != nil { // keep param references in the display name, because each combination has its own values
			env = contextOnly
		}
		out.DisplayName = env.vars.Text(t.DisplayName)
		if t.Final {
			spec.Finally = append(spec.Finally, out)
		} else {
			spec.Tasks = append(spec.Tasks, out)
		}
	}
	return &spec, s.Vars.Overspent()
}

// variablesForStoredSpec returns the variables to substitute into status.pipelineSpec. The stored
// spec is substituted again when a child is built, so params that contain a param reference or text
// from a result are omitted here, to avoid expanding them twice.
func (s *Scope) variablesForStoredSpec(values map[string]crds.ParamValue) variableEnv {
	env := variableEnv{s.contextVariables(), maps.Clone(values)}
	maps.DeleteFunc(env.params, func(_ string, value crds.ParamValue) bool {
		return expand.AnyString(value, expand.HasResultText) || expand.AnyString(value, expand.HasParamReference)
	})
	env.vars.Budget = s.Vars.Budget
	env.vars.SetParams(env.params)
	return env
}

// substituteTask returns a copy of t with variables replaced everywhere but in its display name.
func (env variableEnv) substituteTask(t crds.PipelineTask) (_ crds.PipelineTask, err error) {
	v := env.vars
	t.Params = expand.Params(v, t.Params)
	t.OnError = crds.PipelineTaskOnErrorType(v.Text(string(t.OnError)))
	t.TaskRef, t.PipelineRef = expand.TaskRef(v, t.TaskRef), expand.PipelineRef(v, t.PipelineRef)
	t.Workspaces = slices.Clone(t.Workspaces)
	for i, w := range t.Workspaces {
		t.Workspaces[i].SubPath = expand.SubPath(v, w.SubPath)
	}
	if when, err := expand.When(v, t.When); err == nil { // an error is reported later, when the expression is evaluated
		t.When = when
	}
	if t.Matrix != nil {
		t.Matrix = &crds.Matrix{Params: expand.Params(v, t.Matrix.Params), Include: slices.Clone(t.Matrix.Include)}
		for i, include := range t.Matrix.Include {
			t.Matrix.Include[i].Params = expand.Params(v, include.Params)
		}
	}
	if t.TaskSpec != nil && !runinfo.IsCustomTask(&t) {
		embedded := *t.TaskSpec
		embedded.TaskSpec, err = env.substituteEmbeddedTask(embedded.TaskSpec, slices.Concat(t.Params, matrix.Placeholders(t.Matrix)))
		t.TaskSpec = &embedded
	}
	return t, err
}

// Propagate returns a copy of an embedded task with the variables of v replaced.
// taskParams override the pipeline's params, which override the embedded task's defaults.
func (s *Scope) Propagate(v variables.Set, spec crds.TaskSpec, taskParams crds.Params) (crds.TaskSpec, error) {
	return variableEnv{v, s.params}.substituteEmbeddedTask(spec, taskParams)
}

func (env variableEnv) substituteEmbeddedTask(spec crds.TaskSpec, taskParams crds.Params) (crds.TaskSpec, error) {
	names := expand.References(Substitutable(spec))
	if len(names) == 0 {
		return spec, nil
	}
	v := env.selectVariables(names, taskParams)
	if leavesUnchanged(v, names, spec.Steps) {
		return spec, v.Overspent()
	}
	out, err := variables.Apply(v, Substitutable(spec))
	if err != nil {
		return out, err
	}
	out.Description, out.Params, out.Results = spec.Description, spec.Params, spec.Results
	for i, step := range spec.Steps { // variables.Apply skips a step's params and when expressions
		out.Steps[i].Params = expand.Params(v, step.Params)
		if out.Steps[i].When, err = expand.When(v, step.When); err != nil {
			return out, err
		}
	}
	return out, nil
}

// leavesUnchanged reports whether substitution with v can be skipped for an embedded task. names lists the task's references.
// The result is false if a step has params or when expressions, because substitution always normalizes those fields.
func leavesUnchanged(v variables.Set, names []string, steps []crds.Step) bool {
	return len(v.Strings)+len(v.Arrays)+len(v.Objects)+len(v.Results) == 0 && !slices.ContainsFunc(names, v.Known) &&
		!slices.ContainsFunc(steps, func(step crds.Step) bool { return len(step.Params)+len(step.When) > 0 })
}

// Substitutable returns the parts of an embedded task in which pipeline variables are substituted.
func Substitutable(spec crds.TaskSpec) crds.TaskSpec {
	spec.Description, spec.Params, spec.Results = "", nil, nil
	return spec
}

// selectVariables returns only the named variables, so that the cost for one task does not grow with
// the number of pipeline params. Object params are merged key by key.
func (env variableEnv) selectVariables(names []string, taskParams crds.Params) variables.Set {
	v := variables.New().Marked()
	v.Budget, v.Local = env.vars.Budget, env.vars.Local
	params := map[string]crds.ParamValue{}
	for _, name := range names {
		if param, value, known := findReferencedParam(env.params, name); known {
			params[param] = value
		} else if text, known := env.vars.Strings[name]; known {
			v.Strings[name] = text
		} else if r, ok := reference.OfTask(name); ok && env.vars.Known(expand.ResultName(r)) {
			expand.SetResult(v, r.Task, r.Result, variableValue(env.vars, expand.ResultName(r)))
		}
	}
	for _, param := range taskParams {
		if outer, used := params[param.Name]; used {
			maps.Copy(params, variables.Values(crds.ParamSpecs{{Name: param.Name, Default: &outer}}, crds.Params{param}))
		}
	}
	// Drop values that contain $(params.X), because inside the embedded task X would name the
	// task's param instead of the pipeline's.
	maps.DeleteFunc(params, func(_ string, value crds.ParamValue) bool { return expand.AnyString(value, expand.HasParamReference) })
	v.SetParams(params)
	return v
}

// Inherited returns the pipeline params that a child needs in addition to taskParams: those
// that its embedded spec still refers to, or declares without a default.
func (s *Scope) Inherited(references []string, declared crds.ParamSpecs, taskParams crds.Params) (params crds.Params) {
	needed := map[string]bool{}
	for _, param := range declared {
		needed[param.Name] = param.Default == nil
	}
	for _, written := range references {
		if name, _, known := findReferencedParam(s.params, written); known {
			needed[name] = true
		}
	}
	for _, param := range taskParams {
		delete(needed, param.Name)
	}
	for _, name := range slices.Sorted(maps.Keys(needed)) {
		if value, known := s.params[name]; known && needed[name] && s.Vars.Budget.Afford(len(value.StringVal)) {
			params = append(params, crds.Param{Name: name, Value: value})
		}
	}
	return params
}

// findReferencedParam returns the param that a reference names, ignoring any index or key. Param
// names can contain dots.
func findReferencedParam(values map[string]crds.ParamValue, referenceText string) (name string, value crds.ParamValue, known bool) {
	referenceText = strings.TrimPrefix(referenceText, "inputs.")
	rest, ok := strings.CutPrefix(referenceText, "params.")
	for end := len(rest); ok && end > 0; end = max(strings.LastIndexByte(rest[:end], '['), strings.LastIndexByte(rest[:end], '.')) {
		if value, known = values[rest[:end]]; known {
			return rest[:end], value, true
		}
	}
	v, _ := reference.Of("params", referenceText)
	value, known = values[v.Name]
	return v.Name, value, known
}

func variableValue(v variables.Set, name string) crds.ParamValue {
	if array, ok := v.Arrays[name]; ok {
		return crds.NewArray(array...)
	}
	if object, ok := v.Objects[name]; ok {
		return crds.NewObject(object)
	}
	return crds.NewString(v.Strings[name])
}

// OuterReferences returns the $(...) references in a nested pipeline that the outer pipeline may substitute. If an embedded task or
// pipeline has its own value for a param, its references to that param are omitted. An outer param must not override that
// value, because in Tekton outer params do not reach a nested pipeline.
func OuterReferences(spec crds.PipelineSpec) []string {
	tasks := slices.Concat(spec.Tasks, spec.Finally)
	spec.Tasks, spec.Finally = nil, nil
	names := expand.References(spec)
	for _, t := range tasks {
		given := t.Params
		if t.Matrix != nil { // an include entry may apply to only some combinations
			given = slices.Concat(given, matrix.Placeholders(&crds.Matrix{Params: t.Matrix.Params}))
		}
		if t.TaskSpec != nil {
			names = append(names, unresolved(expand.References(t.TaskSpec), variables.Values(t.TaskSpec.Params, given))...)
		}
		if t.PipelineSpec != nil {
			names = append(names, unresolved(OuterReferences(*t.PipelineSpec), variables.Values(t.PipelineSpec.Params, given))...)
		}
		t.TaskSpec, t.PipelineSpec = nil, nil
		names = append(names, expand.References(t)...)
	}
	return names
}

// unresolved returns the references that have no value in values. If p is a string, params.p[0] counts as
// resolved, because the string may be a reference to a whole array or object.
func unresolved(references []string, values map[string]crds.ParamValue) []string {
	v := variables.New()
	v.SetParams(values)
	return slices.DeleteFunc(references, func(name string) bool {
		_, value, known := findReferencedParam(values, name)
		return known && (value.Type == crds.ParamTypeString || v.Known(name))
	})
}
