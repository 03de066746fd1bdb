package indexer

import "sync/atomic"

// accessClock measures how long objects have been idle. It ticks once per call of Packer.Sweep, so
// reads and writes need not call time.Now. Without a Packer it never ticks.
type accessClock struct {
	ticks              atomic.Uint32
	idleThresholdTicks atomic.Uint32 // PackConfig.After in ticks; 0 without a Packer
}

// An access time is the tick of an object's last read or write. The two values below firstTick are
// for objects from the initial list, most of which have not been used for days. They count as idle
// from the start. They stay idle after one read, because a starting controller reads every object once.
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

// isIdle reports whether an object has gone unused for PackConfig.After. It waits one extra tick,
// because the access may have happened at the very end of its tick.
func (c *accessClock) isIdle(lastAccess uint32) bool {
	return lastAccess < firstTick || c.now()-lastAccess > c.idleThresholdTicks.Load()
}
