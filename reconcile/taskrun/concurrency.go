package taskrun

import (
	"context"
	"time"

	"millrace/crds"
	"millrace/reconcile/call"
	"millrace/reconcile/concurrency"
	"millrace/reconcile/variables"
)

// observeSlot requests a slot for a run that has joined a concurrency group, and reads
// the arrival of any other.
func (r *Reconciler) observeSlot(ctx context.Context, o *observation) (err error) {
	run := o.Run
	canStart := run.Status.TaskSpec == nil && o.Pod == nil && run.Spec.Status == "" && run.DeletionTimestamp == nil && !run.IsDone() && o.Unreadable == nil
	switch {
	case !canStart, r.parts.Groups == nil:
	case concurrency.Joined(run):
		o.Wait, err = r.parts.Groups.Admit(ctx, run)
	default:
		o.Arrival = r.parts.Groups.Arrival(run, run.Status.Annotations)
	}
	return err
}

// joinOrStart starts a valid run, unless it must first join a concurrency group.
func (d decision) joinOrStart(spec *crds.TaskSpec) Plan {
	run, patch := *d.Run, PatchMetadata{}
	if inherited := d.inheritedMetadata(); inherited != nil {
		patch = *inherited
		run.Labels, run.Annotations = call.Merged(run.Labels, patch.Labels), call.Merged(run.Annotations, patch.Annotations)
	}
	labels, annotations, err := concurrency.Join(crds.KindTaskRun, &run, d.Arrival, func() variables.Set {
		return runVariables(&run, spec).With(contextVariables(&run, taskName(&run)).Strings)
	}, d.now)
	switch {
	case err != nil:
		return d.rejectWithMetadata(invalid("%v", err))
	case labels == nil:
		return d.start(spec)
	}
	patch = PatchMetadata{call.Merged(patch.Labels, labels), call.Merged(patch.Annotations, annotations)}
	return Plan{Why: "the run joins its concurrency group", Actions: []Action{patch}, Requeue: time.Millisecond}
}

func (d decision) queued() Plan {
	p := Plan{Why: "the run waits for its concurrency group"}
	if d.Wait.Message != "" {
		p = d.write(p.Why, d.set(d.Run.Status, ongoing(crds.ReasonQueued, d.Wait.Message)))
	}
	p.Requeue = d.Wait.Retry
	return p
}
