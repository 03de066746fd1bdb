package indexer

import (
	"fmt"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/types"

	"millrace/wire"
)

// Index is a secondary index: it finds objects by a value computed from them. It supports only
// exact matches, unlike a label selector. Create it with AddIndex.
type Index[V comparable] struct {
	indexer   *Indexer
	name      string
	indexFunc func(o *wire.Object, add func(V))

	buckets     map[V]bucket
	peakBuckets int

	// failed holds the objects on which indexFunc panicked. They are in no bucket.
	failed map[cellID]error

	// oldValues and newValues are reusable buffers, so that an update with unchanged values does
	// not allocate. collect is the add callback of indexFunc, and appends to target.
	oldValues, newValues []V
	target               *[]V
	collect              func(V)
}

// AddIndex adds an index to x, and panics if the name is taken. It may be called while x runs, but
// it locks the cache until every object has been unpacked and indexed.
//
// values calls add for each value to index an object under; duplicates count once. It must be a
// pure function of the object, because it is called again to remove the object. It runs with x
// locked, so it must be fast and must not call x. The index retains the values, so clone a string
// that is part of a large buffer. If values panics, see IndexFailure.
func AddIndex[V comparable](x *Indexer, name string, values func(o *wire.Object, add func(V))) *Index[V] {
	i := &Index[V]{indexer: x, name: name, indexFunc: values, buckets: map[V]bucket{}, failed: map[cellID]error{}}
	i.collect = func(v V) { *i.target = append(*i.target, v) }
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.indexStates[name] != nil {
		panic("indexer " + x.name + ": index " + name + " exists already")
	}
	x.indexStates[name] = &indexState{}
	x.indexes = append(x.indexes, i)
	for _, seg := range x.sorted.segments {
		for _, id := range seg.ids {
			i.add(id, unpack(x.cells.cellAt(id)))
		}
	}
	return i
}

// Keys returns the sorted keys of the objects indexed under v.
func (i *Index[V]) Keys(v V) []types.NamespacedName {
	snap := i.snapshot(v)
	keys := make([]types.NamespacedName, 0, snap.size())
	for ref := range snap.all {
		keys = append(keys, ref.cell.key())
	}
	return keys
}

// Objects returns a snapshot of the objects indexed under v, in key order.
func (i *Index[V]) Objects(v V) []*wire.Object {
	snap := i.snapshot(v)
	return snap.objects(i.indexer)
}

func (i *Index[V]) snapshot(v V) snapshot {
	i.indexer.mu.Lock()
	defer i.indexer.mu.Unlock()
	b, ok := i.buckets[v]
	switch {
	case !ok:
		return snapshot{}
	case b.set == nil:
		var snap snapshot
		snap.addInline(&i.indexer.cells, b.single)
		return snap
	}
	return i.indexer.cells.snapshotLocked(b.set)
}

// Len returns the number of objects indexed under v.
func (i *Index[V]) Len(v V) int {
	i.indexer.mu.Lock()
	defer i.indexer.mu.Unlock()
	b, ok := i.buckets[v]
	switch {
	case !ok:
		return 0
	case b.set == nil:
		return 1
	}
	return b.set.count
}

// Values returns the number of distinct values in the index.
func (i *Index[V]) Values() int {
	i.indexer.mu.Lock()
	defer i.indexer.mu.Unlock()
	return len(i.buckets)
}

// anyIndex is an Index of any value type. Its methods are called with Indexer.mu held. The object
// must be in its cell during add and remove, because buckets read keys from the cells.
type anyIndex interface {
	add(id cellID, o *wire.Object)
	remove(id cellID, o *wire.Object)
	update(id cellID, old, updated *wire.Object)
	renumber(newIDs []cellID)
	failures() []IndexFailure
}

func (i *Index[V]) add(id cellID, o *wire.Object) {
	values, err := i.computeValues(o, &i.newValues)
	if err != nil {
		i.markFailed(id, o, err)
		return
	}
	for _, v := range values {
		i.addToBucket(v, id)
	}
}

func (i *Index[V]) remove(id cellID, o *wire.Object) {
	for _, v := range i.indexedValues(id, o) {
		i.removeFromBucket(v, id)
	}
	delete(i.failed, id)
}

func (i *Index[V]) update(id cellID, old, updated *wire.Object) {
	before := i.indexedValues(id, old)
	after, err := i.computeValues(updated, &i.newValues)
	if err == nil && i.failed[id] == nil && slices.Equal(before, after) {
		return
	}
	for _, v := range before {
		i.removeFromBucket(v, id)
	}
	delete(i.failed, id)
	if err != nil {
		i.markFailed(id, updated, err)
		return
	}
	for _, v := range after {
		i.addToBucket(v, id)
	}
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
	i.target = buf
	i.indexFunc(o, i.collect)
	return *buf, nil
}

// indexedValues recomputes the values that o was indexed under. If the index function panics now
// but did not before, it is not pure, so the object is removed from every bucket.
func (i *Index[V]) indexedValues(id cellID, o *wire.Object) []V {
	if i.failed[id] != nil {
		return nil
	}
	values, err := i.computeValues(o, &i.oldValues)
	if err != nil {
		i.indexer.recordFailureLocked(IndexFailure{Index: i.name, Key: o.Key(), Err: err})
		for v := range i.buckets {
			i.removeFromBucket(v, id)
		}
	}
	return values
}

func (i *Index[V]) markFailed(id cellID, o *wire.Object, err error) {
	i.failed[id] = err
	i.indexer.recordFailureLocked(IndexFailure{Index: i.name, Key: o.Key(), Err: err})
}

func (i *Index[V]) addToBucket(v V, id cellID) {
	b, ok := i.buckets[v]
	if !ok {
		i.buckets[v] = bucket{single: id}
		i.peakBuckets = max(i.peakBuckets, len(i.buckets))
		return
	}
	if grown := b.with(id, &i.indexer.cells); grown != b {
		i.buckets[v] = grown
	}
}

func (i *Index[V]) removeFromBucket(v V, id cellID) {
	b, ok := i.buckets[v]
	if !ok {
		return
	}
	remaining, nonEmpty := b.without(id, &i.indexer.cells)
	if nonEmpty && remaining != b {
		i.buckets[v] = remaining
	}
	if nonEmpty {
		return
	}
	delete(i.buckets, v)
	if shouldShrink(len(i.buckets), i.peakBuckets) {
		i.buckets, i.peakBuckets = maps.Collect(maps.All(i.buckets)), len(i.buckets)
	}
}

func (i *Index[V]) renumber(newIDs []cellID) {
	for v, b := range i.buckets {
		i.buckets[v] = b.renumber(newIDs, i.indexer.cells.snapshotCount)
	}
	failed := make(map[cellID]error, len(i.failed))
	for id, err := range i.failed {
		failed[newIDs[id]] = err
	}
	i.failed = failed
}

func (i *Index[V]) failures() []IndexFailure {
	all := make([]IndexFailure, 0, len(i.failed))
	for id, err := range i.failed {
		all = append(all, IndexFailure{Index: i.name, Key: i.indexer.cells.keyAt(id), Err: err})
	}
	slices.SortFunc(all, func(a, b IndexFailure) int { return compareKeys(a.Key, b.Key) })
	return all
}

// OwnerUID indexes objects by the UID of every owner, not only the controller.
func OwnerUID(o *wire.Object, add func(types.UID)) {
	for _, owner := range o.Owners() {
		add(owner.UID)
	}
}

// Label indexes objects by the value of one label. Objects without the label are left out.
func Label(key string) func(o *wire.Object, add func(string)) {
	return func(o *wire.Object, add func(string)) {
		if value, ok := o.Label(key); ok {
			add(value)
		}
	}
}

// Annotation indexes objects by the value of one annotation, in either format.
// Objects without the annotation are left out.
func Annotation(key string) func(o *wire.Object, add func(string)) {
	return func(o *wire.Object, add func(string)) {
		if value, ok := o.Annotation(key); ok {
			add(value)
		}
	}
}
