package variables

import "fmt"

// MaxReplaced limits the bytes substituted for one run, because a large param that is referenced
// many times could exhaust memory. A larger result could not be stored anyway: etcd accepts 1.5 MiB
// and the API server 3 MiB.
const MaxReplaced = 4 << 20

// A Budget tracks how many more bytes may be substituted for a run. All Sets of the run share it.
type Budget struct{ remainingBytes int }

// NewBudget returns a Budget of MaxReplaced bytes.
func NewBudget() *Budget { return &Budget{remainingBytes: MaxReplaced} }

// Afford deducts bytes from the budget and reports whether they fit.
func (b *Budget) Afford(bytes int) bool {
	b.remainingBytes -= bytes
	return b.remainingBytes >= 0
}

// Overspent returns an error if the budget has been exceeded.
func (b *Budget) Overspent() error {
	if b.remainingBytes >= 0 {
		return nil
	}
	return fmt.Errorf("substituted values are too large, more than %d MiB in total: shorten them, or use them in fewer places", MaxReplaced>>20)
}
