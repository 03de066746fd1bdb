package facet

import (
	"slices"

	"millrace/wire/internal/input"
)

// Collector gathers the facet values of the object being scanned.
type Collector struct {
	Tree       *Tree // nil if there are no facets
	Incomplete bool  // true if values were lost, which makes every facet unknown
	values     []Value
}

// Value is one value of a facet: a text, by where it stands, or a number.
type Value struct {
	index  int
	Text   input.Span
	Type   ValueType // as it is here
	Number int64
}

// maxValues is how many values of facets are noted of one object: as many as
// may be kept have a byte for their length.
const maxValues = maxEncodedSize

// Reset prepares the Collector for the next object.
func (c *Collector) Reset() { c.values, c.Incomplete = c.values[:0], false }

// Len returns the number of values collected so far.
func (c *Collector) Len() int { return len(c.values) }

func (c *Collector) Add(facets []int, value Value) {
	for _, f := range facets {
		if len(c.values) == maxValues {
			c.Incomplete = true
			return
		}
		value.index = f
		c.values = append(c.values, value)
	}
}

// Discard drops what was noted since then of the facets that lead to a node.
func (c *Collector) Discard(n *Node, since int) {
	remaining := c.values[:since]
	for _, collected := range c.values[since:] {
		if !slices.Contains(n.subtreeFacets, collected.index) {
			remaining = append(remaining, collected)
		}
	}
	c.values = remaining
}
