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
	// KeepLabels stores an uncompressed copy of each object's labels, for Packed.Label.
	KeepLabels bool

	dictionary   *Dictionary
	encoder      compress.Encoder
	verifyBuffer objectBuffer // scratch space for verifying each compressed object
}

// Packer returns a Packer that favors small output over speed.
func (d *Dictionary) Packer() (*Packer, error) { return d.newPacker(compress.Better) }

// QuickPacker returns a Packer for large batches, which is seven times faster and uses about 1 MB.
// Its output is 5% larger, or up to 15% after allocator rounding.
func (d *Dictionary) QuickPacker() (*Packer, error) { return d.newPacker(compress.Fastest) }

func (d *Dictionary) newPacker(level compress.Level) (*Packer, error) {
	e, err := d.codec.NewEncoder(level)
	if err != nil {
		return nil, fmt.Errorf("create encoder to compress objects: %w", err)
	}
	return &Packer{dictionary: d, encoder: e}, nil
}

// Pack returns a compressed copy of o and does not retain o. It returns nil if compression saves no
// space, or if decompression would not restore an identical object. For example, labels that Cut
// stripped from the bytes are still readable on o, but would be lost.
func (p *Packer) Pack(o *Object) *Packed {
	o = o.Own()
	blob := p.encoder.Compress(o.raw)
	if len(blob) >= len(o.raw) || !keyUIDAndVersionFitPacked(o) {
		return nil
	}
	packed := p.newPacked(o, blob)
	if !p.roundTrips(packed, o) {
		return nil
	}
	return packed
}

// roundTrips reports whether packed decompresses to an object identical to o.
func (p *Packer) roundTrips(packed *Packed, o *Object) (same bool) {
	err := p.dictionary.codec.Decompress(packed.compressedBytes(), func(raw []byte) error {
		p.verifyBuffer.scanner = &p.dictionary.scanner
		unpacked, err := p.verifyBuffer.scan(packed.format, raw)
		if err == nil {
			packed.restoreFacetsAndStrippedCount(unpacked)
			same = objectsIdentical(o, unpacked)
		}
		return err
	})
	return err == nil && same
}

// keyUIDAndVersionFitPacked reports whether the key, UID and resourceVersion of o are short enough
// for the length fields of Packed. This is true of every valid object.
func keyUIDAndVersionFitPacked(o *Object) bool {
	return len(o.key.Namespace) <= math.MaxUint8 && len(o.key.Name) <= math.MaxUint16 &&
		len(o.uid) <= math.MaxUint8 && len(o.resourceVersion) <= math.MaxUint8
}

func (p *Packer) newPacked(o *Object, blob []byte) *Packed {
	var labels []byte
	if p.KeepLabels {
		labels = encodeLabels(o.labels)
	}
	var b strings.Builder
	b.Grow(len(o.key.Namespace) + len(o.key.Name) + len(o.uid) + len(o.resourceVersion) + len(labels) + len(blob))
	b.WriteString(o.key.Namespace)
	b.WriteString(o.key.Name)
	b.WriteString(string(o.uid))
	b.WriteString(o.resourceVersion)
	b.Write(labels)
	b.Write(blob)
	return &Packed{
		data:             b.String(),
		dictionary:       p.dictionary,
		facetValues:      o.facetValues,
		strippedBytes:    o.strippedBytes,
		uncompressedSize: uint32(min(o.Size(), math.MaxUint32)),
		format:           o.format,
		namespaceLen:     uint8(len(o.key.Namespace)),
		nameLen:          uint16(len(o.key.Name)),
		labelsLen:        uint16(len(labels)),
		uidLen:           uint8(len(o.uid)),
		versionLen:       uint8(len(o.resourceVersion)),
	}
}

// objectsIdentical reports whether two objects are equal in every field. Only b may be borrowed.
func objectsIdentical(a, b *Object) bool {
	return a.key == b.key && a.uid == b.uid && a.resourceVersion == b.resourceVersion &&
		a.generation == b.generation && a.deleting == b.deleting && a.format == b.format &&
		a.strippedBytes == b.strippedBytes && a.metadataStart == b.metadataStart && a.metadataEnd == b.metadataEnd && a.facetValues == b.facetValues &&
		slices.Equal(a.labels, b.labels) && slices.Equal(a.owners, b.owners) && encodingEquals(a.raw, b)
}

func encodingEquals(raw []byte, o *Object) bool {
	rest, ok := bytes.CutPrefix(raw, o.borrowedRawPrefix())
	return ok && bytes.Equal(rest, o.raw)
}
