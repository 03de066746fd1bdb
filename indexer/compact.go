package indexer

// compactIfMostlyEmptyLocked frees memory after a mass deletion. The objectTable is allocated in chunks, and without
// compaction a few remaining objects would keep every chunk allocated.
func (x *Indexer) compactIfMostlyEmptyLocked() {
	if !shouldShrink(x.objects.sortedIDs.count, x.objects.table.capacity()) {
		return
	}
	newIDs := x.objects.compact()
	for _, index := range x.indexes {
		index.remapIDs(newIDs)
	}
}

// compact moves the objects into a table that just fits them. It returns their new IDs, indexed by old ID.
func (s *objectStore) compact() (newIDs []objectID) {
	newIDs = make([]objectID, s.table.capacity())
	keys := newKeyTable(s.sortedIDs.count)
	old := s.table.tableView
	s.table.tableView, s.table.unusedIDs = tableView{}, nil
	for _, seg := range s.sortedIDs.segments {
		for _, id := range seg.ids {
			newID := s.table.allocateID()
			newIDs[id] = newID
			s.table.set(newID, old.objectAt(id))
			s.table.lastAccess(newID).Store(old.lastAccess(id).Load())
			keys.add(s.table.keyAt(newID), newID)
		}
	}
	s.idsByKey = keys
	s.sortedIDs.remapIDs(newIDs, s.table.snapshotCount)
	return newIDs
}

// shouldShrink reports whether a large structure has dropped below a quarter of its peak size and
// should be reallocated. Waiting that long keeps reallocations rare.
func shouldShrink(size, peak int) bool { return peak > 4096 && size < peak/4 }
