package wire

import (
	"bytes"
	"fmt"
	"math"
	"slices"
	"strings"

	"millrace/wire/internal/compress"
)

// Packer compresses objects with one Dictionary. It holds several megabytes of tables,
// so create it for a batch and then drop it. It is not safe for concurrent use.
type Packer struct {
	dictionary   *Dictionary
	encoder      compress.Encoder
	verifyBuffer objectBuffer // reused by roundTrips
}

// Packer makes a packer that uses d.
//
// Of the encoder's levels it takes the second best. With one dictionary, pods
// take 742, 719 and 719 bytes at the levels default, better and best, in 0.06,
// 0.1 and 2 ms each, and the encoder 3, 9 and 72 MB.
func (d *Dictionary) Packer() (*Packer, error) { return d.newPacker(compress.Better) }

// QuickPacker makes one that takes a seventh of the time, and a megabyte: for many
// objects at once. They take a twentieth more than Packer's, and up to a seventh where
// that makes the allocator round up to more.
func (d *Dictionary) QuickPacker() (*Packer, error) { return d.newPacker(compress.Fastest) }

func (d *Dictionary) newPacker(level compress.Level) (*Packer, error) {
	e, err := d.codec.NewEncoder(level)
	if err != nil {
		return nil, fmt.Errorf("make an encoder for objects: %w", err)
	}
	return &Packer{dictionary: d, encoder: e}, nil
}

// Pack makes a packed form of o, which stays as it is. It returns nil, and o is
// better kept plain, where the packed form would not be smaller than the bytes,
// or would not come back as o is: that is so for an object of which facts were
// cut, such as its labels, and is found out by unpacking what was packed. An
// object that was lent is packed as Own would keep it.
func (p *Packer) Pack(o *Object) *Packed {
	o = o.Own()
	blob := p.encoder.Compress(o.raw)
	if len(blob) >= len(o.raw) || !fitsPacked(o) {
		return nil
	}
	packed := p.newPacked(o, blob)
	if !p.roundTrips(packed, o) {
		return nil
	}
	return packed
}

// roundTrips unpacks what was packed, and looks whether it is what it was. It keeps
// nothing of that: a copy of every object would be most of what packing allocates.
func (p *Packer) roundTrips(packed *Packed, o *Object) (same bool) {
	err := p.dictionary.codec.Decompress(packed.blob(), func(raw []byte) error {
		p.verifyBuffer.scanner = &p.dictionary.scanner
		unpacked, err := p.verifyBuffer.scan(packed.format, raw)
		if err == nil {
			packed.restore(unpacked)
			same = identical(o, unpacked)
		}
		return err
	})
	return err == nil && same
}

// fitsPacked says whether the lengths of the strings that stay at hand can be told in
// a Packed. Those of every object that a server has taken can.
func fitsPacked(o *Object) bool {
	return len(o.key.Namespace) <= math.MaxUint8 && len(o.key.Name) <= math.MaxUint16 &&
		len(o.uid) <= math.MaxUint8 && len(o.resourceVersion) <= math.MaxUint8
}

// newPacked puts an object's strings and its blob into one piece.
func (p *Packer) newPacked(o *Object, blob []byte) *Packed {
	var b strings.Builder
	b.Grow(len(o.key.Namespace) + len(o.key.Name) + len(o.uid) + len(o.resourceVersion) + len(blob))
	b.WriteString(o.key.Namespace)
	b.WriteString(o.key.Name)
	b.WriteString(string(o.uid))
	b.WriteString(o.resourceVersion)
	b.Write(blob)
	return &Packed{
		data:         b.String(),
		dictionary:   p.dictionary,
		facets:       o.facets,
		bytesSaved:   o.bytesSaved,
		plainSize:    uint32(min(o.Size(), math.MaxUint32)), // no server takes one of so much
		format:       o.format,
		namespaceLen: uint8(len(o.key.Namespace)),
		nameLen:      uint16(len(o.key.Name)),
		uidLen:       uint8(len(o.uid)),
		versionLen:   uint8(len(o.resourceVersion)),
	}
}

// identical says whether two objects, of which b may be lent, are the same in every respect.
func identical(a, b *Object) bool {
	return a.key == b.key && a.uid == b.uid && a.resourceVersion == b.resourceVersion &&
		a.generation == b.generation && a.deleting == b.deleting && a.format == b.format &&
		a.bytesSaved == b.bytesSaved && a.metadataFrom == b.metadataFrom && a.metadataTo == b.metadataTo && a.facets == b.facets &&
		slices.Equal(a.labels, b.labels) && slices.Equal(a.owners, b.owners) && sameBytes(a.raw, b)
}

// sameBytes says whether these are the bytes of an object, lent or not.
func sameBytes(raw []byte, o *Object) bool {
	rest, ok := bytes.CutPrefix(raw, o.prefix())
	return ok && bytes.Equal(rest, o.raw)
}
