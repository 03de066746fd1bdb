package indexer

import (
	"k8s.io/apimachinery/pkg/types"

	"millrace/wire"
)

func (x *Indexer) find(key types.NamespacedName) (found, bool) {
	x.mu.Lock()
	defer x.mu.Unlock()
	p, ok := x.keys.get(key, &x.cells)
	if !ok {
		return found{}, false
	}
	return found{p, x.cells.at(p), x.cells.read(p)}, true
}

// insertLocked stores an object under a new key and returns the ID of its cell.
func (x *Indexer) insertLocked(key types.NamespacedName, o *wire.Object, initial bool) place {
	p := x.cells.take()
	x.fillCellLocked(p, o, initial)
	x.keys.add(key, p)
	x.order.add(p, &x.cells)
	return p
}

// overwriteLocked replaces the object in an occupied cell.
func (x *Indexer) overwriteLocked(p place, o *wire.Object, initial bool) {
	x.leaveLocked(x.cells.at(p))
	x.fillCellLocked(p, o, initial)
}

// fillCellLocked stores o uncompressed, and updates the statistics and the access time.
func (x *Indexer) fillCellLocked(p place, o *wire.Object, initial bool) {
	c := cell{plain: o}
	x.cells.set(p, c)
	x.enterLocked(c)
	x.saved += int64(o.Saved())
	x.policy.written(x.cells.read(p), initial)
}

// eraseLocked frees an object's cell, and compacts the storage if it is mostly empty.
func (x *Indexer) eraseLocked(key types.NamespacedName, p place) {
	x.order.drop(p, &x.cells)
	x.keys.drop(key, &x.cells)
	x.leaveLocked(x.cells.at(p))
	x.cells.drop(p)
	if farBelow(x.order.n, x.cells.size()) {
		x.compactLocked()
	}
}

// compactLocked makes everything anew in the size of what is left, and numbers
// the places in the order of keys: after a mass deletion, the survivors are
// strewn over all cells, and would keep every one of them.
func (x *Indexer) compactLocked() {
	to := make([]place, x.cells.size())
	keys := newTable(x.order.n)
	old := x.cells.view
	x.cells.view, x.cells.unused = view{}, nil
	for _, r := range x.order.runs {
		for _, p := range r.places {
			q := x.cells.take()
			to[p] = q
			x.cells.set(q, old.at(p))
			x.cells.read(q).Store(old.read(p).Load())
			keys.add(x.cells.key(q), q)
		}
	}
	x.keys = keys
	x.order.renumber(to, x.cells.moments)
	for _, i := range x.indices {
		i.renumber(to)
	}
}

// farBelow says whether something that has shrunk should be made anew, because
// it keeps the size of its best day: it would be a quarter of it, and is not
// small anyway. Between two such days the size has to change by three quarters,
// so what that costs is divided among many.
func farBelow(now, most int) bool { return most > 4096 && now < most/4 }
