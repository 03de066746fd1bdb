package facet

import (
	"slices"

	"millrace/wire/internal/input"
)

// Collector gathers the field values that are extracted from the object being scanned.
type Collector struct {
	Tree       *Tree // paths of the fields to extract, or nil
	Incomplete bool  // true if some values were lost; Encode then writes none
	values     []Value
}

// Value is one extracted value: the position of a string, or a number.
type Value struct {
	pathIndex int
	Text      input.Span
	Type      ValueType // the value is in Text for TypeString, and otherwise in Number
	Number    int64
}

// maxValuesPerObject is the most values that can fit, since each takes at least one encoded byte.
const maxValuesPerObject = maxEncodedSize

// Reset prepares the Collector for the next object.
func (c *Collector) Reset() { c.values, c.Incomplete = c.values[:0], false }

// Len returns the number of values collected so far.
func (c *Collector) Len() int { return len(c.values) }

// Add records value for each of the given fields, which are indexes into Tree.Paths.
func (c *Collector) Add(facets []int, value Value) {
	for _, f := range facets {
		if len(c.values) == maxValuesPerObject {
			c.Incomplete = true
			return
		}
		value.pathIndex = f
		c.values = append(c.values, value)
	}
}

// Discard drops the values of the fields at or below n, so that a duplicate key can replace them.
// It keeps the first scopeStart values, which were collected outside the current object.
func (c *Collector) Discard(n *Node, scopeStart int) {
	remaining := c.values[:scopeStart]
	for _, collected := range c.values[scopeStart:] {
		if !slices.Contains(n.subtreePathIndexes, collected.pathIndex) {
			remaining = append(remaining, collected)
		}
	}
	c.values = remaining
}
