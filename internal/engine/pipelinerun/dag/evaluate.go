package dag

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/equality"

	"millrace/crds"
	"millrace/internal/api/expression"
	"millrace/internal/api/reference"
	"millrace/internal/engine/pipelinerun/expand"
	"millrace/internal/engine/pipelinerun/failure"
	"millrace/internal/engine/variables"
)

// Evaluate sets the state of every task. If NeededResults is not empty afterwards, some states are
// provisional. If a task becomes Invalid, the run starts stopping, so Evaluate makes another pass.
// It never changes a Skipped task, because the skip reason decides whether dependents run.
func (d *DAG) Evaluate() *failure.Failure {
	for {
		d.runIsStopping = hasFailure(d)
		before := d.runIsStopping
		for i, t := range d.Tasks {
			if i < len(d.Order) {
				t = d.Order[i]
			} else if !AllDone(d.Order) { // t is a finally task
				break
			}
			if f := d.evaluateTask(t); f != nil {
				return f
			}
		}
		if after := hasFailure(d); after == before {
			return nil
		}
	}
}

// evaluateTask sets the state of a task whose dependencies have been evaluated. It marks a task
// Invalid even if the run is stopping, so that a later failure does not change the run's reason.
func (d *DAG) evaluateTask(t *Task) *failure.Failure {
	if f := d.askForEarlierChildren(t); f != nil {
		return f
	}
	switch {
	case t.isStartedMatrix():
		limitedMatrix{d, t}.evaluate()
		return nil
	case t.Recorded, t.Rejection != nil, t.State == Invalid, t.State == Skipped:
		return nil
	case len(t.Runs) > 0: // children exist, but status.childReferences does not list them yet
		t.State = d.resumeState(t)
		if reasonToAbandon(d, t) != "" {
			recordWithoutStarting(d, t)
		}
		return nil
	}
	t.State, t.SkipReason, t.EvaluatedWhen = Waiting, "", nil
	stopReason := d.StopReason(t)
	if !d.AnyDependency(t, func(parent *Task) bool { return !parent.State.Done() || parent.stopsRun() }) {
		f := d.evaluateAfterDependencies(t)
		if stopReason == "" || t.State == Invalid {
			return f
		}
	}
	switch {
	case stopReason != "":
		t.skip(stopReason)
	// A task with when expressions is not skipped yet, because a false expression would be its skip reason instead.
	case d.DependencySkipped(t) && len(t.When) == 0:
		t.skip(crds.SkippingReasonParentTasks)
	}
	return nil
}

// resumeState returns the state of a task that has children and needs another call to Start. After
// a crash, a completed dependency may itself be unlisted or stale. A matrix waits for it, because
// its combinations may need the dependency's results.
func (d *DAG) resumeState(t *Task) State {
	if (t.DynamicMatrix || t.size > 0) && d.AnyDependency(t, func(n *Task) bool { return !n.State.Done() }) {
		return Running
	}
	return Ready
}

// recordWithoutStarting handles a task whose children are missing from the status of a stopping run. It normally marks t as Recorded.
// If t has several matrix combinations, a quota or a crash may have left some without a child. Their number is then stored in the status
// first, and a later pass evaluates t as a limitedMatrix. If the number cannot be computed, t stays Ready, and Start reports the error.
func recordWithoutStarting(d *DAG, t *Task) {
	size := 1
	if t.Matrix != nil {
		if t.State != Ready || !d.LoadReferencedResults(t) {
			return
		}
		combinations, f := d.Scope.Combinations(t.Node)
		if f != nil {
			return
		}
		size = len(combinations)
	}
	if size > 1 {
		t.unstoredSize = size
		return
	}
	t.Recorded, t.State = true, t.stateFromRuns()
}

// reasonToAbandon returns why a task that has children may not create any more, or "".
func reasonToAbandon(d *DAG, t *Task) crds.SkippingReason {
	reason := cmp.Or(d.StopReason(t), d.timeoutSkipReason(t))
	if reason == "" && !t.Final && d.Scope.Run.Status.FinallyStartTime != nil {
		return crds.SkippingReasonStopping // the user cleared spec.status too late
	}
	return reason
}

func (d *DAG) evaluateAfterDependencies(t *Task) *failure.Failure {
	if t.Final {
		d.SetStatusVariables()
	}
	if !d.LoadReferencedResults(t) {
		return nil
	}
	unresolved := d.UnresolvedRefs(slices.Concat(t.WhenRefs, t.Refs))
	holds, f := d.whenExpressionsAllowTask(t, unresolved)
	if f != nil {
		return f
	}
	switch reason := d.TimeoutOrEmptyMatrixSkipReason(t); {
	case !holds:
		t.skip(crds.SkippingReasonWhen)
	case d.DependencySkipped(t):
		t.skip(crds.SkippingReasonParentTasks)
	case len(unresolved) > 0:
		d.handleUnresolvedRefs(t, unresolved)
	case reason != "":
		t.skip(reason)
	default:
		t.State = Ready
	}
	return nil
}

// whenExpressionsAllowTask evaluates a task's when expressions. It returns true if they need an
// unresolved reference, which the caller handles. If a result was not emitted, it compares the
// unexpanded $(...) text, as Tekton does, so a false expression skips the task without failing the
// run.
func (d *DAG) whenExpressionsAllowTask(t *Task, unresolved []reference.Task) (holds bool, f *failure.Failure) {
	switch {
	case len(t.When) == 0, t.Final && len(unresolved) > 0:
		return true, nil
	case slices.ContainsFunc(unresolved, d.IsResultMissing):
		holds, t.EvaluatedWhen, f = evaluateWhen(d.Scope.WithoutResults(), t)
		return holds || f != nil, nil
	case len(d.UnresolvedRefs(t.WhenRefs)) > 0: // a when expression uses an index or key that the result lacks
		return true, nil
	}
	holds, t.EvaluatedWhen, f = evaluateWhen(d.Scope.Vars, t)
	return holds, f
}

func evaluateWhen(v variables.Set, t *Task) (holds bool, expanded crds.WhenExpressions, f *failure.Failure) {
	expanded, err := expand.When(v, t.When)
	if err != nil {
		return false, nil, newCELFailure(t, err)
	}
	holds = true
	for _, w := range expanded {
		ok, err := ExpressionHolds(w)
		if err != nil {
			return false, nil, newCELFailure(t, err)
		}
		holds = holds && ok
	}
	return holds, expanded, nil
}

// SkippedWhen returns the when expressions to report for a skipped task. As in Tekton, they show the values of results if every
// result that the task uses exists, even if the task was skipped before that. It may add to NeededResults.
func (d *DAG) SkippedWhen(t *Task) crds.WhenExpressions {
	if len(t.WhenRefs) == 0 || !equality.Semantic.DeepEqual(t.EvaluatedWhen, t.When) {
		return t.EvaluatedWhen
	}
	if refs := slices.Concat(t.WhenRefs, t.Refs); d.LoadResults(refs) && len(d.UnresolvedRefs(refs)) == 0 {
		if expanded, err := expand.When(d.Scope.Vars, t.When); err == nil {
			return expanded
		}
	}
	return t.EvaluatedWhen
}

// ExpressionHolds evaluates a when expression whose variables have been substituted.
func ExpressionHolds(w crds.WhenExpression) (bool, error) {
	if w.CEL != "" {
		return expression.Evaluate(w.CEL)
	}
	return slices.Contains(w.Values, w.Input) == strings.EqualFold(string(w.Operator), string(crds.WhenIn)), nil
}

func newCELFailure(t *Task, err error) *failure.Failure {
	return failure.New(crds.PipelineRunReasonCELEvaluationFailed, "error evaluating CEL of pipeline task %q: %v", t.Name, err)
}

// StopReason returns the reason to skip t because the run is stopping, or "".
func (d *DAG) StopReason(t *Task) crds.SkippingReason {
	switch {
	case t.Final:
		return ""
	case d.runIsStopping:
		return crds.SkippingReasonStopping
	case d.Scope.Run.IsGracefullyCancelled():
		return crds.SkippingReasonGracefullyCancelled
	case d.Scope.Run.IsGracefullyStopped():
		return crds.SkippingReasonGracefullyStopped
	default:
		return ""
	}
}

// DependencySkipped reports whether a dependency was skipped for a reason other than a when expression.
func (d *DAG) DependencySkipped(t *Task) bool {
	return d.AnyDependency(t, func(n *Task) bool { return n.State == Skipped && n.SkipReason != crds.SkippingReasonWhen })
}

// TimeoutOrEmptyMatrixSkipReason returns the reason to skip a task that could otherwise start, or "".
func (d *DAG) TimeoutOrEmptyMatrixSkipReason(t *Task) crds.SkippingReason {
	reason := d.timeoutSkipReason(t)
	if reason == "" && d.Scope.HasEmptyMatrix(t.Node) {
		return crds.SkippingReasonEmptyMatrix
	}
	return reason
}

func (d *DAG) timeoutSkipReason(t *Task) crds.SkippingReason {
	switch {
	case d.Expired.Pipeline:
		return crds.SkippingReasonPipelineTimedOut
	case d.Expired.Tasks && !t.Final:
		return crds.SkippingReasonTasksTimedOut
	case d.Expired.Finally && t.Final:
		return crds.SkippingReasonFinallyTimedOut
	default:
		return ""
	}
}

// handleUnresolvedRefs marks a task with a missing result as Invalid. It skips the task instead if
// it is a finally task, has onError: continue, or refers to a task that was skipped or stopped early.
func (d *DAG) handleUnresolvedRefs(t *Task, unresolved []reference.Task) {
	first := unresolved[0]
	from := d.Task(first.Task)
	producerCutShort := from != nil && (from.State == Skipped || stoppedEarly(d, from, t))
	if t.Final || t.IgnoresFailure() || producerCutShort {
		t.skip(crds.SkippingReasonMissingResults)
		return
	}
	t.State = Invalid
	t.Problem = fmt.Sprintf("task %q refers to $(%s), which task %q did not emit", t.Name, first.Name, first.Task)
	if from != nil && from.State == Succeeded && d.IsResultMissing(first) {
		t.Problem = fmt.Sprintf("task %q completed successfully but did not emit the result %q, which is referenced by task %q",
			first.Task, first.Result, t.Name)
	}
	if array, ok := d.Scope.Vars.Arrays[expand.ResultName(first)]; ok && hasArrayIndex(first) {
		t.Problem = fmt.Sprintf("task %q refers to $(%s), which is out of bound of size %d", t.Name, first.Name, len(array))
	}
	if _, isString := d.Scope.Vars.Strings[expand.ResultName(first)]; isString && first.Kind == reference.Result {
		wanted := crds.ParamTypeObject
		if hasArrayIndex(first) {
			wanted = crds.ParamTypeArray
		}
		t.Problem = fmt.Sprintf("task %q refers to $(%s), but the result %q of task %q is a string; declare it with type: %s",
			t.Name, first.Name, first.Result, first.Task, wanted)
	}
}

func hasArrayIndex(r reference.Task) bool {
	name, closed := strings.CutSuffix(r.Name, "]")
	return r.Kind == reference.Result && closed && strings.HasSuffix(strings.TrimRight(name, "0123456789"), "[")
}
