package pipelinerun

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"millrace/crds"
	"millrace/reconcile"
	"millrace/reconcile/call"
)

// stop asks a child to stop, unless it has been asked or has ended.
func stop(c *child, message string) []Action {
	return end(c, crds.PipelineRunSpecStatusCancelled, message)
}

// end asks a child to end; one that is a PipelineRun in that way, unless it has been
// asked to end sooner. Others know of one way.
func end(c *child, as crds.PipelineRunSpecStatus, message string) []Action {
	if c == nil || c.done() || c.Cancelled || c.Deleting {
		return nil
	}
	a := CancelChild{Kind: c.Kind, Name: c.Name, UID: c.UID, Version: c.Version, Message: forKind(c.Kind, message)}
	if c.Kind == crds.KindPipelineRun {
		if haste(c.Ending) >= haste(as) {
			return nil
		}
		a.As = as
	}
	return []Action{a}
}

// haste orders the ways in which a PipelineRun can be asked to end.
func haste(as crds.PipelineRunSpecStatus) int {
	switch as {
	case crds.PipelineRunSpecStatusCancelled:
		return 3
	case crds.PipelineRunSpecStatusCancelledRunFinally:
		return 2
	case crds.PipelineRunSpecStatusStoppedRunFinally:
		return 1
	default:
		return 0
	}
}

// stopAll asks every child, in the order of their names. One that was made a moment ago
// has no UID yet, by which it could be asked: it is looked at again.
func (d *decision) stopAll(message string) []Action {
	children := slices.Clone(d.Children)
	slices.SortFunc(children, func(a, b *child) int { return compareNumbered(a.Name, b.Name) })
	actions := make([]Action, 0, len(children))
	for _, c := range children {
		if c.UID == "" {
			d.retry = reconcile.Soonest(d.retry, time.Second)
			continue
		}
		actions = append(actions, stop(c, message)...)
	}
	return actions
}

// stops are the children whose time is up, or who are to stop by themselves: a user
// ends the tasks, and lets finally run.
func (d *decision) stops() Plan {
	var p Plan
	for _, t := range d.tasks {
		if t.state.done() {
			continue
		}
		for _, r := range t.runs {
			switch {
			case !t.Final && d.tasksLate, t.Final && d.finallyLate:
				p.Actions = append(p.Actions, stop(r.child, cancelledByTimeout)...)
			case !t.Final && d.Run.IsGracefullyCancelled():
				p.Actions = append(p.Actions, end(r.child, d.Run.Spec.Status, cancelledByUser)...)
			case !t.Final && d.Run.IsGracefullyStopped() && t.kind() == crds.KindPipelineRun: // so that no more of its tasks begin
				p.Actions = append(p.Actions, end(r.child, d.Run.Spec.Status, cancelledByUser)...)
			}
		}
	}
	return p
}

// windDown ends a run that is cancelled or has timed out. As in Tekton, it cancels the
// children and completes the run without waiting for them. The children go first, so a
// crash in between repeats the plan.
func (d *decision) windDown(reason crds.PipelineRunReason, message, told string) Plan {
	if kinds := d.unsought(); len(kinds) > 0 {
		return Plan{Why: "the run is stopping and may have uncached children", Kinds: kinds}
	}
	for _, t := range d.tasks {
		t.recorded = t.recorded || len(t.runs) > 0
	}
	status := d.Run.Status
	status.ChildReferences = d.references(status)
	// Tekton completes the run at the deadline, so it lists no task skipped after that.
	if !slices.ContainsFunc(d.Children, func(c *child) bool { return c.TimedOut && c.done() }) {
		status.SkippedTasks = d.skippedTasks()
	}
	if reason == crds.PipelineRunReasonTimedOut {
		status.Results, _ = d.results() // the timeout is the failure to report
		if len(d.need) > 0 {
			return Plan{Why: "task results are needed for the pipeline results", Results: slices.Sorted(maps.Keys(d.need))}
		}
	}
	p := d.write("the run is stopping: "+string(reason), d.ended(status, failure(reason, message)))
	p.Actions = append(d.stopAll(told), p.Actions...)
	p.Requeue = d.retry
	return p
}

// unsought are kinds of children of which the server has to be asked before a run ends
// that was cut short. A task that was not to begin any more may have begun: a process
// that ran before this one had it begin, and neither wrote that down nor is it in a cache
// that is behind; or the cache could not read it. Where nothing cuts a run
// short, each task is begun, or passed over for a reason that does not change.
func (d *decision) unsought() []string {
	cut := d.Run.IsCancelled() || d.askedToEnd() || d.late || d.tasksLate || d.finallyLate || d.stopping
	if !cut {
		return nil
	}
	return d.unseen()
}

// unseen are kinds of children of which the server has not been asked, and may have some
// that nothing tells of. Of a run whose tasks nobody knows that is each kind.
func (d *decision) unseen() (kinds []string) {
	begun := d.Run.HasStarted() || d.Unreadable != nil && len(d.Run.Status.Conditions) > 0 // of which the start is not read
	if d.ChildrenSought || !begun {
		return nil
	}
	if d.tasks == nil {
		return []string{crds.KindTaskRun, crds.KindCustomRun, crds.KindPipelineRun}
	}
	for _, t := range d.tasks {
		if all := t.recorded && t.Matrix == nil; !all && !slices.Contains(kinds, t.kind()) {
			kinds = append(kinds, t.kind())
		}
	}
	return kinds
}

// fail completes a run that cannot continue. It first lists the children from the API
// server, because no later reconcile looks for uncached ones.
func (d *decision) fail(r *refusal) Plan {
	if kinds := d.unseen(); len(kinds) > 0 {
		return Plan{Why: "the run is failing and may have uncached children", Kinds: kinds}
	}
	status := d.Run.Status
	for _, t := range d.tasks { // of runs that were about to be made there is nothing to tell
		t.runs = slices.DeleteFunc(slices.Clone(t.runs), func(r run) bool { return r.child == nil })
		t.recorded = t.recorded || len(t.runs) > 0
	}
	status.ChildReferences = d.references(status)
	p := d.write("the run fails: "+string(r.reason), d.ended(status, r.condition()))
	d.retry = 0 // of a refusal that does not matter any more
	if !d.leavesChildrenRunning(r.reason) {
		p.Actions = append(d.stopAll(cancelledByUser), p.Actions...)
	}
	p.Requeue = d.retry
	return p
}

// leavesChildrenRunning reports whether a run that fails for this reason lets its running
// children complete, as Tekton does.
func (d *decision) leavesChildrenRunning(reason crds.PipelineRunReason) bool {
	switch reason {
	case crds.PipelineRunReasonCELEvaluationFailed, crds.PipelineRunReasonCreateRunFailed, crds.PipelineRunReasonFailedValidation:
		return d.Unreadable == nil
	default:
		return false
	}
}

// refuse ends a run that cannot be run.
func (d *decision) refuse(r *refusal) Plan {
	return d.write("the run fails: "+string(r.reason), d.ended(d.Run.Status, r.condition()))
}

// tooLarge ends a run whose status the server will not take. What it has stored so
// far it can store again.
func (d *decision) tooLarge() Plan {
	what := "reduce the size of the pipeline or its params"
	if d.Run.Status.PipelineSpec != nil {
		what = "use fewer tasks or smaller results"
	}
	return d.fail(refused(crds.PipelineRunReasonFailed, "the run cannot be stored: %v; %s", d.Unstorable, what))
}

// tidy is all that is left to do for a run that is done: to stop what it has begun,
// if the controller died between the two.
func (d *decision) tidy() Plan {
	p := Plan{Why: "the run is done"}
	if !d.leavesChildrenRunning(crds.PipelineRunReason(d.Run.Succeeded().Reason)) {
		p.Actions = d.stopAll(cancelledByUser)
	}
	p.Requeue = d.retry
	if len(p.Actions) > 0 {
		p.Why = "the run is done and its children are not"
	}
	return p
}

// answers looks at what the server would not create. What may change without the run
// being changed is waited for, with the reason told; the rest ends the run.
func (d *decision) answers() *refusal {
	for _, name := range slices.Sorted(maps.Keys(d.Refused)) {
		err := d.Refused[name]
		switch isPVC := d.createsClaim(name); {
		case apierrors.IsAlreadyExists(err):
			continue // only the task fails; see begin
		case isPVC && !d.retriesClaim(err):
			return refused(crds.PipelineRunReasonCouldntCreateWorkspacePVC, "Failed to create PVC for PipelineRun %s correctly: PVC creation error for %s: %v", d.key(), name, err)
		case isPVC:
			d.waitsForPVC = fmt.Sprintf("Waiting for PVC creation to succeed: PVC creation error, retryable for %s: %v", name, err)
		case !call.MayBeLifted(err):
			return createFailed(name, err)
		case d.waitsFor == "":
			d.waitsFor = fmt.Sprintf("%s was rejected and will be retried: %v", name, err)
		}
		d.retry = reconcile.Soonest(d.retry, d.soon())
	}
	return nil
}

func createFailed(name string, err error) *refusal {
	return refused(crds.PipelineRunReasonCreateRunFailed, "error creating %s: %v", name, err)
}

// createsClaim reports whether the run creates a PVC of that name.
func (d *decision) createsClaim(name string) bool {
	return slices.ContainsFunc(d.claims(), func(a Action) bool {
		create, ok := a.(CreateClaim)
		return ok && create.Claim.Name == name
	})
}

// claimGrace is how long after the start of a run a PVC is retried if the cause of its
// rejection may be about to pass.
const claimGrace = 5 * time.Second

// retriesClaim reports whether a rejected PVC is retried. As in Tekton, an exhausted quota
// and a conflict are. A new quota, the controller's own permissions and an unavailable
// webhook get a grace period.
func (d *decision) retriesClaim(err error) bool {
	forbidden := func(phrase string) bool { return apierrors.IsForbidden(err) && strings.Contains(err.Error(), phrase) }
	if forbidden("exceeded quota") || forbidden("being terminated") || apierrors.IsConflict(err) {
		return true
	}
	mayPass := forbidden("status unknown for quota") || forbidden("cannot create resource") || apierrors.IsUnauthorized(err) || call.WebhookAway(err)
	return mayPass && !d.reached(since(d.Run.Status.StartTime, claimGrace))
}

// soon is when to try again what was refused for now.
func (d *decision) soon() time.Duration {
	from := d.Run.CreationTimestamp.Time
	if c := d.Run.Succeeded(); !c.LastTransitionTime.IsZero() {
		from = c.LastTransitionTime.Time
	}
	return reconcile.Pause(d.now.Sub(from))
}
