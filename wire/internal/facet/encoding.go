package facet

import (
	"encoding/binary"
	"slices"

	"millrace/wire/internal/input"
)

// maxEncodedSize limits an object's extracted values, so that a huge field cannot bloat the cache.
const maxEncodedSize = 1 << 10

// omittedFieldCount is the reserved value count that marks a field as omitted, and so unknown.
const omittedFieldCount = 1<<14 - 1

// Encode appends the collected values to dst. For each field in Tree.Paths, it writes a count and
// then the length-prefixed values. It omits a field that does not fit, and appends nothing if c is
// Incomplete.
func (c *Collector) Encode(dst []byte, in *input.Buffer) []byte {
	if c.Tree == nil || c.Incomplete {
		return dst
	}
	limit := len(dst) + maxEncodedSize
	for i := range c.Tree.Paths {
		start := len(dst)
		if dst = c.encodeField(dst, i, in); len(dst) > limit {
			dst = binary.AppendUvarint(dst[:start], omittedFieldCount)
			limit += len(dst) - start // An omitted field does not count toward the limit.
		}
	}
	return dst
}

func (c *Collector) encodeField(dst []byte, i int, in *input.Buffer) []byte {
	n := 0
	for _, collected := range c.values {
		if collected.pathIndex == i {
			n++
		}
	}
	if n == 0 && c.Tree.isCountPath[i] {
		return append(dst, 1, 1, '0') // The list is missing, so encode its length as the single value "0".
	}
	dst = binary.AppendUvarint(dst, uint64(n))
	for _, collected := range c.values {
		if collected.pathIndex == i {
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
		encoded = make([]byte, maxEncodedSize+1) // Encode will omit this value, so avoid copying all of it.
	}
	return append(binary.AppendUvarint(dst, uint64(len(encoded))), encoded...)
}

// Find locates the field def in the output of Collector.Encode. Pass the result to FirstValue or
// AllValues. known is false if the field was not extracted.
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
	return encoded, n != omittedFieldCount
}

// OnlyProtobuf returns a copy of encoded in which the fields that require JSON are marked unknown.
func (t *Tree) OnlyProtobuf(encoded string) string {
	var result []byte
	for _, supported := range t.InProtobuf {
		_, _, rest := CutFacet(encoded)
		if supported {
			result = append(result, encoded[:len(encoded)-len(rest)]...)
		} else {
			result = binary.AppendUvarint(result, omittedFieldCount)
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
	value, _ := cutLengthPrefixedValue(rest)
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
		list[i], rest = cutLengthPrefixedValue(rest)
	}
	return list, known
}

// CutFacet splits off the first field in encoded. It returns that field's first value and the rest.
func CutFacet(encoded string) (first string, known bool, rest string) {
	n, rest := cutVarint(encoded)
	if n == omittedFieldCount {
		return "", false, rest
	}
	for k := range n {
		var value string
		if value, rest = cutLengthPrefixedValue(rest); k == 0 {
			first = value
		}
	}
	return first, true, rest
}

func cutLengthPrefixedValue(encoded string) (value, rest string) {
	n, rest := cutVarint(encoded)
	return rest[:n], rest[n:]
}

// cutVarint splits off a leading varint. No varint in this encoding is longer than two bytes.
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
