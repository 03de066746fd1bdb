package jsonscan

import (
	"bytes"

	"millrace/wire/internal/fieldpath"
)

// DifferInOrder is the allocation-free fast path of DifferSorted, for objects whose
// members are in the same order. If decided is false, the caller must use DifferSorted.
func DifferInOrder(a, b []byte, ignored fieldpath.Ignored) (differ, decided bool) {
	all, ok := ignored.All()
	if !ok {
		return false, false
	}
	w := lockstep{a: cursor{data: a}, b: cursor{data: b}, ignored: ignored}
	outcome := w.compareObjects(all, 0, 1)
	return outcome == different, outcome != undecided
}

// lockstep walks two objects side by side. It finds the end of each value in a, and
// checks whether b has the same bytes.
type lockstep struct {
	a, b    cursor
	ignored fieldpath.Ignored
}

type comparison uint8

const (
	same comparison = iota
	different
	undecided // reordered members, escapes or duplicate names require DifferSorted
)

// compareValues compares the next two values, and consumes them unless it is undecided.
func (w *lockstep) compareValues(active fieldpath.Set, level, depth int) comparison {
	first, other := w.a.peek(), w.b.peek()
	switch {
	case w.skipIfEqual():
		return same
	case depth > maxCompareDepth:
		return undecided
	case first == '{' && other == '{':
		return w.compareObjects(active, level, depth+1)
	case first == '[' && other == '[':
		return w.compareArrays(active, level, depth+1)
	}
	a, b := w.a.rawValue(), w.b.rawValue()
	if first == '"' && other == '"' && (needsDecoding(a) || needsDecoding(b)) {
		return undecided
	}
	return different
}

// skipIfEqual consumes both values if their bytes are equal. A prefix match is enough, except for
// numbers: 1 is a prefix of 12.
func (w *lockstep) skipIfEqual() bool {
	from := w.a.pos
	value := w.a.rawValue()
	to := w.b.pos + len(value)
	if to > len(w.b.data) || !bytes.Equal(value, w.b.data[w.b.pos:to]) || isNumberByte(w.b.data[to-1]) && isNumberByte(w.b.data[to]) {
		w.a.pos = from
		return false
	}
	w.b.pos = to
	return true
}

func isNumberByte(c byte) bool {
	return isDigit(c) || c == '.' || c|0x20 == 'e' || c == '+' || c == '-'
}

// needsDecoding reports whether a quoted string has escapes or non-ASCII bytes.
func needsDecoding(value []byte) bool { return indexSpecial(value, 1) < len(value)-1 }

func (w *lockstep) compareArrays(active fieldpath.Set, level, depth int) comparison {
	outcome := same
	a, b := w.a.enter(), w.b.enter()
	for a && b && outcome == same {
		if outcome = w.compareValues(active, level, depth); outcome != undecided {
			a, b = w.a.nextElement(), w.b.nextElement()
		}
	}
	if outcome == undecided || !a && !b {
		return outcome
	}
	w.a.skipElements(a)
	w.b.skipElements(b)
	return different
}

// compareObjects reads on after a difference, because a duplicate member could override it.
func (w *lockstep) compareObjects(active fieldpath.Set, level, depth int) comparison {
	var differing []byte // name of the first member that differs
	a, b := w.a.enter(), w.b.enter()
	for {
		name, rest, isPlain := w.nextComparedName(&w.a, a, active, level)
		other, _, otherIsPlain := w.nextComparedName(&w.b, b, active, level)
		switch {
		case !isPlain || !otherIsPlain || (name == nil) != (other == nil) || !bytes.Equal(name, other):
			return undecided
		case name == nil && differing == nil:
			return same
		case name == nil:
			return different
		case differing == nil:
			switch w.compareValues(rest, level+1, depth) {
			case undecided:
				return undecided
			case different:
				differing = name
			case same:
			}
		case bytes.Equal(name, differing):
			return undecided
		default:
			w.a.rawValue()
			w.b.rawValue()
		}
		a, b = w.a.nextElement(), w.b.nextElement()
	}
}

// nextComparedName skips ignored members and returns the next name, or nil at the end. isPlain is
// false if a name would need decoding to be compared.
func (w *lockstep) nextComparedName(c *cursor, more bool, active fieldpath.Set, level int) (name []byte, rest fieldpath.Set, isPlain bool) {
	for ; more; more = c.nextElement() {
		name, isPlain = c.readName()
		if !isPlain {
			return nil, 0, false
		}
		rest, ends := w.ignored.Descend(active, level, name)
		if !ends {
			return name, rest, true
		}
		c.rawValue()
	}
	return nil, 0, true
}
