package call

import (
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"
)

// AbsentFor is how long to skip a run that is deleted but still cached. If the delete event has not
// arrived by then, the run is checked again.
const AbsentFor = 10 * time.Second

// Absent tracks runs that are deleted but still cached. Reconciling such a run would recreate its
// children and attempt writes that must fail. The zero value is ready for concurrent use.
type Absent struct {
	mu    sync.Mutex
	byKey map[types.NamespacedName]deletedRun
}

type deletedRun struct {
	uid       types.UID
	skipUntil time.Time
}

// Note records that the API server returned NotFound for the cached run with this UID.
func (a *Absent) Note(key types.NamespacedName, uid types.UID, now time.Time) {
	if uid == "" {
		return // an empty UID means that the run is not cached, so there is nothing to skip
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.byKey == nil {
		a.byKey = map[types.NamespacedName]deletedRun{}
	}
	a.byKey[key] = deletedRun{uid, now.Add(AbsentFor)}
}

// Look returns how long to skip the cached run with this UID. After that time, recheck is true and
// the caller must read the run from the API server.
func (a *Absent) Look(key types.NamespacedName, uid types.UID, now time.Time) (wait time.Duration, recheck bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	entry, ok := a.byKey[key]
	switch {
	case !ok:
		return 0, false
	case entry.uid != uid:
		delete(a.byKey, key)
		return 0, false
	case entry.skipUntil.After(now):
		return entry.skipUntil.Sub(now), false
	default:
		return 0, true
	}
}

// Found records that the run exists on the API server.
func (a *Absent) Found(key types.NamespacedName) {
	a.mu.Lock()
	defer a.mu.Unlock()
	delete(a.byKey, key)
}
