package simulation

import (
	"slices"
	"time"

	"millrace/test/simulation/apiserver"
)

// slotsTaken counts the siblings of r that count towards a parallelism limit: those that were unfinished at any point from the given time until r was created.
// The result inRun counts all of them, and inTask only those of r's pipeline task.
func (r *Run) slotsTaken(since time.Time) (inRun, inTask int) {
	takes := func(other *Run) bool {
		return other != r && !other.created.After(r.created) && other.unfinishedAfter(since)
	}
	return count(r.parent.children, takes), count(r.parent.childrenOf(r.task), takes)
}

// withinParallelism checks invariant I27 whenever a child run is created: a PipelineRun or matrix must stay within its parallelism limit.
func withinParallelism(c checker) {
	c.onChildCreated(func(_ apiserver.Exchange, p, child *Run) {
		if p.expect.Controls == nil {
			return
		}
		check := func(what string, others, limit int) {
			switch {
			case limit == 0:
			case others >= limit:
				c.reportf("%s is unfinished child %d of its %s, whose limit is %d", child, others+1, what, limit)
			case others == limit-1:
				c.Counts[what+"_full"]++
			}
		}
		inRun, inTask := child.slotsTaken(child.created)
		check("run", inRun, p.expect.Controls.MaxParallel)
		if child.task == matrixTask {
			check("matrix", inTask, p.expect.Controls.MatrixMaxParallel)
		}
	})
}

// noIdleSlot checks invariant I27b: a ready task starts promptly, in pipeline order, when the parallelism limit allows it. This also verifies that a nested
// pipeline does not inherit its parent's limit. A task that never starts is left to invariants I2 and I16.
func noIdleSlot(c checker) {
	const maxDelay = 2 * time.Second
	below := func(n, limit int) bool { return limit == 0 || n < limit }
	c.onEnd(func() {
		for _, p := range filtered(c.PipelineRuns, func(p *Run) bool { return p.expect.Controls != nil }) {
			for i, child := range p.children {
				since, limits := child.created.Add(-maxDelay), p.expect.Controls
				if !c.recoveredBy(since) || p.children[0].created.After(since) || !child.readyAt(since) || p.interruptedBy(child.created) ||
					child.waitedForQuota() {
					continue
				}
				if inRun, inTask := child.slotsTaken(since); below(inRun, limits.MaxParallel) && below(inTask, limits.MatrixMaxParallel) {
					c.reportf("%s waited for over %s although a slot was free", child, maxDelay)
				}
				if j := slices.IndexFunc(p.children[:i], func(other *Run) bool { return c.overtook(other, child) }); j >= 0 {
					c.reportf("%s started before %s, which is earlier in the pipeline", p.children[j], child)
				}
			}
		}
	})
}

// readyAt reports whether all predecessors of a child run had ended by time t.
func (r *Run) readyAt(t time.Time) bool {
	return !slices.ContainsFunc(r.predecessors(), func(other *Run) bool { return other.unfinishedAfter(t) })
}

// waitedForQuota reports whether the creation of a child run may have been delayed by the backoff after a ResourceQuota rejection.
func (r *Run) waitedForQuota() bool {
	const longestBackoff = 30 * time.Second
	return slices.ContainsFunc(r.parent.quotaRejections, func(rejection quotaRejection) bool {
		return !rejection.at.After(r.created) && r.created.Sub(rejection.at) < longestBackoff+promptly
	})
}

// overtook reports whether the run "first" started out of turn: its sibling "second" comes earlier in the pipeline, and was ready and waiting.
func (f *Facts) overtook(first, second *Run) bool {
	p, before := first.parent, first.created.Add(-promptly)
	if !f.recoveredBy(before) || second.created.Sub(first.created) < promptly || !second.readyAt(before) {
		return false
	}
	if first.task == second.task {
		return second.Key.Name < first.Key.Name // matrix TaskRun names end in a one-digit index, so they sort in matrix order
	}
	_, positionOfFirst := taskNamed(p.spec(), first.task)
	_, positionOfSecond := taskNamed(p.spec(), second.task)
	return positionOfSecond < positionOfFirst && (second.task != matrixTask || p.expect.Controls.MatrixMaxParallel == 0)
}

// wholeMatrices checks invariant I27c: a partly started matrix never counts as succeeded. Unless fail-fast is on, the remaining combinations still start after
// one fails. A task that uses the results of a matrix gets one result per combination.
func wholeMatrices(c checker) {
	c.onChildCreated(func(_ apiserver.Exchange, p, child *Run) {
		if p.expect.Controls == nil {
			return
		}
		if all, matrix := child.statusesSeen(); (all == succeeded || matrix == succeeded) && c.missingCombinations(p) > 0 && p.childCounts()[matrixTask] > 0 {
			c.reportf("%s gets the statuses %s and %s although the matrix has only partly started", child, all, matrix)
		}
		if child.task != gatherTask {
			return
		}
		if got, want := len(child.taskRun().Spec.Params[0].Value.ArrayVal), p.expect.Runs[matrixTask]; got != want {
			c.reportf("%s gets %d results of a matrix of %d", child, got, want)
		}
	})
	c.onPipelineRunCompleted(func(p *Run) {
		failures := p.failures()
		onlyMatrixFailed := len(failures) > 0 && !slices.ContainsFunc(failures, func(child *Run) bool { return child.task != matrixTask || child.Deleted })
		switch missing := c.missingCombinations(p); {
		case missing == 0:
		case !p.state().failed:
			c.reportf("%s succeeds without %d combinations of its matrix", p, missing)
		case !p.failsFast() && !p.interruptedBy(p.Completed) && onlyMatrixFailed:
			c.reportf("%s does not fail fast, but a failed combination has kept %d others from starting", p, missing)
		}
	})
}

// missingCombinations counts the matrix combinations that have no child run. A combination that a rerun can reuse from the original run is not missing.
func (f *Facts) missingCombinations(p *Run) int {
	started := map[workKey]bool{}
	for _, run := range append(f.sourcesOf(p), p) {
		for _, child := range run.childrenOf(matrixTask) {
			reusable := !child.final.failed || child.ignoredBy(p) && child.cancelled.IsZero()
			if run.expect.Controls != nil && (run == p || reusable) {
				started[child.workKey()] = true
			}
		}
	}
	return p.expect.Runs[matrixTask] - len(started)
}
