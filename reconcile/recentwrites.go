package reconcile

import (
	"slices"

	"k8s.io/apimachinery/pkg/types"
)

// recentWrites holds the resourceVersions that each key's last reconcile wrote, so that the pool
// can recognize a reconcile triggered only by those writes. At maxRecentKeys keys it drops the
// older half, which at worst delays the detection of a hot loop.
type recentWrites struct {
	versionsByKey map[types.NamespacedName][]string
	order         []types.NamespacedName // insertion order; may contain removed or repeated keys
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
		e.order = append(e.order, key)
	}
	if len(versions) == maxWritesPerKey {
		versions = slices.Delete(versions, 0, 1)
	}
	e.versionsByKey[key] = append(versions, resourceVersion)
}

func (e *recentWrites) evictIfFull() {
	if len(e.order) < maxRecentKeys {
		return
	}
	for _, key := range e.order[:maxRecentKeys/2] {
		delete(e.versionsByKey, key)
	}
	e.order = slices.Delete(e.order, 0, maxRecentKeys/2)
}

// take returns and removes the writes of key.
func (e *recentWrites) take(key types.NamespacedName) []string {
	versions := e.versionsByKey[key]
	delete(e.versionsByKey, key)
	return versions
}
