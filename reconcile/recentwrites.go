package reconcile

import (
	"slices"

	"k8s.io/apimachinery/pkg/types"
)

// recentWrites holds the resourceVersions that each key's last reconcile wrote. The pool uses them
// to recognize a reconcile that was triggered only by its own writes. When maxRecentKeys is
// reached, the older half of the keys is dropped. At worst, a hot loop is then detected later.
type recentWrites struct {
	versionsByKey  map[types.NamespacedName][]string
	insertionOrder []types.NamespacedName // may contain removed or repeated keys
}

const (
	maxRecentKeys = 1024
	// maxWritesPerKey is how many of a reconcile's latest writes are kept.
	maxWritesPerKey = 8
)

func (e *recentWrites) record(key types.NamespacedName, resourceVersion string) {
	if e.versionsByKey == nil {
		e.versionsByKey = map[types.NamespacedName][]string{}
	}
	versions, known := e.versionsByKey[key]
	if slices.Contains(versions, resourceVersion) {
		return
	}
	if !known {
		e.evictIfFull()
		e.insertionOrder = append(e.insertionOrder, key)
	}
	if len(versions) == maxWritesPerKey {
		versions = slices.Delete(versions, 0, 1)
	}
	e.versionsByKey[key] = append(versions, resourceVersion)
}

func (e *recentWrites) evictIfFull() {
	if len(e.insertionOrder) < maxRecentKeys {
		return
	}
	for _, key := range e.insertionOrder[:maxRecentKeys/2] {
		delete(e.versionsByKey, key)
	}
	e.insertionOrder = slices.Delete(e.insertionOrder, 0, maxRecentKeys/2)
}

// take returns the resourceVersions recorded for key and removes them.
func (e *recentWrites) take(key types.NamespacedName) []string {
	versions := e.versionsByKey[key]
	delete(e.versionsByKey, key)
	return versions
}
