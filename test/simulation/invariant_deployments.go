package simulation

import (
	"cmp"
	"slices"
	"time"

	"millrace/crds"
)

// A deployment is the state of one region of the staging server.
type deployment struct {
	commit string // empty after a teardown
	writer *Pod
	at     time.Time
}

// onDeliveries calls do at the end for each delivery whose run has completed.
func (c checker) onDeliveries(do func(*delivery, *Run)) {
	c.onEnd(func() {
		for _, d := range c.deliveries {
			if i := slices.IndexFunc(c.PipelineRuns, func(r *Run) bool { return r.Key.Name == d.name }); i >= 0 && !c.PipelineRuns[i].Completed.IsZero() {
				do(d, c.PipelineRuns[i])
			}
		}
	})
}

// deploysLikeAFullRun checks invariant I36.
func deploysLikeAFullRun(c checker) {
	gated := map[*Run]bool{} // for a run that a fault kept from starting until the next edit of the Pipeline: whether it got the gate
	c.onPipelineRunUpdate(func(p *Run, before, after *crds.PipelineRun) {
		if before.Status.PipelineSpec == nil && after.Status.PipelineSpec != nil && c.gateChangedSince(p) {
			gated[p] = slices.ContainsFunc(after.Status.PipelineSpec.Tasks, func(t crds.PipelineTask) bool { return t.Name == "gate" })
		}
	})
	c.onDeliveries(func(d *delivery, run *Run) {
		found, raced := c.otherDeployment(d, run)
		if run.pipelineRun().Status.Annotations[crds.StatusContinues] != "" {
			c.Counts["retests_continued"]++
		}
		full := *d
		if hasGate, edited := gated[run]; edited {
			full.gated = hasGate
		}
		if raced { // only the smoke test's verdict is open
			c.Counts["races"]++
			full.commit = goodCommit
		}
		switch c.Counts["deliveries_judged"]++; {
		case !run.final.failed && !full.passes():
			c.reportf("%s passes, but a full run fails%s", d, found)
		case raced:
		case run.final.failed && wasSuperseded(run): // see newestCommitIsTested
		case run.final.Reason == string(crds.PipelineRunReasonRerunUnavailable) && !c.faultless && !c.couldContinue(run):
		case run.final.failed && full.passes() && !run.isDisturbed():
			c.reportf("%s fails (%s), but a full run passes%s", d, run.final.Message, found)
		case found != "":
			c.reportf("%s has the right verdict only by chance%s", d, found)
		}
	})
}

// gateChangedSince reports whether the gate has been added or removed since a delivery's run was created.
func (c checker) gateChangedSince(run *Run) bool {
	i := slices.IndexFunc(c.deliveries, func(d *delivery) bool { return d.name == run.Key.Name })
	return i >= 0 && slices.ContainsFunc(c.deliveries[i+1:], func(later *delivery) bool {
		return later.gated != c.deliveries[i].gated && slices.ContainsFunc(c.PipelineRuns, func(r *Run) bool { return r.Key.Name == later.name })
	})
}

// couldContinue reports whether a rerun's source had run tasks and failed when the rerun was created, and still exists.
func (c checker) couldContinue(rerun *Run) bool {
	return slices.ContainsFunc(c.sourcesOf(rerun), func(source *Run) bool {
		return !source.Deleted && source.final.failed && source.Completed.Before(rerun.created) && len(source.children) > 0
	})
}

// otherDeployment describes what a run's smoke tests found, if another run had deployed that. raced is true if each time, the other
// run's pod did so after this run had started, as it can on an unreachable node. That can happen to a full run too.
func (c checker) otherDeployment(d *delivery, run *Run) (found string, raced bool) {
	raced = !c.faultless
	for _, pod := range filtered(c.pods, func(pod *Pod) bool { return c.deliveryOf(pod) == d }) {
		for _, tested := range filtered(pod.tested, func(tested deployment) bool { return tested.commit != d.commit }) {
			found = "; its smoke test found " + cmp.Or(tested.commit, "no deployment")
			raced = raced && tested.at.After(run.created) && c.deliveryOf(tested.writer) != d
		}
	}
	return found, raced && found != ""
}

func wasSuperseded(run *Run) bool { return run.pipelineRun().Spec.Status != "" }

// newestCommitIsTested checks invariant I37.
func newestCommitIsTested(c checker) {
	c.onDeliveries(func(d *delivery, run *Run) {
		if superseded := wasSuperseded(run); c.faultless && superseded != d.overtaken {
			c.reportf("%s: superseded is %t, want %t: %s", d, superseded, d.overtaken, run.final.Message)
		}
	})
}
