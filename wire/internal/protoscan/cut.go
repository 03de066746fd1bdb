package protoscan

import (
	"strings"

	"millrace/wire/internal/fieldpath"
	"millrace/wire/internal/input"
)

// CanResolve reports whether the field numbers along a path are known for this kind.
func CanResolve(apiVersion, kind []byte, p fieldpath.Path) bool {
	return messageTypeForKind(apiVersion, kind).canResolvePath(p)
}

// Cutter strips fields and corrects the lengths of the enclosing messages. It can be reused.
type Cutter struct {
	data  []byte
	paths fieldpath.List
	edits []byteEdit // sorted and disjoint
}

// byteEdit deletes a byte range, or replaces it with a new length prefix.
type byteEdit struct {
	input.Range
	newLength int // the new length, or -1 to delete the range
}

// Cut returns a copy of an object, with its envelope, that lacks the fields at paths.
// It returns nil if the object has none of those fields.
func (c *Cutter) Cut(apiVersion, kind, body []byte, paths fieldpath.List) []byte {
	c.data, c.paths, c.edits = body, paths, input.Reuse(c.edits)
	bytesSaved := c.collectFieldEdits(input.Span{To: len(body)}, messageTypeForKind(apiVersion, kind), fieldpath.FirstN(len(paths)), 0)
	if bytesSaved == 0 {
		return nil
	}
	var buf [64]byte
	envelope := AppendEnvelope(buf[:0], apiVersion, kind, len(body)-bytesSaved)
	var b strings.Builder
	b.Grow(len(envelope) + len(body) - bytesSaved)
	b.Write(envelope)
	pos := 0
	for _, e := range c.edits {
		b.Write(body[pos:e.From])
		if e.newLength >= 0 {
			b.Write(appendVarint(buf[:0], uint64(e.newLength)))
		}
		pos = e.To
	}
	b.Write(body[pos:])
	return input.BuilderBytes(&b)
}

// collectNestedMessageEdits records the edits for the length-prefixed message in [from, to), and returns the
// number of bytes saved, including in the length prefix.
func (c *Cutter) collectNestedMessageEdits(from, to int, s messageType, activePaths fieldpath.Set, pathDepth int) (bytesSaved int) {
	w := messageReader{data: c.data, pos: from, end: to}
	body := w.readBytes()
	editIndex := len(c.edits)
	c.edits = append(c.edits, byteEdit{From: from, To: body.From})
	bytesSaved = c.collectFieldEdits(body, s, activePaths, pathDepth)
	if bytesSaved == 0 {
		c.edits = c.edits[:editIndex]
		return 0
	}
	length := body.To - body.From - bytesSaved
	c.edits[editIndex].newLength = length
	return bytesSaved + body.From - from - sizeOfVarint(uint64(length))
}

func (c *Cutter) collectFieldEdits(body input.Span, s messageType, activePaths fieldpath.Set, pathDepth int) (bytesSaved int) {
	w := messageReader{data: c.data, pos: body.From, end: body.To}
	for from := w.pos; ; from = w.pos {
		n, k, ok := w.nextField()
		if !ok {
			return bytesSaved
		}
		value := w.pos
		f := s.fieldByNumber(n)
		rest, remove := c.paths.Descend(activePaths, pathDepth, []byte(f.name))
		switch {
		case f.messageType == mapEntryMessage && rest != 0:
			e := w.readMapEntry(k)
			_, remove = c.paths.Descend(rest, pathDepth+1, c.data[e.Key.From:e.Key.To])
		default:
			w.skipField(k)
		}
		switch {
		case remove && f.name != "":
			c.edits = append(c.edits, byteEdit{input.Range{From: from, To: w.pos}, -1})
			bytesSaved += w.pos - from
		case rest != 0 && f.messageType.hasNamedFields():
			bytesSaved += c.collectNestedMessageEdits(value, w.pos, f.messageType, rest, pathDepth+1)
		}
	}
}
