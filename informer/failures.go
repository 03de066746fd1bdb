package informer

import (
	"sync"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/resourceversion"

	"millrace/indexer"
	"millrace/predicate"
)

// failures detects a user's correction to a failing object whose kind has no generation. A correction ends the key's
// backoff. The reconcile's own patches must not, or a reconcile that writes and then fails would be in a hot loop.
type failures struct {
	mu sync.Mutex
	// versions has an entry for each key whose last reconcile failed: the resourceVersion that it read or last wrote.
	versions map[types.NamespacedName]string
}

func (f *failures) record(key types.NamespacedName, resourceVersion string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.versions == nil {
		f.versions = map[types.NamespacedName]string{}
	}
	f.versions[key] = resourceVersion
}

func (f *failures) forget(key types.NamespacedName) {
	f.mu.Lock()
	defer f.mu.Unlock()
	delete(f.versions, key)
}

// isNewer reports whether the key's last reconcile failed, and did not see resourceVersion.
func (f *failures) isNewer(key types.NamespacedName, resourceVersion string) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	order, err := resourceversion.CompareResourceVersion(resourceVersion, f.versions[key])
	return err == nil && order > 0
}

func (f *failures) isCorrection(change indexer.Change) bool {
	return change.New != nil && predicate.NoGeneration(change) && f.isNewer(change.Key, change.New.ResourceVersion())
}
