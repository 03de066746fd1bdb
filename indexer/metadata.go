package indexer

import (
	"iter"

	"k8s.io/apimachinery/pkg/types"

	"millrace/wire"
)

// Metadata is a metadata-only view of one version of an object. It has the key, UID, resourceVersion
// and facets (fields extracted when the object arrived). Using it does not decode or decompress the
// object, and does not reset the object's idle time. Returned strings may share memory with the
// object, so clone any that you keep.
type Metadata struct{ stored storedObject }

// Key returns the object's namespace and name.
func (m Metadata) Key() types.NamespacedName { return m.stored.key() }

// UID tells a recreated object from its predecessor. It needs no decompression.
func (m Metadata) UID() types.UID {
	uid, _ := m.stored.uidAndVersion()
	return uid
}

// ResourceVersion identifies this version of the object. It needs no decompression.
func (m Metadata) ResourceVersion() string {
	_, version := m.stored.uidAndVersion()
	return version
}

// Label returns the value of a label and whether it is set. Without PackConfig.KeepLabels, it has to decompress the object.
func (m Metadata) Label(key string) (string, bool) {
	if m.stored.compressed != nil {
		if value, set, known := m.stored.compressed.Label(key); known {
			return value, set
		}
	}
	return m.Peek().Label(key)
}

// Size returns the bytes that the object uses in the cache, and whether it is compressed.
func (m Metadata) Size() (bytes int, packed bool) {
	if m.stored.uncompressed != nil {
		return m.stored.uncompressed.Size(), false
	}
	return m.stored.compressed.Size(), true
}

// PlainSize returns the object's uncompressed size, even if it is stored compressed.
func (m Metadata) PlainSize() int {
	if m.stored.uncompressed != nil {
		return m.stored.uncompressed.Size()
	}
	return m.stored.compressed.PlainSize()
}

// Facet returns the value of one extracted field. See wire.Object.Facet.
func (m Metadata) Facet(f wire.Facet) (value string, known bool) {
	if m.stored.uncompressed != nil {
		return m.stored.uncompressed.Facet(f)
	}
	return m.stored.compressed.Facet(f)
}

// Facets reads several extracted fields into values. See wire.Object.Facets.
func (m Metadata) Facets(list []wire.Facet, values []string) (known bool) {
	if m.stored.uncompressed != nil {
		return m.stored.uncompressed.Facets(list, values)
	}
	return m.stored.compressed.Facets(list, values)
}

// FacetValues returns all values of one extracted field. See wire.Object.FacetValues.
func (m Metadata) FacetValues(f wire.Facet) (values []string, known bool) {
	if m.stored.uncompressed != nil {
		return m.stored.uncompressed.FacetValues(f)
	}
	return m.stored.compressed.FacetValues(f)
}

// Metadata returns the metadata of one object, and whether the object exists.
func (x *Indexer) Metadata(key types.NamespacedName) (Metadata, bool) {
	ref, ok := x.lookup(key)
	return Metadata{ref.stored}, ok
}

// ListMetadata iterates over a snapshot of the metadata of the objects in a namespace, in key order. An empty namespace
// selects all objects. The snapshot is taken at once, and does not copy the objects.
func (x *Indexer) ListMetadata(namespace string) iter.Seq[Metadata] {
	snap := x.snapshotNamespace(namespace)
	return func(yield func(Metadata) bool) {
		for ref := range snap.iterate {
			if !yield(Metadata{ref.stored}) {
				return
			}
		}
	}
}

// ListMetadata returns a snapshot of the metadata of the objects indexed under v, in key order.
func (i *Index[V]) ListMetadata(v V) []Metadata {
	snap := i.snapshotBucket(v)
	list := make([]Metadata, 0, snap.size())
	for ref := range snap.iterate {
		list = append(list, Metadata{ref.stored})
	}
	return list
}

// Peek returns the whole object, decompressing it if necessary. It does not count as a
// read, so a periodic scan leaves compressed objects compressed in the store.
func (m Metadata) Peek() *wire.Object { return decompress(m.stored) }
