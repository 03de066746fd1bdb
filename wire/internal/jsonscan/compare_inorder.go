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
	w := inOrderComparer{a: cursor{Data: a}, b: cursor{Data: b}, ignoredPaths: ignored}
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
	first, other := w.a.Peek(), w.b.Peek()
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
	a, b := w.a.Value(), w.b.Value()
	if first == '"' && other == '"' && (needsUnescaping(a) || needsUnescaping(b)) {
		return resultUndecided
	}
	return resultDifferent
}

// skipIfEqual consumes the next value in a and b if the bytes of the value in a are a prefix of b.
// For a number, it also checks that the number in b ends there, so that 1 does not match 12.
func (w *inOrderComparer) skipIfEqual() bool {
	from := w.a.Pos
	value := w.a.Value()
	to := w.b.Pos + len(value)
	if to > len(w.b.Data) || !bytes.Equal(value, w.b.Data[w.b.Pos:to]) || isNumberByte(w.b.Data[to-1]) && isNumberByte(w.b.Data[to]) {
		w.a.Pos = from
		return false
	}
	w.b.Pos = to
	return true
}

func isNumberByte(c byte) bool {
	return isDigit(c) || c == '.' || c|0x20 == 'e' || c == '+' || c == '-'
}

// needsUnescaping reports whether a quoted string has escapes or non-ASCII bytes.
func needsUnescaping(value []byte) bool {
	c := cursor{Data: value}
	_, isPlain := c.Quoted()
	return !isPlain
}

// skipItems skips an array's remaining items. more is false if the array has already ended.
func skipItems(c *cursor, more bool) {
	for ; more; more = c.Next() {
		c.Value()
	}
}

func (w *inOrderComparer) compareArrays(activePaths fieldpath.Set, pathDepth, depth int) compareResult {
	result := resultSame
	a, b := w.a.Enter(), w.b.Enter()
	for a && b && result == resultSame {
		if result = w.compareValues(activePaths, pathDepth, depth); result != resultUndecided {
			a, b = w.a.Next(), w.b.Next()
		}
	}
	if result == resultUndecided || !a && !b {
		return result
	}
	skipItems(&w.a, a)
	skipItems(&w.b, b)
	return resultDifferent
}

// compareObjects compares two JSON objects member by member. It keeps reading after a difference,
// because a key may be duplicated, and then only its last value counts.
func (w *inOrderComparer) compareObjects(activePaths fieldpath.Set, pathDepth, depth int) compareResult {
	var differing []byte // name of the first member that differs
	a, b := w.a.Enter(), w.b.Enter()
	for {
		name, rest := w.nextUnignoredName(&w.a, a, activePaths, pathDepth)
		other, _ := w.nextUnignoredName(&w.b, b, activePaths, pathDepth)
		switch {
		case (name == nil) != (other == nil) || !bytes.Equal(name, other):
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
			w.a.Value()
			w.b.Value()
		}
		a, b = w.a.Next(), w.b.Next()
	}
}

// nextUnignoredName skips ignored members and returns the next member's name, or nil at the end.
func (w *inOrderComparer) nextUnignoredName(c *cursor, more bool, activePaths fieldpath.Set, pathDepth int) (name []byte, rest fieldpath.Set) {
	for ; more; more = c.Next() {
		name = c.Name()
		rest, ends := w.ignoredPaths.Descend(activePaths, pathDepth, name)
		if !ends {
			return name, rest
		}
		c.Value()
	}
	return nil, 0
}
