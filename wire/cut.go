package wire

import (
	"errors"
	"fmt"

	"millrace/wire/internal/fieldpath"
	"millrace/wire/internal/input"
	"millrace/wire/internal/jsonscan"
	"millrace/wire/internal/protoscan"
)

// ErrPath is the fault of a path that leads where the fields of a protobuf
// object have no names for us: see Cut.
var ErrPath = errors.New("wire: this path is not supported in protobuf; use a path under metadata, the whole status, or wire.JSON")

// Cut is this object without those fields. They are taken out of the bytes,
// with the comma that belongs to them; everything else stays as the server
// spelled it. A map or object that has lost its last member stays, empty: it
// was not named. Where a field is not there, nothing happens; when nothing
// happens at all, the result is o itself. Of an object that was lent, what Cut
// makes is not: it copies what is left, once.
//
// What Scan has read (labels, owners, …) stays known even if its field is cut.
//
// In protobuf fields have numbers, not names, and which is which is known for
// metadata and all that is in it, and for the status of the built-in kinds as a
// whole. Any other path is ErrPath, and nothing is cut: it would be easy to pass
// over it in silence, and hard to find out why a cache is so large. A map has no
// bytes of its own there, and is gone with its last member.
//
// The error is for a path without names, and ErrPath.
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
		return o.cutProtobuf(paths)
	}
	return o.cutJSON(paths)
}

func (o *Object) cutJSON(paths []Path) (*Object, error) {
	metadataAt := 0
	if o.metadataTo > 0 && allUnderMetadata(paths) {
		metadataAt = int(o.metadataFrom) - len(o.prefix())
	} else if len(o.prefix()) > 0 {
		o = o.Own() // A path may name a field in the prefix.
	}
	var cutter *jsonscan.Cutter
	var managedFields input.Range
	if b := o.borrowedFrom; b != nil {
		cutter, managedFields = &b.jsonCutter, b.managedFields
	} else {
		cutter = new(jsonscan.Cutter)
	}
	removed, err := cutter.Find(o.raw, internalPaths(paths), metadataAt, managedFields)
	if err != nil {
		return nil, fmt.Errorf("cut %s: %w", o.key, publicError(err))
	}
	if len(removed) == 0 {
		return o, nil
	}
	stripped := o.withBytes(jsonscan.CopyWithout(o.prefix(), o.raw, removed))
	stripped.metadataFrom, stripped.metadataTo = o.shiftedOffset(o.metadataFrom, removed), o.shiftedOffset(o.metadataTo, removed)
	if stripped.metadataFrom == 0 || stripped.metadataTo == 0 {
		stripped.metadataFrom, stripped.metadataTo = 0, 0
	}
	return stripped, nil
}

func (o *Object) cutProtobuf(paths []Path) (*Object, error) {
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
	if raw := cutter.Cut(apiVersion, kind, body, internalPaths(paths)); raw != nil {
		return o.withBytes(raw), nil
	}
	return o, nil
}

// withBytes returns an owned copy of o that holds the stripped bytes raw.
func (o *Object) withBytes(raw []byte) *Object {
	stripped := o.cloneMetadata()
	stripped.raw = raw
	stripped.bytesSaved += uint32(o.length() - len(raw))
	return stripped
}

// allUnderMetadata reports whether all paths lead into metadata: the common cuts
// need look at that part of the object only.
func allUnderMetadata(paths []Path) bool {
	for _, p := range paths {
		if len(p) < 2 || p[0] != "metadata" {
			return false
		}
	}
	return true
}

// shiftedOffset is where a position has gone to, 0 if it is gone.
func (o *Object) shiftedOffset(pos uint32, removed []input.Range) uint32 {
	inRaw := int(pos) - len(o.prefix())
	shift := 0
	for _, r := range removed {
		if r.From < inRaw && inRaw < r.To {
			return 0
		}
		if r.To <= inRaw {
			shift += r.To - r.From
		}
	}
	return pos - uint32(shift)
}
