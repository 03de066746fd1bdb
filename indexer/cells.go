package indexer

import (
	"slices"
	"sync/atomic"

	"k8s.io/apimachinery/pkg/types"

	"millrace/wire"
)

// cellID is the index of a cell. Sets and indexes store these four-byte IDs, so an update writes
// one cell however many sets contain the object. Only compaction changes an object's ID.
type cellID uint32

// cell holds one object, either plain (uncompressed) or packed. A free cell holds neither.
type cell struct {
	plain  *wire.Object
	packed *wire.Packed
}

func (c cell) isFree() bool { return c.plain == nil && c.packed == nil }

func (c cell) key() types.NamespacedName {
	switch {
	case c.plain != nil:
		return c.plain.Key()
	case c.packed != nil:
		return c.packed.Key()
	}
	return types.NamespacedName{}
}

func (c cell) identity() (types.UID, string) {
	if c.plain != nil {
		return c.plain.UID(), c.plain.ResourceVersion()
	}
	return c.packed.UID(), c.packed.ResourceVersion()
}

const (
	chunkBits = 7
	chunkSize = 1 << chunkBits
)

// chunk is a fixed-size block of cells, and the unit of copy-on-write.
type chunk struct {
	cells *[chunkSize]cell
	// epoch is the snapshot count when cells was allocated. A later snapshot may share the array.
	epoch uint64
	// lastAccess holds each cell's access time (see accessClock). All copies of a chunk share it.
	lastAccess *[chunkSize]atomic.Uint32
}

// cellView gives read access to the live cells or to those of a snapshot.
type cellView struct{ chunks []chunk }

func (v *cellView) cellAt(id cellID) cell { return v.chunks[id>>chunkBits].cells[id%chunkSize] }

func (v *cellView) keyAt(id cellID) types.NamespacedName { return v.cellAt(id).key() }

func (v *cellView) lastAccess(id cellID) *atomic.Uint32 {
	return &v.chunks[id>>chunkBits].lastAccess[id%chunkSize]
}

// size returns the number of cells, including free cells.
func (v *cellView) size() int { return len(v.chunks) << chunkBits }

// cellStore holds the live cells. It is guarded by Indexer.mu.
type cellStore struct {
	cellView
	epoch   uint64 // snapshot count when the chunks slice was last copied
	freeIDs []cellID
	// snapshotCount counts the snapshots ever taken. Memory with a lower epoch may be shared with a
	// snapshot, and must be copied before it is written.
	snapshotCount uint64
}

// unshare copies the chunks slice if a snapshot may share it.
func (s *cellStore) unshare() {
	if s.epoch < s.snapshotCount {
		s.chunks, s.epoch = slices.Clone(s.chunks), s.snapshotCount
	}
}

// set writes one cell, after copying its chunk if a snapshot may share it.
func (s *cellStore) set(id cellID, c cell) {
	i := id >> chunkBits
	if s.chunks[i].epoch < s.snapshotCount {
		s.unshare()
		copied := *s.chunks[i].cells
		s.chunks[i].cells, s.chunks[i].epoch = &copied, s.snapshotCount
	}
	s.chunks[i].cells[id%chunkSize] = c
}

func (s *cellStore) allocate() cellID {
	if len(s.freeIDs) == 0 {
		s.grow()
	}
	last := len(s.freeIDs) - 1
	id := s.freeIDs[last]
	s.freeIDs = s.freeIDs[:last]
	return id
}

func (s *cellStore) grow() {
	first := cellID(s.size())
	s.unshare()
	s.chunks = append(s.chunks, chunk{cells: new([chunkSize]cell), lastAccess: new([chunkSize]atomic.Uint32), epoch: s.snapshotCount})
	for i := range cellID(chunkSize) {
		s.freeIDs = append(s.freeIDs, first+chunkSize-1-i)
	}
}

func (s *cellStore) free(id cellID) {
	s.set(id, cell{})
	s.freeIDs = append(s.freeIDs, id)
}
