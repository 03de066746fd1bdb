package jsonscan

import (
	"bytes"
	"slices"

	"millrace/wire/internal/fieldpath"
)

// maxChangedDepth is how deep Changed looks. Comparing costs a pass over the
// bytes for each level that differs; nothing that people write is as deep as
// this, and what is counts as changed.
const maxChangedDepth = 100

// DifferSorted reports whether two objects differ outside the ignored paths. It sorts
// their members, so member order does not matter.
func DifferSorted(a, b []byte, ignored fieldpath.Ignored) bool {
	return valuesDiffer(a, b, ignored.Paths(), 0)
}

// valuesDiffer compares two values. Equal bytes are the usual case, and the cheap
// one: only the way down to what is different is ever taken apart.
func valuesDiffer(a, b []byte, ignored []fieldpath.Path, depth int) bool {
	switch {
	case bytes.Equal(a, b):
		return false
	case depth > maxChangedDepth || a[0] != b[0]:
		return true
	case a[0] == '{':
		return membersDiffer(sortedMembers(a), sortedMembers(b), ignored, depth+1)
	case a[0] == '[':
		return elementsDiffer(splitArray(a), splitArray(b), ignored, depth+1)
	case a[0] == '"':
		return !bytes.Equal(unquote(a), unquote(b))
	default:
		return true
	}
}

func elementsDiffer(a, b [][]byte, ignored []fieldpath.Path, depth int) bool {
	if len(a) != len(b) {
		return true
	}
	for i := range a {
		if valuesDiffer(a[i], b[i], ignored, depth) {
			return true
		}
	}
	return false
}

// membersDiffer walks over two sorted objects side by side.
func membersDiffer(a, b []objectMember, ignored []fieldpath.Path, depth int) bool {
	for len(a) > 0 || len(b) > 0 {
		side := compareFirstNames(a, b)
		var one, other objectMember
		if side <= 0 {
			one, a = a[0], a[1:]
		}
		if side >= 0 {
			other, b = b[0], b[1:]
		}
		if memberDiffers(one, other, ignored, depth) {
			return true
		}
	}
	return false
}

// compareFirstNames says which of two sorted lists has the next name: a (-1), b (+1) or
// both (0).
func compareFirstNames(a, b []objectMember) int {
	switch {
	case len(a) == 0:
		return 1
	case len(b) == 0:
		return -1
	default:
		return bytes.Compare(a[0].name, b[0].name)
	}
}

// memberDiffers compares one member; a zero part is a member that is not there.
func memberDiffers(a, b objectMember, ignored []fieldpath.Path, depth int) bool {
	name := a.name
	if a.value == nil {
		name = b.name
	}
	rest, ends := fieldpath.Suffixes(ignored, name)
	switch {
	case ends:
		return false
	case a.value == nil:
		return !hasOnlyIgnored(b.value, rest, depth)
	case b.value == nil:
		return !hasOnlyIgnored(a.value, rest, depth)
	default:
		return valuesDiffer(a.value, b.value, rest, depth)
	}
}

// hasOnlyIgnored reports whether nothing but excepted fields is in a value.
func hasOnlyIgnored(value []byte, ignored []fieldpath.Path, depth int) bool {
	if len(ignored) == 0 || value[0] != '{' || depth > maxChangedDepth {
		return false
	}
	for _, m := range sortedMembers(value) {
		rest, ends := fieldpath.Suffixes(ignored, m.name)
		if !ends && !hasOnlyIgnored(m.value, rest, depth+1) {
			return false
		}
	}
	return true
}

// objectMember is one member of an object.
type objectMember struct{ name, value []byte }

// sortedMembers takes an object apart, sorted by name; of a name that comes twice
// the last one counts.
func sortedMembers(object []byte) []objectMember {
	l := NewLexer(object)
	var members []objectMember
	for more := l.enter('{'); more; more = l.nextElement('{') {
		key := l.readKey()
		name := l.Text(key)
		if key.Escaped {
			name = bytes.Clone(name)
		}
		members = append(members, objectMember{name, l.rawValue()})
	}
	slices.SortStableFunc(members, func(x, y objectMember) int { return bytes.Compare(x.name, y.name) })
	return dropDuplicateNames(members)
}

func dropDuplicateNames(members []objectMember) []objectMember {
	unique := members[:0]
	for i, p := range members {
		if i+1 < len(members) && bytes.Equal(p.name, members[i+1].name) {
			continue
		}
		unique = append(unique, p)
	}
	return unique
}

func splitArray(list []byte) [][]byte {
	l := NewLexer(list)
	var values [][]byte
	for more := l.enter('['); more; more = l.nextElement('[') {
		values = append(values, l.rawValue())
	}
	return values
}
