// Package rerunplan decides which tasks of a completed PipelineRun, the source run, a later run reuses. [Decide] selects the
// tasks, and [Verify] checks that their files and inputs are unchanged. Reruns, retests and `millrace rerun` all use both, so they
// agree. Package features/rerun applies the decision.
package rerunplan

import (
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
	"millrace/internal/api/graph"
	"millrace/internal/api/reference"
	"millrace/internal/base/collect"
)

// An Action is what a rerun does with a task.
type Action string

// The actions of a Step.
const (
	Reuse  Action = "reuse"  // the task does not run; the rerun uses its earlier status and results
	Skip   Action = "skip"   // the task is skipped, as it was in the source run
	Run    Action = "run"    // the task runs, and repeats nothing that succeeded
	Repeat Action = "repeat" // the task runs again although all or part of it succeeded
)

// A Step records what a rerun does with one task, and why.
type Step struct {
	Task   string `json:"task"`
	Action Action `json:"action"`
	Reason string `json:"reason"`
}

// A Plan lists what a rerun does with each task, and which child runs it reuses.
type Plan struct {
	Steps  []Step // in dependency order, followed by the finally tasks
	Reused Children
}

// Repeats returns the steps of the tasks that run again although all or part of them succeeded.
func (p Plan) Repeats() []Step {
	return collect.Filter(p.Steps, func(s Step) bool { return s.Action == Repeat })
}

// An UnavailableError explains why a run cannot be the source of a rerun, and what to do.
type UnavailableError string

func (e UnavailableError) Error() string { return string(e) }

// RerunAll is a suffix for error messages that advises the user to rerun every task.
const RerunAll = "; rerun all tasks instead"

// A task is a pipeline task of the source run, with its history and the decision for the rerun.
type task struct {
	*graph.Node
	Step

	taskHistory
	dependents                             []*task // the tasks that depend directly on this task
	downstreamStarted, downstreamSucceeded bool
	undeclared                             bool // the new run is a retest, and crds.AnnotationReusableTasks does not name the task
	inRetest                               bool
	followed                               bool // a later task may run in the rerun
	inputChanged                           bool // an input changed, so the earlier results of this task and its dependents cannot be reused
}

func (t *task) willRun() bool { return t.Action == Run || t.Action == Repeat }

func (t *task) setActionf(action Action, format string, args ...any) {
	t.Step = Step{Task: t.Name, Action: action, Reason: fmt.Sprintf(format, args...)}
}

// Decide plans a rerun of source, in which the user asks to continue that run. The error is an UnavailableError, or comes from get.
func Decide(source *crds.PipelineRun, get Getter) (Plan, error) {
	return decide(source, get, func(*task) {})
}

// DecideRetest is like [Decide], for a run that must have the verdict of a full run. It reuses only successes of the reusable
// tasks, and none that follows a task that runs: that task may change what its dependents find outside the cluster.
func DecideRetest(source *crds.PipelineRun, get Getter, reusable []string) (Plan, error) {
	return decide(source, get, func(t *task) { t.inRetest, t.undeclared, t.followed = true, !slices.Contains(reusable, t.Name), true })
}

func decide(source *crds.PipelineRun, get Getter, prepare func(*task)) (Plan, error) {
	if err := Check(source); err != nil {
		return Plan{}, err
	}
	g, graphErrs := graph.Draw(source.Status.PipelineSpec, field.NewPath("spec"))
	if len(graphErrs) > 0 {
		return Plan{}, UnavailableError(graphErrs[0].Detail + RerunAll)
	}
	tasks, err := readTaskHistories(source, g, get)
	if err != nil {
		return Plan{}, err
	}
	for _, i := range slices.Backward(g.Order) {
		t := tasks[i]
		prepare(t)
		t.followed = t.followed || len(tasks) > len(g.Order) // finally always runs
		mayRun := len(t.succeededChildren) == 0 || len(t.failedChildren)+len(t.deletedChildren) > 0
		for _, need := range t.Needs {
			n := tasks[need]
			n.followed = n.followed || t.followed || mayRun
			n.dependents = append(n.dependents, t)
			n.downstreamStarted = n.downstreamStarted || t.downstreamStarted || t.started()
			n.downstreamSucceeded = n.downstreamSucceeded || t.downstreamSucceeded || len(t.succeededChildren) > 0
		}
	}
	plan := Plan{Reused: Children{}}
	for _, i := range g.Order {
		t := tasks[i]
		if kept := t.decideAction(tasks); len(kept) > 0 {
			plan.Reused[t.Name] = kept
		}
		plan.Steps = append(plan.Steps, t.Step)
	}
	for _, t := range tasks[len(g.Order):] {
		t.setActionf(Run, "finally tasks always run")
		if len(t.succeededChildren)+len(t.deletedChildren)+len(t.unfinishedChildren)+len(t.nestedTasksToRepeat) > 0 {
			t.Action = Repeat
		}
		plan.Steps = append(plan.Steps, t.Step)
	}
	return plan, nil
}

// decideAction sets t.Step and returns the children to reuse. Call it in dependency order.
func (t *task) decideAction(tasks []*task) []Child {
	changedInput := t.describeChangedInput(tasks)
	switch {
	case !t.started():
		t.decideUnstartedTask(tasks, changedInput)
		return nil
	case t.undeclared && len(t.succeededChildren) > 0:
		t.setActionf(Repeat, "it is not in %s", crds.AnnotationReusableTasks)
		return nil
	case changedInput != "" && len(t.succeededChildren) > 0:
		t.inputChanged = true
		t.setActionf(Repeat, "it succeeded, but %s", changedInput)
		return nil
	case len(t.deletedChildren) > 0:
		t.inputChanged = true
		t.setActionf(Repeat, "its %s %s has been deleted and may have succeeded", t.deletedChildren[0].Kind, t.deletedChildren[0].Name)
		return t.succeededCombinations()
	case t.followed && slices.ContainsFunc(t.succeededChildren, lostFiles):
		t.setActionf(Repeat, "it succeeded, but workspace files of one of its tasks were lost")
		return slices.DeleteFunc(t.succeededCombinations(), lostFiles)
	case len(t.failedChildren) == 0 && !t.hasUnstartedCombinations():
		t.setActionf(Reuse, "it succeeded in PipelineRun %s", t.succeededChildren[len(t.succeededChildren)-1].PipelineRun)
		return t.succeededChildren
	case changedInput == "" && t.hasReusableFailure():
		t.setActionf(Reuse, "its failure was ignored, and a task that follows it succeeded")
		return slices.Concat(t.succeededChildren, t.failedChildren)
	}
	t.inputChanged = changedInput != ""
	t.decideFailedTask()
	return t.succeededCombinations()
}

// hasReusableFailure reports whether the source run ignored t's failure, and a rerun can do so without running t.
func (t *task) hasReusableFailure() bool {
	wasIgnored := t.downstreamSucceeded && len(t.failedChildren) > 0 && !t.cancelled()
	if !wasIgnored || t.inRetest {
		return false
	}
	return t.describeMissingResult() == "" && !slices.ContainsFunc(t.failedChildren, lostFiles)
}

func lostFiles(c Child) bool { return c.LostFiles }

// succeededCombinations returns t's successful matrix children, marked as Partial. A rerun reuses them and runs only the other combinations.
func (t *task) succeededCombinations() []Child {
	kept := slices.Clone(t.succeededChildren)
	for i := range kept {
		kept[i].Partial = true
	}
	return kept
}

// describeChangedInput explains which of the task's inputs will change in the rerun, or returns "".
// In a rerun, a dependency that failed with onError: continue and runs again affects only users of its results.
func (t *task) describeChangedInput(tasks []*task) string {
	for _, i := range t.Needs {
		n := tasks[i]
		uses := func(r reference.Task) bool { return r.Task == n.Name }
		switch {
		case n.willRun() && (slices.ContainsFunc(t.Refs, uses) || slices.ContainsFunc(t.WhenRefs, uses)):
			return fmt.Sprintf("it uses a result of %s, which runs again", n.Name)
		case n.inputChanged, n.inRetest && n.willRun():
			return fmt.Sprintf("it follows %s, which runs again", n.Name)
		}
	}
	return ""
}

func (t *task) decideUnstartedTask(tasks []*task, changedInput string) {
	parentRuns := slices.ContainsFunc(t.Needs, func(i int) bool { return tasks[i].willRun() })
	switch {
	case changedInput == "" && t.skippedByWhen():
		t.setActionf(Skip, "its when expressions were false")
	case !parentRuns && t.staysSkipped():
		t.setActionf(Skip, "it was skipped: %s", t.skipReason)
	case len(t.When) > 0:
		t.inputChanged = changedInput != ""
		t.setActionf(Run, "it did not start; its when expressions are evaluated again")
	default:
		t.inputChanged = changedInput != ""
		t.setActionf(Run, "it did not start")
	}
}

// skippedByWhen reports whether when expressions skipped the task. A run that stops early
// overwrites skip reasons, so a started downstream task also counts as proof: no other skip reason
// lets dependents start.
func (t *task) skippedByWhen() bool {
	return t.skipReason == crds.SkippingReasonWhen || t.skipReason != "" && t.downstreamStarted
}

// staysSkipped reports whether the task is skipped again if its inputs are the same.
func (t *task) staysSkipped() bool {
	return slices.Contains([]crds.SkippingReason{crds.SkippingReasonParentTasks, crds.SkippingReasonMissingResults, crds.SkippingReasonEmptyMatrix},
		t.skipReason)
}

func (t *task) decideFailedTask() {
	reason := "it failed"
	switch {
	case len(t.failedChildren) == 0:
		reason = "some of its combinations did not start"
	case t.cancelled():
		reason = "it was cancelled"
	case t.Matrix != nil:
		reason = fmt.Sprintf("%d of its combinations failed", len(t.failedChildren))
	}
	if t.downstreamSucceeded && slices.ContainsFunc(t.failedChildren, lostFiles) {
		reason += ", and its workspace files were lost"
	}
	if missing := t.describeMissingResult(); t.downstreamSucceeded && missing != "" {
		reason += ", and " + missing
	}
	if len(t.succeededChildren) > 0 {
		reason += fmt.Sprintf("; the %d that succeeded will be reused", len(t.succeededChildren))
	}
	if len(t.nestedTasksToRepeat) > 0 {
		t.setActionf(Repeat, "%s, and a nested pipeline runs whole, including %s", reason, collect.List(t.nestedTasksToRepeat))
		return
	}
	t.setActionf(Run, "%s", reason)
}

// describeMissingResult describes a dependent task that needs a result that this failed task did not emit,
// or returns "". The failed task must then run again, or every rerun would fail.
func (t *task) describeMissingResult() string {
	for _, f := range t.dependents {
		if f.started() || f.skippedByWhen() || f.OnError == crds.PipelineTaskContinue {
			continue
		}
		refs := f.Refs
		if f.skipReason == "" { // when expressions count only for a task that was not skipped
			refs = slices.Concat(refs, f.WhenRefs)
		}
		for _, r := range refs {
			if r.Task == t.Name && r.Kind == reference.Result && !t.hasEmittedResult(r.Result) {
				return fmt.Sprintf("%s needs its result %s", f.Name, r.Result)
			}
		}
	}
	return ""
}
