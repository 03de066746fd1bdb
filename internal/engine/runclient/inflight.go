package runclient

import (
	"errors"
	"slices"
	"sync"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
)

// InFlight keeps a reconcile from repeating the work of a run that has just completed or been deleted. Reconcilers remember in
// memory which work they have started for a run. A watch handler frees that record when the run completes or is deleted, so a
// reconcile in progress would start the work again. A reconcile must therefore call Check after it reads the record and
// before it starts any work.
//
// The zero value is ready to use. InFlight is safe for concurrent use.
type InFlight struct {
	mu          sync.Mutex
	invalidated map[types.NamespacedName][]types.UID // for each reconcile in progress, the UIDs passed to Invalidate since Begin
}

// Begin records the start of a reconcile. Call it before reading the run.
func (f *InFlight) Begin(key types.NamespacedName) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.invalidated == nil {
		f.invalidated = map[types.NamespacedName][]types.UID{}
	}
	f.invalidated[key] = nil
}

// End frees the record that Begin created. Call it however the reconcile ends.
func (f *InFlight) End(key types.NamespacedName) {
	f.mu.Lock()
	defer f.mu.Unlock()
	delete(f.invalidated, key)
}

// Invalidate makes Check fail for the rest of the run's current reconcile, if there is one. Call it before freeing
// the reconciler's in-memory state for the run.
func (f *InFlight) Invalidate(key types.NamespacedName, run types.UID) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if runs, ok := f.invalidated[key]; ok && !slices.Contains(runs, run) {
		f.invalidated[key] = append(runs, run)
	}
}

// Check returns a Conflict if the run has completed or was deleted since Begin.
func (f *InFlight) Check(key types.NamespacedName, run types.UID) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if !slices.Contains(f.invalidated[key], run) {
		return nil
	}
	return apierrors.NewConflict(schema.GroupResource{Group: crds.Group, Resource: "runs"}, key.Name,
		errors.New("the run completed or was deleted after this reconcile read it"))
}
