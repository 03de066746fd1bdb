package reconcile

import (
	"sync"

	"k8s.io/apimachinery/pkg/types"
)

// Settled remembers the runs that need no more work because they and their children have completed.
// It lets a reconcile skip decoding a run whose resourceVersion is unchanged, for example on a
// resync. The zero value is empty and safe for concurrent use.
type Settled struct {
	mu    sync.Mutex
	byKey map[types.NamespacedName]completedRun
}

type completedRun struct {
	resourceVersion  string
	absentChildName  string
	childUIDToIgnore types.UID
}

// Is reports whether Add recorded the run at exactly this resourceVersion, meaning that the run
// needs no more work. A record for another version is removed. Pass "" for a deleted run.
func (s *Settled) Is(key types.NamespacedName, resourceVersion string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	run, ok := s.byKey[key]
	if ok && run.resourceVersion != resourceVersion {
		delete(s.byKey, key)
	}
	return ok && run.resourceVersion == resourceVersion
}

// Without returns the child name and UID that were passed to AddWithout for key, or empty values.
func (s *Settled) Without(key types.NamespacedName) (name string, ignoredUID types.UID) {
	s.mu.Lock()
	defer s.mu.Unlock()
	run := s.byKey[key]
	return run.absentChildName, run.childUIDToIgnore
}

// Add records that the run needs no more work while it stays at resourceVersion.
func (s *Settled) Add(key types.NamespacedName, resourceVersion string) {
	s.AddWithout(key, resourceVersion, "", "")
}

// AddWithout is like Add, but also records that the run's child named absentChild was not in the
// cache. If the cache was only lagging and that child appears later, the caller must reconcile the
// run again, unless the child's UID is ignoredUID.
func (s *Settled) AddWithout(key types.NamespacedName, resourceVersion, absentChild string, ignoredUID types.UID) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.byKey == nil {
		s.byKey = map[types.NamespacedName]completedRun{}
	}
	s.byKey[key] = completedRun{resourceVersion, absentChild, ignoredUID}
}

// Len returns the number of runs that are recorded as needing no more work.
func (s *Settled) Len() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.byKey)
}
