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

// deploysLikeAFullRun checks invariant I36. A fault may fail any run, and may delay it until the next run cancels it or edits its Pipeline.
func deploysLikeAFullRun(c checker) {
	c.onDeliveries(func(d *delivery, run *Run) {
		found, raced := c.otherDeployment(d, run)
		if run.pipelineRun().Status.Annotations[crds.StatusContinues] != "" {
			c.Counts["retests_continued"]++
		}
		switch c.Counts["deliveries_judged"]++; {
		case raced, !c.faultless && run.Completed.Sub(run.created) > deliveryInterval-10*time.Second:
			c.Counts["races"]++
		case wasSuperseded(run): // see newestCommitIsTested
		case run.final.Reason == string(crds.PipelineRunReasonRerunUnavailable) && !c.faultless: // a fault has deleted or delayed its source
		case !run.final.failed && !d.passes():
			c.reportf("%s passes, but a full run fails%s", d, found)
		case run.final.failed && d.passes() && !run.isDisturbed():
			c.reportf("%s fails (%s), but a full run passes%s", d, run.final.Message, found)
		case found != "":
			c.reportf("%s has the right verdict only by chance%s", d, found)
		}
	})
}

// otherDeployment describes what a run's smoke test found, if another run had deployed that. raced is true if the other run's pod
// did so after this run had started, as it can on an unreachable node. That can happen to a full run too.
func (c checker) otherDeployment(d *delivery, run *Run) (found string, raced bool) {
	for _, pod := range filtered(c.pods, func(pod *Pod) bool { return c.deliveryOf(pod) == d }) {
		for _, tested := range filtered(pod.tested, func(tested deployment) bool { return tested.commit != d.commit }) {
			found = "; its smoke test found " + cmp.Or(tested.commit, "no deployment")
			raced = raced || !c.faultless && tested.at.After(run.created) && c.deliveryOf(tested.writer) != d
		}
	}
	return found, raced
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
