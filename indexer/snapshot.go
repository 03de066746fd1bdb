package indexer

import (
	"slices"
	"sync/atomic"

	"k8s.io/apimachinery/pkg/types"

	"millrace/wire"
)

// maxInlineRefs is the largest set that a snapshot copies outright, which spares the writer a
// copy-on-write. Most owners have fewer children than this.
const maxInlineRefs = 16

// snapshot is an immutable, sorted view of a set of objects, and is read without a lock. Taking a
// snapshot copies only two slice headers; the writer then copies any chunk or segment before
// modifying it. Copying a large set under the lock would block the writer whenever a reader was
// descheduled, which is nearly always if there are many readers.
type snapshot struct {
	cellView
	segments  []segment
	from, to  setPosition
	inline    [maxInlineRefs]cellRef // used instead of the fields above for a small set
	inlineLen int
}

// cellRef is a copy of a cell, with its ID and a pointer to its access time.
type cellRef struct {
	id         cellID
	cell       cell
	lastAccess *atomic.Uint32
}

func (s *cellStore) snapshotLocked(set *sortedSet) snapshot {
	if set.count <= maxInlineRefs {
		var snap snapshot
		for _, seg := range set.segments {
			for _, id := range seg.ids {
				snap.addInline(s, id)
			}
		}
		return snap
	}
	s.snapshotCount++
	return snapshot{cellView: s.cellView, segments: set.segments, to: setPosition{segment: len(set.segments)}}
}

func (snap *snapshot) addInline(s *cellStore, id cellID) {
	snap.inline[snap.inlineLen] = cellRef{id, s.cellAt(id), s.lastAccess(id)}
	snap.inlineLen++
}

// narrow restricts the snapshot to the keys in [from, to).
func (snap *snapshot) narrow(from, to types.NamespacedName) {
	remaining := slices.DeleteFunc(snap.inline[:snap.inlineLen], func(ref cellRef) bool {
		return compareKeys(ref.cell.key(), from) < 0 || compareKeys(ref.cell.key(), to) >= 0
	})
	snap.inlineLen = len(remaining)
	snap.from, _ = search(snap.segments, from, &snap.cellView)
	snap.to, _ = search(snap.segments, to, &snap.cellView)
}

func (snap *snapshot) all(yield func(cellRef) bool) {
	for _, ref := range snap.inline[:snap.inlineLen] {
		if !yield(ref) {
			return
		}
	}
	for i := snap.from.segment; i <= snap.to.segment && i < len(snap.segments); i++ {
		for _, id := range snap.idsInRange(i) {
			if !yield(cellRef{id, snap.cellAt(id), snap.lastAccess(id)}) {
				return
			}
		}
	}
}

// idsInRange returns the part of a segment that is inside the snapshot's range.
func (snap *snapshot) idsInRange(seg int) []cellID {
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
	n := snap.inlineLen
	for i := snap.from.segment; i <= snap.to.segment && i < len(snap.segments); i++ {
		n += len(snap.idsInRange(i))
	}
	return n
}

// objects returns all objects, unpacked. This counts as a read of each.
func (snap *snapshot) objects(x *Indexer) []*wire.Object {
	n := snap.size()
	if n == 0 {
		return nil
	}
	objects := make([]*wire.Object, 0, n)
	for ref := range snap.all {
		objects = append(objects, x.readObject(ref))
	}
	return objects
}

func (x *Indexer) snapshot(namespace string) snapshot {
	snap := x.snapshotAll()
	if namespace != "" {
		from := types.NamespacedName{Namespace: namespace}
		snap.narrow(from, types.NamespacedName{Namespace: namespace + "\x00"}) // the smallest key after the namespace
	}
	return snap
}

func (x *Indexer) snapshotAll() snapshot {
	x.mu.Lock()
	defer x.mu.Unlock()
	return x.cells.snapshotLocked(&x.sorted)
}
