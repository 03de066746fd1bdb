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
var ErrPath = errors.New("wire: this path is not supported in protobuf; use a path under metadata, the whole status, or wire.JSON")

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
			return nil, fmt.Errorf("cut %s: a path without names", o.key)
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
	return o.stripJSON(paths)
}

func (o *Object) stripJSON(paths []Path) (*Object, error) {
	metadataAt := 0
	if o.metadataTo > 0 && allUnderMetadata(paths) {
		metadataAt = int(o.metadataFrom) - len(o.borrowedPrefix())
	} else if len(o.borrowedPrefix()) > 0 {
		o = o.Own() // A path may name kind or apiVersion, which Own copies into raw.
	}
	var cutter *jsonscan.Cutter
	var managedFields input.Range
	if b := o.borrowedFrom; b != nil {
		cutter, managedFields = &b.jsonCutter, b.managedFields
	} else {
		cutter = new(jsonscan.Cutter)
	}
	removed, err := cutter.Find(o.raw, toFieldPaths(paths), metadataAt, managedFields)
	if err != nil {
		return nil, fmt.Errorf("cut %s: %w", o.key, publicError(err))
	}
	if len(removed) == 0 {
		return o, nil
	}
	stripped := o.withStrippedBytes(jsonscan.CopyWithout(o.borrowedPrefix(), o.raw, removed))
	stripped.metadataFrom, stripped.metadataTo = o.offsetAfterRemoval(o.metadataFrom, removed), o.offsetAfterRemoval(o.metadataTo, removed)
	if stripped.metadataFrom == 0 || stripped.metadataTo == 0 {
		stripped.metadataFrom, stripped.metadataTo = 0, 0
	}
	return stripped, nil
}

func (o *Object) stripProtobuf(paths []Path) (*Object, error) {
	apiVersion, kind, body := o.protobufParts()
	for _, p := range paths {
		if !protoscan.CanResolve(apiVersion, kind, fieldpath.Path(p)) {
			return nil, fmt.Errorf("cut %s out of %s: %w", p, o.key, ErrPath)
		}
	}
	cutter := new(protoscan.Cutter)
	if o.borrowedFrom != nil {
		cutter = &o.borrowedFrom.protobufCutter
	}
	if raw := cutter.Cut(apiVersion, kind, body, toFieldPaths(paths)); raw != nil {
		return o.withStrippedBytes(raw), nil
	}
	return o, nil
}

// withStrippedBytes returns an owned copy of o that holds the stripped bytes raw.
func (o *Object) withStrippedBytes(raw []byte) *Object {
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
	rawPos := int(pos) - len(o.borrowedPrefix())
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
