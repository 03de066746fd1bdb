package variables

import "fmt"

// MaxReplaced limits the bytes substituted for one run, because a large param that is referenced
// many times could exhaust memory. A larger result could not be stored anyway: etcd accepts 1.5 MiB
// and the API server 3 MiB.
const MaxReplaced = 4 << 20

// A Budget tracks the unused part of MaxReplaced. All Sets of one run share a Budget.
type Budget struct{ remaining int }

// NewBudget returns a Budget of MaxReplaced bytes.
func NewBudget() *Budget { return &Budget{remaining: MaxReplaced} }

// Afford deducts bytes from the budget and reports whether they fit.
func (b *Budget) Afford(bytes int) bool {
	b.remaining -= bytes
	return b.remaining >= 0
}

// Overspent returns an error if the budget has been exceeded.
func (b *Budget) Overspent() error {
	if b.remaining >= 0 {
		return nil
	}
	return fmt.Errorf("substituted values are too large, more than %d MiB in total: shorten them, or use them in fewer places", MaxReplaced>>20)
}
