package workqueue

import (
	"math/rand/v2"
	"testing"
)

// The hash table must behave like a Go map under random inserts and removals, and shrink when it empties.
func TestHashTableBehavesLikeMapAndShrinks(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	table, model := newEntryTable[int](), map[int]*keyEntry[int]{}
	largest := 0
	for step := range 200_000 {
		key := r.IntN(3000)
		if step%50_000 > 25_000 {
			key = r.IntN(30) // this phase mostly removes keys, so that the hash table shrinks
		}
		hash := table.hash(key)
		got, want := table.find(key, hash), model[key]
		if got != want {
			t.Fatalf("step %d: find(%d) = %v, want %v", step, key, got, want)
		}
		remove := want != nil
		if !remove && step%50_000 > 25_000 {
			for key, want = range model {
				remove = true
				break
			}
		}
		switch {
		case remove:
			table.remove(want)
			delete(model, key)
		default:
			e := &keyEntry[int]{key: key, keyHash: hash}
			table.insert(e)
			model[key] = e
		}
		largest = max(largest, len(table.entries))
	}
	for key, want := range model {
		if got := table.find(key, want.keyHash); got != want {
			t.Errorf("find(%d) = %v, want %v", key, got, want)
		}
		table.remove(want)
	}
	if table.size != 0 || len(table.entries) > 8*minTableSlots || largest < 2048 {
		t.Errorf("%d keys in %d slots are left; the table had %d slots", table.size, len(table.entries), largest)
	}
}

func TestHashTableFindsRemainingKeysAfterCollidingKeysAreRemoved(t *testing.T) {
	table := newEntryTable[int]()
	var entries []*keyEntry[int]
	for key := range 200 {
		e := &keyEntry[int]{key: key, keyHash: uint32(key%3) - 2} // probing wraps around the end of the table
		entries = append(entries, e)
		table.insert(e)
	}
	for i, e := range entries {
		if i%2 == 0 {
			table.remove(e)
		}
	}
	for i, e := range entries {
		got := table.find(e.key, e.keyHash)
		if i%2 == 0 && got != nil || i%2 == 1 && got != e {
			t.Errorf("find(%d) = %v", e.key, got)
		}
	}
}
