package wire

import (
	"errors"
	"fmt"

	"millrace/wire/internal/fieldpath"
	"millrace/wire/internal/input"
	"millrace/wire/internal/jsonscan"
	"millrace/wire/internal/protoscan"
)

// ErrPath means that Cut does not know the protobuf field numbers for a path.
var ErrPath = errors.New("wire: this path is not supported in protobuf; use wire.JSON, " +
	"or strip only metadata fields or the whole status (if the kind has a status)")

// Cut strips the fields at paths and returns an owned copy, or o itself if no field matches. All
// other bytes are preserved, and a JSON object that loses its last member stays as {}. Scanned
// metadata, such as labels and owners, remains readable. An empty path is an error.
//
// In protobuf, Cut supports paths under metadata and the whole status of built-in kinds. Any other
// path returns ErrPath, since ignoring it would silently leave the cache large. A protobuf map
// disappears with its last entry.
func (o *Object) Cut(paths ...Path) (*Object, error) {
	for _, p := range paths {
		if len(p) == 0 {
			return nil, fmt.Errorf("strip fields from %s: the field path is empty", o.key)
		}
	}
	if len(paths) > fieldpath.MaxPaths {
		o, err := o.Cut(paths[:fieldpath.MaxPaths]...)
		if err != nil {
			return nil, err
		}
		return o.Cut(paths[fieldpath.MaxPaths:]...)
	}
	if o.format == Protobuf {
		return o.stripProtobuf(paths)
	}
	return o.stripJSON(paths), nil
}

func (o *Object) stripJSON(paths []Path) *Object {
	metadataAt := 0
	if o.metadataEnd > 0 && allUnderMetadata(paths) {
		metadataAt = int(o.metadataStart) - len(o.borrowedRawPrefix())
	} else if len(o.borrowedRawPrefix()) > 0 {
		o = o.Own() // A path may name kind or apiVersion, which are missing from raw until Own adds them.
	}
	var cutter *jsonscan.Cutter
	var managedFields input.Range
	if b := o.borrowedFrom; b != nil {
		cutter, managedFields = &b.jsonCutter, b.managedFields
	} else {
		cutter = new(jsonscan.Cutter)
	}
	removed := cutter.Find(o.raw, toFieldPaths(paths), metadataAt, managedFields)
	if len(removed) == 0 {
		return o
	}
	stripped := o.copyWithRaw(jsonscan.CopyWithout(o.borrowedRawPrefix(), o.raw, removed))
	stripped.metadataStart, stripped.metadataEnd = o.offsetAfterRemoval(o.metadataStart, removed), o.offsetAfterRemoval(o.metadataEnd, removed)
	if stripped.metadataStart == 0 || stripped.metadataEnd == 0 {
		stripped.metadataStart, stripped.metadataEnd = 0, 0
	}
	return stripped
}

func (o *Object) stripProtobuf(paths []Path) (*Object, error) {
	apiVersion, kind, body := o.protobufParts()
	for _, p := range paths {
		if !protoscan.CanResolve(apiVersion, kind, fieldpath.Path(p)) {
			return nil, fmt.Errorf("strip field %s from %s %s: %w", p, kind, o.key, ErrPath)
		}
	}
	cutter := new(protoscan.Cutter)
	if o.borrowedFrom != nil {
		cutter = &o.borrowedFrom.protobufCutter
	}
	if raw := cutter.Cut(apiVersion, kind, body, toFieldPaths(paths)); raw != nil {
		return o.copyWithRaw(raw), nil
	}
	return o, nil
}

// copyWithRaw returns an owned copy of o whose bytes are raw, the encoding left after stripping.
func (o *Object) copyWithRaw(raw []byte) *Object {
	stripped := o.cloneMetadata()
	stripped.raw = raw
	stripped.strippedBytes += uint32(o.encodedLength() - len(raw))
	return stripped
}

func allUnderMetadata(paths []Path) bool {
	for _, p := range paths {
		if len(p) < 2 || p[0] != "metadata" {
			return false
		}
	}
	return true
}

// offsetAfterRemoval returns where the byte at pos ends up once the ranges are removed, or 0 if
// that byte is removed too.
func (o *Object) offsetAfterRemoval(pos uint32, removed []input.Range) uint32 {
	rawPos := int(pos) - len(o.borrowedRawPrefix())
	shift := 0
	for _, r := range removed {
		if r.From < rawPos && rawPos < r.To {
			return 0
		}
		if r.To <= rawPos {
			shift += r.To - r.From
		}
	}
	return pos - uint32(shift)
}
