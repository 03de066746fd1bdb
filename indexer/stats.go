package indexer

// TierStats is the size of the plain or the packed part of the cache.
type TierStats struct {
	Objects int
	// Bytes is the sum of the object sizes, without the overhead of tables and indexes.
	Bytes int64
}

type tierTotals struct{ plain, packed TierStats }

// Stats is a snapshot of an Indexer's size and counters.
type Stats struct {
	// Objects and Bytes are the totals of Plain and Packed.
	Objects       int
	Bytes         int64
	Plain, Packed TierStats

	// Dictionaries and DictionaryBytes describe the dictionaries in use. Bytes excludes them.
	Dictionaries    int
	DictionaryBytes int64

	// The remaining fields are cumulative counters.
	SavedBytes    int64 // bytes stripped from objects by the transform
	Decodes       int64 // objects decoded for readers
	Packs         int64 // objects packed
	Unpacks       int64 // objects unpacked for a read or an update
	IndexFailures int64 // panics in index functions (see Failures)
}

// Stats returns the current statistics. Its cost does not depend on the number of objects.
func (x *Indexer) Stats() Stats {
	x.mu.Lock()
	defer x.mu.Unlock()
	s := Stats{
		Objects:       x.tiers.plain.Objects + x.tiers.packed.Objects,
		Bytes:         x.tiers.plain.Bytes + x.tiers.packed.Bytes,
		Plain:         x.tiers.plain,
		Packed:        x.tiers.packed,
		Dictionaries:  len(x.dictionaryRefs),
		SavedBytes:    x.strippedBytes,
		Decodes:       x.decodes.Load(),
		Packs:         x.packs.Load(),
		Unpacks:       x.unpacks.Load(),
		IndexFailures: x.indexFailures.Load(),
	}
	for d := range x.dictionaryRefs {
		s.DictionaryBytes += int64(d.Size())
	}
	return s
}

func (x *Indexer) addToStatsLocked(c cell) {
	if c.plain != nil {
		x.tiers.plain.Objects++
		x.tiers.plain.Bytes += int64(c.plain.Size())
		return
	}
	x.tiers.packed.Objects++
	x.tiers.packed.Bytes += int64(c.packed.Size())
	x.dictionaryRefs[c.packed.Dictionary()]++
}

func (x *Indexer) removeFromStatsLocked(c cell) {
	if c.plain != nil {
		x.tiers.plain.Objects--
		x.tiers.plain.Bytes -= int64(c.plain.Size())
		return
	}
	x.tiers.packed.Objects--
	x.tiers.packed.Bytes -= int64(c.packed.Size())
	d := c.packed.Dictionary()
	if x.dictionaryRefs[d]--; x.dictionaryRefs[d] == 0 {
		delete(x.dictionaryRefs, d)
	}
}
