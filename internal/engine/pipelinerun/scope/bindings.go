package scope

import (
	"slices"
	"strings"

	"millrace/crds"
	"millrace/internal/api/graph"
	"millrace/internal/api/reference"
	"millrace/internal/engine/pipelinerun/expand"
	"millrace/internal/engine/pipelinerun/matrix"
	"millrace/internal/engine/pipelinerun/runinfo"
	"millrace/internal/engine/variables"
)

// BindingParams decides, for each task, which params in the run's workspace bindings the child run will substitute. It returns the
// decision as status annotations, because Tasks are read only once, when the run starts. As in Tekton, the PipelineRun's value takes
// precedence, then the child's (from the pipeline task, its matrix or the Task's default), then the Pipeline's default.
// If taskSpec returns nil, as for a nested Pipeline, the child gets the Pipeline's default as a fallback; see BindingDefaults.
func (s *Scope) BindingParams(taskSpec func(*graph.Node) *crds.TaskSpec) map[string]string {
	defaulted := s.defaultedBindingReferences()
	annotations := map[string]string{}
	for i := range s.Graph.Nodes {
		t := &s.Graph.Nodes[i]
		if len(defaulted) == 0 || runinfo.IsCustomTask(t.PipelineTask) {
			continue
		}
		var declared crds.ParamSpecs
		spec := taskSpec(t)
		if spec != nil {
			declared = spec.Params
		}
		values := variables.Values(declared, slices.Concat(t.Params, matrix.Placeholders(t.Matrix)))
		own := variables.New()
		own.SetParams(values)
		for _, name := range defaulted {
			_, value, _ := findReferencedParam(values, name)
			whole, isReference := reference.Whole(value.StringVal)
			if isString(own, name) || isReference && strings.HasSuffix(whole, "[*]") { // "[*]" passes a whole array or object, whose value is not known yet
				annotations[crds.StatusBindingParams+t.Name] += "$(" + name + ")"
			} else if spec == nil {
				annotations[crds.StatusBindingDefaults+t.Name] += "$(" + name + ")"
			}
		}
	}
	return annotations
}

// defaultedBindingReferences returns the param references in the run's workspace bindings. It keeps only Pipeline params that the run does not set.
func (s *Scope) defaultedBindingReferences() []string {
	names := expand.References(s.RunSpec.Workspaces)
	if len(names) == 0 {
		return nil
	}
	given := variables.New()
	given.SetParams(variables.Values(nil, s.RunSpec.Params))
	slices.Sort(names)
	return slices.DeleteFunc(slices.Compact(names), func(name string) bool {
		_, _, isParam := findReferencedParam(s.params, name)
		return !isParam || given.Known(name)
	})
}

// isString reports whether a reference has a string value in v.
func isString(v variables.Set, name string) bool {
	_, isArray := v.Arrays[name]
	_, isObject := v.Objects[name]
	return v.Known(name) && !isArray && !isObject
}

// ForBindings returns a copy of v for substituting workspace bindings. The copy leaves a reference unchanged if
// a child run of one of the given tasks will substitute it (see BindingParams).
func (s *Scope) ForBindings(v variables.Set, tasks ...graph.Node) variables.Set {
	unchanged := map[string]string{}
	for _, t := range tasks {
		reference.Each(s.Run.Status.Annotations[crds.StatusBindingParams+t.Name], func(name string) { unchanged[name] = "$(" + name + ")" })
	}
	return v.With(unchanged)
}

// BindingDefaults returns fallback values, taken from v, for the params in t's workspace bindings. A TaskRun's own params override them.
func (s *Scope) BindingDefaults(v variables.Set, t *graph.Node) map[string]string {
	defaults := map[string]string{}
	reference.Each(s.Run.Status.Annotations[crds.StatusBindingDefaults+t.Name], func(name string) { defaults[name] = v.Text("$(" + name + ")") })
	return defaults
}

// ForChildBindings is like ForBindings for one task, but also leaves the references in BindingDefaults unchanged.
func (s *Scope) ForChildBindings(v variables.Set, t *graph.Node) variables.Set {
	unchanged := s.BindingDefaults(v, t)
	for name := range unchanged {
		unchanged[name] = "$(" + name + ")"
	}
	return s.ForBindings(v, *t).With(unchanged)
}
