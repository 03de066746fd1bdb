package indexer

import (
	"cmp"
	"slices"

	"k8s.io/apimachinery/pkg/types"
)

// segmentSize is the capacity of a segment. It bounds the cost of an insert and of a copy-on-write.
const segmentSize = 256

// segment is a contiguous part of a sortedSet. It must be copied before a write if a snapshot was
// taken since its last copy.
type segment struct {
	ids                     []objectID // never empty
	snapshotCountAtLastCopy uint64
}

// sortedSet is a set of object IDs in key order, split into segments. It reads the keys from the
// objectTable.
type sortedSet struct {
	segments                []segment
	count                   int
	snapshotCountAtLastCopy uint64 // objectTable.snapshotCount when the segments slice was last copied
}

func compareKeys(a, b types.NamespacedName) int {
	return cmp.Or(cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Name, b.Name))
}

type segmentPosition struct{ segment, offset int }

// searchSegments returns the position of a key, or the position at which it would be inserted.
func searchSegments(segments []segment, key types.NamespacedName, v *tableView) (pos segmentPosition, found bool) {
	// Find the last segment that starts at or before the key.
	i, found := slices.BinarySearchFunc(segments, key, func(seg segment, key types.NamespacedName) int {
		return compareKeys(v.keyAt(seg.ids[0]), key)
	})
	if found {
		return segmentPosition{segment: i}, true
	}
	if i == 0 {
		return segmentPosition{}, false
	}
	i--
	offset, found := slices.BinarySearchFunc(segments[i].ids, key, func(id objectID, key types.NamespacedName) int {
		return compareKeys(v.keyAt(id), key)
	})
	return segmentPosition{i, offset}, found
}

// copyIfShared copies the segments slice, and segment i, if a snapshot may share them.
func (set *sortedSet) copyIfShared(snapshotCount uint64, i int) {
	if set.snapshotCountAtLastCopy < snapshotCount {
		set.segments, set.snapshotCountAtLastCopy = slices.Clone(set.segments), snapshotCount
	}
	if i == len(set.segments) {
		return
	}
	if seg := &set.segments[i]; seg.snapshotCountAtLastCopy < snapshotCount {
		seg.ids, seg.snapshotCountAtLastCopy = slices.Clone(seg.ids), snapshotCount
	}
}

// add inserts id unless it is present. The object must already be in the objectTable.
func (set *sortedSet) add(id objectID, table *objectTable) {
	pos, found := searchSegments(set.segments, table.keyAt(id), &table.tableView)
	if found {
		return
	}
	set.count++
	set.copyIfShared(table.snapshotCount, pos.segment)
	if pos.segment < len(set.segments) && len(set.segments[pos.segment].ids) == segmentSize {
		pos = set.splitSegment(pos)
	}
	if pos.segment == len(set.segments) {
		set.segments = append(set.segments, segment{ids: []objectID{id}, snapshotCountAtLastCopy: table.snapshotCount})
		return
	}
	seg := &set.segments[pos.segment]
	seg.ids = slices.Insert(seg.ids, pos.offset, id)
}

// splitSegment halves a full segment and returns the adjusted insert position. An insert at the
// very end starts a new segment instead, so that inserting keys in order does not leave segments
// half empty.
func (set *sortedSet) splitSegment(pos segmentPosition) segmentPosition {
	if pos.segment == len(set.segments)-1 && pos.offset == segmentSize {
		return segmentPosition{segment: len(set.segments)}
	}
	seg := set.segments[pos.segment]
	const half = segmentSize / 2
	set.segments = slices.Insert(set.segments, pos.segment+1, segment{ids: slices.Clone(seg.ids[half:]), snapshotCountAtLastCopy: seg.snapshotCountAtLastCopy})
	set.segments[pos.segment].ids = slices.Clone(seg.ids[:half])
	if pos.offset > half {
		return segmentPosition{pos.segment + 1, pos.offset - half}
	}
	return pos
}

// remove deletes id from the set. The object must still be in the objectTable.
func (set *sortedSet) remove(id objectID, table *objectTable) {
	pos, found := searchSegments(set.segments, table.keyAt(id), &table.tableView)
	if !found || set.segments[pos.segment].ids[pos.offset] != id {
		return
	}
	set.count--
	set.copyIfShared(table.snapshotCount, pos.segment)
	seg := &set.segments[pos.segment]
	if len(seg.ids) == 1 {
		set.segments = slices.Delete(set.segments, pos.segment, pos.segment+1)
		return
	}
	seg.ids = slices.Delete(seg.ids, pos.offset, pos.offset+1)
	set.mergeSmallSegments(pos.segment, table.snapshotCount)
}

// mergeSmallSegments merges segment i with a neighbor if together they fit in half a segment, so
// that deletions do not leave many small segments.
func (set *sortedSet) mergeSmallSegments(i int, snapshotCount uint64) {
	if i > 0 && len(set.segments[i-1].ids)+len(set.segments[i].ids) <= segmentSize/2 {
		i--
	}
	if i+1 == len(set.segments) || len(set.segments[i].ids)+len(set.segments[i+1].ids) > segmentSize/2 {
		return
	}
	set.segments[i] = segment{ids: slices.Concat(set.segments[i].ids, set.segments[i+1].ids), snapshotCountAtLastCopy: snapshotCount}
	set.segments = slices.Delete(set.segments, i+1, i+2)
}

func (set *sortedSet) remapIDs(newIDs []objectID, snapshotCount uint64) {
	for i := range set.segments {
		set.copyIfShared(snapshotCount, i)
		for j, id := range set.segments[i].ids {
			set.segments[i].ids[j] = newIDs[id]
		}
	}
}
