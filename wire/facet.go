package wire

import (
	"fmt"
	"reflect"
	"slices"
	"unsafe"

	"millrace/wire/internal/facet"
)

// Facet is a small field that the scan extracts from each object, such as a run's Succeeded status,
// so that readers need not decode. Pass it to NewScanner and read it with Object.Facet. Facets with
// the same path are interchangeable.
type Facet struct{ def *facet.Definition }

// NewFacet declares a facet. The path uses the syntax of ParsePath and three list steps:
//
//	status.conditions[type=Succeeded].status   the first matching item
//	status.results[].name                      every item; see FacetValues
//	status.retriesStatus[#]                    the number of items
//
// A value is a string, or the text of a number or boolean. For duplicate keys the last
// value wins. Paths under metadata also work in protobuf; other paths need NewFacetOf.
// NewFacet panics on an invalid path.
func NewFacet(path string) Facet {
	def, err := facet.Parse(path)
	if err != nil {
		panic(fmt.Sprintf("wire: facet %q: %v", path, err))
	}
	return Facet{def}
}

// NewFacetOf is like NewFacet, but also supports protobuf by reading the field numbers from the
// struct tags of T, such as corev1.Pod. It panics unless the value is a string, int32, int64 or
// bool, and every map on the path holds strings.
//
// Unless the path is under metadata, an API type T must be the type of the scanned objects. Other
// objects are rejected with ErrWrongKind, because the same numbers select other fields in them.
func NewFacetOf[T any](path string) Facet {
	f := NewFacet(path)
	if err := f.def.ResolveProtobuf(reflect.TypeFor[T]()); err != nil {
		panic(fmt.Sprintf("wire: facet %q of %s: %v", path, reflect.TypeFor[T](), err))
	}
	f.def.APIType = requiredAPIType(reflect.TypeFor[T](), path)
	return f
}

// Supports reports whether a scan can extract this field from objects in the given format.
func (f Facet) Supports(format Format) bool {
	return format != Protobuf || f.def == nil || f.def.InProtobuf
}

// String returns the path of the extracted field.
func (f Facet) String() string {
	if f.def == nil {
		return ""
	}
	return f.def.Path
}

func newFacetPathTree(facets []Facet) *facet.Tree {
	if len(facets) == 0 {
		return nil
	}
	defs := make([]*facet.Definition, len(facets))
	for i, f := range facets {
		defs[i] = f.def
	}
	return facet.NewTree(defs)
}

// Facet returns the first value of the extracted field f, or "" if the object lacks the field. If
// known is false, the value was not extracted and the caller must decode the object instead.
//
// A value is known only if f was passed to the object's Scanner and supports the object's format.
// An object's facets share 1 KiB, assigned in the Scanner's order; a facet that does not fit is
// unknown. With more than 1024 values, all facets are unknown.
func (o *Object) Facet(f Facet) (value string, known bool) {
	return facet.FirstValue(o.findFacet(f))
}

// Facets reads several extracted fields in one pass. It sets values[i] to the value of list[i], and
// reports whether all values are known.
func (o *Object) Facets(list []Facet, values []string) (known bool) {
	if o.borrowedFrom != nil {
		return readFirstValues(o.borrowedFrom.facetPathTree(), o.borrowedFrom.encodedFacets, list, values, o.format)
	}
	return o.facetValues.readFirstValues(list, values, o.format)
}

// FacetValues is like Facet, but returns every value of a path that contains [], in list order.
func (o *Object) FacetValues(f Facet) (values []string, known bool) {
	return facet.AllValues(o.findFacet(f))
}

// WithFacetsOf returns a copy of o with its facet values taken from another object. A transform
// that re-encodes an object uses it to keep the values that the API server sent.
func (o *Object) WithFacetsOf(from *Object) *Object {
	n := *o.Own()
	n.facetValues = from.facetValues
	if from.borrowedFrom != nil {
		n.facetValues = from.borrowedFrom.scanner.internFacetValues(from.borrowedFrom.encodedFacets)
	}
	if from.format == Protobuf {
		n.facetValues = n.facetValues.withoutJSONOnlyFacets()
	}
	return &n
}

func (o *Object) findFacet(f Facet) (values string, known bool) {
	if o.borrowedFrom != nil {
		return o.borrowedFrom.facetPathTree().Find(o.borrowedFrom.encodedFacets, f.def, o.format == Protobuf)
	}
	return o.facetValues.find(f, o.format)
}

// facetValues holds an object's facet values. Objects with equal values share one instance.
type facetValues struct {
	tree *facet.Tree
	// encoded is the output of facet.Collector.Encode.
	encoded string
}

func (v *facetValues) find(f Facet, format Format) (values string, known bool) {
	if v == nil {
		return "", false
	}
	return v.tree.Find(v.encoded, f.def, format == Protobuf)
}

func (v *facetValues) readFirstValues(list []Facet, values []string, format Format) (known bool) {
	if v == nil {
		return false
	}
	return readFirstValues(v.tree, v.encoded, list, values, format)
}

func (o *Object) facetValuesSize() int {
	if o.borrowedFrom != nil {
		return (&facetValues{encoded: o.borrowedFrom.encodedFacets}).size()
	}
	return o.facetValues.size()
}

func (v *facetValues) size() int {
	if v == nil || v.encoded == "" {
		return 0
	}
	return int(unsafe.Sizeof(*v)) + len(v.encoded)
}

func readFirstValues(t *facet.Tree, encoded string, list []Facet, values []string, format Format) (known bool) {
	if t == nil || encoded == "" {
		return false
	}
	found := 0
	for i, name := range t.Paths {
		var first string
		var known bool
		first, known, encoded = facet.CutFacet(encoded)
		for j := range list {
			if known && list[j].def != nil && list[j].def.Path == name && (format != Protobuf || t.InProtobuf[i]) {
				values[j] = first
				found++
			}
		}
	}
	return found == len(list)
}

// withoutJSONOnlyFacets returns v with the facets that require JSON marked as unknown. A protobuf
// scan leaves those facets empty, and a JSON object would report that as their real value.
func (v *facetValues) withoutJSONOnlyFacets() *facetValues {
	if v == nil || !slices.Contains(v.tree.InProtobuf, false) {
		return v
	}
	return &facetValues{v.tree, v.tree.OnlyProtobuf(v.encoded)}
}

func (b *objectBuffer) facetPathTree() *facet.Tree {
	if b.scanner == nil {
		return nil
	}
	return b.scanner.facetPathTree
}
