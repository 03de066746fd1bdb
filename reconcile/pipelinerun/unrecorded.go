package pipelinerun

import (
	"context"
	"slices"
	"sync"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
)

// unrecorded holds the children that this process created and that childReferences does
// not list yet. If the status write fails and such a child is deleted, nothing else
// keeps its task from running twice.
type unrecorded struct {
	mu   sync.Mutex
	runs map[types.NamespacedName][]createdChild
}

type createdChild struct {
	child

	parent types.UID
}

func (u *unrecorded) add(key types.NamespacedName, parent types.UID, c child) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.runs == nil {
		u.runs = map[types.NamespacedName][]createdChild{}
	}
	u.runs[key] = append(u.runs[key], createdChild{c, parent})
}

// prune drops the children that the run has recorded, and returns the rest. run is nil if it is gone.
func (u *unrecorded) prune(key types.NamespacedName, run *crds.PipelineRun) []createdChild {
	u.mu.Lock()
	defer u.mu.Unlock()
	left := slices.DeleteFunc(u.runs[key], func(c createdChild) bool {
		return run == nil || run.UID != c.parent || run.IsDone() ||
			slices.ContainsFunc(run.Status.ChildReferences, func(ref crds.ChildStatusReference) bool { return ref.Name == c.Name })
	})
	if len(left) == 0 {
		delete(u.runs, key)
	} else {
		u.runs[key] = left
	}
	return left
}

// observeUnrecorded counts an unrecorded child that has been deleted as failed.
func (r *Reconciler) observeUnrecorded(ctx context.Context, key types.NamespacedName, o *observation) error {
	for _, c := range r.unrecorded.prune(key, o.Run) {
		if slices.ContainsFunc(o.Children, func(known *child) bool { return known.called() == c.called() }) {
			continue
		}
		if err := r.readChild(ctx, key, o, c.Kind, c.Name); err != nil {
			return err
		}
		if o.Gone[c.Name] {
			c.Status, c.Reason = corev1.ConditionFalse, string(crds.TaskRunReasonFailed)
			o.Children, o.Results[c.Name] = append(o.Children, &c.child), nil
		}
	}
	return nil
}
