package runinfo

import (
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/engine/timing"
	"millrace/internal/formats/frozen"
)

// Timeouts are the time limits of a run. Zero means no limit.
type Timeouts struct{ Pipeline, Tasks, Finally time.Duration }

// TimeoutsOf returns a run's timeouts. If only one of the tasks and finally timeouts is set, the
// other is the remainder of the pipeline timeout.
func TimeoutsOf(run *crds.PipelineRun, defaultTimeout time.Duration) Timeouts {
	t := Timeouts{Pipeline: frozen.Timeout(run.Status.Annotations, run.Status.PipelineSpec != nil, defaultTimeout)}
	given := run.Spec.Timeouts
	if given == nil {
		return t
	}
	if given.Pipeline != nil {
		t.Pipeline = given.Pipeline.Duration
	}
	t.Tasks = timeoutOrRemainder(given.Tasks, given.Finally, t.Pipeline)
	t.Finally = timeoutOrRemainder(given.Finally, given.Tasks, t.Pipeline)
	return t
}

func timeoutOrRemainder(explicit, other *metav1.Duration, total time.Duration) time.Duration {
	switch {
	case explicit != nil:
		return explicit.Duration
	case other != nil && other.Duration > 0 && total > 0:
		return total - other.Duration
	default:
		return 0
	}
}

// Expired records which of a run's timeouts have expired.
type Expired struct{ Pipeline, Tasks, Finally bool }

// Expired returns the timeouts that have expired by now.
func (t Timeouts) Expired(status *crds.PipelineRunStatus, now time.Time) Expired {
	return Expired{
		Pipeline: HasElapsed(pipelineStart(status), t.Pipeline, now),
		Tasks:    HasElapsed(status.StartTime, t.Tasks, now),
		Finally:  HasElapsed(status.FinallyStartTime, t.Finally, now),
	}
}

// pipelineStart returns the time from which timeouts.pipeline counts, or nil while it is paused. It pauses while the tasks that
// timeouts.tasks has stopped are awaited, so that the finally tasks get the time that is reserved for them.
func pipelineStart(status *crds.PipelineRunStatus) *metav1.Time {
	stopped, err := time.Parse(time.RFC3339, status.Annotations[crds.StatusTasksStoppedAt])
	switch {
	case err != nil, status.StartTime == nil:
		return status.StartTime
	case status.FinallyStartTime == nil:
		return nil
	default:
		return new(metav1.NewTime(status.StartTime.Add(status.FinallyStartTime.Sub(stopped))))
	}
}

// HasPassed reports whether a deadline of a finally task, or of another task, has passed by now.
// The other tasks have met a deadline if the finally tasks started before it.
func (t Timeouts) HasPassed(status *crds.PipelineRunStatus, final bool, now time.Time) bool {
	if start := status.FinallyStartTime; start != nil && !final {
		now = start.Time
	}
	expired := t.Expired(status, now)
	if final {
		return expired.Pipeline || expired.Finally
	}
	return expired.Pipeline || expired.Tasks
}

// UntilNext returns the time until the next timeout expires, or zero if none will.
func (t Timeouts) UntilNext(status *crds.PipelineRunStatus, now time.Time) (wait time.Duration) {
	consider := func(start *metav1.Time, limit time.Duration) {
		if !start.IsZero() && limit > 0 && now.Before(start.Add(limit)) {
			wait = timing.Soonest(wait, max(time.Millisecond, start.Add(limit).Sub(now)))
		}
	}
	consider(pipelineStart(status), t.Pipeline)
	consider(status.StartTime, t.Tasks)
	consider(status.FinallyStartTime, t.Finally)
	return wait
}

// HasElapsed reports whether limit has passed since start. It is false if either is unset.
func HasElapsed(start *metav1.Time, limit time.Duration, now time.Time) bool {
	return !start.IsZero() && limit > 0 && !now.Before(start.Add(limit))
}
