package indexer

// bucket holds the objects under one index value, in key order, and is never empty. A single
// member, which is common, is stored inline and needs no allocation.
type bucket struct {
	single cellID
	set    *sortedSet // nil if there is only one member
}

func (b bucket) with(id cellID, cells *cellStore) bucket {
	if b.set == nil {
		if b.single == id {
			return b
		}
		b.set = &sortedSet{}
		b.set.add(b.single, cells)
	}
	b.set.add(id, cells)
	return b
}

// without returns the bucket without id, and whether any member is left.
func (b bucket) without(id cellID, cells *cellStore) (bucket, bool) {
	if b.set == nil {
		return b, b.single != id
	}
	b.set.remove(id, cells)
	if b.set.count == 1 {
		return bucket{single: b.set.segments[0].ids[0]}, true
	}
	return b, true
}

func (b bucket) renumber(newIDs []cellID, snapshotCount uint64) bucket {
	if b.set == nil {
		return bucket{single: newIDs[b.single]}
	}
	b.set.renumber(newIDs, snapshotCount)
	return b
}
