package indexer

import (
	"sync/atomic"

	"k8s.io/apimachinery/pkg/types"

	"millrace/wire"
)

// accessClock measures how long objects have been idle. It ticks once per call of Packer.Sweep, so
// reads and writes need not call time.Now. Without a Packer it never ticks.
type accessClock struct {
	ticks              atomic.Uint32
	idleThresholdTicks atomic.Uint32 // PackConfig.After in ticks; 0 without a Packer
}

// An access time is a clock tick, counted from firstTick, or one of the special values neverRead
// and readOnce, which both count as idle. Objects from the initial list start as neverRead, because
// most have been idle for days. A starting controller reads every object once, so the first read
// only sets readOnce and the object stays idle.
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
		lastAccess.Store(now) // Skipping redundant stores avoids cache-line contention between readers.
	}
	return previous
}

func (c *accessClock) recordWrite(lastAccess *atomic.Uint32, fromInitialList bool) {
	if fromInitialList {
		lastAccess.Store(neverRead)
		return
	}
	lastAccess.Store(c.now())
}

// isIdle reports whether lastAccess is certainly older than PackConfig.After. It uses > rather than
// >=, because the access may have happened at the very end of its tick.
func (c *accessClock) isIdle(lastAccess uint32) bool {
	return lastAccess < firstTick || c.now()-lastAccess > c.idleThresholdTicks.Load()
}

// decompress returns the stored object, decompressing it if necessary.
func decompress(c storedObject) *wire.Object {
	if c.uncompressed != nil {
		return c.uncompressed
	}
	o, err := c.compressed.Object()
	if err != nil {
		// Pack verified that the object decompresses, so this can only be memory corruption.
		panic(err)
	}
	return o
}

func (x *Indexer) decompressAndCount(c storedObject) *wire.Object {
	if c.uncompressed == nil {
		x.decompressCount.Add(1)
	}
	return decompress(c)
}

// readKey returns an object to a reader, or nil, and reports whether the object was unused until now.
func (x *Indexer) readKey(key types.NamespacedName) (o *wire.Object, wasIdle bool) {
	ref, ok := x.lookup(key)
	if !ok {
		x.scope.checkMissingKey(x.name, key)
		return nil, false
	}
	wasIdle = ref.stored.compressed != nil || ref.lastAccess.Load() == neverRead
	return x.readObject(ref), wasIdle
}

// readObject returns an object to a reader. A compressed object that is read twice within
// PackConfig.After is stored uncompressed again.
func (x *Indexer) readObject(ref objectRef) *wire.Object {
	previous := x.clock.recordRead(ref.lastAccess)
	o := x.decompressAndCount(ref.stored)
	if ref.stored.compressed != nil && !x.clock.isIdle(previous) {
		x.replaceIfUnchanged(ref, storedObject{uncompressed: o})
	}
	return o
}

// replaceIfUnchanged replaces an object with its compressed or uncompressed form. It does nothing
// if the stored object has changed since ref was taken.
func (x *Indexer) replaceIfUnchanged(ref objectRef, replacement storedObject) bool {
	x.mu.Lock()
	defer x.mu.Unlock()
	return x.replaceIfUnchangedLocked(ref, replacement)
}

func (x *Indexer) replaceIfUnchangedLocked(ref objectRef, replacement storedObject) bool {
	if int(ref.id) >= x.table.capacity() || x.table.objectAt(ref.id) != ref.stored {
		return false
	}
	x.removeFromStatsLocked(ref.stored)
	x.table.set(ref.id, replacement)
	x.addToStatsLocked(replacement)
	return true
}
