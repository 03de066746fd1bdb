// Package rerun decides which tasks of a completed PipelineRun a rerun reuses. The controller and
// `millrace rerun` share it, so they agree. It has no client: callers supply the records.
package rerun

import (
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
	"millrace/crds/graph"
	"millrace/crds/reference"
)

// An Action is what a rerun does with a task.
type Action string

// The actions of a Step.
const (
	Reuse  Action = "reuse"  // the task keeps its outcome and results
	Skip   Action = "skip"   // the task is skipped, as it was in the source
	Run    Action = "run"    // only work that has not succeeded runs
	Repeat Action = "repeat" // work that succeeded runs again
)

// A Step is the decision for one task.
type Step struct {
	Task   string `json:"task"`
	Action Action `json:"action"`
	Reason string `json:"reason"`
}

// A Plan is the decision for a rerun.
type Plan struct {
	Steps  []Step // in dependency order, then finally
	Reused Children
}

// Repeats returns the steps that run succeeded work again.
func (p Plan) Repeats() []Step {
	return slices.DeleteFunc(slices.Clone(p.Steps), func(s Step) bool { return s.Action != Repeat })
}

// An UnavailableError explains why a run cannot be the source of a rerun, and what to do.
type UnavailableError string

func (e UnavailableError) Error() string { return string(e) }

// RerunAll ends the message of a problem that only a full rerun avoids.
const RerunAll = "; rerun all tasks instead"

// A task is a node of the source's graph, with its outcome and its step.
type task struct {
	*graph.Node
	Step

	outcome
	dependents                             []*task // the tasks that depend on it directly
	downstreamStarted, downstreamSucceeded bool
	stale                                  bool // its earlier success or skip is void, and so is everything downstream
}

func (t *task) willRun() bool { return t.Action == Run || t.Action == Repeat }

func (t *task) decidef(action Action, format string, args ...any) {
	t.Step = Step{t.Name, action, fmt.Sprintf(format, args...)}
}

// Decide plans a rerun of source. The error is an UnavailableError, or comes from get.
func Decide(source *crds.PipelineRun, get Getter) (Plan, error) {
	if err := Check(source); err != nil {
		return Plan{}, err
	}
	g, faults := graph.Draw(source.Status.PipelineSpec, field.NewPath("spec"))
	if len(faults) > 0 {
		return Plan{}, UnavailableError(faults[0].Detail + RerunAll)
	}
	tasks, err := readOutcomes(source, g, get)
	if err != nil {
		return Plan{}, err
	}
	for _, i := range slices.Backward(g.Order) {
		t := tasks[i]
		for _, need := range t.Needs {
			n := tasks[need]
			n.dependents = append(n.dependents, t)
			n.downstreamStarted = n.downstreamStarted || t.downstreamStarted || t.started()
			n.downstreamSucceeded = n.downstreamSucceeded || t.downstreamSucceeded || len(t.succeeded) > 0
		}
	}
	plan := Plan{Reused: Children{}}
	for _, i := range g.Order {
		t := tasks[i]
		if kept := t.plan(tasks); len(kept) > 0 {
			plan.Reused[t.Name] = kept
		}
		plan.Steps = append(plan.Steps, t.Step)
	}
	for _, t := range tasks[len(g.Order):] {
		t.decidef(Run, "finally tasks always run")
		if len(t.succeeded)+len(t.gone)+len(t.unfinished)+len(t.nested) > 0 {
			t.Action = Repeat
		}
		plan.Steps = append(plan.Steps, t.Step)
	}
	return plan, nil
}

// plan requires that the task's dependencies are planned. It returns the children to reuse.
func (t *task) plan(tasks []*task) []Child {
	change := t.changedInput(tasks)
	switch {
	case !t.started():
		t.planUnstarted(tasks, change)
		return nil
	case change != "" && len(t.succeeded) > 0:
		t.stale = true
		t.decidef(Repeat, "it succeeded, but %s", change)
		return nil
	case len(t.failed) == 0 && !t.incomplete():
		t.decidef(Reuse, "it succeeded in PipelineRun %s", t.succeeded[len(t.succeeded)-1].PipelineRun)
		return t.succeeded
	case change == "" && t.downstreamSucceeded && len(t.failed) > 0 && !t.cancelled() && t.missingResult() == "":
		t.decidef(Reuse, "its failure was ignored, and a task that follows it succeeded")
		return slices.Concat(t.succeeded, t.failed)
	}
	t.stale = change != ""
	t.planFailed()
	kept := slices.Clone(t.succeeded)
	for i := range kept {
		kept[i].Partial = true
	}
	return kept
}

// changedInput returns why the task's outcome in the source is no longer valid, or "". An ignored
// failure that runs again affects only the tasks that use its results.
func (t *task) changedInput(tasks []*task) string {
	for _, i := range t.Needs {
		n := tasks[i]
		uses := func(r reference.Task) bool { return r.Task == n.Name }
		switch {
		case n.willRun() && (slices.ContainsFunc(t.Refs, uses) || slices.ContainsFunc(t.WhenRefs, uses)):
			return fmt.Sprintf("it uses a result of %s, which runs again", n.Name)
		case n.stale:
			return fmt.Sprintf("it follows %s, which runs again", n.Name)
		}
	}
	return ""
}

func (t *task) planUnstarted(tasks []*task, change string) {
	parentRuns := slices.ContainsFunc(t.Needs, func(i int) bool { return tasks[i].willRun() })
	switch {
	case change == "" && t.skippedByWhen():
		t.decidef(Skip, "its when expressions were false")
	case !parentRuns && t.staysSkipped():
		t.decidef(Skip, "it was skipped: %s", t.skipped)
	case len(t.When) > 0:
		t.stale = change != ""
		t.decidef(Run, "it did not start; its when expressions are evaluated again")
	default:
		t.stale = change != ""
		t.decidef(Run, "it did not start")
	}
}

// skippedByWhen reports whether when expressions skipped the task. A run that stops early
// overwrites the reason, but no other skip lets the tasks downstream start.
func (t *task) skippedByWhen() bool {
	return t.skipped == crds.SkippingReasonWhen || t.skipped != "" && t.downstreamStarted
}

// staysSkipped reports whether the task is skipped again if its inputs are the same.
func (t *task) staysSkipped() bool {
	return slices.Contains([]crds.SkippingReason{crds.SkippingReasonParentTasks, crds.SkippingReasonMissingResults, crds.SkippingReasonEmptyMatrix}, t.skipped)
}

func (t *task) planFailed() {
	reason := "it failed"
	switch {
	case len(t.failed) == 0:
		reason = "some of its combinations did not start"
	case t.cancelled():
		reason = "it was cancelled"
	case t.Matrix != nil:
		reason = fmt.Sprintf("%d of its combinations failed", len(t.failed))
	}
	if missing := t.missingResult(); t.downstreamSucceeded && missing != "" {
		reason += ", and " + missing
	}
	if len(t.succeeded) > 0 {
		reason += fmt.Sprintf("; the %d that succeeded will be reused", len(t.succeeded))
	}
	if len(t.nested) > 0 {
		t.decidef(Repeat, "%s, and a nested pipeline runs whole, including %s", reason, List(t.nested))
		return
	}
	t.decidef(Run, "%s", reason)
}

// missingResult names a task that cannot start because this one failed without a result.
// Reusing the failure would fail every rerun.
func (t *task) missingResult() string {
	for _, f := range t.dependents {
		if f.started() || f.skippedByWhen() || f.OnError == crds.PipelineTaskContinue {
			continue
		}
		refs := f.Refs
		if f.skipped == "" { // a missing result in a when expression may only skip the task
			refs = slices.Concat(refs, f.WhenRefs)
		}
		for _, r := range refs {
			if r.Task == t.Name && r.Kind == reference.Result && !t.emitted(r.Result) {
				return fmt.Sprintf("%s needs its result %s", f.Name, r.Result)
			}
		}
	}
	return ""
}

// List joins the first few names, so that a message stays short.
func List(names []string) string {
	const limit = 10
	if len(names) > limit {
		return fmt.Sprintf("%s, and %d more", strings.Join(names[:limit], ", "), len(names)-limit)
	}
	return strings.Join(names, ", ")
}
