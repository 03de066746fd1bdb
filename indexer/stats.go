package indexer

// TierStats is the size of either the uncompressed or the compressed part of the cache.
type TierStats struct {
	Objects int
	// Bytes is the sum of the object sizes, without the overhead of tables and indexes.
	Bytes int64
}

type cacheSizeStats struct{ uncompressed, compressed TierStats }

// Stats is a snapshot of an Indexer's size and counters.
type Stats struct {
	// Objects and Bytes cover both uncompressed (Plain) and compressed (Packed) objects.
	Objects       int
	Bytes         int64
	Plain, Packed TierStats

	// Dictionaries and DictionaryBytes are the count and size of the compression dictionaries in
	// use. They are not included in Bytes.
	Dictionaries    int
	DictionaryBytes int64

	// The remaining fields are cumulative counters.
	SavedBytes    int64 // bytes stripped from objects by the transform
	Decodes       int64 // objects decoded in full for readers
	Packs         int64 // objects compressed
	Unpacks       int64 // objects decompressed for a read or an update
	IndexFailures int64 // panics in index functions (see Failures)

	Reads          int64 // objects returned to a Reader, whether or not they had to be decoded
	PartialDecodes int64 // reads that decoded only the changed fields
}

// Stats returns the current statistics. Its cost does not depend on the number of objects.
func (x *Indexer) Stats() Stats {
	x.mu.Lock()
	defer x.mu.Unlock()
	s := Stats{
		Objects:       x.sizeStats.uncompressed.Objects + x.sizeStats.compressed.Objects,
		Bytes:         x.sizeStats.uncompressed.Bytes + x.sizeStats.compressed.Bytes,
		Plain:         x.sizeStats.uncompressed,
		Packed:        x.sizeStats.compressed,
		Dictionaries:  len(x.dictionaryRefCounts),
		SavedBytes:    x.strippedBytes,
		Decodes:       x.decodeCount.Load(),
		Packs:         x.compressCount.Load(),
		Unpacks:       x.decompressCount.Load(),
		IndexFailures: x.indexFailureCount.Load(),

		Reads:          x.readCount.Load(),
		PartialDecodes: x.partialDecodeCount.Load(),
	}
	for d := range x.dictionaryRefCounts {
		s.DictionaryBytes += int64(d.Size())
	}
	return s
}

func (x *Indexer) addToStatsLocked(c storedObject) {
	if c.uncompressed != nil {
		x.sizeStats.uncompressed.Objects++
		x.sizeStats.uncompressed.Bytes += int64(c.uncompressed.Size())
		return
	}
	x.sizeStats.compressed.Objects++
	x.sizeStats.compressed.Bytes += int64(c.compressed.Size())
	x.dictionaryRefCounts[c.compressed.Dictionary()]++
}

func (x *Indexer) removeFromStatsLocked(c storedObject) {
	if c.uncompressed != nil {
		x.sizeStats.uncompressed.Objects--
		x.sizeStats.uncompressed.Bytes -= int64(c.uncompressed.Size())
		return
	}
	x.sizeStats.compressed.Objects--
	x.sizeStats.compressed.Bytes -= int64(c.compressed.Size())
	d := c.compressed.Dictionary()
	if x.dictionaryRefCounts[d]--; x.dictionaryRefCounts[d] == 0 {
		delete(x.dictionaryRefCounts, d)
	}
}
