package runclient

import (
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"

	"millrace/internal/base/kubetext"
	"millrace/reconcile"
	"millrace/reconcile/call"
)

// Gate is the part of *reconcile.Gate that makes a reconcile wait for its previous writes.
type Gate interface {
	Wrote(key types.NamespacedName, cache reconcile.Cache, resourceVersion string)
	Doubt(key types.NamespacedName)
	InDoubt(key types.NamespacedName) bool
	Clear(key types.NamespacedName)
}

// KeepStoreError handles the error of a write to a run. It stores the first [call.Unstorable] error in
// *storeErr and returns replan, so that the next plan can fail the run. It returns any other error
// unchanged, including a second Unstorable error.
func KeepStoreError(storeErr *error, err error) (replan bool, _ error) {
	if err == nil || *storeErr != nil || !call.Unstorable(err) {
		return false, err
	}
	*storeErr = err
	return true, nil
}

// wrapWriteError wraps the error of a failed write with the name of the action. If the outcome is unknown,
// the key's next reconcile bypasses the cache. A rejection is terminal unless it is a 401 or 403,
// because permissions can be restored, or comes from Tekton's validation, which depends on feature flags.
func wrapWriteError(gate Gate, key types.NamespacedName, action string, err error) error {
	err = fmt.Errorf("%s: %w", action, err)
	if call.InDoubt(err) {
		gate.Doubt(key)
	}
	mayPassLater := apierrors.IsForbidden(err) || apierrors.IsUnauthorized(err) || kubetext.IsDeniedByTekton(err)
	if call.IsAnswer(err) && !mayPassLater {
		return reconcile.Terminal(err)
	}
	return err
}
