package indexer

import (
	"k8s.io/apimachinery/pkg/types"

	"millrace/wire"
)

// Glance is a metadata-only view of one version of an object: its identity and its facets. Using it
// does not decode or unpack the object, and does not count as a read for packing. Returned strings
// may share memory with the object, so clone any that you keep.
type Glance struct{ cell cell }

// Key returns the object's namespace and name.
func (g Glance) Key() types.NamespacedName { return g.cell.key() }

// UID returns the object's UID.
func (g Glance) UID() types.UID {
	uid, _ := g.cell.identity()
	return uid
}

// ResourceVersion returns the object's resourceVersion.
func (g Glance) ResourceVersion() string {
	_, version := g.cell.identity()
	return version
}

// Size returns the bytes that the object uses in the cache, and whether it is packed.
func (g Glance) Size() (bytes int, packed bool) {
	if g.cell.plain != nil {
		return g.cell.plain.Size(), false
	}
	return g.cell.packed.Size(), true
}

// PlainSize returns the object's uncompressed size, even if it is packed.
func (g Glance) PlainSize() int {
	if g.cell.plain != nil {
		return g.cell.plain.Size()
	}
	return g.cell.packed.PlainSize()
}

// Facet returns the value of one facet. See wire.Object.Facet.
func (g Glance) Facet(f wire.Facet) (value string, known bool) {
	if g.cell.plain != nil {
		return g.cell.plain.Facet(f)
	}
	return g.cell.packed.Facet(f)
}

// Facets reads several facets into values. See wire.Object.Facets.
func (g Glance) Facets(list []wire.Facet, values []string) (known bool) {
	if g.cell.plain != nil {
		return g.cell.plain.Facets(list, values)
	}
	return g.cell.packed.Facets(list, values)
}

// FacetValues returns all values of one facet. See wire.Object.FacetValues.
func (g Glance) FacetValues(f wire.Facet) (values []string, known bool) {
	if g.cell.plain != nil {
		return g.cell.plain.FacetValues(f)
	}
	return g.cell.packed.FacetValues(f)
}

// Glance returns the metadata of one object, and whether the object exists.
func (x *Indexer) Glance(key types.NamespacedName) (Glance, bool) {
	ref, ok := x.lookup(key)
	return Glance{ref.cell}, ok
}

// Glances returns a snapshot of the metadata of the objects indexed under v, in key order.
func (i *Index[V]) Glances(v V) []Glance {
	snap := i.snapshot(v)
	glances := make([]Glance, 0, snap.size())
	for ref := range snap.all {
		glances = append(glances, Glance{ref.cell})
	}
	return glances
}

// Peek returns the whole object, decompressing it if necessary. It does not count as a
// read, so a periodic scan leaves compressed objects compressed in the store.
func (g Glance) Peek() *wire.Object { return unpack(g.cell) }
