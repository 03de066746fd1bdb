package simulation

import (
	"slices"
	"strings"
	"time"

	"millrace/crds"
	"millrace/test/simulation/apiserver"
)

// promptly is the time within which the controller must react to a failure or cancellation when no fault delays it.
const promptly = time.Second

// tasksRunOnceInOrder checks part of invariant I3: a task gets one child run, or one per matrix combination, and only after its predecessors have
// completed.
func tasksRunOnceInOrder(c checker) {
	c.onChildCreated(func(_ apiserver.Exchange, p, child *Run) {
		if n, most := p.childCounts()[child.task], max(1, p.expect.Runs[child.task]); n > most {
			c.reportf("%s is child number %d for task %s of %s, want at most %d", child, n, child.task, p, most)
		}
		for _, other := range child.predecessors() {
			if !other.hasEnded() {
				c.reportf("%s of %s was created before its predecessor %s completed", child, p, other)
			}
		}
	})
}

// pipelineRunCompletesLast checks part of invariant I5: a PipelineRun completes only after its children have completed or been cancelled.
func pipelineRunCompletesLast(c checker) {
	c.onPipelineRunCompleted(func(p *Run) {
		for _, child := range p.children {
			if !child.hasEnded() && (!p.state().failed || !child.stopping()) {
				c.reportf("%s completed while child %s of task %s was neither complete nor cancelled", p, child, child.task)
			}
		}
	})
}

// stopping reports whether a child run is cancelled or being deleted. Gracefully stopping a PipelineRun does not count, nor does deleting a CustomRun.
func (r *Run) stopping() bool {
	deleting := r.last.GetDeletionTimestamp() != nil && r.resource != "customruns"
	if r.resource == "pipelineruns" {
		return deleting || r.pipelineRun().IsCancelled()
	}
	return deleting || r.state().cancelled
}

// finallyTimesOut checks invariant I30: timeouts.finally expires on time. The timeout starts when the controller first tries to create a run for a finally
// task, even if the request is rejected. Otherwise a full quota could keep the timeout from ever starting.
func finallyTimesOut(c checker) {
	const slack = 3 * promptly // allows for one-second timestamp precision and for the time to cancel the child runs
	c.onEnd(func() {
		for _, p := range c.PipelineRuns {
			limits := p.pipelineRun().Spec.Timeouts
			if limits == nil || limits.Finally == nil || limits.Finally.Duration == 0 || p.Completed.IsZero() { // runsComplete checks unfinished runs
				continue
			}
			if start, ok := p.finallyStart(); ok && c.recoveredBy(start) && p.Completed.Sub(start) > limits.Finally.Duration+slack {
				c.reportf("%s completed %s after finally was due to start, but timeouts.finally is %s", p, p.Completed.Sub(start), limits.Finally.Duration)
			}
		}
	})
}

// finallyStart returns when the controller first tried to create a run for a finally task, if it ever tried.
func (r *Run) finallyStart() (first time.Time, ok bool) {
	consider := func(task string, at time.Time) {
		if r.isFinally(task) && (!ok || at.Before(first)) {
			first, ok = at, true
		}
	}
	for _, child := range r.children {
		consider(child.task, child.created)
	}
	for _, rejection := range r.quotaRejections {
		consider(strings.TrimPrefix(rejection.name, r.Key.Name+"-"), rejection.at)
	}
	return first, ok
}

// ownTasksAreNotSuperseded checks invariant I17c: a concurrency group never cancels a TaskRun to make way for another TaskRun of the same PipelineRun.
func ownTasksAreNotSuperseded(c checker) {
	c.onTaskRunUpdate(func(_ apiserver.Exchange, run *Run, _, after *crds.TaskRun) {
		supersedes := func(sibling *Run) bool {
			return strings.HasPrefix(string(after.Spec.StatusMessage), `Superseded by "`+sibling.Key.Name+`"`)
		}
		if run.parent != nil && slices.ContainsFunc(run.parent.children, supersedes) {
			c.reportf("%s is superseded by a task of the same PipelineRun: %s", run, after.Spec.StatusMessage)
		}
	})
}
