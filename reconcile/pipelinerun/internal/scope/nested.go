package scope

import (
	"slices"

	"millrace/crds"
	"millrace/reconcile/pipelinerun/internal/expand"
	"millrace/reconcile/pipelinerun/internal/matrix"
	"millrace/reconcile/variables"
)

// OuterReferences returns the references in a nested pipeline, except those that an embedded spec
// resolves with its own value. Tekton passes no params to a nested pipeline by itself, so an outer
// param must not replace such a value.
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

// unresolved removes the references to values. A string may stand for a whole array or object.
func unresolved(references []string, values map[string]crds.ParamValue) []string {
	v := variables.New()
	v.SetParams(values)
	return slices.DeleteFunc(references, func(name string) bool {
		_, value, known := findReferencedParam(values, name)
		return known && (value.Type == crds.ParamTypeString || v.Known(name))
	})
}
