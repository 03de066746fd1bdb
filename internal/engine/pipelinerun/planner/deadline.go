package planner

import (
	"strings"
	"time"

	"millrace/internal/base/collect"
	"millrace/internal/engine/pipelinerun/dag"
	"millrace/internal/engine/pipelinerun/runinfo"
)

// A run times out if its steps had not finished by a deadline. It does not matter when the controller learns of that. So after
// a deadline, the planner reads how far each child's steps have come, and may wait for the child to report their outcome.

const (
	// punctuality is how soon after a deadline the controller looks at a run, if it and the API server are available.
	punctuality = 2 * time.Second
	// kubeletWait is how long a pod's status may be out of date after an outage. The kubelet repeats a failed update every 10 s.
	kubeletWait = 15 * time.Second
	// reportWait is how long a child may take to complete after its steps have finished. It may have to push its
	// workspace files, or wait for its turn after a restart.
	reportWait = 2 * time.Minute
)

// A Stage says what is known about the steps of a child.
type Stage int

// The stages are ordered: a nested run has the lowest stage of its children.
const (
	StepsUnfinished Stage = iota // the steps are running, or have yet to start
	StepsUnreported              // they seem to be running, but would also seem so if an outage had delayed the news of their end
	StepsFinished
)

// Progress describes the steps of a child.
type Progress struct {
	Stage    Stage
	Finished time.Time // when the steps of a completed child finished; zero if that is unknown
}

// A ProgressKey identifies a Progress. One that was read while the child ran does not apply after the child has completed.
type ProgressKey struct {
	dag.ChildID
	Done bool
}

// ProgressKeyOf returns the key of the child's Progress.
func ProgressKeyOf(c *dag.Child) ProgressKey { return ProgressKey{c.ID(), c.Done()} }

// Overdue records since when the controller has been able to look at a run that has passed a deadline.
type Overdue struct{ Deadline, Since time.Time }

// AwaitsKubelets reports whether the controller missed the deadline and has only just returned. The API server may have been
// unavailable, so the kubelets may have yet to report steps that finished in time.
func (o Overdue) AwaitsKubelets(now time.Time) bool {
	return o.Since.Sub(o.Deadline) > punctuality && now.Sub(o.Since) < kubeletWait
}

// ReadProgress is the lookup that fills Observation.Progress and Observation.Overdue.
type ReadProgress struct {
	Children []*dag.Child
	Deadline time.Time // the one that applies to the children that have not completed; zero if all have
}

func (r ReadProgress) String() string {
	return "read the progress of " + strings.Join(collect.Map(r.Children, func(c *dag.Child) string { return c.Name }), ", ")
}

// applyDeadlines marks the tasks whose steps finished too late. If ok is false, the caller must return the plan.
func (p *Planner) applyDeadlines() (_ Plan, ok bool) {
	if p.DAG.Expired == (runinfo.Expired{}) {
		return Plan{}, true
	}
	timeouts := runinfo.TimeoutsOf(p.Run, p.Config.DefaultTimeout)
	var lookup ReadProgress
	var running []*dag.Child
	for _, t := range p.DAG.Tasks {
		deadline, passed := timeouts.PassedDeadline(&p.Run.Status, t.Final, p.Now)
		if !passed {
			continue
		}
		for _, r := range t.Runs {
			c := r.Child
			if c == nil || c.WasCancelled() {
				continue
			}
			progress, known := p.Progress[ProgressKeyOf(c)]
			if !known && (c.Done() || !p.isStopping(t, c)) {
				lookup.Children = append(lookup.Children, c)
			}
			if !c.Done() {
				running, lookup.Deadline = append(running, c), deadline
			} else if !progress.Finished.IsZero() {
				t.Missed(timeouts.Expired(&p.Run.Status, progress.Finished))
			}
		}
	}
	if len(lookup.Children) > 0 {
		return Plan{Why: "a deadline has passed", Lookup: lookup}, false
	}
	if wait := p.waitForOutcomes(running); wait > 0 {
		return Plan{Why: "a deadline has passed, but steps may have finished before it", Requeue: wait}, false
	}
	return Plan{}, true
}

// isStopping reports whether a child is ending, or must end now, for another reason than its steps.
func (p *Planner) isStopping(t *dag.Task, c *dag.Child) bool {
	return c.Cancelled || c.Deleting || !t.Final && p.Run.IsGracefullyCancelled()
}

// waitForOutcomes returns when to look again at children that are past their deadline, or zero to cancel them now.
// It must poll, because a pod's events do not enqueue the PipelineRun.
func (p *Planner) waitForOutcomes(running []*dag.Child) time.Duration {
	count := map[Stage]int{}
	for _, c := range running {
		count[p.Progress[ProgressKeyOf(c)].Stage]++
	}
	var limit time.Duration
	switch {
	case count[StepsFinished] > 0 && count[StepsFinished] == len(running):
		limit = reportWait
	case count[StepsUnfinished] < len(running) && p.Overdue.AwaitsKubelets(p.Now):
		limit = kubeletWait
	default:
		return 0
	}
	waited := p.Now.Sub(p.Overdue.Since)
	return max(0, min(max(waited, time.Second/4), 10*time.Second, limit-waited))
}
