package jsonscan

import (
	"strings"

	"millrace/wire/internal/fieldpath"
	"millrace/wire/internal/input"
)

// Cutter finds the bytes to remove when stripping fields. It can be reused.
type Cutter struct {
	cursor

	paths              fieldpath.List
	removedRanges      []input.Range // sorted and disjoint
	managedFieldsRange input.Range
}

// Find returns the byte ranges of the fields at paths, valid until the next call. If metadataAt is
// not zero, only the metadata value at that offset is searched. managedFields is the byte range of
// metadata.managedFields, if known, which avoids scanning it again.
func (c *Cutter) Find(data []byte, paths fieldpath.List, metadataAt int, managedFields input.Range) []input.Range {
	*c = Cutter{Data: data, paths: paths, removedRanges: input.Reuse(c.removedRanges), managedFieldsRange: managedFields}
	pathDepth := 0
	if metadataAt > 0 {
		c.Pos, pathDepth = metadataAt, 1
	}
	c.findRemovalsInValue(fieldpath.FirstN(len(paths)), pathDepth)
	return c.removedRanges
}

func (c *Cutter) findRemovalsInValue(activePaths fieldpath.Set, pathDepth int) {
	switch c.Peek() {
	case '{':
		c.findRemovalsInObject(activePaths, pathDepth)
	case '[':
		for range c.Items() {
			c.findRemovalsInValue(activePaths, pathDepth)
		}
	default:
		c.Value()
	}
}

// findRemovalsInObject records the ranges of the members to remove. Each range includes one comma: the
// preceding comma if an earlier member is kept, and otherwise the following comma.
func (c *Cutter) findRemovalsInObject(activePaths fieldpath.Set, pathDepth int) {
	keptEarlier := false
	comma := 0 // offset of the comma before the current member
	for more := c.Enter(); more; {
		c.Peek()
		from := c.Pos
		remove := c.findRemovalsInMember(activePaths, pathDepth)
		to, nextComma := c.Pos, 0
		if more = c.Next(); more {
			nextComma = c.Pos - 1
			c.Peek()
		}
		switch {
		case !remove:
			keptEarlier = true
		case keptEarlier:
			c.removedRanges = append(c.removedRanges, input.Range{From: comma, To: to})
		case more:
			c.removedRanges = append(c.removedRanges, input.Range{From: from, To: c.Pos})
		default:
			c.removedRanges = append(c.removedRanges, input.Range{From: from, To: to})
		}
		comma = nextComma
	}
}

// findRemovalsInMember consumes one member and reports whether to remove it.
func (c *Cutter) findRemovalsInMember(activePaths fieldpath.Set, pathDepth int) bool {
	rest, remove := c.paths.Descend(activePaths, pathDepth, c.Name())
	switch {
	case !remove && rest != 0:
		c.findRemovalsInValue(rest, pathDepth+1)
	case c.Peek() != 0 && c.Pos == c.managedFieldsRange.From:
		c.Pos = c.managedFieldsRange.To
	default:
		c.Value()
	}
	return remove
}

// CopyWithout returns prefix followed by raw without the removed ranges.
func CopyWithout(prefix, raw []byte, removed []input.Range) []byte {
	size := len(prefix) + len(raw)
	for _, r := range removed {
		size -= r.To - r.From
	}
	var b strings.Builder
	b.Grow(size)
	b.Write(prefix)
	pos := 0
	for _, r := range removed {
		b.Write(raw[pos:r.From])
		pos = r.To
	}
	b.Write(raw[pos:])
	return input.BuilderBytes(&b)
}
