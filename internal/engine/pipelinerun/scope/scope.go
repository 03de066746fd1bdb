// Package scope resolves the variables of one PipelineRun: params, context and workspaces.
//
// Variables are replaced in two passes. Substitute runs once, at the start, and produces
// status.pipelineSpec. The second pass replaces the rest, mainly results, when a child is built.
package scope

import (
	"slices"
	"strconv"

	"millrace/crds"
	"millrace/internal/api/graph"
	"millrace/internal/api/reference"
	"millrace/internal/engine/legacy"
	"millrace/internal/engine/pipelinerun/expand"
	"millrace/internal/engine/pipelinerun/failure"
	"millrace/internal/engine/pipelinerun/matrix"
	"millrace/internal/engine/pipelinerun/runinfo"
	"millrace/internal/engine/variables"
)

// A Scope holds a run, its pipeline and their variables. Each plan creates a new Scope.
type Scope struct {
	Run     *crds.PipelineRun
	RunSpec crds.PipelineRunSpec // a copy of Run.Spec; in a nested run, values that came from task results are escaped so that they are not expanded
	Spec    *crds.PipelineSpec
	Graph   *graph.Graph
	Vars    variables.Set // package dag adds result variables to Vars when a task needs them

	params                map[string]crds.ParamValue
	maxMatrixCombinations int
	workspaceBindings     map[string]crds.WorkspaceBinding // computed on first use
	workspaceResultRefs   []reference.Task                 // computed on first use
}

// New resolves the params and context of a run. g is the graph of spec.
func New(run *crds.PipelineRun, spec *crds.PipelineSpec, g *graph.Graph, maxMatrix int) (_ *Scope, err error) {
	s := &Scope{Run: run, Spec: spec, Graph: g, maxMatrixCombinations: maxMatrix}
	if s.RunSpec, err = variables.Unseal(&run.ObjectMeta, run.Spec); err != nil {
		return nil, err
	}
	s.Vars = s.contextVariables()
	if legacy.HasOldParams(run) {
		s.params = legacy.ParamValues(spec.Params, run.Spec.Params)
	} else if s.params, err = variables.Resolve(spec.Params, s.RunSpec.Params, s.Vars.Budget); err != nil {
		return nil, err
	}
	s.params = expand.Values(s.Vars, s.params)
	s.Vars.SetParams(s.params)
	return s, s.Vars.Overspent()
}

func (s *Scope) contextVariables() variables.Set {
	v := variables.New()
	v.Strings = runinfo.ContextVariables(s.Run, runinfo.PipelineName(s.Run))
	for _, w := range s.Spec.Workspaces {
		v.Strings["workspaces."+w.Name+".bound"] = "false"
	}
	for _, b := range s.Run.Spec.Workspaces {
		v.Strings["workspaces."+b.Name+".bound"] = "true"
	}
	return v
}

// WithoutResults returns a new set of the variables that are known when the run starts.
func (s *Scope) WithoutResults() variables.Set {
	v := s.contextVariables()
	v.SetParams(s.params)
	return v
}

// ForTask returns Vars, plus $(context.pipelineTask.retries) for t.
func (s *Scope) ForTask(t *graph.Node) variables.Set {
	v := s.Vars
	v.Local = map[string]string{"context.pipelineTask.retries": strconv.Itoa(t.Retries)}
	return v
}

// OnError returns a task's onError policy, which may come from a param.
func (s *Scope) OnError(t *graph.Node) crds.PipelineTaskOnErrorType {
	if !expand.HasVariables(string(t.OnError)) {
		return t.OnError
	}
	return crds.PipelineTaskOnErrorType(s.Vars.Text(string(t.OnError)))
}

// Binding returns the run's binding for a pipeline workspace.
func (s *Scope) Binding(workspace string) (crds.WorkspaceBinding, bool) {
	if s.workspaceBindings == nil {
		s.workspaceBindings = runinfo.ByName(s.RunSpec.Workspaces, func(b crds.WorkspaceBinding) string { return b.Name })
	}
	b, ok := s.workspaceBindings[workspace]
	return b, ok
}

// BindingRefs returns the results that the run's workspace bindings refer to.
func (s *Scope) BindingRefs() []reference.Task {
	if s.workspaceResultRefs == nil && len(s.RunSpec.Workspaces) > 0 {
		s.workspaceResultRefs = []reference.Task{}
		for _, name := range expand.References(s.RunSpec.Workspaces) {
			if r, ok := reference.OfTask(name); ok {
				s.workspaceResultRefs = append(s.workspaceResultRefs, r)
			}
		}
	}
	return s.workspaceResultRefs
}

// Combinations returns the matrix params of each child of t.
func (s *Scope) Combinations(t *graph.Node) ([]crds.Params, *failure.Failure) {
	return matrix.Combinations(s.ForTask(t), t.PipelineTask, s.maxMatrixCombinations, legacy.HasOldParams(s.Run))
}

// MaxChildren returns how many children t can have. For a matrix that depends on results,
// that is the configured limit.
func (s *Scope) MaxChildren(t *graph.Node) int {
	if t.Matrix == nil {
		return 1
	}
	if !t.DynamicMatrix {
		v := s.ForTask(t)
		v.Budget = variables.NewBudget() // counting combinations must not use up the plan's limit on substituted text
		if all, f := matrix.Combinations(v, t.PipelineTask, s.maxMatrixCombinations, legacy.HasOldParams(s.Run)); f == nil {
			return len(all)
		}
	}
	return s.maxMatrixCombinations
}

// HasEmptyMatrix reports whether a matrix param of t is an empty array.
func (s *Scope) HasEmptyMatrix(t *graph.Node) bool {
	return t.Matrix != nil && slices.ContainsFunc(t.Matrix.Params, func(param crds.Param) bool {
		value := s.ForTask(t).Param(param.Value)
		return value.Type == crds.ParamTypeArray && len(value.ArrayVal) == 0
	})
}
