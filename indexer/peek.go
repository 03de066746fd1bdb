package indexer

import "millrace/wire"

// Peek returns the whole object, decompressing it if necessary. It does not count as a
// read, so a periodic scan leaves compressed objects compressed in the store.
func (g Glance) Peek() *wire.Object { return open(g.of) }
