package protoscan

import (
	"bytes"

	"millrace/wire/internal/fieldpath"
)

// Differ reports whether two object bodies of one kind differ outside the ignored paths. It
// compares them field by field and does not allocate.
func Differ(apiVersion, kind, a, b []byte, ignored fieldpath.Ignored) bool {
	all, ok := ignored.All()
	if !ok {
		return true
	}
	w := messageComparer{ignored}
	return w.messagesDiffer(newMessageReader(a), newMessageReader(b), messageTypeForKind(apiVersion, kind), all, 0)
}

type messageComparer struct{ ignoredPaths fieldpath.Ignored }

type comparedField struct {
	number          int32
	raw             []byte // the field's encoded tag and value
	messageType     messageType
	ignoredSubpaths fieldpath.Set // ignored paths that continue into this field
	nestedMessage   messageReader // the nested message; set only if ignoredSubpaths is not empty
}

func (w *messageComparer) messagesDiffer(a, b messageReader, s messageType, activePaths fieldpath.Set, pathDepth int) bool {
	for {
		x, more := w.nextFieldToCompare(&a, s, activePaths, pathDepth)
		y, other := w.nextFieldToCompare(&b, s, activePaths, pathDepth)
		switch {
		case !more && !other:
			return false
		case x.number != y.number: // The number is 0 if a message has no fields left.
			return true
		case bytes.Equal(x.raw, y.raw):
		case x.ignoredSubpaths == 0 || w.messagesDiffer(x.nestedMessage, y.nestedMessage, x.messageType, x.ignoredSubpaths, pathDepth+1):
			return true
		}
	}
}

// nextFieldToCompare returns the next field that is not ignored. It also skips an ObjectMeta that
// has only ignored fields.
func (w *messageComparer) nextFieldToCompare(m *messageReader, s messageType, activePaths fieldpath.Set, pathDepth int) (comparedField, bool) {
	for {
		c, ok := w.nextUnignoredField(m, s, activePaths, pathDepth)
		if ok && c.messageType == objectMetaMessage && c.ignoredSubpaths != 0 {
			inner := c.nestedMessage
			if _, more := w.nextUnignoredField(&inner, objectMetaMessage, c.ignoredSubpaths, pathDepth+1); !more {
				continue
			}
		}
		return c, ok
	}
}

// nextUnignoredField returns the next field or map entry that is not ignored.
func (w *messageComparer) nextUnignoredField(m *messageReader, s messageType, activePaths fieldpath.Set, pathDepth int) (comparedField, bool) {
	for {
		from := m.pos
		n, k, ok := m.nextField()
		if !ok {
			return comparedField{}, false
		}
		f := s.fieldByNumber(n)
		c := comparedField{number: n, messageType: f.messageType}
		ignored := false
		if f.name != "" {
			c.ignoredSubpaths, ignored = w.ignoredPaths.Descend(activePaths, pathDepth, []byte(f.name))
		}
		switch {
		case f.messageType == mapEntryMessage && c.ignoredSubpaths != 0:
			e := m.readMapEntry(k)
			_, ignored = w.ignoredPaths.Descend(c.ignoredSubpaths, pathDepth+1, m.data[e.Key.From:e.Key.To])
			c.ignoredSubpaths = 0
		case f.messageType.hasNamedFields() && c.ignoredSubpaths != 0:
			c.nestedMessage = m.readMessageField(k)
		default:
			m.skipField(k)
			c.ignoredSubpaths = 0
		}
		if !ignored {
			c.raw = m.data[from:m.pos]
			return c, true
		}
	}
}
