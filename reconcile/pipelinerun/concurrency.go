package pipelinerun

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
	o.Wait, o.Arrival = nil, ""
	switch run := o.Run; {
	case r.parts.Groups == nil:
	case !concurrency.Joined(run):
		o.Arrival = r.parts.Groups.Arrival(run, run.Status.Annotations)
	case run.Spec.Status == "" && run.DeletionTimestamp == nil:
		o.Wait, err = r.parts.Groups.Admit(ctx, run)
	}
	return err
}

// join plans to add a valid run to its concurrency group, if it must. started is the
// decision for the run with its inherited metadata and its pipeline.
func (d *decision) join(started *decision) (p Plan, must bool) {
	labels, annotations, err := concurrency.Join(crds.KindPipelineRun, started.Run, d.Arrival, func() variables.Set { return started.vars }, d.now)
	if err != nil {
		return d.refuse(invalid("PipelineRun %s can't be Run: %v", d.key(), err)), true
	}
	if labels == nil {
		return p, false
	}
	inherited := d.fromPipeline()
	patch := PatchMetadata{call.Merged(inherited.Labels, labels), call.Merged(inherited.Annotations, annotations)}
	return Plan{Why: "the run joins its concurrency group", Actions: []Action{patch}, Requeue: time.Millisecond}, true
}

// leavesQueue reports whether a queued run was stopped gracefully. It has no slot, and
// no task that finally could clean up after.
func (d *decision) leavesQueue() bool {
	return d.Run.Status.PipelineSpec == nil && d.askedToEnd() && concurrency.Joined(d.Run)
}

func (d *decision) queued() Plan {
	p := Plan{Why: "the run waits for its concurrency group"}
	if d.Wait.Message != "" {
		p = d.write(p.Why, d.set(d.Run.Status, ongoing(crds.ReasonQueued, d.Wait.Message)))
	}
	p.Requeue = d.Wait.Retry
	return p
}
