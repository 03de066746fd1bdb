package pipelinerun

import (
	"cmp"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/reconcile"
	"millrace/reconcile/frozen"
)

// limits are how long a run and its parts may take; 0 is for ever.
type limits struct {
	pipeline, tasks, finally time.Duration
}

// limitsOf are those that a run has. Of tasks and finally each is what the other
// leaves of the pipeline's, if it is not given.
func limitsOf(pr *crds.PipelineRun, c Config) limits {
	l := limits{pipeline: frozen.Timeout(pr.Status.Annotations, pr.Status.PipelineSpec != nil, c.defaultTimeout())}
	given := pr.Spec.Timeouts
	if given == nil {
		return l
	}
	if given.Pipeline != nil {
		l.pipeline = given.Pipeline.Duration
	}
	l.tasks = rest(given.Tasks, given.Finally, l.pipeline)
	l.finally = rest(given.Finally, given.Tasks, l.pipeline)
	return l
}

func rest(own, other *metav1.Duration, whole time.Duration) time.Duration {
	switch {
	case own != nil:
		return own.Duration
	case other != nil && other.Duration > 0 && whole > 0:
		return whole - other.Duration
	default:
		return 0
	}
}

// since is when a limit that began then ends; the zero time for never.
func since(begin *metav1.Time, limit time.Duration) time.Time {
	if begin.IsZero() || limit <= 0 {
		return time.Time{}
	}
	return begin.Add(limit)
}

func (d *decision) reached(deadline time.Time) bool {
	return !deadline.IsZero() && !d.now.Before(deadline)
}

// deadlines are when each part of the run must have ended; zero for never.
func (d *decision) deadlines(status crds.PipelineRunStatus) (pipeline, tasks, finally time.Time) {
	l := limitsOf(d.Run, d.config)
	return since(status.StartTime, l.pipeline), since(status.StartTime, l.tasks), since(status.FinallyStartTime, l.finally)
}

// wake is how long until the next deadline that a plan must see; 0 for never.
func (d *decision) wake(status crds.PipelineRunStatus) time.Duration {
	pipeline, tasks, finally := d.deadlines(status)
	var wait time.Duration
	for _, deadline := range []time.Time{pipeline, tasks, finally} {
		if !deadline.IsZero() && d.now.Before(deadline) {
			wait = reconcile.Soonest(wait, max(time.Millisecond, deadline.Sub(d.now)))
		}
	}
	return wait
}

// runTimeout returns a child's timeout: that of taskRunSpecs, of the pipeline task, or
// of its section (tasks or finally) if that exceeds the default. nil means the default.
// The child's controller enforces it, for each attempt.
func (d *decision) runTimeout(t *task, spec crds.PipelineTaskRunSpec) *metav1.Duration {
	if own := cmp.Or(spec.Timeout, t.Timeout); own != nil {
		return own
	}
	l, given := limitsOf(d.Run, d.config), cmp.Or(d.Run.Spec.Timeouts, &crds.TimeoutFields{})
	limit, explicit := l.tasks, given.Tasks != nil
	if t.Final {
		limit, explicit = l.finally, given.Finally != nil
	}
	if limit == 0 && isLegacy(d.Run) {
		limit, explicit = l.pipeline, true
	}
	if limit == 0 && explicit || limit > d.config.defaultTimeout() {
		return &metav1.Duration{Duration: limit}
	}
	return nil
}

// defaultedTimeout is runTimeout with the default filled in. Tekton's admission does
// that for TaskRuns and PipelineRuns; our children bypass admission.
func (d *decision) defaultedTimeout(t *task, spec crds.PipelineTaskRunSpec) *metav1.Duration {
	return cmp.Or(d.runTimeout(t, spec), &metav1.Duration{Duration: d.config.defaultTimeout()})
}
