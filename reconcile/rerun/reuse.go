// Package reuse decides which tasks of a completed PipelineRun a rerun reuses, which it
// runs, and why. The controller and `millrace rerun` both call Decide, so they agree.
// The package has no client: the caller supplies the records of the source's children.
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
	Reuse  Action = "reuse"  // it keeps its outcome and results
	Skip   Action = "skip"   // it is skipped, as it was in the source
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

// An UnavailableError says why a run cannot be the source of a rerun, and what to do.
type UnavailableError string

func (e UnavailableError) Error() string { return string(e) }

// RerunAll ends the message of a problem that only a full rerun avoids.
const RerunAll = "; rerun all tasks instead"

// A task is a node of the source's graph, with its outcome and its step.
type task struct {
	*graph.Node
	Step

	outcome
	followers []*task // the tasks that depend on it directly
	// passed: a task downstream has started. built: one has succeeded.
	passed, built bool
	// stale: it had succeeded or was skipped, and runs again. So must everything downstream.
	stale bool
}

func (t *task) runs() bool { return t.Action == Run || t.Action == Repeat }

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
			n.followers = append(n.followers, t)
			n.passed = n.passed || t.passed || t.started()
			n.built = n.built || t.built || len(t.succeeded) > 0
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

// plan decides for a task whose dependencies are decided, and returns the children to reuse.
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
	case change == "" && t.built && len(t.failed) > 0 && !t.cancelled() && t.missingResult() == "":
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

// changedInput says why the source's outcome of a task no longer holds, if it does not.
// An ignored failure that runs again affects only the tasks that use its results.
func (t *task) changedInput(tasks []*task) string {
	for _, i := range t.Needs {
		n := tasks[i]
		uses := func(r reference.Task) bool { return r.Task == n.Name }
		switch {
		case n.runs() && (slices.ContainsFunc(t.Refs, uses) || slices.ContainsFunc(t.WhenRefs, uses)):
			return fmt.Sprintf("it uses a result of %s, which runs again", n.Name)
		case n.stale:
			return fmt.Sprintf("it follows %s, which runs again", n.Name)
		}
	}
	return ""
}

func (t *task) planUnstarted(tasks []*task, change string) {
	waits := slices.ContainsFunc(t.Needs, func(i int) bool { return tasks[i].runs() })
	switch {
	case change == "" && t.guarded():
		t.decidef(Skip, "its when expressions were false")
	case !waits && t.skipHolds():
		t.decidef(Skip, "it was skipped: %s", t.skipped)
	case len(t.When) > 0:
		t.stale = change != ""
		t.decidef(Run, "it did not start; its when expressions are evaluated again")
	default:
		t.stale = change != ""
		t.decidef(Run, "it did not start")
	}
}

// guarded reports whether when expressions skipped the task. A run that stops early
// overwrites the reason, but no other skip lets the tasks downstream start.
func (t *task) guarded() bool {
	return t.skipped == crds.SkippingReasonWhen || t.skipped != "" && t.passed
}

// skipHolds reports whether the task is skipped again if its inputs are the same.
func (t *task) skipHolds() bool {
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
	if missing := t.missingResult(); t.built && missing != "" {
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
	for _, f := range t.followers {
		if f.started() || f.guarded() || f.OnError == crds.PipelineTaskContinue {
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
	const most = 10
	if len(names) > most {
		return fmt.Sprintf("%s, and %d more", strings.Join(names[:most], ", "), len(names)-most)
	}
	return strings.Join(names, ", ")
}
