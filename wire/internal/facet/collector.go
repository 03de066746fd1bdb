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

// Value is one facet value: the position of a string, or a number.
type Value struct {
	facetIndex int
	Text       input.Span
	Type       ValueType // TypeString selects Text; other types select Number
	Number     int64
}

// maxValues limits the values per object, since each needs at least one encoded byte.
const maxValues = maxEncodedSize

// Reset prepares the Collector for the next object.
func (c *Collector) Reset() { c.values, c.Incomplete = c.values[:0], false }

// Len returns the number of values collected so far.
func (c *Collector) Len() int { return len(c.values) }

// Add records value for each of the given facet indexes.
func (c *Collector) Add(facets []int, value Value) {
	for _, f := range facets {
		if len(c.values) == maxValues {
			c.Incomplete = true
			return
		}
		value.facetIndex = f
		c.values = append(c.values, value)
	}
}

// Discard drops the values collected for the facets under n, from index scopeStart on.
func (c *Collector) Discard(n *Node, scopeStart int) {
	remaining := c.values[:scopeStart]
	for _, collected := range c.values[scopeStart:] {
		if !slices.Contains(n.subtreeFacets, collected.facetIndex) {
			remaining = append(remaining, collected)
		}
	}
	c.values = remaining
}
