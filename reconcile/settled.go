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
	byKey map[types.NamespacedName]settledRun
}

type settledRun struct {
	resourceVersion string
	absentChild     string
	ignoredUID      types.UID
}

// Is reports whether key was marked settled at resourceVersion. It removes the key if the version
// differs. Pass an empty version for a deleted object.
func (s *Settled) Is(key types.NamespacedName, resourceVersion string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	run, ok := s.byKey[key]
	if ok && run.resourceVersion != resourceVersion {
		delete(s.byKey, key)
	}
	return ok && run.resourceVersion == resourceVersion
}

// Without returns the child name and UID that were passed to AddWithout for key, or empty values if
// there are none.
func (s *Settled) Without(key types.NamespacedName) (name string, ignoredUID types.UID) {
	s.mu.Lock()
	defer s.mu.Unlock()
	run := s.byKey[key]
	return run.absentChild, run.ignoredUID
}

// Add marks key as settled at resourceVersion.
func (s *Settled) Add(key types.NamespacedName, resourceVersion string) {
	s.AddWithout(key, resourceVersion, "", "")
}

// AddWithout marks key as settled at resourceVersion for as long as no child with the given name
// appears, which a lagging cache may still deliver. A child with ignoredUID does not count.
func (s *Settled) AddWithout(key types.NamespacedName, resourceVersion, absentChild string, ignoredUID types.UID) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.byKey == nil {
		s.byKey = map[types.NamespacedName]settledRun{}
	}
	s.byKey[key] = settledRun{resourceVersion, absentChild, ignoredUID}
}

// Len returns the number of settled keys.
func (s *Settled) Len() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.byKey)
}
