// Package shell holds the API reads and writes that the TaskRun and PipelineRun reconcilers
// share. [Runs] reads and patches the run itself, and [Tracker] handles a stale cache.
package shell

import (
	"time"

	"k8s.io/apimachinery/pkg/types"

	"millrace/reconcile"
	"millrace/reconcile/call"
)

// A Tracker records which cached runs are stale or already deleted on the API server.
type Tracker struct {
	Gate  call.Gate
	Cache reconcile.Cache
	Known func(types.NamespacedName) (uid types.UID, resourceVersion string, ok bool)

	deletedRuns call.Absent
}

// DeferIfDeleted returns how long to skip a run that is still cached although the API server
// reported it as deleted. After that time, it makes the reconcile bypass the cache.
func (t *Tracker) DeferIfDeleted(key types.NamespacedName, uid types.UID) time.Duration {
	wait, recheck := t.deletedRuns.Look(key, uid, time.Now())
	if recheck {
		t.Gate.Doubt(key)
	}
	return wait
}

// NotObserved returns the result of a reconcile that could not read its run. It requeues a run that
// is deleted on the API server but still cached.
func (t *Tracker) NotObserved(key types.NamespacedName, uid types.UID) reconcile.Result {
	wait, _ := t.deletedRuns.Look(key, uid, time.Now())
	return reconcile.Result{RequeueAfter: wait}
}

// WriteFailed returns the result of a reconcile whose write failed. verb names the write.
func (t *Tracker) WriteFailed(key types.NamespacedName, uid types.UID, verb string, err error) (reconcile.Result, error) {
	return call.Stopped(t.Gate, &t.deletedRuns, key, uid, verb, err)
}
