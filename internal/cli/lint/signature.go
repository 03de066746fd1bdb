package lint

import (
	"fmt"
	"strings"

	"millrace/crds"
	"millrace/internal/cli/runspec"
)

// A signature is what a Task, Pipeline or StepAction declares, indexed so that checking a reference
// takes time in proportion to the reference and not to the definition.
type signature struct {
	title              string // such as Task "build"
	params             map[string]crds.ParamSpec
	paramNames         []string
	requiredParams     []string
	workspaceOptional  map[string]bool // has a key for each workspace
	requiredWorkspaces []string
	results            map[string]bool   // of a Task
	stringResults      map[string]bool   // of a Task
	guardedResults     map[string]string // of a Task; see guardedResults
	steps              map[string]bool   // of a Task
	tasks              map[string]bool   // of a Pipeline
}

// newSignature returns nil unless the object is a definition that could be decoded.
func newSignature(o *Object) *signature {
	s := &signature{title: fmt.Sprintf("%s %q", o.Kind, o.Name), workspaceOptional: map[string]bool{}}
	switch v := o.Typed.(type) {
	case *crds.StepAction:
		s.addParams(v.Spec.Params)
	case *crds.Task:
		s.addParams(v.Spec.Params)
		for _, w := range v.Spec.Workspaces {
			s.addWorkspace(w.Name, w.Optional)
		}
		s.steps = namesOf(v.Spec.Steps, func(step crds.Step) string { return step.Name })
		s.results = namesOf(v.Spec.Results, func(r crds.TaskResult) string { return r.Name })
		s.stringResults, s.guardedResults = map[string]bool{}, guardedResults(&v.Spec)
		for _, r := range v.Spec.Results {
			s.stringResults[r.Name] = r.Type == crds.ParamTypeString || r.Type == "" && r.Properties == nil
		}
	case *crds.Pipeline:
		s.addParams(v.Spec.Params)
		for _, w := range v.Spec.Workspaces {
			s.addWorkspace(w.Name, w.Optional)
		}
		s.tasks = namesOf(runspec.Tasks(&v.Spec), func(t *crds.PipelineTask) string { return t.Name })
	default:
		return nil
	}
	return s
}

// guardedResults maps each result that is taken from a step with a when expression to the name of that step.
func guardedResults(spec *crds.TaskSpec) map[string]string {
	guarded, results := map[string]bool{}, map[string]string{}
	for _, step := range spec.Steps {
		guarded[step.Name] = len(step.When) > 0
	}
	for _, result := range spec.Results {
		if result.Value == nil {
			continue
		}
		if step, _, ok := strings.Cut(strings.TrimPrefix(result.Value.StringVal, "$(steps."), ".results."); ok && guarded[step] {
			results[result.Name] = step
		}
	}
	return results
}

func (s *signature) addParams(specs crds.ParamSpecs) {
	s.params = make(map[string]crds.ParamSpec, len(specs))
	for _, spec := range specs {
		s.params[spec.Name], s.paramNames = spec, append(s.paramNames, spec.Name)
		if spec.Default == nil {
			s.requiredParams = append(s.requiredParams, spec.Name)
		}
	}
}

func (s *signature) addWorkspace(name string, optional bool) {
	if s.workspaceOptional[name] = optional; !optional {
		s.requiredWorkspaces = append(s.requiredWorkspaces, name)
	}
}

func namesOf[T any](items []T, name func(T) string) map[string]bool {
	names := make(map[string]bool, len(items))
	for _, item := range items {
		names[name(item)] = true
	}
	return names
}
