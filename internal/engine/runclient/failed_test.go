package call

import (
	"errors"
	"testing"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"millrace/reconcile"
)

// Guarantee 5: the TaskRun and PipelineRun reconcilers handle a failed write in the same way.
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
		var absent Absent
		gate := reconcile.NewGate()
		result, err := Stopped(gate, &absent, key, "u1", "patch status", c.err)
		ends := ""
		switch {
		case reconcile.IsTerminal(err):
			ends = "terminal"
		case err != nil:
			ends = "other"
		}
		wait, _ := absent.Look(key, "u1", time.Now())
		if result != c.result || ends != c.ends || gate.InDoubt(key) != c.doubt || (wait > 0) != c.absent {
			t.Errorf("%s: %+v, %v; in doubt %t, absent for %s", what, result, err, gate.InDoubt(key), wait)
		}
	}
}

// If the API server permanently rejects a status write, the reconciler computes a new status that fails the run. It tries this only once.
func TestOversizedStatusIsRecomputedOnlyOnce(t *testing.T) {
	var known error
	tooLarge := apierrors.NewRequestEntityTooLargeError("etcdserver: request is too large")
	if again, err := Judged(&known, errors.New("connection reset")); again || err == nil || known != nil {
		t.Errorf("transient error: got %t, %v, %v", again, err, known)
	}
	if again, err := Judged(&known, tooLarge); !again || err != nil || known != tooLarge { //nolint:errorlint // the test checks the error's identity
		t.Errorf("the first: %t %v %v", again, err, known)
	}
	if again, err := Judged(&known, tooLarge); again || err == nil {
		t.Errorf("the second: %t %v", again, err)
	}
}
