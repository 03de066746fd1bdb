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

// comparedField is a field that counts.
type comparedField struct {
	number       int32
	raw          []byte // tag and value
	messageType  messageType
	ignoredBelow fieldpath.Set // those that lead on into it
	inner        message       // if there are any
}

// messagesDiffer compares two messages of one shape. steps is how many names have
// been passed on the way here.
func (w *comparer) messagesDiffer(a, b message, s messageType, active fieldpath.Set, level int) bool {
	for {
		x, more := w.nextCompared(&a, s, active, level)
		y, other := w.nextCompared(&b, s, active, level)
		switch {
		case !more && !other:
			return false
		case x.number != y.number: // 0 if there is no further one
			return true
		case bytes.Equal(x.raw, y.raw):
		case x.ignoredBelow == 0 || w.messagesDiffer(x.inner, y.inner, x.messageType, x.ignoredBelow, level+1):
			return true
		}
	}
}

// nextCompared takes the next field that counts. Metadata of which only
// excepted fields are left does not.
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

// nextNotIgnored passes over fields, and members of maps, that are excepted, and
// takes the next one.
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
