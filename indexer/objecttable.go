package indexer

import (
	"slices"
	"sync/atomic"

	"k8s.io/apimachinery/pkg/types"

	"millrace/wire"
)

// objectID is an object's position in the objectTable. Sets and indexes store these four-byte IDs
// instead of pointers, so an update writes only the table. Only compaction changes an object's ID.
type objectID uint32

// storedObject is a cached object in either uncompressed or compressed form. Both fields are nil
// for an unused ID.
type storedObject struct {
	uncompressed *wire.Object
	compressed   *wire.Packed
}

func (c storedObject) isEmpty() bool { return c.uncompressed == nil && c.compressed == nil }

func (c storedObject) key() types.NamespacedName {
	switch {
	case c.uncompressed != nil:
		return c.uncompressed.Key()
	case c.compressed != nil:
		return c.compressed.Key()
	}
	return types.NamespacedName{}
}

func (c storedObject) uidAndVersion() (types.UID, string) {
	if c.uncompressed != nil {
		return c.uncompressed.UID(), c.uncompressed.ResourceVersion()
	}
	return c.compressed.UID(), c.compressed.ResourceVersion()
}

const (
	chunkSizeLog2 = 7
	chunkSize     = 1 << chunkSizeLog2
)

// tableChunk is a fixed-size block of the objectTable, and the unit of copy-on-write.
type tableChunk struct {
	objects *[chunkSize]storedObject
	// snapshotCountAtLastCopy is objectTable.snapshotCount when objects was allocated or copied.
	snapshotCountAtLastCopy uint64
	// lastAccess holds each object's access time (see accessClock). All copies of a chunk share it.
	lastAccess *[chunkSize]atomic.Uint32
}

// tableView gives read access to the objectTable, or to a snapshot of it.
type tableView struct{ chunks []tableChunk }

func (v *tableView) objectAt(id objectID) storedObject {
	return v.chunks[id>>chunkSizeLog2].objects[id%chunkSize]
}

func (v *tableView) keyAt(id objectID) types.NamespacedName { return v.objectAt(id).key() }

func (v *tableView) lastAccess(id objectID) *atomic.Uint32 {
	return &v.chunks[id>>chunkSizeLog2].lastAccess[id%chunkSize]
}

// capacity returns the number of IDs in the table, including unused IDs.
func (v *tableView) capacity() int { return len(v.chunks) << chunkSizeLog2 }

// objectTable stores the cached objects by ID. It is guarded by Indexer.mu.
type objectTable struct {
	tableView
	snapshotCountAtLastCopy uint64 // snapshotCount when the chunks slice was last copied
	unusedIDs               []objectID
	// snapshotCount counts the snapshots ever taken. Each chunk and slice records this count when it
	// is copied. If the count has grown since, a snapshot may share it, and a write must copy it again.
	snapshotCount uint64
}

// copyIfShared copies the chunks slice if a snapshot may share it.
func (s *objectTable) copyIfShared() {
	if s.snapshotCountAtLastCopy < s.snapshotCount {
		s.chunks, s.snapshotCountAtLastCopy = slices.Clone(s.chunks), s.snapshotCount
	}
}

// set stores an object under id. It first copies the chunk if a snapshot may share it.
func (s *objectTable) set(id objectID, c storedObject) {
	i := id >> chunkSizeLog2
	if s.chunks[i].snapshotCountAtLastCopy < s.snapshotCount {
		s.copyIfShared()
		copied := *s.chunks[i].objects
		s.chunks[i].objects, s.chunks[i].snapshotCountAtLastCopy = &copied, s.snapshotCount
	}
	s.chunks[i].objects[id%chunkSize] = c
}

func (s *objectTable) allocateID() objectID {
	if len(s.unusedIDs) == 0 {
		s.grow()
	}
	last := len(s.unusedIDs) - 1
	id := s.unusedIDs[last]
	s.unusedIDs = s.unusedIDs[:last]
	return id
}

func (s *objectTable) grow() {
	first := objectID(s.capacity())
	s.copyIfShared()
	s.chunks = append(s.chunks, tableChunk{objects: new([chunkSize]storedObject), lastAccess: new([chunkSize]atomic.Uint32),
		snapshotCountAtLastCopy: s.snapshotCount})
	for i := range objectID(chunkSize) {
		s.unusedIDs = append(s.unusedIDs, first+chunkSize-1-i)
	}
}

func (s *objectTable) freeID(id objectID) {
	s.set(id, storedObject{})
	s.unusedIDs = append(s.unusedIDs, id)
}
