package dag

import (
	"maps"
	"slices"

	"millrace/crds"
	"millrace/crds/reference"
	"millrace/reconcile/pipelinerun/internal/expand"
	"millrace/reconcile/variables"
)

// An Upcoming task is expected to start as soon as the TaskRuns in After have completed.
type Upcoming struct {
	*Task

	After       []string // sorted and never empty
	MaxChildren int      // how many children will get a slot at once
}

// DeclaredResults returns the results that the Task of a running TaskRun declares. It returns nil
// if they are not known yet.
type DeclaredResults func(taskRun string) []crds.TaskResult

// Upcoming returns up to limit tasks that wait only for running TaskRuns, in dependency order. Call
// it after Evaluate. It defines variables.Pending for every value that those tasks cannot know yet,
// so the DAG must not be used to build real children afterwards. If NeededResults is not empty
// afterwards, the answer is incomplete.
func (d *DAG) Upcoming(limit int, declared DeclaredResults) (upcoming []Upcoming) {
	p := predictor{dag: d, declared: declared, toBeSkipped: map[*Task][]string{}}
	for _, t := range slices.Concat(d.Order, d.Finally()) {
		if len(upcoming) == limit {
			break
		}
		if t.State != Waiting || reuses(d, t) {
			continue
		}
		after := p.awaitedTaskRuns(t)
		if len(after) == 0 || !d.loadReferencedResults(t) {
			continue
		}
		refs := slices.Concat(t.WhenRefs, t.Refs, d.Scope.BindingRefs())
		p.setPendingVariables(refs)
		switch {
		case p.hasFalseWhenExpression(t):
			p.toBeSkipped[t] = after
		case t.Kind() == crds.KindTaskRun && !d.dependencySkipped(t) && len(d.unresolvedRefs(refs)) == 0 && d.timeoutOrEmptyMatrixSkipReason(t) == "":
			upcoming = append(upcoming, Upcoming{t, after, limit})
		}
	}
	return withinLimits(d, upcoming)
}

// A predictor holds the state of one call to Upcoming.
type predictor struct {
	dag      *DAG
	declared DeclaredResults
	// toBeSkipped holds the TaskRuns that each task with a false when expression waits for. Skipping
	// takes no time, so the task's dependents wait for the same ones.
	toBeSkipped map[*Task][]string
}

// awaitedTaskRuns returns the running TaskRuns that t waits for. It returns nil if t also waits for
// anything else: a custom task or a nested pipeline may take hours and has no pod of its own.
func (p predictor) awaitedTaskRuns(t *Task) []string {
	predecessors := p.dag.Order
	if !t.Final {
		predecessors = make([]*Task, len(t.Needs))
		for i, need := range t.Needs {
			predecessors[i] = p.dag.Tasks[need]
		}
	}
	var names []string
	for _, other := range predecessors {
		switch {
		case other.State.Done():
		case p.toBeSkipped[other] != nil:
			names = append(names, p.toBeSkipped[other]...)
		case other.State != Running || other.Kind() != crds.KindTaskRun:
			return nil
		default:
			for _, r := range other.Runs {
				if r.Child != nil && !r.Child.Done() {
					names = append(names, r.Name)
				}
			}
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// hasFalseWhenExpression reports whether an expression that needs no pending value is false.
func (p predictor) hasFalseWhenExpression(t *Task) bool {
	return slices.ContainsFunc(t.When, func(w crds.WhenExpression) bool {
		expanded, err := expand.When(p.dag.Scope.Vars, crds.WhenExpressions{w})
		if err != nil || expand.HasPending(expanded) {
			return false
		}
		holds, err := expressionHolds(expanded[0])
		return err == nil && !holds
	})
}

// setPendingVariables defines each of refs that depends on a running task.
func (p predictor) setPendingVariables(refs []reference.Task) {
	v := p.dag.Scope.Vars
	for _, r := range refs {
		from := p.dag.Task(r.Task)
		switch {
		case r.Kind == reference.State:
			p.dag.setStatusVariables()
			if from == nil || !from.State.Done() {
				v.Strings[r.Name] = variables.Pending
			}
		case from == nil, from.State != Running, r.Kind == reference.MatrixLength:
		case r.Kind == reference.Result:
			expand.SetResult(v, r.Task, r.Result, p.pendingResult(from, r))
		default: // an artifact, or the length of a matrix's result
			v.Strings[r.Name] = variables.Pending
		}
	}
}

// maxPendingIndex bounds the array that stands in for an indexed result.
const maxPendingIndex = 1023

// pendingResult returns a stand-in for the result of a running task. It has the result's type, and
// the element or key that r selects. It keeps those that earlier references selected.
func (p predictor) pendingResult(from *Task, r reference.Task) crds.ParamValue {
	if from.Matrix != nil {
		return crds.NewArray(slices.Repeat([]string{variables.Pending}, len(from.Runs))...)
	}
	var result crds.TaskResult
	for _, candidate := range p.declared(from.Runs[0].Name) {
		if candidate.Name == r.Result {
			result = candidate
		}
	}
	name := expand.ResultName(r)
	selector, _ := reference.Of("tasks."+r.Task+".results", r.Name)
	index, indexed := selector.Index()
	switch {
	case result.Type == crds.ParamTypeObject || len(result.Properties) > 0:
		keys := map[string]string{}
		for key := range result.Properties {
			keys[key] = variables.Pending
		}
		return crds.NewObject(keys)
	case result.Type == crds.ParamTypeArray || indexed || r.Whole:
		length := max(len(p.dag.Scope.Vars.Arrays[name]), 1)
		if index <= maxPendingIndex {
			length = max(length, index+1)
		}
		return crds.NewArray(slices.Repeat([]string{variables.Pending}, length)...)
	case selector.Rest != "":
		keys := map[string]string{selector.Rest[1:]: variables.Pending}
		maps.Copy(keys, p.dag.Scope.Vars.Objects[name])
		return crds.NewObject(keys)
	default:
		return crds.NewString(variables.Pending)
	}
}
