package wire

import (
	"fmt"
	"reflect"
	"slices"
	"unsafe"

	"millrace/wire/internal/facet"
)

// Facet is a small value that a scan takes out of each object of a resource, so
// that whoever wants to know no more than that need not decode: whether a run
// has succeeded, which results it has, how often it was tried. It is declared
// once, given to NewScanner, and asked for with Object.Facet.
//
// A Facet may be copied and compared with any other; two that name the same are
// the same to an Object.
type Facet struct{ def *facet.Definition }

// NewFacet names a value by the way to it from the object's root, in the
// notation of ParsePath, with three steps more, for lists:
//
//	status.conditions[type=Succeeded].status   of the first item that is so
//	status.results[].name                      of every item: see FacetValues
//	status.retriesStatus[#]                    how many items there are
//
// A value is a string; or a number, true or false, as the server spells it.
// Anything else, and what is not there, is no value. What a path says twice is
// as the ordinary decoder into a map has it: the last one counts.
//
// Paths under metadata, such as metadata.annotations["example.com/owner"], also work
// in protobuf. Other paths need NewFacetOf for that. It panics if the path
// cannot be read: it is a constant of the program.
func NewFacet(path string) Facet {
	def, err := facet.Parse(path)
	if err != nil {
		panic(fmt.Sprintf("wire: facet %q: %v", path, err))
	}
	return Facet{def}
}

// NewFacetOf is NewFacet for objects in protobuf as well as in JSON: T is their
// Go type, such as corev1.Pod, whose tags say which numbers the fields on the
// way have. What a field is worth is the same in both formats.
//
// The value must be a string, an int32, an int64 or a bool. The only maps
// on the path may be maps of strings, such as labels and annotations. It panics where that is not so.
func NewFacetOf[T any](path string) Facet {
	f := NewFacet(path)
	if err := f.def.ResolveProtobuf(reflect.TypeFor[T]()); err != nil {
		panic(fmt.Sprintf("wire: facet %q of %s: %v", path, reflect.TypeFor[T](), err))
	}
	return f
}

// Supports reports whether a scan can extract the facet from objects in that format.
func (f Facet) Supports(format Format) bool {
	return format != Protobuf || f.def == nil || f.def.InProtobuf
}

// String is the path.
func (f Facet) String() string {
	if f.def == nil {
		return ""
	}
	return f.def.Path
}

func newFacetTree(facets []Facet) *facet.Tree {
	if len(facets) == 0 {
		return nil
	}
	defs := make([]*facet.Definition, len(facets))
	for i, f := range facets {
		defs[i] = f.def
	}
	return facet.NewTree(defs)
}

// Facet is the value of a facet, of several the first, "" if there is none.
//
// It is known if the object has come through a Scanner that has this facet; in
// protobuf, one that Supports it. It is not known of any other object,
// such as one that the function Scan has read. Nor is one known that has no room:
// the facets of an object have 1 KiB together, and are given it in the order in which
// the Scanner has them; of an object with more than a thousand values none is. Who is
// told so decodes the object.
func (o *Object) Facet(f Facet) (value string, known bool) {
	return facet.FirstValue(o.findFacet(f))
}

// Facets is Facet of each of a list, in one pass: values[i] becomes that of list[i].
// known tells whether all of them are.
func (o *Object) Facets(list []Facet, values []string) (known bool) {
	if o.borrowedFrom != nil {
		return findFirstValues(o.borrowedFrom.facetTree(), o.borrowedFrom.encodedFacets, list, values, o.format)
	}
	return o.facets.firstValues(list, values, o.format)
}

// FacetValues is every value of a facet whose path has [] in it, in the order of
// the list; of another facet the one there is. See Facet.
func (o *Object) FacetValues(f Facet) (values []string, known bool) {
	return facet.AllValues(o.findFacet(f))
}

// WithFacetsOf returns o with the facets of from. A transform that encodes an object
// again uses it to keep the values that the API server sent, as Cut does.
func (o *Object) WithFacetsOf(from *Object) *Object {
	n := *o.Own()
	n.facets = from.facets
	if from.borrowedFrom != nil {
		n.facets = from.borrowedFrom.scanner.internFacets(from.borrowedFrom.encodedFacets)
	}
	if from.format == Protobuf {
		n.facets = n.facets.knownInProtobuf()
	}
	return &n
}

// findFacet is the facet's part of the object's facets.
func (o *Object) findFacet(f Facet) (values string, known bool) {
	if o.borrowedFrom != nil {
		return o.borrowedFrom.facetTree().Find(o.borrowedFrom.encodedFacets, f.def, o.format == Protobuf)
	}
	return o.facets.find(f, o.format)
}

// facetValues is what an object has for all the facets of its Scanner. Objects that
// have the same share one.
type facetValues struct {
	tree *facet.Tree
	// encoded is, for each facet in the order of the tree, how many values there
	// are, and each with its length before it.
	encoded string
}

func (s *facetValues) find(f Facet, format Format) (values string, known bool) {
	if s == nil {
		return "", false
	}
	return s.tree.Find(s.encoded, f.def, format == Protobuf)
}

func (s *facetValues) firstValues(list []Facet, values []string, format Format) (known bool) {
	if s == nil {
		return false
	}
	return findFirstValues(s.tree, s.encoded, list, values, format)
}

// facetSize is the memory that they take.
func (o *Object) facetSize() int {
	if o.borrowedFrom != nil {
		return (&facetValues{encoded: o.borrowedFrom.encodedFacets}).size()
	}
	return o.facets.size()
}

// size is the memory that they take; none are none.
func (s *facetValues) size() int {
	if s == nil || s.encoded == "" {
		return 0
	}
	return int(unsafe.Sizeof(*s)) + len(s.encoded)
}

// all finds the first value of each of a list of facets.
func findFirstValues(t *facet.Tree, encoded string, list []Facet, values []string, format Format) (known bool) {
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

// knownInProtobuf marks the facets that a protobuf scan cannot extract as unknown,
// so that they do not read as empty on a JSON object.
func (s *facetValues) knownInProtobuf() *facetValues {
	if s == nil || !slices.Contains(s.tree.InProtobuf, false) {
		return s
	}
	return &facetValues{s.tree, s.tree.OnlyProtobuf(s.encoded)}
}

func (b *objectBuffer) facetTree() *facet.Tree {
	if b.scanner == nil {
		return nil
	}
	return b.scanner.facetTree
}
