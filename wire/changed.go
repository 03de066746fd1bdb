package wire

import (
	"bytes"

	"millrace/wire/internal/fieldpath"
	"millrace/wire/internal/jsonscan"
	"millrace/wire/internal/protoscan"
)

// Changed reports whether two states of an object differ, without decoding
// them. Order of members, white space and escapes make no difference; the order
// of a list does. A number counts by how it is spelled. managedFields and
// resourceVersion never count, nor do the fields in except, nor a map of which
// only such fields are left. Objects in different formats count as changed.
//
// In doubt it says true: whoever acts on a change that was none does a little
// too much.
//
// Protobuf is compared field by field, in the order in which they come: one
// server spells one state in one way, and another order, or a number spelled
// longer than need be, counts as a change. An exception counts there if Cut
// could cut it, else nothing is excepted.
//
// Where both have the same members in the same order, excepted ones apart, as
// states of one object that come from one server mostly do, it allocates
// nothing. Else it takes both apart.
func Changed(a, b *Object, except ...Path) bool {
	switch {
	case a == b:
		return false
	case a.format != b.format:
		return true
	case a.format == Protobuf:
		return protobufChanged(a, b, internalPaths(except))
	}
	x, y := a.Bytes(), b.Bytes()
	if bytes.Equal(x, y) {
		return false
	}
	if differ, decided := jsonscan.DifferInOrder(x, y, internalPaths(except)); decided {
		return differ
	}
	return jsonscan.DifferSorted(x, y, internalPaths(except))
}

func protobufChanged(a, b *Object, ignored fieldpath.Ignored) bool {
	apiVersion, kind, x := a.protobufParts()
	otherVersion, otherKind, y := b.protobufParts()
	if !bytes.Equal(apiVersion, otherVersion) || !bytes.Equal(kind, otherKind) {
		return true
	}
	return !bytes.Equal(x, y) && protoscan.Differ(apiVersion, kind, x, y, ignored)
}
