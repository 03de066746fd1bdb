package simulation

import (
	"slices"
	"strings"
	"time"

	"millrace/crds"
	"millrace/test/simulation/apiserver"
)

// failsFast checks invariant I26: with fail-fast, the first failure cancels the other tasks and fails the run.
func failsFast(c checker) {
	type cancellation struct {
		at    time.Time
		actor string
	}
	began := map[*Run]cancellation{} // for each PipelineRun, the first fail-fast cancellation of one of its children
	c.on(cancelsRun, func(e apiserver.Exchange) {
		child := c.runs[e.After.GetUID()]
		if p := child.parent; p != nil && p.expect.Controls != nil && !p.interruptedBy(e.At) && p.Completed.IsZero() {
			c.checkCancellation(p, child)
			if began[p].actor == "" {
				began[p] = cancellation{e.At, e.Actor}
			}
		}
	})
	c.onChildCreated(func(e apiserver.Exchange, p, child *Run) {
		first := p.firstFailure()
		if !p.failsFast() || first == nil {
			return
		}
		known := began[p].actor == e.Actor && e.Sent.After(began[p].at) || c.recoveredBy(e.At.Add(-promptly)) && e.At.Sub(first.ended) > promptly
		if known && !p.isFinally(child.task) {
			c.reportf("%s is created after %s has failed", child, first)
		}
		if all, _ := child.statusesSeen(); all != "" && all != "Failed" {
			c.reportf("%s gets $(tasks.status) %s after %s has failed", child, all, first)
		}
	})
	c.onPipelineRunCompleted(c.checkFailFastOutcome)
	c.onEnd(func() {
		for _, p := range filtered(c.PipelineRuns, (*Run).failsFast) {
			c.checkPromptCancellation(p)
		}
	})
}

// cancelsRun reports whether the API call is the controller's cancellation of a run.
func cancelsRun(e apiserver.Exchange) bool {
	return workWritten(e) && e.Before != nil && stateOf(e.After).cancelled && !stateOf(e.Before).cancelled
}

// checkCancellation checks that the controller was right to cancel a child run. The caller has ruled out every reason except fail-fast.
func (c checker) checkCancellation(p, child *Run) {
	switch why := child.state().why; {
	case !p.failsFast():
		c.reportf("%s is cancelled although its run does not fail fast: %s", child, why)
	case p.isFinally(child.task):
		c.reportf("%s is a finally task and is cancelled: %s", child, why)
	case p.namedFailure(why) == "" && !mentions(why, p.invalidTask()):
		c.reportf("%s is cancelled with a message that names no failed task: %s", child, why)
	}
	c.Counts["failed_fast"]++
}

// checkFailFastOutcome checks a PipelineRun that fail-fast has stopped. Its finally tasks must have run. Its reason must be Failed, and its message must name
// the first failed task. If a task was invalid, the run must instead report a validation failure that names that task.
func (c checker) checkFailFastOutcome(p *Run) {
	if !p.failsFast() || p.interruptedBy(p.Completed) {
		return
	}
	first, invalid, s := p.firstFailure(), p.invalidTask(), p.state()
	if first == nil && invalid == "" {
		if len(p.untraced) > 0 && strings.Contains(s.Message, "failed first") && p.namedFailure(s.Message) == "" {
			c.reportf("%s ends with %s, but does not count that task as failed", p, s)
		}
		return
	}
	for _, t := range p.spec().Finally {
		if p.childCounts()[t.Name] == 0 {
			c.reportf("%s has failed fast without its finally task %s", p, t.Name)
		}
	}
	named := p.namedFailure(s.Message)
	// Timestamps have one-second precision, so the controller may name any task that failed at about the same time as the first.
	asEarly := func(child *Run) bool { return child.task == named && child.ended.Sub(first.ended) < 2*promptly }
	switch {
	case p.parent != nil && s.Reason == string(crds.PipelineRunReasonWorkspaceFailed): // allowed: in a nested run, WorkspaceFailed hides other failures
	case invalid != "":
		if s.Reason != string(crds.PipelineRunReasonFailedValidation) || !mentions(s.Message, invalid) {
			c.reportf("%s ends with %s, want a validation failure that names task %s", p, s, invalid)
		}
	case s.Reason != string(crds.PipelineRunReasonFailed) || named == "":
		c.reportf("%s has failed fast and ends with %s, want the reason Failed and the name of task %s", p, s, first.task)
	case c.recoveredBy(p.created) && !slices.ContainsFunc(p.failures(), asEarly):
		c.reportf("%s names %s, but %s failed first", p, named, first.task)
	}
}

// checkPromptCancellation checks that, when no fault delays it, the controller cancels the remaining tasks within a second of the first failure.
func (c checker) checkPromptCancellation(p *Run) {
	first := p.firstFailure()
	if first == nil || !c.recoveredBy(first.ended) || p.interruptedBy(first.ended.Add(promptly)) {
		return
	}
	due := first.ended.Add(promptly)
	for _, child := range p.children {
		if !p.isFinally(child.task) && child.unfinishedAfter(due) && (child.cancelled.IsZero() || child.cancelled.After(due)) {
			c.reportf("%s is not cancelled within %s of the failure of %s", child, promptly, first)
		}
	}
}

func (r *Run) failsFast() bool { return r.expect.Controls != nil && r.expect.Controls.FailFast }

// failures returns the failed or deleted child runs that cause a PipelineRun to fail, ordered by end time. It omits finally tasks, failures with
// onError: continue, and failures caused by the controller's own cancellation.
func (r *Run) failures() []*Run {
	all := filtered(r.children, func(c *Run) bool {
		return !r.isFinally(c.task) && (c.Deleted || c.final.failed && c.cancelled.IsZero() && !c.ignoredBy(r))
	})
	slices.SortStableFunc(all, func(a, b *Run) int { return a.ended.Compare(b.ended) })
	return all
}

// firstFailure returns the first child run whose failure must stop the PipelineRun, or nil. It ignores child runs that a user cancelled.
func (r *Run) firstFailure() *Run {
	for _, c := range r.failures() {
		if c.final.failed && !c.final.cancelled && !c.ignoredBy(r) {
			return c
		}
	}
	return nil
}

// invalidTask returns the name of the deliberately invalid pipeline task if all tasks that it depends on have succeeded, and "" otherwise.
func (r *Run) invalidTask() string {
	task := r.expect.Controls.Invalid
	for _, predecessor := range predecessorsOf(r.spec(), task) {
		if count(r.childrenOf(predecessor), func(c *Run) bool { return c.hasEnded() && !c.final.failed && !c.Deleted }) < r.expect.Runs[predecessor] {
			return ""
		}
	}
	return task
}

// namedFailure returns the pipeline task that a status message names. It returns "" unless the message names exactly one task and that task failed.
func (r *Run) namedFailure(message string) string {
	message, _, _ = strings.Cut(message, `; task "`) // drop the end of the message if it is about workspace files, because it may name any task
	named := filtered(r.spec().Tasks, func(t crds.PipelineTask) bool { return mentions(message, t.Name) })
	if len(named) != 1 {
		return ""
	}
	if task := named[0].Name; r.failedUntraced(task) || slices.ContainsFunc(r.failures(), func(c *Run) bool { return c.task == task }) {
		return task
	}
	return ""
}

func mentions(message, task string) bool {
	return task != "" && strings.Contains(message, `"`+task+`"`)
}

// statusesSeen returns the values that the TaskRun received for $(tasks.status) and for the status of the task matrixTask. Both are empty unless the TaskRun
// belongs to the finally task reportTask.
func (r *Run) statusesSeen() (all, matrix string) {
	if r.task == reportTask {
		all, matrix, _ = strings.Cut(r.taskRun().Spec.Params[0].Value.StringVal, " ")
	}
	return all, matrix
}
