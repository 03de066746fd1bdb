package indexer

import (
	"cmp"
	"slices"

	"k8s.io/apimachinery/pkg/types"
)

// segmentSize is the capacity of a segment. It bounds the cost of an insert and of a copy-on-write.
const segmentSize = 256

// segment is a sorted part of a sortedSet. Like a chunk, it must be copied before a write if its
// epoch is lower than the snapshot count.
type segment struct {
	ids   []cellID // never empty
	epoch uint64
}

// sortedSet is a set of cell IDs in key order, split into segments. The keys stay in the cells.
type sortedSet struct {
	segments []segment
	count    int
	epoch    uint64 // snapshot count when the segments slice was last copied
}

func compareKeys(a, b types.NamespacedName) int {
	return cmp.Or(cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Name, b.Name))
}

type setPosition struct{ segment, offset int }

// search returns the position of a key, or the position at which it would be inserted.
func search(segments []segment, key types.NamespacedName, v *cellView) (pos setPosition, found bool) {
	// Find the last segment that starts at or before the key.
	i, found := slices.BinarySearchFunc(segments, key, func(seg segment, key types.NamespacedName) int {
		return compareKeys(v.keyAt(seg.ids[0]), key)
	})
	if found {
		return setPosition{segment: i}, true
	}
	if i == 0 {
		return setPosition{}, false
	}
	i--
	offset, found := slices.BinarySearchFunc(segments[i].ids, key, func(id cellID, key types.NamespacedName) int {
		return compareKeys(v.keyAt(id), key)
	})
	return setPosition{i, offset}, found
}

// unshare copies the segments slice, and the given segment, if a snapshot may share them.
func (set *sortedSet) unshare(snapshotCount uint64, i int) {
	if set.epoch < snapshotCount {
		set.segments, set.epoch = slices.Clone(set.segments), snapshotCount
	}
	if i == len(set.segments) {
		return
	}
	if seg := &set.segments[i]; seg.epoch < snapshotCount {
		seg.ids, seg.epoch = slices.Clone(seg.ids), snapshotCount
	}
}

// add inserts id unless it is present. The cell must already hold the object.
func (set *sortedSet) add(id cellID, cells *cellStore) {
	pos, found := search(set.segments, cells.keyAt(id), &cells.cellView)
	if found {
		return
	}
	set.count++
	set.unshare(cells.snapshotCount, pos.segment)
	if pos.segment < len(set.segments) && len(set.segments[pos.segment].ids) == segmentSize {
		pos = set.split(pos)
	}
	if pos.segment == len(set.segments) {
		set.segments = append(set.segments, segment{ids: []cellID{id}, epoch: cells.snapshotCount})
		return
	}
	seg := &set.segments[pos.segment]
	seg.ids = slices.Insert(seg.ids, pos.offset, id)
}

// split halves a full segment and returns the adjusted position. An insert at the very end starts a
// new segment instead, so that sorted input, such as a list, fills its segments.
func (set *sortedSet) split(pos setPosition) setPosition {
	if pos.segment == len(set.segments)-1 && pos.offset == segmentSize {
		return setPosition{segment: len(set.segments)}
	}
	seg := set.segments[pos.segment]
	const half = segmentSize / 2
	set.segments = slices.Insert(set.segments, pos.segment+1, segment{ids: slices.Clone(seg.ids[half:]), epoch: seg.epoch})
	set.segments[pos.segment].ids = slices.Clone(seg.ids[:half])
	if pos.offset > half {
		return setPosition{pos.segment + 1, pos.offset - half}
	}
	return pos
}

// remove deletes id. The cell must still hold the object.
func (set *sortedSet) remove(id cellID, cells *cellStore) {
	pos, found := search(set.segments, cells.keyAt(id), &cells.cellView)
	if !found || set.segments[pos.segment].ids[pos.offset] != id {
		return
	}
	set.count--
	set.unshare(cells.snapshotCount, pos.segment)
	seg := &set.segments[pos.segment]
	if len(seg.ids) == 1 {
		set.segments = slices.Delete(set.segments, pos.segment, pos.segment+1)
		return
	}
	seg.ids = slices.Delete(seg.ids, pos.offset, pos.offset+1)
	set.mergeSmall(pos.segment, cells.snapshotCount)
}

// mergeSmall merges segment i with a neighbor if both fit in half a segment, so that deletions do
// not leave many small segments.
func (set *sortedSet) mergeSmall(i int, snapshotCount uint64) {
	if i > 0 && len(set.segments[i-1].ids)+len(set.segments[i].ids) <= segmentSize/2 {
		i--
	}
	if i+1 == len(set.segments) || len(set.segments[i].ids)+len(set.segments[i+1].ids) > segmentSize/2 {
		return
	}
	set.segments[i] = segment{ids: slices.Concat(set.segments[i].ids, set.segments[i+1].ids), epoch: snapshotCount}
	set.segments = slices.Delete(set.segments, i+1, i+2)
}

func (set *sortedSet) renumber(newIDs []cellID, snapshotCount uint64) {
	for i := range set.segments {
		set.unshare(snapshotCount, i)
		for j, id := range set.segments[i].ids {
			set.segments[i].ids[j] = newIDs[id]
		}
	}
}
