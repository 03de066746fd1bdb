package indexer

import (
	"sync/atomic"

	"millrace/wire"
)

// TierStats is the size of either the uncompressed or the compressed part of the cache.
type TierStats struct {
	Objects int
	// Bytes is the sum of the object sizes, without the overhead of tables and indexes.
	Bytes int64
}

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
	sizes := &x.objects.sizes
	s := Stats{
		Objects:       sizes.uncompressed.Objects + sizes.compressed.Objects,
		Bytes:         sizes.uncompressed.Bytes + sizes.compressed.Bytes,
		Plain:         sizes.uncompressed,
		Packed:        sizes.compressed,
		Dictionaries:  len(sizes.dictionaryUsers),
		SavedBytes:    sizes.strippedBytes,
		Decodes:       x.counts.decodes.Load(),
		Packs:         x.counts.compressions.Load(),
		Unpacks:       x.counts.decompressions.Load(),
		IndexFailures: x.failures.total.Load(),

		Reads:          x.counts.reads.Load(),
		PartialDecodes: x.counts.partialDecodes.Load(),
	}
	for d := range sizes.dictionaryUsers {
		s.DictionaryBytes += int64(d.Size())
	}
	return s
}

// counters holds the cumulative counts that are updated without the cache's lock.
type counters struct{ reads, decodes, partialDecodes, compressions, decompressions atomic.Int64 }

// storeSizes holds running totals of the cached objects' sizes. Every write updates the totals, so Stats does not have to iterate over the objects.
type storeSizes struct {
	uncompressed, compressed TierStats
	dictionaryUsers          map[*wire.Dictionary]int // the number of cached objects that are compressed with each dictionary
	strippedBytes            int64                    // total bytes that the informer's transform stripped from objects
}

func (s *storeSizes) add(c storedObject) {
	if c.uncompressed != nil {
		s.uncompressed.Objects++
		s.uncompressed.Bytes += int64(c.uncompressed.Size())
		return
	}
	s.compressed.Objects++
	s.compressed.Bytes += int64(c.compressed.Size())
	s.dictionaryUsers[c.compressed.Dictionary()]++
}

func (s *storeSizes) remove(c storedObject) {
	if c.uncompressed != nil {
		s.uncompressed.Objects--
		s.uncompressed.Bytes -= int64(c.uncompressed.Size())
		return
	}
	s.compressed.Objects--
	s.compressed.Bytes -= int64(c.compressed.Size())
	d := c.compressed.Dictionary()
	if s.dictionaryUsers[d]--; s.dictionaryUsers[d] == 0 {
		delete(s.dictionaryUsers, d)
	}
}
