package indexer

// bucket holds the IDs of the objects under one index value, in key order. It is never empty. Many
// buckets have only one ID, which is stored inline to avoid an allocation.
type bucket struct {
	onlyID objectID
	ids    *sortedSet // nil if the bucket holds only onlyID
}

func (b bucket) len() int {
	if b.ids == nil {
		return 1
	}
	return b.ids.count
}

func (b bucket) snapshot(table *objectTable) (snap snapshot) {
	if b.ids == nil {
		snap.addInlineRef(table, b.onlyID)
		return snap
	}
	return table.snapshotLocked(b.ids)
}

func (b bucket) withID(id objectID, table *objectTable) bucket {
	if b.ids == nil {
		if b.onlyID == id {
			return b
		}
		b.ids = &sortedSet{}
		b.ids.add(b.onlyID, table)
	}
	b.ids.add(id, table)
	return b
}

// withoutID returns the bucket with id removed, and whether any ID is left.
func (b bucket) withoutID(id objectID, table *objectTable) (bucket, bool) {
	if b.ids == nil {
		return b, b.onlyID != id
	}
	b.ids.remove(id, table)
	if b.ids.count == 1 {
		return bucket{onlyID: b.ids.segments[0].ids[0]}, true
	}
	return b, true
}

func (b bucket) remapIDs(newIDs []objectID, snapshotCount uint64) bucket {
	if b.ids == nil {
		return bucket{onlyID: newIDs[b.onlyID]}
	}
	b.ids.remapIDs(newIDs, snapshotCount)
	return b
}
