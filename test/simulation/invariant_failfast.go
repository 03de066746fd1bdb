package simulation

import (
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/test/simulation/apiserver"
)

// promptly is the time within which the controller must react to a failure or cancellation when no fault delays it.
const promptly = time.Second

// failures returns the failed or deleted child runs that cause a PipelineRun to fail, ordered by end time. It omits finally tasks, failures with
// onError: continue, and failures caused by the controller's own cancellation.
func (f *Facts) failures(p *PipelineRun) (all []*Child) {
	for _, c := range p.orderedChildren() {
		t, _ := p.task(c.Task)
		if !p.isFinally(c.Task) && (c.deleted || c.failed && c.cancelled.IsZero() && !c.ignoredBy(t)) {
			all = append(all, c)
		}
	}
	slices.SortStableFunc(all, func(a, b *Child) int { return a.ended.Compare(b.ended) })
	return all
}

// firstFailure returns the first child run whose failure must stop the PipelineRun, or nil. It ignores child runs that a user cancelled.
func (f *Facts) firstFailure(p *PipelineRun) *Child {
	for _, c := range f.failures(p) {
		if t, _ := p.task(c.Task); c.failed && !c.stopped && !c.ignoredBy(t) && !c.forgotten {
			return c
		}
	}
	return nil
}

// invalidTask returns the name of the deliberately invalid pipeline task if all tasks that it depends on have succeeded, and "" otherwise.
func (f *Facts) invalidTask(p *PipelineRun) string {
	task := p.Expect.Controls.Invalid
	for _, predecessor := range predecessorsOf(specOf(p), task) {
		succeeded := 0
		for _, c := range p.Children {
			if c.Task == predecessor && c.Done && !c.failed && !c.deleted {
				succeeded++
			}
		}
		if succeeded < p.Expect.Runs[predecessor] {
			return ""
		}
	}
	return task
}

// namedFailure returns the failed task that a status message mentions. It returns "" if the message mentions any other task, or none.
func (f *Facts) namedFailure(p *PipelineRun, message string) string {
	message, _, _ = strings.Cut(message, `; task "`) // the rest explains a problem with workspace files, which any task may have
	named := slices.DeleteFunc(slices.Clone(specOf(p).Tasks), func(t crds.PipelineTask) bool { return !mentions(message, t.Name) })
	if len(named) != 1 || !slices.ContainsFunc(f.failures(p), func(c *Child) bool { return c.Task == named[0].Name }) {
		return ""
	}
	return named[0].Name
}

func mentions(message, task string) bool {
	return task != "" && strings.Contains(message, `"`+task+`"`)
}

// failsFast checks invariant I26: with fail-fast, the first failure cancels the other tasks and fails the run.
func failsFast(f *Facts, report report) Check {
	check := failFastCheck{f, report, map[types.UID]failFastStart{}}
	return Check{
		OnExchange: func(e apiserver.Exchange) {
			switch p, c := f.controlledChild(e); {
			case c == nil || !isController(e.Actor):
			case e.Before == nil:
				check.creation(p, c, e)
			case stateOf(e.Resource, e.After).cancelled && !stateOf(e.Resource, e.Before).cancelled:
				check.cancellation(p, c, e)
			}
			if before, after, ok := pipelineRunUpdate(e); ok && !before.IsDone() && after.IsDone() {
				check.completion(f.PipelineRuns[after.UID], after)
			}
		},
		OnEnd: func() {
			for _, p := range f.controlledRuns() {
				check.promptness(p)
			}
		},
	}
}

type failFastCheck struct {
	*Facts

	report  report
	started map[types.UID]failFastStart // the first fail-fast cancellation, by PipelineRun UID
}

// A failFastStart records when, and by which controller process, a PipelineRun's first child was cancelled because of fail-fast.
type failFastStart struct {
	at    time.Time
	actor string
}

// cancellation checks that the controller cancels a child only because of fail-fast or because the PipelineRun is ending.
func (k failFastCheck) cancellation(p *PipelineRun, c *Child, e apiserver.Exchange) {
	if p.interruptedBy(e.At) || !p.Completed.IsZero() {
		return
	}
	why := stateOf(e.Resource, e.After).why
	switch {
	case !p.Expect.Controls.FailFast:
		k.report("%s is cancelled although its run does not fail fast: %s", c.Key, why)
	case p.isFinally(c.Task):
		k.report("%s is a finally task and is cancelled: %s", c.Key, why)
	case k.namedFailure(p, why) == "" && !mentions(why, k.invalidTask(p)):
		k.report("%s is cancelled with a message that names no failed task: %s", c.Key, why)
	}
	k.Controls.FailedFast++
	if _, ok := k.started[p.Last.GetUID()]; !ok {
		k.started[p.Last.GetUID()] = failFastStart{e.At, e.Actor}
	}
}

// creation checks that after a task fails under fail-fast, only finally tasks are created, and that their $(tasks.status) is Failed.
func (k failFastCheck) creation(p *PipelineRun, c *Child, e apiserver.Exchange) {
	first := k.firstFailure(p)
	if !p.Expect.Controls.FailFast || first == nil {
		return
	}
	start := k.started[p.Last.GetUID()]
	known := start.actor == e.Actor && e.Sent.After(start.at) || k.recoveredBy(e.At.Add(-promptly)) && e.At.Sub(first.ended) > promptly
	if known && !p.isFinally(c.Task) {
		k.report("%s is created after %s has failed", c.Key, first.Key)
	}
	if all, _ := statusesSeenBy(c, e); all != "" && all != "Failed" {
		k.report("%s gets $(tasks.status) %s after %s has failed", c.Key, all, first.Key)
	}
}

// statusesSeenBy reads $(tasks.status) and the matrix task's status from the params of a finally TaskRun. Only the task named by the reportTask
// constant has these values, so other tasks yield empty strings.
func statusesSeenBy(c *Child, e apiserver.Exchange) (all, matrix string) {
	if c.Task != reportTask {
		return "", ""
	}
	all, matrix, _ = strings.Cut(apiserver.As[crds.TaskRun](e.After).Spec.Params[0].Value.StringVal, " ")
	return all, matrix
}

// completion checks that a PipelineRun that failed fast ran its finally tasks, has the reason Failed, and names the first failed task. If a task was
// invalid, the run must instead report a validation failure that names that task.
func (k failFastCheck) completion(p *PipelineRun, run *crds.PipelineRun) {
	if p.Expect.Controls == nil || !p.Expect.Controls.FailFast || p.interruptedBy(p.Completed) {
		return
	}
	first, invalid, c := k.firstFailure(p), k.invalidTask(p), run.Succeeded()
	if first == nil && invalid == "" {
		return
	}
	for _, t := range specOf(p).Finally {
		if p.childCounts()[t.Name] == 0 {
			k.report("%s has failed fast without its finally task %s", p.Key, t.Name)
		}
	}
	if p.Parent != nil && c.Reason == string(crds.PipelineRunReasonWorkspaceFailed) { // replaces any other failure's reason
		return
	}
	if invalid != "" {
		if c.Reason != string(crds.PipelineRunReasonFailedValidation) || !mentions(c.Message, invalid) {
			k.report("%s has the invalid task %s, and ends with %s: %s", p.Key, invalid, c.Reason, c.Message)
		}
		return
	}
	named := k.namedFailure(p, c.Message)
	if c.Reason != string(crds.PipelineRunReasonFailed) || named == "" {
		k.report("%s has failed fast, and ends with %s: %s", p.Key, c.Reason, c.Message)
		return
	}
	// Timestamps have one-second precision, so the controller may name any task that failed at about the same time as the first.
	asEarly := func(c *Child) bool { return c.Task == named && c.ended.Sub(first.ended) < 2*promptly }
	if k.recoveredBy(p.Created) && !slices.ContainsFunc(k.failures(p), asEarly) {
		k.report("%s names %s, but %s failed first", p.Key, named, first.Task)
	}
}

// promptness checks that, when no fault delays it, the controller cancels the remaining tasks within a second of the first failure.
func (k failFastCheck) promptness(p *PipelineRun) {
	first := k.firstFailure(p)
	if !p.Expect.Controls.FailFast || first == nil || !k.recoveredBy(first.ended) || p.interruptedBy(first.ended.Add(promptly)) {
		return
	}
	due := first.ended.Add(promptly)
	for _, c := range p.orderedChildren() {
		if !p.isFinally(c.Task) && c.unfinishedAfter(due) && (c.cancelled.IsZero() || c.cancelled.After(due)) {
			k.report("%s is not cancelled within %s of the failure of %s", c.Key, promptly, first.Key)
		}
	}
}
