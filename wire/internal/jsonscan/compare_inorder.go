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
	w := inOrderComparer{a: cursor{data: a}, b: cursor{data: b}, ignoredPaths: ignored}
	result := w.compareObjects(all, 0, 1)
	return result == resultDifferent, result != resultUndecided
}

// inOrderComparer compares two objects whose members are in the same order. It finds the end of
// each value in a, and checks whether b has the same bytes.
type inOrderComparer struct {
	a, b         cursor
	ignoredPaths fieldpath.Ignored
}

type compareResult uint8

const (
	resultSame compareResult = iota
	resultDifferent
	resultUndecided // the caller must fall back to DifferSorted
)

// compareValues compares the next value in a and b. It consumes both unless the result is
// undecided.
func (w *inOrderComparer) compareValues(activePaths fieldpath.Set, pathDepth, depth int) compareResult {
	first, other := w.a.peek(), w.b.peek()
	switch {
	case w.skipIfEqual():
		return resultSame
	case depth > maxCompareDepth:
		return resultUndecided
	case first == '{' && other == '{':
		return w.compareObjects(activePaths, pathDepth, depth+1)
	case first == '[' && other == '[':
		return w.compareArrays(activePaths, pathDepth, depth+1)
	}
	a, b := w.a.readRawValue(), w.b.readRawValue()
	if first == '"' && other == '"' && (needsUnescaping(a) || needsUnescaping(b)) {
		return resultUndecided
	}
	return resultDifferent
}

// skipIfEqual consumes the next value in a and b if the bytes of the value in a are a prefix of b.
// For a number, it also checks that the number in b ends there, so that 1 does not match 12.
func (w *inOrderComparer) skipIfEqual() bool {
	from := w.a.pos
	value := w.a.readRawValue()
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

// needsUnescaping reports whether a quoted string has escapes or non-ASCII bytes.
func needsUnescaping(value []byte) bool { return indexQuoteOrEscape(value, 1) < len(value)-1 }

func (w *inOrderComparer) compareArrays(activePaths fieldpath.Set, pathDepth, depth int) compareResult {
	result := resultSame
	a, b := w.a.enterContainer(), w.b.enterContainer()
	for a && b && result == resultSame {
		if result = w.compareValues(activePaths, pathDepth, depth); result != resultUndecided {
			a, b = w.a.nextElement(), w.b.nextElement()
		}
	}
	if result == resultUndecided || !a && !b {
		return result
	}
	w.a.skipElements(a)
	w.b.skipElements(b)
	return resultDifferent
}

// compareObjects compares two JSON objects member by member. It keeps reading after a difference,
// because a key may be duplicated, and then only its last value counts.
func (w *inOrderComparer) compareObjects(activePaths fieldpath.Set, pathDepth, depth int) compareResult {
	var differing []byte // name of the first member that differs
	a, b := w.a.enterContainer(), w.b.enterContainer()
	for {
		name, rest, isPlain := w.nextUnignoredName(&w.a, a, activePaths, pathDepth)
		other, _, otherIsPlain := w.nextUnignoredName(&w.b, b, activePaths, pathDepth)
		switch {
		case !isPlain || !otherIsPlain || (name == nil) != (other == nil) || !bytes.Equal(name, other):
			return resultUndecided
		case name == nil && differing == nil:
			return resultSame
		case name == nil:
			return resultDifferent
		case differing == nil:
			switch w.compareValues(rest, pathDepth+1, depth) {
			case resultUndecided:
				return resultUndecided
			case resultDifferent:
				differing = name
			case resultSame:
			}
		case bytes.Equal(name, differing):
			return resultUndecided
		default:
			w.a.readRawValue()
			w.b.readRawValue()
		}
		a, b = w.a.nextElement(), w.b.nextElement()
	}
}

// nextUnignoredName skips ignored members and returns the next member's name, or nil at the end.
// isPlain is false if a name has escapes or non-ASCII bytes, and so cannot be compared directly.
func (w *inOrderComparer) nextUnignoredName(c *cursor, more bool, activePaths fieldpath.Set, pathDepth int) (name []byte, rest fieldpath.Set, isPlain bool) {
	for ; more; more = c.nextElement() {
		name, isPlain = c.readName()
		if !isPlain {
			return nil, 0, false
		}
		rest, ends := w.ignoredPaths.Descend(activePaths, pathDepth, name)
		if !ends {
			return name, rest, true
		}
		c.readRawValue()
	}
	return nil, 0, true
}
