package indexer

import (
	"hash/maphash"

	"k8s.io/apimachinery/pkg/types"
)

// keyTable is a hash table with linear probing that maps keys to object IDs. It reads keys from the
// objectTable, whereas a Go map would store each key again, at 50 bytes or more. An entry holds the
// key's hash in its upper 32 bits and the object ID plus one in its lower 32. Zero means empty.
type keyTable struct {
	seed    maphash.Seed
	entries []uint64 // length is a power of two; at most 3/4 full
	count   int
}

const minTableSize = 64

func newKeyTable(n int) keyTable {
	size := minTableSize
	for size*3/4 < n {
		size *= 2
	}
	return keyTable{seed: maphash.MakeSeed(), entries: make([]uint64, size)}
}

func (t *keyTable) hash(key types.NamespacedName) uint32 {
	return uint32(maphash.String(t.seed, key.Name) + 31*maphash.String(t.seed, key.Namespace))
}

func (t *keyTable) firstProbeIndex(hash uint32) int { return int(hash) & (len(t.entries) - 1) }

func (t *keyTable) nextProbeIndex(i int) int { return (i + 1) & (len(t.entries) - 1) }

// find returns the index of a key's entry, or of the empty entry that ends the search.
func (t *keyTable) find(key types.NamespacedName, hash uint32, table *objectTable) (i int, found bool) {
	for i = t.firstProbeIndex(hash); t.entries[i] != 0; i = t.nextProbeIndex(i) {
		if uint32(t.entries[i]>>32) == hash && table.keyAt(objectIDOf(t.entries[i])) == key {
			return i, true
		}
	}
	return i, false
}

func objectIDOf(entry uint64) objectID { return objectID(uint32(entry) - 1) }

func (t *keyTable) get(key types.NamespacedName, table *objectTable) (objectID, bool) {
	i, found := t.find(key, t.hash(key), table)
	if !found {
		return 0, false
	}
	return objectIDOf(t.entries[i]), true
}

// add inserts a key that must not be in the table yet.
func (t *keyTable) add(key types.NamespacedName, id objectID) {
	if t.count++; t.count > len(t.entries)*3/4 {
		t.resize(2 * len(t.entries))
	}
	t.insertEntry(uint64(t.hash(key))<<32 | uint64(id+1))
}

func (t *keyTable) insertEntry(entry uint64) {
	i := t.firstProbeIndex(uint32(entry >> 32))
	for t.entries[i] != 0 {
		i = t.nextProbeIndex(i)
	}
	t.entries[i] = entry
}

func (t *keyTable) resize(size int) {
	old := t.entries
	t.entries = make([]uint64, size)
	for _, entry := range old {
		if entry != 0 {
			t.insertEntry(entry)
		}
	}
}

// remove deletes a key. The object must still be in the objectTable. Later entries shift back, so
// that no search stops early at the emptied entry.
func (t *keyTable) remove(key types.NamespacedName, table *objectTable) {
	hole, found := t.find(key, t.hash(key), table)
	if !found {
		return
	}
	t.count--
	for i := t.nextProbeIndex(hole); t.entries[i] != 0; i = t.nextProbeIndex(i) {
		home := t.firstProbeIndex(uint32(t.entries[i] >> 32))
		if probeDistance(home, i, len(t.entries)) >= probeDistance(hole, i, len(t.entries)) {
			t.entries[hole] = t.entries[i]
			hole = i
		}
	}
	t.entries[hole] = 0
}

// probeDistance returns the number of steps between two entries, wrapping around the table.
func probeDistance(from, to, size int) int { return (to - from) & (size - 1) }
