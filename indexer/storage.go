package indexer

import (
	"k8s.io/apimachinery/pkg/types"

	"millrace/wire"
)

// objectStore behaves like a sorted map from key to object. Unlike a Go map, it does not store the keys apart from
// the objects, and it can be read through a snapshot. Indexer.mu guards every field except clock.
type objectStore struct {
	table     objectTable // the objects, by ID (objecttable.go)
	idsByKey  keyTable    // the ID of each key (hashtable.go)
	sortedIDs sortedSet   // all IDs in key order, so each namespace is a contiguous range (sortedset.go)

	clock accessClock // finds the objects that are idle enough to compress (idle.go)
	sizes storeSizes  // feeds Stats (stats.go)
}

func newObjectStore() objectStore {
	return objectStore{idsByKey: newKeyTable(0), sizes: storeSizes{dictionaryUsers: map[*wire.Dictionary]int{}}}
}

func (s *objectStore) find(key types.NamespacedName) (objectID, bool) {
	return s.idsByKey.get(key, &s.table)
}

// insert stores an object under a new key and returns its ID.
func (s *objectStore) insert(key types.NamespacedName, o *wire.Object, fromInitialList bool) objectID {
	id := s.table.allocateID()
	s.write(id, o, fromInitialList)
	s.idsByKey.add(key, id)
	s.sortedIDs.add(id, &s.table)
	return id
}

// overwrite replaces the object that is stored under id.
func (s *objectStore) overwrite(id objectID, o *wire.Object, fromInitialList bool) {
	s.sizes.remove(s.table.objectAt(id))
	s.write(id, o, fromInitialList)
}

// write stores o uncompressed, and updates the sizes and the access time.
func (s *objectStore) write(id objectID, o *wire.Object, fromInitialList bool) {
	stored := storedObject{uncompressed: o}
	s.table.set(id, stored)
	s.sizes.add(stored)
	s.sizes.strippedBytes += int64(o.Saved())
	s.clock.recordWrite(s.table.lastAccess(id), fromInitialList)
}

func (s *objectStore) remove(key types.NamespacedName, id objectID) {
	s.sortedIDs.remove(id, &s.table)
	s.idsByKey.remove(key, &s.table)
	s.sizes.remove(s.table.objectAt(id))
	s.table.freeID(id)
}

// lookup finds an object without decompressing it, and does not count as a read.
func (x *Indexer) lookup(key types.NamespacedName) (objectRef, bool) {
	x.mu.Lock()
	defer x.mu.Unlock()
	id, ok := x.objects.find(key)
	if !ok {
		return objectRef{}, false
	}
	return objectRef{id, x.objects.table.objectAt(id), x.objects.table.lastAccess(id)}, true
}
