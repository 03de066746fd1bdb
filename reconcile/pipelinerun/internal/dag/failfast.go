package dag

import (
	"slices"

	"millrace/reconcile/pipelinerun/internal/runinfo"
)

// loadFailedFirst restores the decision to fail fast from the run's status.
func loadFailedFirst(d *DAG) {
	d.FailedFirst = d.Scope.Run.Status.Annotations[runinfo.AnnotationFailedFirst]
	if d.FailedFirst == "" {
		return
	}
	for _, t := range d.Order {
		t.failingFast = true
		if t.State == Cancelled {
			t.State = t.stateFromRuns()
		}
	}
}

// FirstFailure returns the task that must make the run fail fast now, or nil. Call it after
// Evaluate. A run that was cancelled or has timed out already cancels its children, for that reason.
func FirstFailure(d *DAG) (first *Task) {
	if !d.Controls.FailFast || d.FailedFirst != "" || d.Scope.Run.IsGracefullyCancelled() || d.Expired.Pipeline || d.Expired.Tasks {
		return nil
	}
	var firstVersion string
	// Child summaries hold no timestamps, so resourceVersions order the failures that one reconcile
	// finds. A failure without a child has no version, and sorts first.
	consider := func(t *Task, version string) {
		if first == nil || CompareNames(version, firstVersion) < 0 {
			first, firstVersion = t, version
		}
	}
	for _, t := range d.Order {
		if t.State == Invalid || t.Rejection != nil && !t.IgnoresFailure() {
			consider(t, "")
		}
		for _, r := range t.Runs {
			switch {
			case t.stateFromChild(r.Child) != Failed:
			case r.Child != nil:
				consider(t, r.Child.Version)
			case r.alreadyInStatus: // the child was deleted; otherwise it is about to be created
				consider(t, "")
			}
		}
	}
	return first
}

// firstFailedRun returns the position in Runs of the first child that failed, or -1.
func (t *Task) firstFailedRun() int {
	return slices.IndexFunc(t.Runs, func(r Run) bool { return t.stateFromChild(r.Child) == Failed })
}

// cancelledByFailFast reports whether from lacks results that t needs only because fail fast
// cancelled it. That does not make t invalid.
func cancelledByFailFast(d *DAG, from, t *Task) bool {
	return d.FailedFirst != "" && d.FailedFirst != t.Name && slices.ContainsFunc(from.Runs, func(r Run) bool {
		return r.Child != nil && (r.Child.Cancelled || r.Child.SpecStatus != "")
	})
}
