package dag

import (
	"fmt"
	"slices"
	"strings"

	"millrace/crds"
	"millrace/internal/engine/controls"
	"millrace/internal/formats/runmessage"
)

// loadControls reads from the run's status its fail-fast setting, its parallelism limits, and the task that triggered fail fast.
func loadControls(d *DAG) {
	d.Controls, d.FailedFirst = controls.Of(d.Scope.Run), d.Scope.Run.Status.Annotations[crds.StatusFailedFirst]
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
	cancelsChildren := d.Scope.Run.IsGracefullyCancelled() || d.Expired.Pipeline || d.Expired.Tasks
	if !d.Controls.FailFast || d.FailedFirst != "" || cancelsChildren {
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
			case !t.triggersFailFast(r):
			case r.Child != nil:
				consider(t, r.Child.Version)
			case r.alreadyInStatus: // the child was deleted; otherwise it is about to be created
				consider(t, "")
			}
		}
	}
	return first
}

// hasFailure reports whether a failure stops the run. With fail fast, one failed matrix combination is enough, even while others run.
func hasFailure(d *DAG) bool {
	return d.FailedFirst != "" || slices.ContainsFunc(d.Tasks, (*Task).stopsRun)
}

// triggersFailFast reports whether r failed without having been asked to cancel. The child's reason cannot identify a cancellation:
// a custom task's controller chooses its own reasons, and a cancelled nested run may fail in a finally task.
func (t *Task) triggersFailFast(r Run) bool {
	cancelled := r.Child != nil && (r.Child.Cancelled || r.Child.SpecStatus == crds.PipelineRunSpecStatusCancelledRunFinally)
	return !cancelled && t.stateFromChild(r.Child) == Failed
}

// firstFailedRun returns the position in Runs of the first child that failed without a cancellation, or -1.
func (t *Task) firstFailedRun() int {
	return slices.IndexFunc(t.Runs, t.triggersFailFast)
}

// stoppedEarly reports whether the task `from` was cancelled by fail fast, or left some matrix combinations unstarted.
// If so, and t needs a result that `from` did not produce, t is skipped instead of failing the run.
func stoppedEarly(d *DAG, from, t *Task) bool {
	cancelled := func(r Run) bool { return r.Child != nil && (r.Child.Cancelled || r.Child.SpecStatus != "") }
	isPartialMatrix := from.isStartedMatrix() && from.unstarted() > 0
	anotherFailedFirst := d.FailedFirst != "" && d.FailedFirst != t.Name
	return isPartialMatrix || anotherFailedFirst && slices.ContainsFunc(from.Runs, cancelled)
}

// A Hold says how many children of a Ready task wait for a slot, and under which limit.
type Hold struct {
	Children      int
	ByMatrixLimit bool // false if the limit of the whole run holds them back
}

// unfinishedChildren counts the task's children that take a slot. A reused or deleted child takes
// none. A stale cache can only make the count too high, because a completed child stays completed.
func (t *Task) unfinishedChildren() (n int) {
	for _, r := range t.Runs {
		if r.Child != nil && !r.Child.Done() {
			n++
		}
	}
	return n
}

func countUsedSlots(d *DAG) (used int) {
	if d.Controls.MaxParallel > 0 {
		for _, t := range d.Tasks {
			used += t.unfinishedChildren()
		}
	}
	return used
}

// freeSlots returns how many more children t may start now, and which limit is the stricter one.
func freeSlots(d *DAG, t *Task) (free int, byMatrixLimit bool) {
	return d.Controls.FreeSlots(t.PipelineTask, d.UsedSlots, t.unfinishedChildren())
}

// unstoredLimitedSize returns the number of t's matrix combinations if the status must store that number, and otherwise 0.
// The number is stored once, just before a matrix starts under a parallelism limit.
func unstoredLimitedSize(d *DAG, t *Task) int {
	limited := t.Matrix != nil && (d.Controls.MaxParallel > 0 || d.Controls.MatrixLimit(t.PipelineTask) > 0)
	needsSize := limited && t.State == Ready && t.size <= 0
	if !needsSize || !d.LoadReferencedResults(t) {
		return 0
	}
	combinations, _ := d.Scope.Combinations(t.Node) // Start reports this error later
	return len(combinations)
}

// DescribeHolds returns text for the run's condition: how many children wait for each parallelism limit. The text causes no
// extra status writes: it changes only when a task becomes ready, starts or is skipped.
func DescribeHolds(d *DAG) string {
	const maxMatrices = 5 // keeps the message short
	var parts []string
	heldByRun := 0
	for _, t := range d.Tasks {
		switch {
		case t.Hold.Children == 0 || t.State.Done():
		case !t.Hold.ByMatrixLimit:
			heldByRun += t.Hold.Children
		case len(parts) < maxMatrices:
			parts = append(parts, fmt.Sprintf("; %d of task %q waiting for %s=%d",
				t.Hold.Children, t.Name, crds.AnnotationMatrixMaxParallel, d.Controls.MatrixLimits.For(t.Name)))
		}
	}
	if heldByRun > 0 {
		parts = slices.Insert(parts, 0, fmt.Sprintf("; %d waiting for %s=%d", heldByRun, crds.AnnotationMaxParallel, d.Controls.MaxParallel))
	}
	return strings.Join(parts, "")
}

// DescribeFirstFailure names the task that made the run fail fast, or returns "".
func DescribeFirstFailure(d *DAG) string {
	if d.FailedFirst == "" {
		return ""
	}
	return runmessage.FailedFast.Format(d.FailedFirst)
}
