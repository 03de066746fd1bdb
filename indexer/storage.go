package indexer

import (
	"k8s.io/apimachinery/pkg/types"

	"millrace/wire"
)

func (x *Indexer) lookup(key types.NamespacedName) (cellRef, bool) {
	x.mu.Lock()
	defer x.mu.Unlock()
	id, ok := x.keys.get(key, &x.cells)
	if !ok {
		return cellRef{}, false
	}
	return cellRef{id, x.cells.cellAt(id), x.cells.lastAccess(id)}, true
}

// insertLocked stores an object under a new key and returns the ID of its cell.
func (x *Indexer) insertLocked(key types.NamespacedName, o *wire.Object, initial bool) cellID {
	id := x.cells.allocate()
	x.fillCellLocked(id, o, initial)
	x.keys.add(key, id)
	x.sorted.add(id, &x.cells)
	return id
}

// overwriteLocked replaces the object in an occupied cell.
func (x *Indexer) overwriteLocked(id cellID, o *wire.Object, initial bool) {
	x.removeFromStatsLocked(x.cells.cellAt(id))
	x.fillCellLocked(id, o, initial)
}

// fillCellLocked stores o uncompressed, and updates the statistics and the access time.
func (x *Indexer) fillCellLocked(id cellID, o *wire.Object, initial bool) {
	c := cell{plain: o}
	x.cells.set(id, c)
	x.addToStatsLocked(c)
	x.strippedBytes += int64(o.Saved())
	x.clock.recordWrite(x.cells.lastAccess(id), initial)
}

// eraseLocked frees an object's cell, and compacts the storage if it is mostly empty.
func (x *Indexer) eraseLocked(key types.NamespacedName, id cellID) {
	x.sorted.remove(id, &x.cells)
	x.keys.remove(key, &x.cells)
	x.removeFromStatsLocked(x.cells.cellAt(id))
	x.cells.free(id)
	if shouldShrink(x.sorted.count, x.cells.size()) {
		x.compactLocked()
	}
}

// compactLocked rebuilds the storage at its current size and renumbers the cells in key order.
// Otherwise the few objects left after a mass deletion would keep every chunk allocated.
func (x *Indexer) compactLocked() {
	newIDs := make([]cellID, x.cells.size())
	keys := newKeyTable(x.sorted.count)
	old := x.cells.cellView
	x.cells.cellView, x.cells.freeIDs = cellView{}, nil
	for _, seg := range x.sorted.segments {
		for _, id := range seg.ids {
			newID := x.cells.allocate()
			newIDs[id] = newID
			x.cells.set(newID, old.cellAt(id))
			x.cells.lastAccess(newID).Store(old.lastAccess(id).Load())
			keys.add(x.cells.keyAt(newID), newID)
		}
	}
	x.keys = keys
	x.sorted.renumber(newIDs, x.cells.snapshotCount)
	for _, i := range x.indexes {
		i.renumber(newIDs)
	}
}

// shouldShrink reports whether a large structure has dropped below a quarter of its peak size and
// should be reallocated. The wide margin amortizes the cost of reallocating.
func shouldShrink(size, peak int) bool { return peak > 4096 && size < peak/4 }
