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

// unrecordedChildren holds the children that this process created and childReferences does not list yet. If
// such a child is deleted, nothing else keeps its task from running twice.
type unrecordedChildren struct {
	mu   sync.Mutex
	runs map[types.NamespacedName][]createdChild
}

type createdChild struct {
	dag.Child

	parent types.UID
	// confirmed is false until a response or a watch event shows that the create succeeded.
	confirmed bool
}

func (u *unrecordedChildren) recordAttempt(key types.NamespacedName, parent types.UID, c dag.Child) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.runs == nil {
		u.runs = map[types.NamespacedName][]createdChild{}
	}
	if u.findLocked(key, parent, c.ID()) == nil {
		u.runs[key] = append(u.runs[key], createdChild{Child: c, parent: parent})
	}
}

func (u *unrecordedChildren) confirm(key types.NamespacedName, parent types.UID, id dag.ChildID) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if c := u.findLocked(key, parent, id); c != nil {
		c.confirmed = true
	}
}

// dropAttempt forgets an attempt that the API server rejected.
func (u *unrecordedChildren) dropAttempt(key types.NamespacedName, id dag.ChildID) {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.dropLocked(key, func(c createdChild) bool { return !c.confirmed && c.ID() == id })
}

func (u *unrecordedChildren) findLocked(key types.NamespacedName, parent types.UID, id dag.ChildID) *createdChild {
	for i := range u.runs[key] {
		if c := &u.runs[key][i]; c.parent == parent && c.ID() == id {
			return c
		}
	}
	return nil
}

func (u *unrecordedChildren) dropLocked(key types.NamespacedName, drop func(createdChild) bool) {
	if left := slices.DeleteFunc(u.runs[key], drop); len(left) > 0 {
		u.runs[key] = left
	} else {
		delete(u.runs, key)
	}
}

// prune drops recorded children, or all if run is nil, and returns the other confirmed ones.
func (u *unrecordedChildren) prune(key types.NamespacedName, run *crds.PipelineRun) []createdChild {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.dropLocked(key, func(c createdChild) bool {
		return run == nil || run.UID != c.parent || run.IsDone() ||
			slices.ContainsFunc(run.Status.ChildReferences, func(ref crds.ChildStatusReference) bool { return ref.Name == c.Name })
	})
	return slices.DeleteFunc(slices.Clone(u.runs[key]), func(c createdChild) bool { return !c.confirmed })
}

// ChildSeen reports a child's watch event, which proves that its task ran even if the create
// response is lost and the child is deleted. It is safe for concurrent use and does not block.
func (r *Reconciler) ChildSeen(kind string, run *wire.Object) {
	if owner, ok := run.Controller(); ok && owner.Kind == crds.KindPipelineRun {
		r.unrecorded.confirm(siblingKey(run.Key(), owner.Name), owner.UID, dag.ChildID{Kind: kind, Name: run.Key().Name})
	}
}

// observeUnrecorded counts an unrecorded child that has been deleted as failed.
func (r *Reconciler) observeUnrecorded(ctx context.Context, key types.NamespacedName, o *observation) error {
	for _, c := range r.unrecorded.prune(key, o.Run) {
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
