package yamlread

import (
	"fmt"
	"sync/atomic"
)

// aliasAllowance returns how many bytes YAML aliases may add to a document without counting toward
// the Batch's limit, so that many documents with a few aliases each do not reach that limit.
func aliasAllowance(documentBytes int) int { return min(10*documentBytes, 16<<10) }

// A Batch applies one alias expansion limit to a group of documents that stay in memory together.
// Otherwise each of many small documents could expand to MaxBytes. The zero value is ready to use.
// A Batch is safe for concurrent use.
type Batch struct {
	excessAliasBytes atomic.Int64 // the bytes that aliases added beyond aliasAllowance
}

// Read is like the package-level Read, but uses the batch's shared expansion limit. linesBefore is
// the number of lines before data in its file. It is added to line numbers quoted in messages.
func (b *Batch) Read(data []byte, linesBefore int) (Document, error) {
	parsed, err := parse(data)
	if err != nil {
		return Document{}, err
	}
	if excess := int64(parsed.aliasBytes - aliasAllowance(len(data))); excess > 0 && b.excessAliasBytes.Add(excess) > MaxBytes {
		return Document{}, &Error{Message: fmt.Sprintf("together with other documents, this one expands to more than %d MiB: use fewer aliases", MaxBytes>>20)}
	}
	return (&converter{linesBefore: linesBefore}).convert(parsed, nil)
}
