package wire

import (
	"bytes"

	"millrace/wire/internal/fieldpath"
	"millrace/wire/internal/jsonscan"
	"millrace/wire/internal/protoscan"
)

// Changed reports whether two versions of an object differ, without decoding them. It ignores
// managedFields, resourceVersion, the paths in except, and maps that hold only such fields. It
// returns true when unsure, and for objects in different formats.
//
// In JSON, member order, whitespace and escapes do not matter, but list order and the text of
// numbers do. In protobuf, field order and varint length matter, and except applies only to paths
// that Cut supports. Changed normally allocates only if the JSON members differ in name or order.
func Changed(a, b *Object, except ...Path) bool {
	switch {
	case a == b:
		return false
	case a.format != b.format:
		return true
	case a.format == Protobuf:
		return protobufChanged(a, b, toFieldPaths(except))
	}
	x, y := a.Bytes(), b.Bytes()
	if bytes.Equal(x, y) {
		return false
	}
	if differ, decided := jsonscan.DifferInOrder(x, y, toFieldPaths(except)); decided {
		return differ
	}
	return jsonscan.DifferSorted(x, y, toFieldPaths(except))
}

func protobufChanged(a, b *Object, ignored fieldpath.Ignored) bool {
	apiVersion, kind, x := a.protobufParts()
	otherVersion, otherKind, y := b.protobufParts()
	if !bytes.Equal(apiVersion, otherVersion) || !bytes.Equal(kind, otherKind) {
		return true
	}
	return !bytes.Equal(x, y) && protoscan.Differ(apiVersion, kind, x, y, ignored)
}
