package jsonscan

import (
	"bytes"
	"slices"

	"millrace/wire/internal/fieldpath"
)

// maxCompareDepth limits the cost of a comparison, which rescans each level that differs. Values
// nested deeper count as different unless their bytes are equal.
const maxCompareDepth = 100

// DifferSorted reports whether two objects differ outside the ignored paths. It sorts
// their members, so member order does not matter.
func DifferSorted(a, b []byte, ignored fieldpath.Ignored) bool {
	return valuesDiffer(a, b, ignored.Paths(), 0)
}

// valuesDiffer compares two JSON values. It parses them only if their bytes differ.
func valuesDiffer(a, b []byte, ignored []fieldpath.Path, depth int) bool {
	switch {
	case bytes.Equal(a, b):
		return false
	case depth > maxCompareDepth || a[0] != b[0]:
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

// membersDiffer compares two member lists that are sorted by name.
func membersDiffer(a, b []objectMember, ignored []fieldpath.Path, depth int) bool {
	for len(a) > 0 || len(b) > 0 {
		order := compareFirstMemberNames(a, b)
		var memberA, memberB objectMember
		if order <= 0 {
			memberA, a = a[0], a[1:]
		}
		if order >= 0 {
			memberB, b = b[0], b[1:]
		}
		if memberDiffers(memberA, memberB, ignored, depth) {
			return true
		}
	}
	return false
}

// compareFirstMemberNames compares the names of the first members of a and b. An empty list sorts last.
func compareFirstMemberNames(a, b []objectMember) int {
	switch {
	case len(a) == 0:
		return 1
	case len(b) == 0:
		return -1
	default:
		return bytes.Compare(a[0].name, b[0].name)
	}
}

// memberDiffers compares two versions of an object member. A zero objectMember means absent.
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
		return !hasOnlyIgnoredFields(b.value, rest, depth)
	case b.value == nil:
		return !hasOnlyIgnoredFields(a.value, rest, depth)
	default:
		return valuesDiffer(a.value, b.value, rest, depth)
	}
}

func hasOnlyIgnoredFields(value []byte, ignored []fieldpath.Path, depth int) bool {
	if len(ignored) == 0 || value[0] != '{' || depth > maxCompareDepth {
		return false
	}
	for _, m := range sortedMembers(value) {
		rest, ends := fieldpath.Suffixes(ignored, m.name)
		if !ends && !hasOnlyIgnoredFields(m.value, rest, depth+1) {
			return false
		}
	}
	return true
}

type objectMember struct{ name, value []byte }

// sortedMembers returns an object's members sorted by name. Of duplicate names, it keeps the last.
func sortedMembers(object []byte) []objectMember {
	c := cursor{Data: object}
	var members []objectMember
	for name := range c.Members() {
		members = append(members, objectMember{name, c.Value()})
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
	c := cursor{Data: list}
	var values [][]byte
	for range c.Items() {
		values = append(values, c.Value())
	}
	return values
}
