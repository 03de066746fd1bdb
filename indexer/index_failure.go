package indexer

import (
	"context"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/klog/v2"
)

// IndexFailure records that an index function panicked on an object. The index omits that object
// until the function accepts a new version of it.
type IndexFailure struct {
	Index string
	Key   types.NamespacedName
	Err   error // the recovered panic
}

// Failures returns the objects on which an index function currently panics. They are sorted by
// index, in order of creation, and then by key.
func (x *Indexer) Failures() []IndexFailure {
	x.mu.Lock()
	defer x.mu.Unlock()
	var all []IndexFailure
	for _, i := range x.indexes {
		all = append(all, i.failures()...)
	}
	return all
}

// recordIndexFailureLocked counts a failure. Only the first failure of each index is logged, because
// thousands of objects may fail for the same reason.
func (x *Indexer) recordIndexFailureLocked(f IndexFailure) {
	x.indexFailureCount.Add(1)
	if state := x.failureStateByIndex[f.Index]; !state.hasFailed {
		state.hasFailed = true
		x.unloggedIndexFailures = append(x.unloggedIndexFailures, f)
	}
}

// logIndexFailures logs any index failures that are waiting to be logged, and returns the total
// failure count. It skips the lock if that count still equals lastCount. Only Run calls it.
func (x *Indexer) logIndexFailures(ctx context.Context, lastCount int64) int64 {
	count := x.indexFailureCount.Load()
	if count == lastCount {
		return count
	}
	x.mu.Lock()
	unlogged := x.unloggedIndexFailures
	x.unloggedIndexFailures = nil
	x.mu.Unlock()
	for _, f := range unlogged {
		klog.FromContext(ctx).Error(f.Err, "Index function panicked; the object is left out of the index",
			"indexer", x.name, "index", f.Index, "object", f.Key)
	}
	return count
}

type indexFailureState struct{ hasFailed bool }
