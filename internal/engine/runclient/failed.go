package call

import (
	"fmt"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"

	"millrace/internal/engine/rejection"
	"millrace/reconcile"
)

// Gate is the part of *reconcile.Gate that makes a reconcile wait for its previous writes.
type Gate interface {
	Wrote(key types.NamespacedName, cache reconcile.Cache, resourceVersion string)
	Doubt(key types.NamespacedName)
	InDoubt(key types.NamespacedName) bool
	Clear(key types.NamespacedName)
}

// Stopped returns the result of a reconcile whose write failed. A Conflict requeues the run,
// NotFound marks it as deleted, and [Failed] handles all other errors.
func Stopped(gate Gate, absent *Absent, key types.NamespacedName, uid types.UID, action string, err error) (reconcile.Result, error) {
	switch {
	case apierrors.IsConflict(err):
		return reconcile.Result{Requeue: true}, nil
	case apierrors.IsNotFound(err):
		absent.Note(key, uid, time.Now())
		return reconcile.Result{RequeueAfter: AbsentFor}, nil
	default:
		return reconcile.Result{}, Failed(gate, key, action, err)
	}
}

// Judged handles the error of a write to a run. It stores the first [Unstorable] error in
// *rejection and returns replan, so that the next plan can fail the run. It returns any other error
// unchanged, including a second Unstorable error.
func Judged(rejection *error, err error) (replan bool, _ error) {
	if err == nil || *rejection != nil || !Unstorable(err) {
		return false, err
	}
	*rejection = err
	return true, nil
}

// Failed wraps the error of a failed write with the name of the action. If the outcome is unknown,
// the key's next reconcile bypasses the cache. A rejection is terminal unless it is a 401 or 403,
// because permissions can be restored, or comes from Tekton's validation, which depends on feature flags.
func Failed(gate Gate, key types.NamespacedName, action string, err error) error {
	err = fmt.Errorf("%s: %w", action, err)
	if InDoubt(err) {
		gate.Doubt(key)
	}
	if IsAnswer(err) && !apierrors.IsForbidden(err) && !apierrors.IsUnauthorized(err) && !strings.Contains(err.Error(), rejection.TektonDenial) {
		return reconcile.Terminal(err)
	}
	return err
}
