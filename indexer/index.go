package indexer

import (
	"hash/maphash"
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

	buckets         map[V]bucket
	peakBucketCount int

	// checksums holds a hash of the values that each objectID is indexed under, to detect an impure indexFunc.
	// An object without values has the checksum 0, or lies beyond the end.
	checksums []uint32
	seed      maphash.Seed

	// errorsByID holds the objects on which indexFunc panicked. They are in no bucket.
	errorsByID map[objectID]error
	hasFailed  bool // indexFunc has panicked at least once

	// oldValues and newValues are reusable buffers, so that an update with unchanged values does
	// not allocate. appendValue is the callback passed to indexFunc. It appends to appendTarget.
	oldValues, newValues []V
	appendTarget         *[]V
	appendValue          func(V)
}

// AddIndex adds an index to x, and panics if the name is taken. It may be called while x runs, but
// it locks the cache until every object has been decompressed and indexed.
//
// values calls add for each value to index an object under; duplicates count once. It should be a
// pure function of the object, because it is called again to remove the object. If it then gives other
// values, the removal searches the whole index. It runs with x locked, so it must be fast and must not
// call x. The index retains the values, so clone a string that is part of a large buffer.
// If values panics, see IndexFailure.
func AddIndex[V comparable](x *Indexer, name string, values func(o *wire.Object, add func(V))) *Index[V] {
	i := &Index[V]{indexer: x, name: name, indexFunc: values, buckets: map[V]bucket{}, errorsByID: map[objectID]error{}, seed: maphash.MakeSeed()}
	i.appendValue = func(v V) { *i.appendTarget = append(*i.appendTarget, v) }
	x.mu.Lock()
	defer x.mu.Unlock()
	if slices.ContainsFunc(x.indexes, func(other untypedIndex) bool { return other.indexName() == name }) {
		panic("indexer " + x.name + ": index " + name + " already exists")
	}
	x.indexes = append(x.indexes, i)
	for _, seg := range x.objects.sortedIDs.segments {
		for _, id := range seg.ids {
			i.add(id, decompress(x.objects.table.objectAt(id)))
		}
	}
	return i
}

// Keys returns the sorted keys of the objects indexed under v.
func (i *Index[V]) Keys(v V) []types.NamespacedName {
	snap := i.snapshotBucket(v)
	keys := make([]types.NamespacedName, 0, snap.size())
	for ref := range snap.iterate {
		keys = append(keys, ref.stored.key())
	}
	return keys
}

// Objects returns a snapshot of the objects indexed under v, in key order.
func (i *Index[V]) Objects(v V) []*wire.Object {
	snap := i.snapshotBucket(v)
	return snap.readAll(i.indexer)
}

func (i *Index[V]) snapshotBucket(v V) snapshot {
	i.indexer.mu.Lock()
	defer i.indexer.mu.Unlock()
	if b, ok := i.buckets[v]; ok {
		return b.snapshot(&i.indexer.objects.table)
	}
	return snapshot{}
}

// Len returns the number of objects indexed under v.
func (i *Index[V]) Len(v V) int {
	i.indexer.mu.Lock()
	defer i.indexer.mu.Unlock()
	if b, ok := i.buckets[v]; ok {
		return b.len()
	}
	return 0
}

// Values returns the number of distinct values in the index.
func (i *Index[V]) Values() int {
	i.indexer.mu.Lock()
	defer i.indexer.mu.Unlock()
	return len(i.buckets)
}

// untypedIndex is an Index[V] without its type parameter. The caller must hold Indexer.mu. Call add
// after storing an object and remove before deleting it, because both read its key from the store.
type untypedIndex interface {
	indexName() string
	add(id objectID, o *wire.Object)
	remove(id objectID, o *wire.Object)
	update(id objectID, old, updated *wire.Object)
	remapIDs(newIDs []objectID)
	failures() []IndexFailure
}

func (i *Index[V]) indexName() string { return i.name }

func (i *Index[V]) add(id objectID, o *wire.Object) {
	values, err := i.computeValues(o, &i.newValues)
	if err != nil {
		i.recordFailure(id, o, err)
		return
	}
	for _, v := range values {
		i.addToBucket(v, id)
	}
	i.setChecksum(id, values)
}

func (i *Index[V]) remove(id objectID, o *wire.Object) {
	for _, v := range i.previouslyIndexedValues(id, o) {
		i.removeFromBucket(v, id)
	}
	delete(i.errorsByID, id)
	i.setChecksum(id, nil)
}

func (i *Index[V]) update(id objectID, old, updated *wire.Object) {
	before := i.previouslyIndexedValues(id, old)
	after, err := i.computeValues(updated, &i.newValues)
	i.setChecksum(id, after)
	if err == nil && i.errorsByID[id] == nil && slices.Equal(before, after) {
		return
	}
	for _, v := range before {
		i.removeFromBucket(v, id)
	}
	delete(i.errorsByID, id)
	if err != nil {
		i.recordFailure(id, updated, err)
		return
	}
	for _, v := range after {
		i.addToBucket(v, id)
	}
}

func (i *Index[V]) addToBucket(v V, id objectID) {
	b, ok := i.buckets[v]
	if !ok {
		i.buckets[v] = bucket{onlyID: id}
		i.peakBucketCount = max(i.peakBucketCount, len(i.buckets))
		return
	}
	if grown := b.withID(id, &i.indexer.objects.table); grown != b {
		i.buckets[v] = grown
	}
}

func (i *Index[V]) removeFromBucket(v V, id objectID) {
	b, ok := i.buckets[v]
	if !ok {
		return
	}
	remaining, nonEmpty := b.withoutID(id, &i.indexer.objects.table)
	if nonEmpty && remaining != b {
		i.buckets[v] = remaining
	}
	if nonEmpty {
		return
	}
	delete(i.buckets, v)
	if shouldShrink(len(i.buckets), i.peakBucketCount) {
		i.buckets, i.peakBucketCount = maps.Collect(maps.All(i.buckets)), len(i.buckets)
	}
}

func (i *Index[V]) remapIDs(newIDs []objectID) {
	for v, b := range i.buckets {
		i.buckets[v] = b.remapIDs(newIDs, i.indexer.objects.table.snapshotCount)
	}
	failed := make(map[objectID]error, len(i.errorsByID))
	for id, err := range i.errorsByID {
		failed[newIDs[id]] = err
	}
	i.errorsByID = failed
	old := i.checksums
	i.checksums = nil
	for id, sum := range old {
		if sum != 0 {
			i.storeChecksum(newIDs[id], sum)
		}
	}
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

// Annotation indexes JSON or protobuf objects by the value of one annotation. Objects without the
// annotation are left out.
func Annotation(key string) func(o *wire.Object, add func(string)) {
	return func(o *wire.Object, add func(string)) {
		if value, ok := o.Annotation(key); ok {
			add(value)
		}
	}
}
