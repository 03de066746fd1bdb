package runclient

import (
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"

	"millrace/reconcile"
)

// AbsentFor is how long to skip a run that is deleted but still cached. If the delete event has not
// arrived by then, the run is checked again.
const AbsentFor = 10 * time.Second

// A Tracker records which cached runs are stale or already deleted on the API server.
type Tracker struct {
	Gate  Gate
	Cache reconcile.Cache
	Known func(types.NamespacedName) (uid types.UID, resourceVersion string, ok bool)
	Store Store
}

// A Deletion records that the API server returned NotFound for a run that is still cached.
// Reconciling such a run would recreate its children.
type Deletion struct {
	uid       types.UID
	skipUntil time.Time
}

// A Store keeps a run's Deletion, or nil, with all else that a reconciler remembers about the run.
type Store interface {
	Deletion(types.NamespacedName) *Deletion
	SetDeletion(types.NamespacedName, *Deletion)
}

func (t *Tracker) markDeleted(key types.NamespacedName, uid types.UID) {
	if uid != "" { // an empty UID means that the run is not cached, so no stale copy needs to be skipped
		t.Store.SetDeletion(key, &Deletion{uid: uid, skipUntil: time.Now().Add(AbsentFor)})
	}
}

// DeferIfDeleted returns how long to skip a run that is still cached although the API server
// reported it as deleted. After that time, it makes the reconcile bypass the cache.
func (t *Tracker) DeferIfDeleted(key types.NamespacedName, uid types.UID) time.Duration {
	wait, deleted := t.remainingSkip(key, uid)
	if deleted && wait == 0 {
		t.Gate.Doubt(key)
	}
	return wait
}

func (t *Tracker) remainingSkip(key types.NamespacedName, uid types.UID) (wait time.Duration, deleted bool) {
	switch d := t.Store.Deletion(key); {
	case d == nil:
	case d.uid == uid:
		return max(time.Until(d.skipUntil), 0), true
	default:
		t.Store.SetDeletion(key, nil)
	}
	return 0, false
}

// NotObserved returns the result of a reconcile that could not read its run. It requeues a run that
// is deleted on the API server but still cached.
func (t *Tracker) NotObserved(key types.NamespacedName, uid types.UID) reconcile.Result {
	wait, _ := t.remainingSkip(key, uid)
	return reconcile.Result{RequeueAfter: wait}
}

// WriteFailed returns the result of a reconcile whose write failed. verb names the write.
// A Conflict requeues the run, NotFound marks it as deleted, and any other error is returned.
func (t *Tracker) WriteFailed(key types.NamespacedName, uid types.UID, verb string, err error) (reconcile.Result, error) {
	switch {
	case apierrors.IsConflict(err):
		return reconcile.Result{Requeue: true}, nil
	case apierrors.IsNotFound(err):
		t.markDeleted(key, uid)
		return reconcile.Result{RequeueAfter: AbsentFor}, nil
	default:
		return reconcile.Result{}, wrapWriteError(t.Gate, key, verb, err)
	}
}
