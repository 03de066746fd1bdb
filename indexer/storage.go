package indexer

import (
	"k8s.io/apimachinery/pkg/types"

	"millrace/wire"
)

func (x *Indexer) lookup(key types.NamespacedName) (objectRef, bool) {
	x.mu.Lock()
	defer x.mu.Unlock()
	id, ok := x.idsByKey.get(key, &x.table)
	if !ok {
		return objectRef{}, false
	}
	return objectRef{id, x.table.objectAt(id), x.table.lastAccess(id)}, true
}

// insertLocked stores an object under a new key and returns its ID.
func (x *Indexer) insertLocked(key types.NamespacedName, o *wire.Object, fromInitialList bool) objectID {
	id := x.table.allocateID()
	x.storeUncompressedLocked(id, o, fromInitialList)
	x.idsByKey.add(key, id)
	x.sortedIDs.add(id, &x.table)
	return id
}

// overwriteLocked replaces the object that is stored under id.
func (x *Indexer) overwriteLocked(id objectID, o *wire.Object, fromInitialList bool) {
	x.removeFromStatsLocked(x.table.objectAt(id))
	x.storeUncompressedLocked(id, o, fromInitialList)
}

// storeUncompressedLocked stores o under id, and updates the statistics and the access time.
func (x *Indexer) storeUncompressedLocked(id objectID, o *wire.Object, fromInitialList bool) {
	c := storedObject{uncompressed: o}
	x.table.set(id, c)
	x.addToStatsLocked(c)
	x.strippedBytes += int64(o.Saved())
	x.clock.recordWrite(x.table.lastAccess(id), fromInitialList)
}

// removeFromStorageLocked removes an object from storage, and compacts the storage if it is mostly empty.
func (x *Indexer) removeFromStorageLocked(key types.NamespacedName, id objectID) {
	x.sortedIDs.remove(id, &x.table)
	x.idsByKey.remove(key, &x.table)
	x.removeFromStatsLocked(x.table.objectAt(id))
	x.table.freeID(id)
	if shouldShrink(x.sortedIDs.count, x.table.capacity()) {
		x.compactLocked()
	}
}

// compactLocked rebuilds the storage at its current size and reassigns the IDs in key order.
// Otherwise the few objects left after a mass deletion would keep every chunk allocated.
func (x *Indexer) compactLocked() {
	newIDs := make([]objectID, x.table.capacity())
	keys := newKeyTable(x.sortedIDs.count)
	old := x.table.tableView
	x.table.tableView, x.table.unusedIDs = tableView{}, nil
	for _, seg := range x.sortedIDs.segments {
		for _, id := range seg.ids {
			newID := x.table.allocateID()
			newIDs[id] = newID
			x.table.set(newID, old.objectAt(id))
			x.table.lastAccess(newID).Store(old.lastAccess(id).Load())
			keys.add(x.table.keyAt(newID), newID)
		}
	}
	x.idsByKey = keys
	x.sortedIDs.remapIDs(newIDs, x.table.snapshotCount)
	for _, i := range x.indexes {
		i.remapIDs(newIDs)
	}
}

// shouldShrink reports whether a large structure has dropped below a quarter of its peak size and
// should be reallocated. Waiting that long keeps reallocations rare.
func shouldShrink(size, peak int) bool { return peak > 4096 && size < peak/4 }
