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

// maxValuesPerObject is the most values that fit in maxEncodedSize bytes, at one byte each.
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

// Discard drops the values collected at or below n, because the last of duplicate keys wins. The
// first outerValueCount values came from outside the current object, and are always kept.
func (c *Collector) Discard(n *Node, outerValueCount int) {
	remaining := c.values[:outerValueCount]
	for _, collected := range c.values[outerValueCount:] {
		if !slices.Contains(n.subtreePathIndexes, collected.pathIndex) {
			remaining = append(remaining, collected)
		}
	}
	c.values = remaining
}
