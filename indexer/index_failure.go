package indexer

import (
	"context"
	"fmt"
	"hash/maphash"
	"slices"
	"sync/atomic"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/klog/v2"

	"millrace/wire"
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

func (i *Index[V]) failures() []IndexFailure {
	all := make([]IndexFailure, 0, len(i.errorsByID))
	for id, err := range i.errorsByID {
		all = append(all, IndexFailure{Index: i.name, Key: i.indexer.objects.table.keyAt(id), Err: err})
	}
	slices.SortFunc(all, func(a, b IndexFailure) int { return compareKeys(a.Key, b.Key) })
	return all
}

// computeValues runs the index function on o and collects the values in buf. A panic becomes an
// error.
func (i *Index[V]) computeValues(o *wire.Object, buf *[]V) (values []V, err error) {
	*buf = (*buf)[:0]
	defer func() {
		if r := recover(); r != nil {
			values, err = nil, fmt.Errorf("panic: %v", r)
		}
	}()
	i.appendTarget = buf
	i.indexFunc(o, i.appendValue)
	return *buf, nil
}

// previouslyIndexedValues calls the index function again to find the values that o is indexed under. If
// the function panics or gives other values this time, those values are unknown. It then removes o from every bucket itself.
func (i *Index[V]) previouslyIndexedValues(id objectID, o *wire.Object) []V {
	if i.errorsByID[id] != nil {
		return nil
	}
	values, err := i.computeValues(o, &i.oldValues)
	if err != nil {
		i.reportFailure(o, err)
	} else if i.checksum(values) == i.storedChecksum(id) {
		return values
	}
	for v := range i.buckets {
		i.removeFromBucket(v, id)
	}
	return nil
}

// checksum ignores the order of the values, which may come from a map.
func (i *Index[V]) checksum(values []V) (sum uint32) {
	for _, v := range values {
		sum += uint32(maphash.Comparable(i.seed, v))
	}
	return sum
}

func (i *Index[V]) setChecksum(id objectID, values []V) { i.storeChecksum(id, i.checksum(values)) }

func (i *Index[V]) storedChecksum(id objectID) uint32 {
	if int(id) < len(i.checksums) {
		return i.checksums[id]
	}
	return 0
}

func (i *Index[V]) storeChecksum(id objectID, sum uint32) {
	if sum == i.storedChecksum(id) {
		return
	}
	if missing := int(id) + 1 - len(i.checksums); missing > 0 {
		i.checksums = append(i.checksums, make([]uint32, missing)...)
	}
	i.checksums[id] = sum
}

func (i *Index[V]) recordFailure(id objectID, o *wire.Object, err error) {
	i.errorsByID[id] = err
	i.reportFailure(o, err)
}

// reportFailure counts a panic of the index function. Only the first panic of each index is logged, because
// thousands of objects may fail for the same reason.
func (i *Index[V]) reportFailure(o *wire.Object, err error) {
	log := &i.indexer.failures
	log.total.Add(1)
	if !i.hasFailed {
		i.hasFailed = true
		log.unlogged = append(log.unlogged, IndexFailure{Index: i.name, Key: o.Key(), Err: err})
	}
}

// indexFailureLog buffers the panics of index functions, so that Run can log them later, outside the cache's lock.
type indexFailureLog struct {
	unlogged       []IndexFailure // guarded by Indexer.mu
	total          atomic.Int64
	totalAtLastLog int64 // the value of total when failures were last logged; lets Run check for new failures without locking
}

// logIndexFailures logs the failures that are waiting to be logged. Only Run calls it.
func (x *Indexer) logIndexFailures(ctx context.Context) {
	total := x.failures.total.Load()
	if total == x.failures.totalAtLastLog {
		return
	}
	x.failures.totalAtLastLog = total
	x.mu.Lock()
	unlogged := x.failures.unlogged
	x.failures.unlogged = nil
	x.mu.Unlock()
	for _, f := range unlogged {
		klog.FromContext(ctx).Error(f.Err, "Index function panicked; the object is left out of the index",
			"indexer", x.name, "index", f.Index, "object", f.Key)
	}
}
