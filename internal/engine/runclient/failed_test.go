package runclient

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"millrace/reconcile"
)

// The TaskRun and PipelineRun reconcilers handle a failed write in the same way.
func TestWriteConflictAndNotFoundRequeueWhileOtherErrorsAreReturned(t *testing.T) {
	runs := schema.GroupResource{Group: "tekton.dev", Resource: "taskruns"}
	key := types.NamespacedName{Namespace: "ci", Name: "build"}
	for what, c := range map[string]struct {
		err    error
		result reconcile.Result
		ends   string // expected kind of error: "" (none), "terminal" or "other"
		doubt  bool
		absent bool
	}{
		"conflict":                {err: apierrors.NewConflict(runs, "build", errors.New("changed")), result: reconcile.Result{Requeue: true}},
		"the run is gone":         {err: apierrors.NewNotFound(runs, "build"), result: reconcile.Result{RequeueAfter: AbsentFor}, absent: true},
		"no response":             {err: errors.New("connection reset"), ends: "other", doubt: true},
		"bad request":             {err: apierrors.NewBadRequest("no"), ends: "terminal"},
		"missing RBAC permission": {err: apierrors.NewForbidden(runs, "build", errors.New("no")), ends: "other"},
	} {
		gate := reconcile.NewGate()
		tracker := &Tracker{Gate: gate, Store: deletions{}}
		result, err := tracker.WriteFailed(key, "u1", "patch status", c.err)
		ends := ""
		switch {
		case reconcile.IsTerminal(err):
			ends = "terminal"
		case err != nil:
			ends = "other"
		}
		wait := tracker.DeferIfDeleted(key, "u1")
		if result != c.result || ends != c.ends || gate.InDoubt(key) != c.doubt || (wait > 0) != c.absent {
			t.Errorf("%s: %+v, %v; in doubt %t, absent for %s", what, result, err, gate.InDoubt(key), wait)
		}
	}
}

// If the API server permanently rejects a status write, the reconciler computes a new status that fails the run. It tries this only once.
func TestOversizedStatusIsRecomputedOnlyOnce(t *testing.T) {
	var known error
	tooLarge := apierrors.NewRequestEntityTooLargeError("etcdserver: request is too large")
	if again, err := KeepStoreError(&known, errors.New("connection reset")); again || err == nil || known != nil {
		t.Errorf("transient error: got %t, %v, %v", again, err, known)
	}
	if again, err := KeepStoreError(&known, tooLarge); !again || err != nil || known != tooLarge { //nolint:errorlint // the test checks the error's identity
		t.Errorf("the first: %t %v %v", again, err, known)
	}
	if again, err := KeepStoreError(&known, tooLarge); again || err == nil {
		t.Errorf("the second: %t %v", again, err)
	}
}

func TestStatusWriteThatTektonRejectsIsRetried(t *testing.T) {
	denial := apierrors.NewBadRequest(`admission webhook "validation.webhook.pipeline.tekton.dev" denied the request: validation failed: ` +
		"feature flag enable-cel-in-whenexpression should be set to true")
	if err := wrapWriteError(nil, types.NamespacedName{}, "patch status", denial); reconcile.IsTerminal(err) {
		t.Errorf("%v is terminal, so the run would hang after the flag is restored", err)
	}
}

// After a NotFound response, the run is skipped for AbsentFor, so that its delete event can arrive. If no event arrives,
// the next reconcile reads the run from the API server. A recreated run with the same name is not affected.
func TestDeletedRunInStaleCacheIsSkippedThenRechecked(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		key, store := types.NamespacedName{Namespace: "ci", Name: "build"}, deletions{}
		tracker := &Tracker{Gate: reconcile.NewGate(), Store: store}
		tracker.markDeleted(key, "u1")
		time.Sleep(AbsentFor / 2)
		if wait := tracker.DeferIfDeleted(key, "u1"); wait != AbsentFor/2 || tracker.Gate.InDoubt(key) {
			t.Errorf("after half the time, the wait is %s, want %s without a read", wait, AbsentFor/2)
		}
		time.Sleep(AbsentFor / 2)
		if wait := tracker.DeferIfDeleted(key, "u1"); wait != 0 || !tracker.Gate.InDoubt(key) {
			t.Errorf("after the whole time, the wait is %s, want a read from the API server", wait)
		}
		tracker.markDeleted(key, "u1")
		if wait := tracker.DeferIfDeleted(key, "u2"); wait != 0 || store[key] != nil {
			t.Errorf("for a recreated run, the wait is %s and the record %v, want neither", wait, store[key])
		}
	})
}

// deletions is a Store in a map.
type deletions map[types.NamespacedName]*Deletion

func (d deletions) Deletion(key types.NamespacedName) *Deletion { return d[key] }

func (d deletions) SetDeletion(key types.NamespacedName, deletion *Deletion) { d[key] = deletion }
