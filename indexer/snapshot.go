package indexer

import (
	"slices"
	"sync/atomic"

	"k8s.io/apimachinery/pkg/types"

	"millrace/wire"
)

// maxInlineRefs is the size up to which a snapshot copies a set. A larger set is shared, which forces
// the next write to copy part of it. Most lookups by owner return fewer objects than this.
const maxInlineRefs = 16

// snapshot is an immutable, sorted view of a set of objects, which can be read without the lock. It
// shares its memory with the store, so taking one is quick and hardly delays the writer. In return,
// the writer copies a shared chunk or segment before it modifies it (copy-on-write).
type snapshot struct {
	tableView
	segments       []segment
	from, to       segmentPosition
	inlineRefs     [maxInlineRefs]objectRef // used instead of the fields above for a small set
	inlineRefCount int
}

// objectRef is a storedObject together with its ID and a pointer to its access time.
type objectRef struct {
	id         objectID
	stored     storedObject
	lastAccess *atomic.Uint32
}

func (s *objectTable) snapshotLocked(set *sortedSet) snapshot {
	if set.count <= maxInlineRefs {
		var snap snapshot
		for _, seg := range set.segments {
			for _, id := range seg.ids {
				snap.addInlineRef(s, id)
			}
		}
		return snap
	}
	s.snapshotCount++
	return snapshot{tableView: s.tableView, segments: set.segments, to: segmentPosition{segment: len(set.segments)}}
}

func (snap *snapshot) addInlineRef(s *objectTable, id objectID) {
	snap.inlineRefs[snap.inlineRefCount] = objectRef{id, s.objectAt(id), s.lastAccess(id)}
	snap.inlineRefCount++
}

// restrictToRange keeps only the keys in [from, to).
func (snap *snapshot) restrictToRange(from, to types.NamespacedName) {
	remaining := slices.DeleteFunc(snap.inlineRefs[:snap.inlineRefCount], func(ref objectRef) bool {
		return compareKeys(ref.stored.key(), from) < 0 || compareKeys(ref.stored.key(), to) >= 0
	})
	snap.inlineRefCount = len(remaining)
	snap.from, _ = searchSegments(snap.segments, from, &snap.tableView)
	snap.to, _ = searchSegments(snap.segments, to, &snap.tableView)
}

func (snap *snapshot) iterate(yield func(objectRef) bool) {
	for _, ref := range snap.inlineRefs[:snap.inlineRefCount] {
		if !yield(ref) {
			return
		}
	}
	for i := snap.from.segment; i <= snap.to.segment && i < len(snap.segments); i++ {
		for _, id := range snap.idsInRange(i) {
			if !yield(objectRef{id, snap.objectAt(id), snap.lastAccess(id)}) {
				return
			}
		}
	}
}

// idsInRange returns the part of a segment that is inside the snapshot's range.
func (snap *snapshot) idsInRange(seg int) []objectID {
	ids := snap.segments[seg].ids
	if seg == snap.to.segment {
		ids = ids[:snap.to.offset]
	}
	if seg == snap.from.segment {
		ids = ids[snap.from.offset:]
	}
	return ids
}

func (snap *snapshot) size() int {
	n := snap.inlineRefCount
	for i := snap.from.segment; i <= snap.to.segment && i < len(snap.segments); i++ {
		n += len(snap.idsInRange(i))
	}
	return n
}

// readAll returns all objects of the snapshot, decompressed. This counts as a read of each.
func (snap *snapshot) readAll(x *Indexer) []*wire.Object {
	n := snap.size()
	if n == 0 {
		return nil
	}
	objects := make([]*wire.Object, 0, n)
	for ref := range snap.iterate {
		objects = append(objects, x.readObject(ref))
	}
	return objects
}

func (x *Indexer) snapshotNamespace(namespace string) snapshot {
	snap := x.snapshotAll()
	if namespace != "" {
		from := types.NamespacedName{Namespace: namespace}
		snap.restrictToRange(from, types.NamespacedName{Namespace: namespace + "\x00"}) // the smallest key after the namespace
	}
	return snap
}

func (x *Indexer) snapshotAll() snapshot {
	x.mu.Lock()
	defer x.mu.Unlock()
	return x.objects.table.snapshotLocked(&x.objects.sortedIDs)
}
