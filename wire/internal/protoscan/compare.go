package protoscan

import (
	"bytes"

	"millrace/wire/internal/fieldpath"
)

// Differ reports whether two object bodies of one kind differ outside the ignored paths.
// It walks both in step and does not allocate.
func Differ(apiVersion, kind, a, b []byte, ignored fieldpath.Ignored) bool {
	all, ok := ignored.All()
	if !ok {
		return true
	}
	w := comparer{ignored}
	return w.messagesDiffer(newMessage(a), newMessage(b), objectType(apiVersion, kind), all, 0)
}

type comparer struct{ ignored fieldpath.Ignored }

type comparedField struct {
	number       int32
	raw          []byte // tag and value
	messageType  messageType
	ignoredBelow fieldpath.Set // ignored paths that continue into this field
	inner        message       // set only if ignoredBelow is not empty
}

func (w *comparer) messagesDiffer(a, b message, s messageType, active fieldpath.Set, level int) bool {
	for {
		x, more := w.nextCompared(&a, s, active, level)
		y, other := w.nextCompared(&b, s, active, level)
		switch {
		case !more && !other:
			return false
		case x.number != y.number: // The number is 0 at the end of a message.
			return true
		case bytes.Equal(x.raw, y.raw):
		case x.ignoredBelow == 0 || w.messagesDiffer(x.inner, y.inner, x.messageType, x.ignoredBelow, level+1):
			return true
		}
	}
}

// nextCompared is nextNotIgnored, but also skips metadata that has only ignored fields.
func (w *comparer) nextCompared(m *message, s messageType, active fieldpath.Set, level int) (comparedField, bool) {
	for {
		c, ok := w.nextNotIgnored(m, s, active, level)
		if ok && c.messageType == objectMeta && c.ignoredBelow != 0 {
			inner := c.inner
			if _, more := w.nextNotIgnored(&inner, objectMeta, c.ignoredBelow, level+1); !more {
				continue
			}
		}
		return c, ok
	}
}

// nextNotIgnored returns the next field or map entry that is not ignored.
func (w *comparer) nextNotIgnored(m *message, s messageType, active fieldpath.Set, level int) (comparedField, bool) {
	for {
		from := m.pos
		n, k, ok := m.nextField()
		if !ok {
			return comparedField{}, false
		}
		f := s.field(n)
		c := comparedField{number: n, messageType: f.messageType}
		ignored := false
		if f.name != "" {
			c.ignoredBelow, ignored = w.ignored.Descend(active, level, []byte(f.name))
		}
		switch {
		case f.messageType == mapEntry && c.ignoredBelow != 0:
			e := m.mapEntryField(k)
			_, ignored = w.ignored.Descend(c.ignoredBelow, level+1, m.data[e.Key.From:e.Key.To])
			c.ignoredBelow = 0
		case f.messageType.hasNamedFields() && c.ignoredBelow != 0:
			c.inner = m.messageField(k)
		default:
			m.skipField(k)
			c.ignoredBelow = 0
		}
		if !ignored {
			c.raw = m.data[from:m.pos]
			return c, true
		}
	}
}
