package pipelinerun

import (
	"context"
	"slices"
	"sync"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/reconcile/pipelinerun/internal/dag"
	"millrace/wire"
)

// unrecordedChildren holds the children that this process created or saw deleted, and that
// status.childReferences may not list yet. Without this record, deleting such a child would run its
// task twice.
type unrecordedChildren struct {
	mu       sync.Mutex
	byParent map[types.NamespacedName][]createdChild
}

type createdChild struct {
	dag.Child

	parentUID types.UID
	// createConfirmed is false until a response or a watch event shows that the create succeeded.
	createConfirmed bool
}

func (u *unrecordedChildren) recordCreateAttempt(key types.NamespacedName, parent types.UID, c dag.Child) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.byParent == nil {
		u.byParent = map[types.NamespacedName][]createdChild{}
	}
	if u.findLocked(key, parent, c.ID()) == nil {
		u.byParent[key] = append(u.byParent[key], createdChild{Child: c, parentUID: parent})
	}
}

func (u *unrecordedChildren) confirmCreated(key types.NamespacedName, parent types.UID, id dag.ChildID) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if c := u.findLocked(key, parent, id); c != nil {
		c.createConfirmed = true
	}
}

// dropCreateAttempt forgets a child whose create request the API server rejected.
func (u *unrecordedChildren) dropCreateAttempt(key types.NamespacedName, id dag.ChildID) {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.dropLocked(key, func(c createdChild) bool { return !c.createConfirmed && c.ID() == id })
}

func (u *unrecordedChildren) findLocked(key types.NamespacedName, parent types.UID, id dag.ChildID) *createdChild {
	for i := range u.byParent[key] {
		if c := &u.byParent[key][i]; c.parentUID == parent && c.ID() == id {
			return c
		}
	}
	return nil
}

func (u *unrecordedChildren) dropLocked(key types.NamespacedName, drop func(createdChild) bool) {
	if left := slices.DeleteFunc(u.byParent[key], drop); len(left) > 0 {
		u.byParent[key] = left
	} else {
		delete(u.byParent, key)
	}
}

// prune forgets the children that the run's status now lists, or all children if run is nil. It
// returns the remaining children that are known to have been created.
func (u *unrecordedChildren) prune(key types.NamespacedName, run *crds.PipelineRun) []createdChild {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.dropLocked(key, func(c createdChild) bool {
		return run == nil || run.UID != c.parentUID || run.IsDone() ||
			slices.ContainsFunc(run.Status.ChildReferences, func(ref crds.ChildStatusReference) bool { return ref.Name == c.Name })
	})
	return slices.DeleteFunc(slices.Clone(u.byParent[key]), func(c createdChild) bool { return !c.createConfirmed })
}

// ChildSeen records a child's watch event. The event proves that the child was created, even if the
// create response is lost. ChildSeen is safe for concurrent use and does not block.
func (r *Reconciler) ChildSeen(kind string, run *wire.Object) {
	if owner, ok := run.Controller(); ok && owner.Kind == crds.KindPipelineRun {
		r.unrecordedChildren.confirmCreated(keyInSameNamespace(run.Key(), owner.Name), owner.UID, dag.ChildID{Kind: kind, Name: run.Key().Name})
	}
}

// DeletedChildren tells a Reconciler about deleted children, in case their creator stopped before it
// wrote the reference. Its methods are safe for concurrent use and do not block.
type DeletedChildren struct {
	records *unrecordedChildren
	kinds   []Children
}

// NewDeletedChildren returns the DeletedChildren of r.
func NewDeletedChildren(r *Reconciler) DeletedChildren {
	return DeletedChildren{&r.unrecordedChildren, r.parts.Caches.Children}
}

// Record records a child's deletion. It ignores a child that cannot be decoded.
func (d DeletedChildren) Record(kind string, run *wire.Object) {
	owner, ok := run.Controller()
	i := slices.IndexFunc(d.kinds, func(c Children) bool { return c.kind == kind })
	if !ok || owner.Kind != crds.KindPipelineRun || i < 0 {
		return
	}
	if child, err := d.kinds[i].decodeSummary(run); err == nil {
		key := keyInSameNamespace(run.Key(), owner.Name)
		d.records.recordCreateAttempt(key, owner.UID, dag.Child{Kind: kind, Name: child.Name, PipelineTask: child.PipelineTask})
		d.records.confirmCreated(key, owner.UID, child.ID())
	}
}

// Forget frees the records of a run that has completed or is deleted. A reconcile frees them too,
// but a standby does not reconcile.
func (d DeletedChildren) Forget(key types.NamespacedName, run types.UID) {
	d.records.mu.Lock()
	defer d.records.mu.Unlock()
	d.records.dropLocked(key, func(c createdChild) bool { return c.parentUID == run })
}

// observeUnrecordedChildren looks up created children that neither the status nor the cache shows. A child
// that has been deleted counts as failed.
func (r *Reconciler) observeUnrecordedChildren(ctx context.Context, key types.NamespacedName, o *observation) error {
	for _, c := range r.unrecordedChildren.prune(key, o.Run) {
		if slices.ContainsFunc(o.Children, func(known *dag.Child) bool { return known.ID() == c.ID() }) {
			continue
		}
		if err := r.readChild(ctx, key, o, c.Kind, c.Name); err != nil {
			return err
		}
		if o.Gone[c.Name] {
			c.Status, c.Reason = corev1.ConditionFalse, string(crds.TaskRunReasonFailed)
			o.Children, o.Results[c.Name] = append(o.Children, &c.Child), nil
		}
	}
	return nil
}
