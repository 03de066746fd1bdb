package facet

import (
	"encoding/binary"
	"slices"

	"millrace/wire/internal/input"
)

// maxEncodedSize is how much of an object's facets is kept, in bytes. A facet is what
// many objects have in common, or little; one who puts a text of a megabyte
// where a name should be must not find it in the memory of every reader.
const maxEncodedSize = 1 << 10

// omitted stands for how many values a facet has of which none is kept: more than fit.
const omitted = 1<<14 - 1

// Encode appends what was noted of an object's facets, or nothing if that was too much.
// A facet that has no room is left out, and others that come after it are not.
func (c *Collector) Encode(dst []byte, in *input.Buffer) []byte {
	if c.Tree == nil || c.Incomplete {
		return dst
	}
	limit := len(dst) + maxEncodedSize
	for i := range c.Tree.Paths {
		before := len(dst)
		if dst = c.encodeFacet(dst, i, in); len(dst) > limit {
			dst = binary.AppendUvarint(dst[:before], omitted)
			limit += len(dst) - before // it says that nothing is kept
		}
	}
	return dst
}

func (c *Collector) encodeFacet(dst []byte, i int, in *input.Buffer) []byte {
	n := 0
	for _, collected := range c.values {
		if collected.index == i {
			n++
		}
	}
	if n == 0 && c.Tree.isCount[i] {
		return append(dst, 1, 1, '0') // a list that is not there has no items
	}
	dst = binary.AppendUvarint(dst, uint64(n))
	for _, collected := range c.values {
		if collected.index == i {
			dst = collected.appendTo(dst, in)
		}
	}
	return dst
}

func (n *Value) appendTo(dst []byte, in *input.Buffer) []byte {
	if n.Type != TypeString {
		encoded := n.Type.format(n.Number)
		return append(append(dst, byte(len(encoded))), encoded...)
	}
	encoded := in.Text(n.Text)
	if len(encoded) > maxEncodedSize {
		encoded = make([]byte, maxEncodedSize+1) // whatever it is, it is too long
	}
	return append(binary.AppendUvarint(dst, uint64(len(encoded))), encoded...)
}

// Find finds the part of one facet.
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
	return encoded, n != omitted
}

// OnlyProtobuf returns encoded with the facets that protobuf lacks marked as unknown.
func (t *Tree) OnlyProtobuf(encoded string) string {
	var result []byte
	for _, supported := range t.InProtobuf {
		_, _, rest := CutFacet(encoded)
		if supported {
			result = append(result, encoded[:len(encoded)-len(rest)]...)
		} else {
			result = binary.AppendUvarint(result, omitted)
		}
		encoded = rest
	}
	return string(result)
}

func FirstValue(values string, known bool) (string, bool) {
	n, rest := cutVarint(values)
	if n == 0 || !known {
		return "", known
	}
	value, _ := cutValue(rest)
	return value, known
}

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

// CutFacet takes one facet, and tells its first value, and whether its values are kept.
func CutFacet(encoded string) (first string, known bool, rest string) {
	n, rest := cutVarint(encoded)
	if n == omitted {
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

// cutVarint takes a number of two bytes at most, which those in a text are.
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
