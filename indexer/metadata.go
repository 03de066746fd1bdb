package indexer

import (
	"iter"

	"k8s.io/apimachinery/pkg/types"

	"millrace/wire"
)

// Glance is a metadata-only view of one version of an object. It has the key, UID, resourceVersion
// and facets (fields extracted when the object arrived). Using it does not decode or decompress the
// object, and does not reset the object's idle time. Returned strings may share memory with the
// object, so clone any that you keep.
type Glance struct{ stored storedObject }

// Key returns the object's namespace and name.
func (g Glance) Key() types.NamespacedName { return g.stored.key() }

// UID returns the object's UID.
func (g Glance) UID() types.UID {
	uid, _ := g.stored.uidAndVersion()
	return uid
}

// ResourceVersion returns the object's resourceVersion.
func (g Glance) ResourceVersion() string {
	_, version := g.stored.uidAndVersion()
	return version
}

// Label returns the value of a label and whether it is set. Without PackConfig.KeepLabels, it has to decompress the object.
func (g Glance) Label(key string) (string, bool) {
	if g.stored.compressed != nil {
		if value, set, known := g.stored.compressed.Label(key); known {
			return value, set
		}
	}
	return g.Peek().Label(key)
}

// Size returns the bytes that the object uses in the cache, and whether it is compressed.
func (g Glance) Size() (bytes int, packed bool) {
	if g.stored.uncompressed != nil {
		return g.stored.uncompressed.Size(), false
	}
	return g.stored.compressed.Size(), true
}

// PlainSize returns the object's uncompressed size, even if it is stored compressed.
func (g Glance) PlainSize() int {
	if g.stored.uncompressed != nil {
		return g.stored.uncompressed.Size()
	}
	return g.stored.compressed.PlainSize()
}

// Facet returns the value of one extracted field. See wire.Object.Facet.
func (g Glance) Facet(f wire.Facet) (value string, known bool) {
	if g.stored.uncompressed != nil {
		return g.stored.uncompressed.Facet(f)
	}
	return g.stored.compressed.Facet(f)
}

// Facets reads several extracted fields into values. See wire.Object.Facets.
func (g Glance) Facets(list []wire.Facet, values []string) (known bool) {
	if g.stored.uncompressed != nil {
		return g.stored.uncompressed.Facets(list, values)
	}
	return g.stored.compressed.Facets(list, values)
}

// FacetValues returns all values of one extracted field. See wire.Object.FacetValues.
func (g Glance) FacetValues(f wire.Facet) (values []string, known bool) {
	if g.stored.uncompressed != nil {
		return g.stored.uncompressed.FacetValues(f)
	}
	return g.stored.compressed.FacetValues(f)
}

// Glance returns the metadata of one object, and whether the object exists.
func (x *Indexer) Glance(key types.NamespacedName) (Glance, bool) {
	ref, ok := x.lookup(key)
	return Glance{ref.stored}, ok
}

// Glances iterates over a snapshot of the metadata of the objects in a namespace, in key order. An empty namespace
// selects all objects. The snapshot is taken at once, and does not copy the objects.
func (x *Indexer) Glances(namespace string) iter.Seq[Glance] {
	snap := x.snapshotNamespace(namespace)
	return func(yield func(Glance) bool) {
		for ref := range snap.iterate {
			if !yield(Glance{ref.stored}) {
				return
			}
		}
	}
}

// Glances returns a snapshot of the metadata of the objects indexed under v, in key order.
func (i *Index[V]) Glances(v V) []Glance {
	snap := i.snapshotBucket(v)
	glances := make([]Glance, 0, snap.size())
	for ref := range snap.iterate {
		glances = append(glances, Glance{ref.stored})
	}
	return glances
}

// Peek returns the whole object, decompressing it if necessary. It does not count as a
// read, so a periodic scan leaves compressed objects compressed in the store.
func (g Glance) Peek() *wire.Object { return decompress(g.stored) }
