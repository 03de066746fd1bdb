package facet

import (
	"encoding/binary"
	"slices"

	"millrace/wire/internal/input"
)

// maxEncodedSize limits an object's facets, so a huge field value cannot bloat the cache.
const maxEncodedSize = 1 << 10

// omittedMarker is the value count that marks a facet as too large to store.
const omittedMarker = 1<<14 - 1

// Encode appends, for each facet in Tree order, a value count and the length-prefixed values. It
// omits a facet that does not fit, and appends nothing if c is Incomplete.
func (c *Collector) Encode(dst []byte, in *input.Buffer) []byte {
	if c.Tree == nil || c.Incomplete {
		return dst
	}
	limit := len(dst) + maxEncodedSize
	for i := range c.Tree.Paths {
		start := len(dst)
		if dst = c.encodeFacet(dst, i, in); len(dst) > limit {
			dst = binary.AppendUvarint(dst[:start], omittedMarker)
			limit += len(dst) - start // The marker does not count toward the limit.
		}
	}
	return dst
}

func (c *Collector) encodeFacet(dst []byte, i int, in *input.Buffer) []byte {
	n := 0
	for _, collected := range c.values {
		if collected.facetIndex == i {
			n++
		}
	}
	if n == 0 && c.Tree.isCount[i] {
		return append(dst, 1, 1, '0') // A missing list has zero items.
	}
	dst = binary.AppendUvarint(dst, uint64(n))
	for _, collected := range c.values {
		if collected.facetIndex == i {
			dst = collected.appendTo(dst, in)
		}
	}
	return dst
}

func (v *Value) appendTo(dst []byte, in *input.Buffer) []byte {
	if v.Type != TypeString {
		encoded := v.Type.format(v.Number)
		return append(append(dst, byte(len(encoded))), encoded...)
	}
	encoded := in.Text(v.Text)
	if len(encoded) > maxEncodedSize {
		encoded = make([]byte, maxEncodedSize+1) // Exceed the limit without copying the whole value.
	}
	return append(binary.AppendUvarint(dst, uint64(len(encoded))), encoded...)
}

// Find returns the suffix of encoded that starts at def's values, and whether they are known.
func (t *Tree) Find(encoded string, def *Definition, protobuf bool) (values string, known bool) {
	if t == nil || def == nil || encoded == "" {
		return "", false
	}
	i := slices.Index(t.Paths, def.Path)
	if i < 0 || protobuf && !t.InProtobuf[i] {
		return "", false
	}
	for range i {
		_, _, encoded = CutFacet(encoded)
	}
	n, _ := cutVarint(encoded)
	return encoded, n != omittedMarker
}

// OnlyProtobuf returns encoded with the facets that protobuf lacks marked as unknown.
func (t *Tree) OnlyProtobuf(encoded string) string {
	var result []byte
	for _, supported := range t.InProtobuf {
		_, _, rest := CutFacet(encoded)
		if supported {
			result = append(result, encoded[:len(encoded)-len(rest)]...)
		} else {
			result = binary.AppendUvarint(result, omittedMarker)
		}
		encoded = rest
	}
	return string(result)
}

// FirstValue decodes the first value from a result of Find.
func FirstValue(values string, known bool) (string, bool) {
	n, rest := cutVarint(values)
	if n == 0 || !known {
		return "", known
	}
	value, _ := cutValue(rest)
	return value, known
}

// AllValues decodes every value from a result of Find.
func AllValues(values string, known bool) ([]string, bool) {
	n, rest := cutVarint(values)
	if n == 0 || !known {
		return nil, known
	}
	list := make([]string, n)
	for i := range list {
		list[i], rest = cutValue(rest)
	}
	return list, known
}

// CutFacet consumes one facet from encoded and returns its first value.
func CutFacet(encoded string) (first string, known bool, rest string) {
	n, rest := cutVarint(encoded)
	if n == omittedMarker {
		return "", false, rest
	}
	for k := range n {
		var value string
		if value, rest = cutValue(rest); k == 0 {
			first = value
		}
	}
	return first, true, rest
}

func cutValue(encoded string) (value, rest string) {
	n, rest := cutVarint(encoded)
	return rest[:n], rest[n:]
}

// cutVarint consumes a varint. The encoding needs at most two bytes for each.
func cutVarint(encoded string) (n uint64, rest string) {
	switch {
	case encoded == "":
		return 0, ""
	case encoded[0] < 0x80:
		return uint64(encoded[0]), encoded[1:]
	default:
		return uint64(encoded[0]&0x7f) | uint64(encoded[1])<<7, encoded[2:]
	}
}
