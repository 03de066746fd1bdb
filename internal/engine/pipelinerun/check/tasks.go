package check

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/api/defaulting"
	"millrace/internal/api/graph"
	"millrace/internal/api/reference"
	"millrace/internal/engine/pipelinerun/expand"
	"millrace/internal/engine/pipelinerun/failure"
	"millrace/internal/engine/pipelinerun/matrix"
	"millrace/internal/engine/pipelinerun/runinfo"
	"millrace/internal/engine/pipelinerun/scope"
	"millrace/internal/engine/resolution"
	"millrace/internal/engine/variables"
)

// MaxNesting limits the depth of nested PipelineRuns. It also stops cycles of remote Pipelines.
const MaxNesting = 10

// Definitions holds the referenced Tasks and Pipelines that have been looked up so far.
type Definitions struct {
	Tasks     map[string]LocalTask           // Tasks in the run's namespace, by Task name
	Remote    map[string]Remote              // resolved remote references, by pipeline task name
	Pipelines map[types.NamespacedName]error // the lookup error of each nested Pipeline; nil if the Pipeline exists
	Pending   []resolution.Outcome           // unfinished lookups of Tasks and Pipelines
	Ancestors []types.NamespacedName         // the AncestorKey of each enclosing run, nearest first
}

// A LocalTask is the result of looking up a Task by name.
type LocalTask struct {
	Spec *crds.TaskSpec
	Err  error // why the Task is permanently unavailable
}

// A Remote is the result of resolving a remote taskRef or pipelineRef. Spec is set only for a Task.
type Remote struct {
	resolution.Outcome

	ActionNamespace string // see [resolution.ActionNamespace]

	Ref  crds.ResolverRef
	Spec *crds.TaskSpec
}

// Resolved returns a failure for the first lookup that failed, or else the lookups still pending.
func Resolved(s *scope.Scope, definitions Definitions) (pending []resolution.Outcome, _ *failure.Failure) {
	pending = slices.Clone(definitions.Pending)
	for _, t := range s.Graph.Nodes {
		switch remote := definitions.Remote[t.Name]; {
		case remote.Rejected != nil:
			return nil, failure.New(crds.PipelineRunReasonResourceVerificationFailed, "pipeline task %q: %v", t.Name, remote.Rejected)
		case remote.Err != nil && failsOnlyItsTask(remote, t):
		case remote.Err != nil && runinfo.RunsPipeline(t.PipelineTask):
			return nil, failure.New(crds.PipelineRunReasonCouldntGetPipeline, "Pipeline %s can't be Run; "+
				"it contains child Pipelines that don't exist: pipeline task %q: %v", runinfo.QualifiedPipelineName(s.Run), t.Name, remote.Err)
		case remote.Err != nil:
			return nil, failure.New(crds.PipelineRunReasonCouldntGetTask, "Pipeline %s can't be Run; it contains Tasks that don't exist: pipeline task %q: %v",
				runinfo.QualifiedPipelineName(s.Run), t.Name, remote.Err)
		case remote.Pending:
			pending = append(pending, remote.Outcome)
		}
	}
	return pending, nil
}

// failsOnlyItsTask reports whether a failure to resolve t's definition should fail only t's child run, not the whole PipelineRun.
// That requires two things. First, t has when expressions or onError: continue. Second, the definition is invalid or its
// resolver is not built in.
func failsOnlyItsTask(remote Remote, t graph.Node) bool {
	isOptional := len(t.When) > 0 || t.OnError == crds.PipelineTaskContinue
	return isOptional && (errors.Is(remote.Err, resolution.ErrInvalid) || resolution.IsCustom(remote.Ref.Resolver))
}

// Tasks validates the substituted pipeline against the definitions that it refers to.
func Tasks(s *scope.Scope, definitions Definitions, options Options) *failure.Failure {
	c := newChecker(s, definitions, options)
	workspaces := runinfo.ByName(s.Spec.Workspaces, func(w crds.PipelineWorkspaceDeclaration) string { return w.Name })
	checkTask := func(t *graph.Node) *failure.Failure { return c.checkTask(t, workspaces) }
	for _, t := range c.tasks {
		for _, check := range []func(*graph.Node) *failure.Failure{
			c.checkResultReferences, c.checkOnError, checkTask, c.checkNestedPipelineRef, c.checkMatrix,
		} {
			if f := check(t); f != nil {
				return f
			}
		}
	}
	return cmp.Or(c.checkResults(s.Spec), c.checkNestingDepthAndCycles(s.Spec))
}

func (c *checker) taskByName(name string) *graph.Node {
	if i, ok := c.scope.Graph.Find(name); ok {
		return c.tasks[i]
	}
	return nil
}

// taskSpec returns t's spec, or nil for a custom task or a Task that only the TaskRun can resolve.
func (c *checker) taskSpec(t *graph.Node) *crds.TaskSpec { return TaskSpec(c.definitions, t) }

// TaskSpec returns the Task that t runs, or nil if t runs something else or its Task is not known yet.
func TaskSpec(definitions Definitions, t *graph.Node) *crds.TaskSpec {
	if t.TaskSpec != nil && !runinfo.IsCustomTask(t.PipelineTask) {
		return &t.TaskSpec.TaskSpec
	}
	return cmp.Or(definitions.Remote[t.Name].Spec, definitions.Tasks[runinfo.LocalTaskName(t.PipelineTask)].Spec)
}

// mayEmitResult reports whether a task declares the result or has an unknown spec.
func (c *checker) mayEmitResult(t *graph.Node, result string) bool {
	spec := c.taskSpec(t)
	return spec == nil || result == "" || slices.ContainsFunc(spec.Results, func(r crds.TaskResult) bool { return r.Name == result })
}

func (c *checker) checkResultReferences(t *graph.Node) *failure.Failure {
	for _, r := range slices.Concat(t.Refs, t.WhenRefs) {
		if r.Kind == reference.Result && !c.mayEmitResult(c.taskByName(r.Task), r.Result) {
			return failure.New(crds.PipelineRunReasonInvalidTaskResultReference,
				"invalid result reference in pipeline task %q: %q is not a named result returned by pipeline task %q", t.Name, r.Result, r.Task)
		}
	}
	return nil
}

func (c *checker) checkOnError(t *graph.Node) *failure.Failure {
	valid := []crds.PipelineTaskOnErrorType{"", crds.PipelineTaskContinue, crds.PipelineTaskStopAndFail}
	switch policy := c.scope.OnError(t); {
	case !slices.Contains(valid, policy):
		return c.invalidSpecFailure("pipeline task %q: onError is %q; use %s or %s", t.Name, policy, crds.PipelineTaskContinue, crds.PipelineTaskStopAndFail)
	case policy == crds.PipelineTaskContinue && t.Retries > 0:
		return c.invalidSpecFailure("pipeline task %q: onError: continue cannot be combined with retries; remove one of them", t.Name)
	default:
		return nil
	}
}

func (c *checker) checkTask(t *graph.Node, workspaces map[string]crds.PipelineWorkspaceDeclaration) *failure.Failure {
	if name := runinfo.LocalTaskName(t.PipelineTask); name != "" {
		if err := c.definitions.Tasks[name].Err; err != nil {
			return failure.New(crds.PipelineRunReasonCouldntGetTask,
				"Pipeline %s can't be Run; it contains Tasks that don't exist: Couldn't retrieve Task %q: %v", runinfo.QualifiedPipelineName(c.run), name, err)
		}
	}
	spec := c.taskSpec(t)
	if spec == nil {
		return nil
	}
	if f := c.checkTaskWorkspaces(t, spec, workspaces); f != nil {
		return f
	}
	params := slices.Concat(t.Params, matrix.Placeholders(t.Matrix))
	if t.TaskSpec != nil {
		params = append(params, c.scope.Inherited(nil, spec.Params, params)...)
	}
	if err := variables.Check(spec.Params, params); err != nil {
		return failure.Invalid("Validation failed for pipelinerun %s with error invalid input params for task %s: %v",
			c.run.Name, cmp.Or(runinfo.LocalTaskName(t.PipelineTask), t.Name), err)
	}
	return nil
}

func (c *checker) checkTaskWorkspaces(t *graph.Node, spec *crds.TaskSpec, pipelineWorkspaces map[string]crds.PipelineWorkspaceDeclaration) *failure.Failure {
	ofTask := runinfo.ByName(spec.Workspaces, func(w crds.WorkspaceDeclaration) string { return w.Name })
	for _, w := range t.Workspaces {
		wanted, ok := ofTask[w.Name]
		// Like Tekton, check for an optional workspace only if the binding sets its workspace
		// field.
		if pipelineWorkspaces[w.Workspace].Optional && ok && !wanted.Optional {
			return failure.New(crds.PipelineRunReasonRequiredWorkspaceMarkedOptional, "Optional workspace not supported by task: "+
				"pipeline workspace %q is marked optional but pipeline task %q requires it be provided", runinfo.WorkspaceName(w), t.Name)
		}
	}
	return nil
}

// checkMatrix validates a matrix and its size, unless the matrix depends on task results or on a param that does not exist.
func (c *checker) checkMatrix(t *graph.Node) *failure.Failure {
	if t.Matrix == nil || t.DynamicMatrix || c.hasStaleMatrix(t) {
		return nil
	}
	_, f := c.scope.Combinations(t)
	return f
}

func (c *checker) checkResults(spec *crds.PipelineSpec) *failure.Failure {
	for _, declared := range spec.Results {
		_, refs := expand.PipelineResult(declared.Value)
		for _, r := range refs {
			if from := c.taskByName(r.Task); r.Kind == reference.Result && from != nil && !c.mayEmitResult(from, r.Result) {
				return failure.New(crds.PipelineRunReasonInvalidPipelineResultReference,
					"invalid pipeline result reference: %q is not a named result returned by pipeline task %q", r.Result, r.Task)
			}
		}
	}
	return nil
}

func (c *checker) checkNestedPipelineRef(t *graph.Node) *failure.Failure {
	if ref := t.PipelineRef; ref != nil && ref.Resolver != "" && !c.options.CanResolve(ref.Resolver) {
		return c.invalidSpecFailure("pipeline task %q: pipelineRef.resolver: %s", t.Name, ResolverDisabled(ref.Resolver, crds.KindPipeline))
	}
	if key, ok := runinfo.NestedPipelineKey(t.PipelineTask, c.run.Namespace); ok && c.definitions.Pipelines[key] != nil {
		return failure.New(crds.PipelineRunReasonCouldntGetPipeline, "Pipeline %s can't be Run; it contains child Pipelines that don't exist: "+
			"Couldn't retrieve Pipeline %q: %v", runinfo.QualifiedPipelineName(c.run), key.Name, c.definitions.Pipelines[key])
	}
	return nil
}

// AncestorKey identifies a Pipeline for cycle detection. If a resolver reference names no
// namespace, the key has a placeholder, because the resolver's default may not be the run's
// namespace.
func AncestorKey(ref *crds.PipelineRef, namespace string) (types.NamespacedName, error) {
	if ref != nil && ref.Resolver != "" {
		namespace = "(default-namespace)"
	}
	return runinfo.PipelineKey(ref, namespace)
}

func (c *checker) checkNestingDepthAndCycles(spec *crds.PipelineSpec) *failure.Failure {
	enclosing := c.definitions.Ancestors
	if self, err := AncestorKey(runinfo.PipelineRef(c.run), c.run.Namespace); err == nil {
		enclosing = append([]types.NamespacedName{self}, enclosing...)
		if f := c.checkCycle(self, c.definitions.Ancestors); f != nil {
			return f
		}
	}
	if len(c.definitions.Ancestors) > MaxNesting {
		return failure.New(crds.PipelineRunReasonInvalidGraph, "PipelineRun %s is nested %d levels deep and the limit is %d; "+
			"check whether a pipeline runs itself", runinfo.Key(c.run), len(c.definitions.Ancestors), MaxNesting)
	}
	for _, t := range slices.Concat(spec.Tasks, spec.Finally) {
		if key, err := AncestorKey(t.PipelineRef, c.run.Namespace); err == nil && !expand.HasVariables(key.Name) && !expand.HasVariables(key.Namespace) {
			if f := c.checkCycle(key, enclosing); f != nil {
				return f
			}
		}
	}
	return nil
}

func (c *checker) checkCycle(key types.NamespacedName, enclosing []types.NamespacedName) *failure.Failure {
	i := slices.Index(enclosing, key)
	if key.Name == "" || i < 0 {
		return nil
	}
	cycle := []string{key.Name}
	for _, outer := range enclosing[:i+1] {
		if outer.Name != "" {
			cycle = append([]string{outer.Name}, cycle...)
		}
	}
	return failure.New(crds.PipelineRunReasonInvalidGraph, "PipelineRun %s can't be Run: cycle detected in nested pipelines: "+
		"%s; remove one of these references", runinfo.Key(c.run), strings.Join(cycle, " runs "))
}

// MistypedResults returns a status annotation for each task that passes a result to a param of
// another type. The annotation fails the task later, if it is not skipped.
func MistypedResults(s *scope.Scope, definitions Definitions) map[string]string {
	c, annotations := newChecker(s, definitions, Options{}), map[string]string{}
	for _, t := range c.tasks {
		spec := c.taskSpec(t)
		if spec == nil {
			continue
		}
		for _, param := range t.Params {
			got, known := c.referencedResultType(param.Value)
			if !known {
				continue
			}
			i := slices.IndexFunc(spec.Params, func(p crds.ParamSpec) bool { return p.Name == param.Name })
			if i >= 0 && defaulting.ParamType(spec.Params[i]) != got {
				annotations[crds.StatusMistyped+t.Name] = fmt.Sprintf("invalid input params for task %s: "+
					"param types don't match the user-specified type: [%s]; %s has the type %s",
					cmp.Or(runinfo.LocalTaskName(t.PipelineTask), t.Name), param.Name, param.Value.StringVal, got)
			}
		}
	}
	return annotations
}

// BindingParams calls [scope.Scope.BindingParams] with the spec of each task.
func BindingParams(s *scope.Scope, definitions Definitions) map[string]string {
	c := checker{definitions: definitions}
	return s.BindingParams(c.taskSpec)
}

// referencedResultType returns a result's declared type, if value is just a reference to that result.
func (c *checker) referencedResultType(value crds.ParamValue) (_ crds.ParamType, known bool) {
	name, _ := reference.Whole(value.StringVal)
	r, ok := reference.OfTask(name)
	from := c.taskByName(r.Task)
	isResult := ok && r.Kind == reference.Result && from != nil
	if !isResult || !r.Whole && r.Name != expand.ResultName(r) {
		return "", false
	}
	if from.Matrix != nil {
		return crds.ParamTypeArray, true
	}
	spec := c.taskSpec(from)
	if spec == nil {
		return "", false
	}
	i := slices.IndexFunc(spec.Results, func(result crds.TaskResult) bool { return result.Name == r.Result })
	if i < 0 {
		return "", false
	}
	declared := defaulting.ParamType(crds.ParamSpec{Type: spec.Results[i].Type, Properties: spec.Results[i].Properties})
	return declared, declared != crds.ParamTypeString || !r.Whole // a string result with [*] is not substituted, so its type is unknown
}
