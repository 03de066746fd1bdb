package wire

import (
	"errors"
	"unsafe"

	"k8s.io/apimachinery/pkg/types"

	"millrace/wire/internal/facet"
)

// Packed is a compressed Object, about a tenth of the size. Its key, UID, resourceVersion and
// extracted fields are readable without decompressing. It is immutable and safe for concurrent use.
// The strings it returns keep the whole Packed in memory, so clone any that must outlive it.
type Packed struct {
	// data concatenates the namespace, name, UID, resourceVersion and compressed bytes.
	data             string
	dictionary       *Dictionary
	facetValues      *facetValues
	strippedBytes    uint32
	uncompressedSize uint32

	nameLen                          uint16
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

func (p *Packed) compressedBytes() string { return p.data[p.versionEnd():] }

func (p *Packed) restoreFacetsAndStrippedCount(o *Object) {
	o.strippedBytes, o.facetValues = p.strippedBytes, p.facetValues
}
