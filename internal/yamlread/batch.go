package yamlread

import (
	"fmt"
	"sync/atomic"
)

// freeGrowth returns the bytes that aliases may add to a document at no cost to a Batch, so
// that any number of documents can make ordinary use of them.
func freeGrowth(size int) int { return min(10*size, 16<<10) }

// A Batch reads documents that stay in memory together, so that many small documents cannot
// each expand to the limit. The zero value is ready, and is safe for concurrent use.
type Batch struct {
	excess atomic.Int64 // the bytes that aliases added beyond freeGrowth
}

// Read is like the function Read, with one expansion limit for the whole batch. linesBefore is the
// offset of data in its file, and is added to the line numbers in a Message.
func (b *Batch) Read(data []byte, linesBefore int) (Document, error) {
	parsed, err := parse(data)
	if err != nil {
		return Document{}, err
	}
	if excess := int64(parsed.aliased - freeGrowth(len(data))); excess > 0 && b.excess.Add(excess) > MaxBytes {
		return Document{}, &Error{Message: fmt.Sprintf("together with other documents, this one expands to more than %d MiB: use fewer aliases", MaxBytes>>20)}
	}
	return (&converter{linesBefore: linesBefore}).convert(parsed, nil)
}
