package workqueue

import "hash/maphash"

const minTableSlots = 16

// entryTable is an open-addressing hash table of entries with linear probing. A Go map would store
// each key a second time (62 more bytes per key) and would never shrink.
//
// All slots between the one that an entry hashes to and the one that holds it are occupied, so a
// lookup stops at the first empty slot.
type entryTable[K comparable] struct {
	seed    maphash.Seed
	hashes  []uint32 // hashes[i] is the hash of entries[i]; lookups compare it before the key
	entries []*keyEntry[K]
	size    int
}

func newEntryTable[K comparable]() entryTable[K] {
	t := entryTable[K]{seed: maphash.MakeSeed()}
	t.resize(minTableSlots)
	return t
}

// hash returns the hash of key. It is safe to call without the queue's lock.
func (t *entryTable[K]) hash(key K) uint32 { return uint32(maphash.Comparable(t.seed, key)) }

func (t *entryTable[K]) find(key K, hash uint32) *keyEntry[K] {
	for i := t.slotForHash(hash); t.entries[i] != nil; i = t.nextSlot(i) {
		if t.hashes[i] == hash && t.entries[i].key == key {
			return t.entries[i]
		}
	}
	return nil
}

// insert adds e, whose key must be absent. The table doubles when it is 7/8 full. Probing stays
// fast at that load because 16 hashes fit in one cache line.
func (t *entryTable[K]) insert(e *keyEntry[K]) {
	if t.size >= len(t.entries)/8*7 {
		t.resize(2 * len(t.entries))
	}
	t.putInFreeSlot(e)
	t.size++
}

func (t *entryTable[K]) putInFreeSlot(e *keyEntry[K]) {
	i := t.slotForHash(e.keyHash)
	for t.entries[i] != nil {
		i = t.nextSlot(i)
	}
	t.hashes[i], t.entries[i] = e.keyHash, e
}

// remove deletes e, which must be in the table.
func (t *entryTable[K]) remove(e *keyEntry[K]) {
	gap := t.slotForHash(e.keyHash)
	for t.entries[gap] != e {
		gap = t.nextSlot(gap)
	}
	// Shift later entries back into the gap so that lookups still reach them.
	for i := t.nextSlot(gap); t.entries[i] != nil; i = t.nextSlot(i) {
		if t.probeDistance(t.slotForHash(t.hashes[i]), i) >= t.probeDistance(gap, i) {
			t.hashes[gap], t.entries[gap] = t.hashes[i], t.entries[i]
			gap = i
		}
	}
	t.entries[gap] = nil
	t.size--
	if len(t.entries) > minTableSlots && t.size < len(t.entries)/8 {
		t.resize(max(len(t.entries)/4, minTableSlots))
	}
}

// resize rebuilds the table with the given number of slots, which must be a power of two.
func (t *entryTable[K]) resize(slots int) {
	entries := t.entries
	t.hashes, t.entries = make([]uint32, slots), make([]*keyEntry[K], slots)
	for _, e := range entries {
		if e != nil {
			t.putInFreeSlot(e)
		}
	}
}

func (t *entryTable[K]) slotForHash(hash uint32) int    { return int(hash) & (len(t.entries) - 1) }
func (t *entryTable[K]) nextSlot(i int) int             { return (i + 1) & (len(t.entries) - 1) }
func (t *entryTable[K]) probeDistance(from, to int) int { return (to - from) & (len(t.entries) - 1) }
