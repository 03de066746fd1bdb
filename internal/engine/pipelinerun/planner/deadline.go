package planner

import (
	"strings"
	"time"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/engine/pipelinerun/dag"
	"millrace/internal/engine/pipelinerun/runinfo"
)

// A run times out if its steps had not finished by a deadline. It does not matter when the controller learns of that. So at a
// deadline, the planner cancels the running children and waits for them. Each stops its pod and asks the node how the steps ended.
// A child whose steps had finished reports their outcome, and the planner compares their time with the deadline.

// ReadFinishTimes is the lookup that fills Observation.Finished for completed children.
type ReadFinishTimes struct{ Children []*dag.Child }

func (r ReadFinishTimes) String() string {
	return "read when the steps finished in " + strings.Join(collect.Map(r.Children, func(c *dag.Child) string { return c.Name }), ", ")
}

// parentTimedOut reports whether a nested run was cancelled at a deadline of its parent. That deadline is then its own.
func parentTimedOut(run *crds.PipelineRun) bool {
	return run.IsCancelled() && crds.CancelledByTimeout(run.Annotations[crds.AnnotationStatusMessage])
}

// applyDeadlines stops the children that are past their deadline, and marks the tasks whose steps finished too late.
// If ok is false, the caller must return the plan.
func (p *Planner) applyDeadlines() (_ Plan, ok bool) {
	if p.DAG.Expired == (runinfo.Expired{}) {
		return Plan{}, true
	}
	timeouts := runinfo.TimeoutsOf(p.Run, p.Config.DefaultTimeout)
	var lookup ReadFinishTimes
	var overdue []*dag.Child
	awaited := false
	for _, t := range p.DAG.Tasks {
		if !timeouts.HasPassed(&p.Run.Status, t.Final, p.Now) && !parentTimedOut(p.Run) {
			continue
		}
		for _, r := range t.Runs {
			switch c := r.Child; {
			case c == nil, c.WasCancelled():
			case !c.Done():
				overdue, awaited = append(overdue, c), awaited || p.mayHaveFinished(t, c)
			default:
				if finished, known := p.Finished[c.ID()]; !known {
					lookup.Children = append(lookup.Children, c)
				} else if !finished.IsZero() {
					t.Missed(timeouts.Expired(&p.Run.Status, finished))
				}
			}
		}
	}
	reservesFinally := !p.DAG.Expired.Pipeline && len(p.DAG.Finally()) > 0 && p.Run.Status.FinallyStartTime == nil
	switch {
	case awaited && reservesFinally && p.Run.Status.Annotations[crds.StatusTasksStoppedAt] == "":
		return p.storeThenAdvance(map[string]string{crds.StatusTasksStoppedAt: p.Now.UTC().Format(time.RFC3339)}), false
	case awaited:
		plan := cancelAllChildren(overdue, messageTimedOut)
		plan.Why = "a deadline has passed, but steps may have finished before it"
		return plan, false
	case len(lookup.Children) > 0:
		return Plan{Why: "a deadline has passed", Lookup: lookup}, false
	default:
		return Plan{}, true
	}
}

// mayHaveFinished reports whether a running child may yet report that its steps finished in time. A custom task has no steps.
func (p *Planner) mayHaveFinished(t *dag.Task, c *dag.Child) bool {
	cancelledEarlier := c.Cancelled && !c.TimedOut
	cancelledWithRun := !t.Final && p.Run.IsGracefullyCancelled()
	endsAnyway := cancelledEarlier || cancelledWithRun || c.Deleting
	return c.Kind != crds.KindCustomRun && !endsAnyway
}
