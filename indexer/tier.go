package indexer

import (
	"sync/atomic"

	"millrace/wire"
)

// accessClock decides when an object is idle. It ticks once per sweep, so reads and writes need not
// call time.Now, and objects never age if there is no Packer.
type accessClock struct {
	ticks     atomic.Uint32
	idleTicks atomic.Uint32 // PackConfig.After in ticks; 0 without a Packer
}

// An access time is a tick, starting at firstTick, or one of two markers that always count as idle.
// Objects from the initial list start as neverRead, because most have been idle for days. Their
// first read only marks them readOnce, because a starting controller reads every object once.
const (
	neverRead uint32 = iota
	readOnce
	firstTick
)

func (c *accessClock) now() uint32 { return c.ticks.Load() + firstTick }

// recordRead updates an access time and returns its previous value.
func (c *accessClock) recordRead(lastAccess *atomic.Uint32) uint32 {
	now := c.now()
	previous := lastAccess.Load()
	if previous == neverRead {
		now = readOnce
	}
	if previous != now {
		lastAccess.Store(now) // Storing once per tick avoids cache-line contention between readers.
	}
	return previous
}

func (c *accessClock) recordWrite(lastAccess *atomic.Uint32, initial bool) {
	if initial {
		lastAccess.Store(neverRead)
		return
	}
	lastAccess.Store(c.now())
}

// isIdle reports whether an access is certainly older than PackConfig.After. The access may have
// happened at the end of its tick, so the comparison is strict.
func (c *accessClock) isIdle(lastAccess uint32) bool {
	return lastAccess < firstTick || c.now()-lastAccess > c.idleTicks.Load()
}

// unpack returns the object in a cell, decompressing it if necessary.
func unpack(c cell) *wire.Object {
	if c.plain != nil {
		return c.plain
	}
	o, err := c.packed.Object()
	if err != nil {
		// Packing verified the round trip, so this can only be memory corruption.
		panic(err)
	}
	return o
}

func (x *Indexer) unpackCounted(c cell) *wire.Object {
	if c.plain == nil {
		x.unpacks.Add(1)
	}
	return unpack(c)
}

// readObject returns an object to a reader. A packed object that is read twice within
// PackConfig.After is stored uncompressed again.
func (x *Indexer) readObject(ref cellRef) *wire.Object {
	previous := x.clock.recordRead(ref.lastAccess)
	o := x.unpackCounted(ref.cell)
	if ref.cell.packed != nil && !x.clock.isIdle(previous) {
		x.swap(ref, cell{plain: o})
	}
	return o
}

// swap replaces an object with its packed or plain form, unless the cell has changed since ref was
// taken.
func (x *Indexer) swap(ref cellRef, replacement cell) bool {
	x.mu.Lock()
	defer x.mu.Unlock()
	return x.swapLocked(ref, replacement)
}

func (x *Indexer) swapLocked(ref cellRef, replacement cell) bool {
	if int(ref.id) >= x.cells.size() || x.cells.cellAt(ref.id) != ref.cell {
		return false
	}
	x.removeFromStatsLocked(ref.cell)
	x.cells.set(ref.id, replacement)
	x.addToStatsLocked(replacement)
	return true
}
