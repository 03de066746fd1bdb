package prestart

import (
	"maps"
	"slices"
	"time"

	"millrace/crds"
	"millrace/internal/api/reference"
	"millrace/internal/engine/pipelinerun/children"
	"millrace/internal/engine/pipelinerun/dag"
	"millrace/internal/engine/pipelinerun/expand"
	"millrace/internal/engine/pipelinerun/planner"
	"millrace/internal/engine/variables"
)

// maxUpcoming bounds the TaskRuns that one reconcile predicts, however wide the pipeline is.
const maxUpcoming = 64

// predict returns the TaskRuns that will start when the running ones have completed, and why other such tasks get no waiting pod. It may
// instead return the children whose results must be read first. It uses its own DAG and variables, so no placeholder can reach a real child.
func predict(o planner.Observation, now time.Time, config *planner.Config, declared declaredResults) (upcoming []Upcoming, warnings, needed []string) {
	run := o.Run
	startsNoMoreTasks := run.IsDone() || run.IsCancelled() || run.DeletionTimestamp != nil
	if run.Status.PipelineSpec == nil || startsNoMoreTasks || o.DecodeErr != nil {
		return nil, nil, nil
	}
	p := &planner.Planner{Observation: o, Now: now, Config: config}
	if p.LoadPipeline(run.Status.PipelineSpec) != nil || len(p.DAG.Restore()) > 0 || p.DAG.Evaluate() != nil {
		return nil, nil, nil
	}
	tasks := upcomingTasks(p.DAG, maxUpcoming, declared)
	if needed := p.DAG.NeededResults(); len(needed) > 0 {
		return nil, nil, needed
	}
	for _, t := range tasks {
		runs, because := predictTaskRuns(p, t, maxUpcoming-len(upcoming))
		if upcoming = append(upcoming, runs...); because != "" {
			warnings = append(warnings, explanation(t.Name, because))
		}
	}
	return upcoming, append(warnings, tasksBehindOtherKinds(p.DAG)...), nil
}

// tasksBehindOtherKinds returns a warning for each task that waits for a running custom task or nested pipeline.
func tasksBehindOtherKinds(d *dag.DAG) (warnings []string) {
	const because IneligibleError = "it depends directly on a custom task or a nested pipeline; the task only starts later, so nothing needs a fix"
	isOtherKind := func(other *dag.Task) bool { return other.State == dag.Running && other.Kind() != crds.KindTaskRun }
	for _, t := range d.Order {
		if t.State == dag.Waiting && t.Kind() == crds.KindTaskRun && d.AnyDependency(t, isOtherKind) {
			warnings = append(warnings, explanation(t.Name, because))
		}
	}
	return warnings
}

// predictTaskRuns builds up to limit children of t. It reports no failure, because the real attempt
// to start the task will.
func predictTaskRuns(p *planner.Planner, t upcomingTask, limit int) (upcoming []Upcoming, because IneligibleError) {
	combinations, f := p.DAG.Scope.Combinations(t.Node)
	if t.DynamicMatrix && expand.HasPending(combinations) { // the children's names depend on their number
		return nil, errEarlyResult
	} else if f != nil {
		return nil, ""
	}
	names := p.DAG.ChildNames(t.Task, len(combinations))
	for i, combination := range combinations[:min(limit, t.MaxChildren, len(combinations))] {
		run, err := p.ChildBuilder.TaskRun(children.Request{
			Task: t.Node, Name: names[i], Combination: combination, IgnoreFailure: t.IgnoresFailure(), Results: p.DAG.Results,
		})
		switch {
		case err != nil || p.DAG.Scope.Vars.Overspent() != nil:
			return nil, ""
		case expand.HasPending(run.Spec.TaskRef):
			return nil, errEarlyResult
		case run.Annotations[crds.AnnotationConcurrencyGroup] != "":
			return nil, errConcurrencyGroup
		}
		if p.Run.Annotations[crds.AnnotationPrestart] == crds.PrestartSharedFiles {
			run.Annotations[crds.AnnotationPrestart] = crds.PrestartSharedFiles
		}
		upcoming = append(upcoming, Upcoming{Run: run, After: t.After})
	}
	return upcoming, ""
}

// An upcomingTask is expected to start as soon as the TaskRuns in After have completed.
type upcomingTask struct {
	*dag.Task

	After       []string // sorted and never empty
	MaxChildren int      // how many children will get a slot at once
}

// declaredResults returns the results that the Task of a running TaskRun declares. It returns nil
// if they are not known yet.
type declaredResults func(taskRun string) []crds.TaskResult

// upcomingTasks returns up to limit tasks that wait only for running TaskRuns, in dependency order. Call
// it after Evaluate. It defines variables.Pending for every value that those tasks cannot know yet,
// so the DAG must not be used to build real children afterwards. If NeededResults is not empty
// afterwards, the answer is incomplete.
func upcomingTasks(d *dag.DAG, limit int, declared declaredResults) (upcoming []upcomingTask) {
	p := predictor{graph: d, declared: declared, toBeSkipped: map[*dag.Task][]string{}}
	for _, t := range slices.Concat(d.Order, d.Finally()) {
		if len(upcoming) == limit {
			break
		}
		if t.State != dag.Waiting || d.HasEarlierChildren(t) {
			continue
		}
		after := p.awaitedTaskRuns(t)
		if len(after) == 0 || !d.LoadReferencedResults(t) {
			continue
		}
		refs := slices.Concat(t.WhenRefs, t.Refs, d.Scope.BindingRefs())
		p.setPendingVariables(refs)
		switch {
		case p.hasFalseWhenExpression(t):
			p.toBeSkipped[t] = after
		case d.InvalidInput(t) != "":
		case t.Kind() != crds.KindTaskRun:
		case d.DependencySkipped(t) || len(d.UnresolvedRefs(refs)) > 0 || d.TimeoutOrEmptyMatrixSkipReason(t) != "": // it will not run
		default:
			upcoming = append(upcoming, upcomingTask{Task: t, After: after, MaxChildren: limit})
		}
	}
	return withinLimits(d, upcoming)
}

// A predictor holds the state of one call to upcomingTasks.
type predictor struct {
	graph    *dag.DAG
	declared declaredResults
	// toBeSkipped holds the TaskRuns that each task with a false when expression waits for. Skipping
	// takes no time, so the task's dependents wait for the same ones.
	toBeSkipped map[*dag.Task][]string
}

// awaitedTaskRuns returns the running TaskRuns that t waits for. It returns nil if t also waits for
// anything else: a custom task or a nested pipeline may take hours and has no pod of its own.
func (p predictor) awaitedTaskRuns(t *dag.Task) []string {
	predecessors := p.graph.Order
	if !t.Final {
		predecessors = make([]*dag.Task, len(t.Needs))
		for i, need := range t.Needs {
			predecessors[i] = p.graph.Tasks[need]
		}
	}
	var names []string
	for _, other := range predecessors {
		switch {
		case other.State.Done():
		case p.toBeSkipped[other] != nil:
			names = append(names, p.toBeSkipped[other]...)
		case other.State != dag.Running || other.Kind() != crds.KindTaskRun:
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
func (p predictor) hasFalseWhenExpression(t *dag.Task) bool {
	return slices.ContainsFunc(t.When, func(w crds.WhenExpression) bool {
		expanded, err := expand.When(p.graph.Scope.Vars, crds.WhenExpressions{w})
		if err != nil || expand.HasPending(expanded) {
			return false
		}
		holds, err := dag.ExpressionHolds(expanded[0])
		return err == nil && !holds
	})
}

// setPendingVariables defines each of refs that depends on a running task.
func (p predictor) setPendingVariables(refs []reference.Task) {
	v := p.graph.Scope.Vars
	for _, r := range refs {
		from := p.graph.Task(r.Task)
		switch {
		case r.Kind == reference.State:
			p.graph.SetStatusVariables()
			if from == nil || !from.State.Done() {
				v.Strings[r.Name] = variables.Pending
			}
		case from == nil, from.State != dag.Running, r.Kind == reference.MatrixLength:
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
func (p predictor) pendingResult(from *dag.Task, r reference.Task) crds.ParamValue {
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
		length := max(len(p.graph.Scope.Vars.Arrays[name]), 1)
		if index <= maxPendingIndex {
			length = max(length, index+1)
		}
		return crds.NewArray(slices.Repeat([]string{variables.Pending}, length)...)
	case selector.Rest != "":
		keys := map[string]string{selector.Rest[1:]: variables.Pending}
		maps.Copy(keys, p.graph.Scope.Vars.Objects[name])
		return crds.NewObject(keys)
	default:
		return crds.NewString(variables.Pending)
	}
}

// withinLimits sets how many children of each upcoming task will get a slot as soon as the task is
// ready, and drops the tasks that may get none. It prefers predicting too few to too many.
func withinLimits(d *dag.DAG, upcoming []upcomingTask) (allowed []upcomingTask) {
	if !d.Controls.HasLimits() {
		return upcoming
	}
	predicted := make(map[*dag.Task]upcomingTask, len(upcoming))
	for _, u := range upcoming {
		predicted[u.Task] = u
	}
	used := d.UsedSlots
	for _, t := range d.Tasks { // slots are given out in this order
		u, ok := predicted[t]
		if !ok && !mayStartNext(d, t) {
			continue
		}
		wanted := d.Scope.MaxChildren(t.Node)
		if limit := d.Controls.MatrixLimit(t.PipelineTask); limit > 0 {
			wanted = min(wanted, limit)
		}
		u.MaxChildren = wanted
		if limit := d.Controls.MaxParallel; limit > 0 {
			u.MaxChildren = min(wanted, limit-used+len(u.After)) // the TaskRuns in After free their slots first
		}
		if ok && u.MaxChildren > 0 {
			allowed = append(allowed, u)
		}
		used += wanted
	}
	return allowed
}

// mayStartNext reports whether t waits for a slot, or only for tasks that have started.
func mayStartNext(d *dag.DAG, t *dag.Task) bool {
	unstarted := func(other *dag.Task) bool { return other.State == dag.Waiting }
	if t.State == dag.Ready {
		return true
	}
	return t.State == dag.Waiting && !t.Final && !d.AnyDependency(t, unstarted)
}
