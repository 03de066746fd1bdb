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

// result is what a walk in lockstep has found.
type result uint8

const (
	same result = iota
	different
	undecided // there are members in another order, escapes, a name that comes twice: see differ
)

// compareValues compares the two values that come next, and passes over them unless it
// is unsure.
func (w *lockstep) compareValues(active fieldpath.Set, level, depth int) result {
	first, other := w.a.peek(), w.b.peek()
	switch {
	case w.skipIfEqual():
		return same
	case depth > maxChangedDepth:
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

// skipIfEqual passes over both values if their bytes are equal. A value that the
// other one begins with is the other one, unless that is a number and goes on.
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

// isNumberByte is true of all that a number has behind its first byte.
func isNumberByte(c byte) bool {
	return isDigit(c) || c == '.' || c|0x20 == 'e' || c == '+' || c == '-'
}

// needsDecoding reports whether a string may be spelled in another way.
func needsDecoding(value []byte) bool { return indexSpecial(value, 1) < len(value)-1 }

func (w *lockstep) compareArrays(active fieldpath.Set, level, depth int) result {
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

// compareObjects compares two objects. A member that differs decides, but only at
// their end: if its name comes again, the last one counts.
func (w *lockstep) compareObjects(active fieldpath.Set, level, depth int) result {
	var differing []byte // the name of the member that differs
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

// nextComparedName passes over members that are excepted, and takes the name of the
// next one that counts, with the paths that lead on into it. There is none if
// it is nil. A name that is not plain may be another's.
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
