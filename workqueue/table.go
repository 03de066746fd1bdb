package workqueue

import "hash/maphash"

const minSlots = 16

// table is an open-addressing hash table of entries with linear probing. A Go map would store each
// key a second time (62 more bytes per key) and would never shrink.
//
// No slot between an entry's home slot and its actual slot is empty, so a lookup stops at the first
// empty slot.
type table[K comparable] struct {
	seed    maphash.Seed
	hashes  []uint32 // parallel to entries; compared before the keys
	entries []*entry[K]
	size    int
}

func newTable[K comparable]() table[K] {
	t := table[K]{seed: maphash.MakeSeed()}
	t.resize(minSlots)
	return t
}

// hash does not need the queue's lock.
func (t *table[K]) hash(key K) uint32 { return uint32(maphash.Comparable(t.seed, key)) }

func (t *table[K]) find(key K, hash uint32) *entry[K] {
	for i := t.homeSlot(hash); t.entries[i] != nil; i = t.nextSlot(i) {
		if t.hashes[i] == hash && t.entries[i].key == key {
			return t.entries[i]
		}
	}
	return nil
}

// insert adds e, whose key must be absent. The table doubles when it is 7/8 full. Probing stays
// fast at that load because 16 hashes fit in one cache line.
func (t *table[K]) insert(e *entry[K]) {
	if t.size >= len(t.entries)/8*7 {
		t.resize(2 * len(t.entries))
	}
	t.putInFreeSlot(e)
	t.size++
}

func (t *table[K]) putInFreeSlot(e *entry[K]) {
	i := t.homeSlot(e.hash)
	for t.entries[i] != nil {
		i = t.nextSlot(i)
	}
	t.hashes[i], t.entries[i] = e.hash, e
}

// remove deletes e, which must be present.
func (t *table[K]) remove(e *entry[K]) {
	gap := t.homeSlot(e.hash)
	for t.entries[gap] != e {
		gap = t.nextSlot(gap)
	}
	// Shift later entries back into the gap so that lookups still reach them.
	for i := t.nextSlot(gap); t.entries[i] != nil; i = t.nextSlot(i) {
		if t.distance(t.homeSlot(t.hashes[i]), i) >= t.distance(gap, i) {
			t.hashes[gap], t.entries[gap] = t.hashes[i], t.entries[i]
			gap = i
		}
	}
	t.entries[gap] = nil
	t.size--
	if len(t.entries) > minSlots && t.size < len(t.entries)/8 {
		t.resize(max(len(t.entries)/4, minSlots))
	}
}

// resize rebuilds the table with the given number of slots, which must be a power of two.
func (t *table[K]) resize(slots int) {
	entries := t.entries
	t.hashes, t.entries = make([]uint32, slots), make([]*entry[K], slots)
	for _, e := range entries {
		if e != nil {
			t.putInFreeSlot(e)
		}
	}
}

func (t *table[K]) homeSlot(hash uint32) int  { return int(hash) & (len(t.entries) - 1) }
func (t *table[K]) nextSlot(i int) int        { return (i + 1) & (len(t.entries) - 1) }
func (t *table[K]) distance(from, to int) int { return (to - from) & (len(t.entries) - 1) }
