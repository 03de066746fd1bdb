package pipelinerun

import (
	"context"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/engine/pipelinerun/dag"
	"millrace/internal/engine/runclient"
	"millrace/wire"
)

// A createdChild is a child that this process created or saw deleted. Without this record, deleting
// a child before status.childReferences lists it would run its task twice.
type createdChild struct {
	dag.Child

	parentUID types.UID
	// createConfirmed is false until a response or a watch event shows that the create succeeded.
	createConfirmed bool
}

// addChild remembers a child that may be missing from the run's status. It reports whether the child was already known to have been created.
func (r *runRecord) addChild(parent types.UID, child dag.Child) (confirmed bool) {
	if i := slices.IndexFunc(r.unrecorded, func(c createdChild) bool { return c.parentUID == parent && c.ID() == child.ID() }); i >= 0 {
		return r.unrecorded[i].createConfirmed
	}
	r.unrecorded = append(r.unrecorded, createdChild{Child: child, parentUID: parent})
	return false
}

func (r *runRecord) confirmChild(parent types.UID, id dag.ChildID) {
	for i := range r.unrecorded {
		if c := &r.unrecorded[i]; c.parentUID == parent && c.ID() == id {
			c.createConfirmed = true
		}
	}
}

func (r *runRecord) dropChildren(drop func(createdChild) bool) {
	if r.unrecorded = slices.DeleteFunc(r.unrecorded, drop); len(r.unrecorded) == 0 {
		r.unrecorded = nil // frees the array
	}
}

// dropRecordedChildren forgets the children that the run's status now lists, or all children if run is nil.
func (r *runRecord) dropRecordedChildren(run *crds.PipelineRun) {
	r.dropChildren(func(c createdChild) bool {
		if run == nil || run.UID != c.parentUID || run.IsDone() {
			return true
		}
		for i := range slices.Backward(run.Status.ChildReferences) { // new children are listed last
			if run.Status.ChildReferences[i].Name == c.Name {
				return true
			}
		}
		return false
	})
}

// ChildSeen records a child's watch event. The event proves that the child was created, even if the
// create response is lost. ChildSeen is safe for concurrent use and does not block.
func (r *Reconciler) ChildSeen(kind string, run *wire.Object) {
	if owner, ok := run.Controller(); ok && owner.Kind == crds.KindPipelineRun {
		id := dag.ChildID{Kind: kind, Name: run.Key().Name}
		r.store.with(keyInSameNamespace(run.Key(), owner.Name), func(record *runRecord) { record.confirmChild(owner.UID, id) })
	}
}

// DeletedChildren tells a Reconciler about deleted children, so that their tasks do not run twice. status.childReferences may
// lack such a child if the replica that created it stopped. The methods are safe for concurrent use and do not block.
type DeletedChildren struct {
	records  *runStore
	inFlight *runclient.InFlight
}

// NewDeletedChildren returns the DeletedChildren of r.
func NewDeletedChildren(r *Reconciler) DeletedChildren {
	return DeletedChildren{&r.store, &r.inFlight}
}

// Record records a child's deletion. It reads only metadata, because the rest may be undecodable.
func (d DeletedChildren) Record(kind string, run *wire.Object) {
	owner, ok := run.Controller()
	if !ok || owner.Kind != crds.KindPipelineRun {
		return
	}
	task, _ := run.Label(crds.LabelPipelineTask)
	child := dag.Child{Kind: kind, Name: run.Key().Name, PipelineTask: task}
	d.records.with(keyInSameNamespace(run.Key(), owner.Name), func(record *runRecord) {
		record.addChild(owner.UID, child)
		record.confirmChild(owner.UID, child.ID())
	})
}

// Forget frees the child records of a completed or deleted run. A standby replica has no other way to free them, because
// it does not reconcile. If the run is being reconciled, Forget also keeps that reconcile from creating a child.
func (d DeletedChildren) Forget(key types.NamespacedName, run types.UID) {
	d.inFlight.Invalidate(key, run)
	d.records.with(key, func(record *runRecord) { record.dropChildren(func(c createdChild) bool { return c.parentUID == run }) })
}

// observeUnrecordedChildren looks up created children that neither the status nor the cache shows. A child
// that has been deleted counts as failed.
func (p *Pass) observeUnrecordedChildren(ctx context.Context) error {
	var unrecorded []createdChild
	p.r.store.with(p.Key, func(record *runRecord) {
		record.dropRecordedChildren(p.Run)
		unrecorded = slices.Clone(record.unrecorded)
	})
	for _, c := range unrecorded {
		if !c.createConfirmed || p.hasChild(c.ID()) {
			continue
		}
		if err := p.readChild(ctx, c.Kind, c.Name); err != nil {
			return err
		}
		if p.Gone[c.Name] {
			c.Status, c.Reason = corev1.ConditionFalse, string(crds.TaskRunReasonFailed)
			p.Children, p.Results[c.Name] = append(p.Children, &c.Child), nil
		}
	}
	return nil
}
