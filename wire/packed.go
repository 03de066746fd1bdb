package wire

import (
	"errors"
	"math"
	"unsafe"

	"k8s.io/apimachinery/pkg/types"

	"millrace/wire/internal/facet"
)

// Packed is a compressed Object, about a tenth of the size. Its key, UID, resourceVersion and
// extracted fields are readable without decompressing. It is immutable and safe for concurrent use.
// The strings it returns keep the whole Packed in memory, so clone any that must outlive it.
type Packed struct {
	// data concatenates the namespace, name, UID, resourceVersion, labels and compressed bytes.
	data             string
	dictionary       *Dictionary
	facetValues      *facetValues
	strippedBytes    uint32
	uncompressedSize uint32

	nameLen, labelsLen               uint16 // labelsLen is 0 if the labels were not kept
	namespaceLen, uidLen, versionLen uint8
	format                           Format
}

func (p *Packed) nameEnd() int { return int(p.namespaceLen) + int(p.nameLen) }

func (p *Packed) uidEnd() int { return p.nameEnd() + int(p.uidLen) }

func (p *Packed) versionEnd() int { return p.uidEnd() + int(p.versionLen) }

// Key returns the object's namespace and name.
func (p *Packed) Key() types.NamespacedName {
	return types.NamespacedName{Namespace: p.data[:p.namespaceLen], Name: p.data[p.namespaceLen:p.nameEnd()]}
}

// UID returns the object's UID.
func (p *Packed) UID() types.UID { return types.UID(p.data[p.nameEnd():p.uidEnd()]) }

// ResourceVersion returns the object's resourceVersion.
func (p *Packed) ResourceVersion() string { return p.data[p.uidEnd():p.versionEnd()] }

// Label returns the value of a label and whether it is set. If known is false, the labels were not kept
// (see Packer.KeepLabels), and the caller must decompress the object instead.
func (p *Packed) Label(key string) (value string, set, known bool) {
	if p.labelsLen == 0 {
		return "", false, false
	}
	for rest := p.data[p.versionEnd():]; rest[0] != 0; {
		keyEnd := 2 + int(rest[0])
		valueEnd := keyEnd + int(rest[1])
		if rest[2:keyEnd] == key {
			return rest[keyEnd:valueEnd], true, true
		}
		rest = rest[valueEnd:]
	}
	return "", false, true
}

// encodeLabels writes each label as the lengths of its key and value, a byte each, followed by both strings.
// A zero ends the list. It returns nil if the labels do not fit that format.
func encodeLabels(labels []label) (encoded []byte) {
	for _, l := range labels {
		if l.key == "" || len(l.key) > math.MaxUint8 || len(l.value) > math.MaxUint8 {
			return nil
		}
		encoded = append(append(append(encoded, byte(len(l.key)), byte(len(l.value))), l.key...), l.value...)
	}
	if len(encoded) >= math.MaxUint16 {
		return nil
	}
	return append(encoded, 0)
}

// Facet returns an extracted field without decompressing. See Object.Facet.
func (p *Packed) Facet(f Facet) (value string, known bool) {
	return facet.FirstValue(p.facetValues.find(f, p.format))
}

// Facets reads several extracted fields without decompressing. See Object.Facets.
func (p *Packed) Facets(list []Facet, values []string) (known bool) {
	return p.facetValues.readFirstValues(list, values, p.format)
}

// FacetValues returns all values of an extracted field. See Object.FacetValues.
func (p *Packed) FacetValues(f Facet) (values []string, known bool) {
	return facet.AllValues(p.facetValues.find(f, p.format))
}

// Dictionary returns the dictionary that the object was compressed with.
func (p *Packed) Dictionary() *Dictionary { return p.dictionary }

// Size returns the memory that p uses in bytes, including extracted fields but not the dictionary.
func (p *Packed) Size() int { return int(unsafe.Sizeof(*p)) + len(p.data) + p.facetValues.size() }

// PlainSize returns the Size of the uncompressed Object.
func (p *Packed) PlainSize() int { return int(p.uncompressedSize) }

// String returns the key and resourceVersion.
func (p *Packed) String() string { return p.Key().String() + "@" + p.ResourceVersion() }

var errIdentityMismatch = errors.New("the decompressed object's key, UID or resourceVersion differs from the original's")

// Object decompresses p into an owned Object identical to the original. It returns a *DecodeError
// if it detects corruption. The data has no checksum, because it never leaves memory.
func (p *Packed) Object() (*Object, error) {
	o, err := p.dictionary.decompress(p.format, p.compressedBytes())
	if err == nil && (o.key != p.Key() || o.uid != p.UID() || o.resourceVersion != p.ResourceVersion()) {
		err = errIdentityMismatch
	}
	if err != nil {
		return nil, &DecodeError{Key: p.Key(), Type: "*wire.Object", Err: err}
	}
	p.restoreFacetsAndStrippedCount(o)
	return o, nil
}

func (p *Packed) compressedBytes() string { return p.data[p.versionEnd()+int(p.labelsLen):] }

func (p *Packed) restoreFacetsAndStrippedCount(o *Object) {
	o.strippedBytes, o.facetValues = p.strippedBytes, p.facetValues
}
