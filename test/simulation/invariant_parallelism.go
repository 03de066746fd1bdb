package simulation

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/test/simulation/apiserver"
)

// slotsTaken counts the siblings of child run c that were unfinished at some point between the given time and the creation of c. It returns
// one count for the whole PipelineRun and one for the pipeline task of c.
func (p *PipelineRun) slotsTaken(c *Child, since time.Time) (inRun, inTask int) {
	for _, other := range p.Children {
		if other != c && !other.created.After(c.created) && other.unfinishedAfter(since) {
			inRun++
			if other.Task == c.Task {
				inTask++
			}
		}
	}
	return inRun, inTask
}

// withinParallelism checks invariant I27 whenever a child run is created: a PipelineRun or matrix must stay within its parallelism limit.
func withinParallelism(f *Facts, report report) Check {
	return Check{OnExchange: func(e apiserver.Exchange) {
		p, c := f.controlledChild(e)
		if c == nil || e.Before != nil {
			return
		}
		check := func(what string, others, limit int, full *int) {
			switch {
			case limit == 0:
			case others >= limit:
				report("%s is unfinished child %d of its %s, whose limit is %d", c.Key, others+1, what, limit)
			case others == limit-1:
				*full++
			}
		}
		inRun, inTask := p.slotsTaken(c, c.created)
		check("run", inRun, p.Expect.Controls.MaxParallel, &f.Controls.RunFull)
		if c.Task == matrixTask {
			check("matrix", inTask, p.Expect.Controls.MatrixMaxParallel, &f.Controls.MatrixFull)
		}
	}}
}

// noIdleSlot checks invariant I27b: a ready task starts promptly, in pipeline order, when the parallelism limit allows it. This also verifies that a
// nested pipeline inherits no limit. Invariants I2 and I16 detect a task that never starts.
func noIdleSlot(f *Facts, report report) Check {
	const maxDelay = 2 * time.Second
	below := func(n, limit int) bool { return limit == 0 || n < limit }
	return Check{OnEnd: func() {
		for _, p := range f.controlledRuns() {
			children, limits := p.orderedChildren(), p.Expect.Controls
			for i, c := range children {
				since := c.created.Add(-maxDelay)
				if !f.recoveredBy(since) || children[0].created.After(since) || !p.readyAt(c.Task, since) || p.interruptedBy(c.created) || p.waitedForQuota(c) {
					continue
				}
				if inRun, inTask := p.slotsTaken(c, since); below(inRun, limits.MaxParallel) && below(inTask, limits.MatrixMaxParallel) {
					report("%s waited for over %s although a slot was free", c.Key, maxDelay)
				}
				if j := slices.IndexFunc(children[:i], func(other *Child) bool { return f.overtook(p, other, c) }); j >= 0 {
					report("%s started before %s, which is earlier in the pipeline", children[j].Key, c.Key)
				}
			}
		}
	}}
}

// readyAt reports whether all tasks that the given task depends on had ended by time t.
func (p *PipelineRun) readyAt(task string, t time.Time) bool {
	predecessors := predecessorsOf(specOf(p), task)
	for _, other := range p.Children {
		if slices.Contains(predecessors, other.Task) && other.unfinishedAfter(t) {
			return false
		}
	}
	return true
}

// overtook reports whether two child runs started out of order: c was ready and comes earlier in the pipeline, but the other run started before c.
func (f *Facts) overtook(p *PipelineRun, first, c *Child) bool {
	before := first.created.Add(-promptly)
	if !f.recoveredBy(before) || c.created.Sub(first.created) < promptly || !p.readyAt(c.Task, before) {
		return false
	}
	if first.Task == c.Task {
		return c.Key.Name < first.Key.Name // matrix TaskRun names end in a one-digit index, so they sort in matrix order
	}
	_, position := p.task(c.Task)
	_, positionOfFirst := p.task(first.Task)
	return position < positionOfFirst && (c.Task != matrixTask || p.Expect.Controls.MatrixMaxParallel == 0)
}

// wholeMatrices checks invariant I27c: a partly started matrix never counts as succeeded, and only fail-fast stops it early.
func wholeMatrices(f *Facts, report report) Check {
	return Check{OnExchange: func(e apiserver.Exchange) {
		if p, c := f.controlledChild(e); c != nil && e.Before == nil {
			f.checkUseOfMatrix(p, c, e, report)
		}
		before, after, ok := pipelineRunUpdate(e)
		if !ok || before.IsDone() || !after.IsDone() {
			return
		}
		p := f.PipelineRuns[after.UID]
		switch missing := f.missingCombinations(p); {
		case missing == 0:
		case after.Succeeded().Status == corev1.ConditionTrue:
			report("%s succeeds without %d combinations of its matrix", p.Key, missing)
		case !p.Expect.Controls.FailFast && !p.interruptedBy(e.At) && f.onlyMatrixFailed(p):
			report("%s does not fail fast, but a failed combination has kept %d others from starting", p.Key, missing)
		}
	}}
}

// checkUseOfMatrix checks that a new child run receives one result per matrix combination, and never the status Succeeded for a partly run matrix.
func (f *Facts) checkUseOfMatrix(p *PipelineRun, c *Child, e apiserver.Exchange, report report) {
	if all, matrix := statusesSeenBy(c, e); (all == succeeded || matrix == succeeded) && f.missingCombinations(p) > 0 && p.childCounts()[matrixTask] > 0 {
		report("%s gets the statuses %s and %s although the matrix has only partly started", c.Key, all, matrix)
	}
	if c.Task != gatherTask {
		return
	}
	if got, want := len(apiserver.As[crds.TaskRun](e.After).Spec.Params[0].Value.ArrayVal), p.Expect.Runs[matrixTask]; got != want {
		report("%s gets %d results of a matrix of %d", c.Key, got, want)
	}
}

// missingCombinations counts the matrix combinations that have no child run. For a rerun, it omits those that can be reused from the original run.
func (f *Facts) missingCombinations(p *PipelineRun) int {
	source := types.NamespacedName{Namespace: p.Key.Namespace, Name: p.Last.GetAnnotations()[crds.AnnotationRerunOf]}
	started := map[taskKey]bool{}
	for _, run := range f.controlledRuns() {
		for uid, c := range run.Children {
			if c.Task == matrixTask && (run == p || run.Key == source && c.reusable(p)) {
				started[f.workOf(run, uid)] = true
			}
		}
	}
	return p.Expect.Runs[matrixTask] - len(started)
}

// reusable reports whether a rerun may reuse the outcome of c, a child of the original PipelineRun, instead of running it again.
func (c *Child) reusable(rerun *PipelineRun) bool {
	t, _ := rerun.task(c.Task)
	return !c.failed || c.ignoredBy(t) && c.cancelled.IsZero()
}

func (f *Facts) onlyMatrixFailed(p *PipelineRun) bool {
	failures := f.failures(p)
	return len(failures) > 0 && !slices.ContainsFunc(failures, func(c *Child) bool { return c.Task != matrixTask || c.deleted })
}
