package pipelinerun

import (
	"fmt"
	"maps"
	"slices"

	"millrace/crds"
	"millrace/reconcile/variables"
)

// Variables are replaced in two passes. The first runs once, at the start: it replaces
// params, context and workspaces.NAME.bound, and its output is status.pipelineSpec.
// The second runs when a child is created and replaces the rest, mainly results.

// A scope is a set of variables together with the pipeline params among them.
type scope struct {
	vars   variables.Set
	params map[string]crds.ParamValue
}

// substitute is the first pass. It returns a copy of the pipeline.
func (d *decision) substitute() (*crds.PipelineSpec, error) {
	if isRerun(d.Run) {
		return d.spec, nil // the source did
	}
	first := d.storableScope(d.values)
	later := first
	if d.Run.Spec.PipelineRef != nil {
		// Tekton substitutes a referenced Pipeline's stored spec again on every reconcile, so
		// a run's value that refers to another param is expanded for all but the first tasks.
		later = d.storableScope(expandValues(d.vars, d.values))
	}
	contextOnly := d.storableScope(nil)
	spec := *d.spec
	spec.Tasks, spec.Finally = nil, nil
	for _, t := range d.tasks {
		s := first
		if t.Final || len(t.Needs) > 0 {
			s = later
		}
		out, err := s.task(*t.PipelineTask)
		if err != nil {
			return nil, fmt.Errorf("pipeline task %q: %w", t.Name, err)
		}
		if hasLegacyParams(d.Run) {
			out.TaskSpec = t.TaskSpec // the second pass applies the legacy precedence
		}
		if t.Matrix != nil { // params in its display name are those of each combination
			s = contextOnly
		}
		out.DisplayName = s.vars.Text(t.DisplayName)
		if t.Final {
			spec.Finally = append(spec.Finally, out)
		} else {
			spec.Tasks = append(spec.Tasks, out)
		}
	}
	return &spec, d.vars.Overspent()
}

// storableScope omits the params that the second pass would wrongly expand if their
// values were stored. References to them stay in the spec until then.
func (d *decision) storableScope(values map[string]crds.ParamValue) scope {
	s := scope{d.contextVariables(), maps.Clone(values)}
	maps.DeleteFunc(s.params, func(_ string, value crds.ParamValue) bool {
		return anyString(value, hasResultText) || anyString(value, hasParamReference)
	})
	s.vars.Budget = d.vars.Budget
	s.vars.SetParams(s.params)
	return s
}

// task returns a copy of t with variables replaced everywhere but in its display name.
func (s scope) task(t crds.PipelineTask) (_ crds.PipelineTask, err error) {
	v := s.vars
	t.Params = expandParams(v, t.Params)
	t.OnError = crds.PipelineTaskOnErrorType(v.Text(string(t.OnError)))
	t.TaskRef, t.PipelineRef = expandTaskRef(v, t.TaskRef), expandPipelineRef(v, t.PipelineRef)
	t.Workspaces = slices.Clone(t.Workspaces)
	for i, w := range t.Workspaces {
		t.Workspaces[i].SubPath = expandSubPath(v, w.SubPath)
	}
	if when, err := expandWhen(v, t.When); err == nil { // otherwise evaluation reports the error
		t.When = when
	}
	if t.Matrix != nil {
		t.Matrix = &crds.Matrix{Params: expandParams(v, t.Matrix.Params), Include: slices.Clone(t.Matrix.Include)}
		for i, include := range t.Matrix.Include {
			t.Matrix.Include[i].Params = expandParams(v, include.Params)
		}
	}
	if t.TaskSpec != nil && !custom(&t) {
		embedded := *t.TaskSpec
		embedded.TaskSpec, err = s.propagate(embedded.TaskSpec, slices.Concat(t.Params, matrixPlaceholders(t.Matrix)))
		t.TaskSpec = &embedded
	}
	return t, err
}

func expandTaskRef(v variables.Set, ref *crds.TaskRef) *crds.TaskRef {
	if ref == nil {
		return nil
	}
	out := *ref
	out.Name, out.Params = v.Text(ref.Name), expandParams(v, ref.Params)
	return &out
}

func expandPipelineRef(v variables.Set, ref *crds.PipelineRef) *crds.PipelineRef {
	if ref == nil {
		return nil
	}
	out := *ref
	out.Name, out.Params = v.Text(ref.Name), expandParams(v, ref.Params)
	return &out
}

// pipelineRefOf returns the run's pipelineRef with params and context replaced in
// the resolver's params. The pipeline's name and defaults are not known yet.
func pipelineRefOf(run *crds.PipelineRun) *crds.PipelineRef {
	ref := run.Spec.PipelineRef
	if ref == nil || len(ref.Params) == 0 {
		return ref
	}
	spec, err := variables.Unseal(&run.ObjectMeta, run.Spec)
	if err != nil {
		return ref // loadVariables reports the error
	}
	v := variables.New()
	maps.Copy(v.Strings, contextStrings(run, ""))
	v.SetParams(expandValues(v, variables.Values(nil, spec.Params)))
	return expandPipelineRef(v, spec.PipelineRef)
}
