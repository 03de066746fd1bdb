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
func NewFacetOf[T any](path string) Facet {
	f := NewFacet(path)
	if err := f.def.ResolveProtobuf(reflect.TypeFor[T]()); err != nil {
		panic(fmt.Sprintf("wire: facet %q of %s: %v", path, reflect.TypeFor[T](), err))
	}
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

func newExtractionTree(facets []Facet) *facet.Tree {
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
	return facet.FirstValue(o.findExtractedField(f))
}

// Facets reads several extracted fields in one pass. It sets values[i] to the value of list[i], and
// reports whether all values are known.
func (o *Object) Facets(list []Facet, values []string) (known bool) {
	if o.borrowedFrom != nil {
		return readFirstValues(o.borrowedFrom.extractionTree(), o.borrowedFrom.encodedFields, list, values, o.format)
	}
	return o.extracted.readFirstValues(list, values, o.format)
}

// FacetValues is like Facet, but returns every value of a path that contains [], in list order.
func (o *Object) FacetValues(f Facet) (values []string, known bool) {
	return facet.AllValues(o.findExtractedField(f))
}

// WithFacetsOf returns a copy of o that has the extracted fields of the object from. A transform
// that re-encodes an object uses it to keep the values that the API server sent.
func (o *Object) WithFacetsOf(from *Object) *Object {
	n := *o.Own()
	n.extracted = from.extracted
	if from.borrowedFrom != nil {
		n.extracted = from.borrowedFrom.scanner.internExtractedFields(from.borrowedFrom.encodedFields)
	}
	if from.format == Protobuf {
		n.extracted = n.extracted.keepProtobufFields()
	}
	return &n
}

func (o *Object) findExtractedField(f Facet) (values string, known bool) {
	if o.borrowedFrom != nil {
		return o.borrowedFrom.extractionTree().Find(o.borrowedFrom.encodedFields, f.def, o.format == Protobuf)
	}
	return o.extracted.find(f, o.format)
}

// extractedFields holds an object's facet values. Objects with equal values share one instance.
type extractedFields struct {
	tree *facet.Tree
	// encoded is the output of facet.Collector.Encode.
	encoded string
}

func (v *extractedFields) find(f Facet, format Format) (values string, known bool) {
	if v == nil {
		return "", false
	}
	return v.tree.Find(v.encoded, f.def, format == Protobuf)
}

func (v *extractedFields) readFirstValues(list []Facet, values []string, format Format) (known bool) {
	if v == nil {
		return false
	}
	return readFirstValues(v.tree, v.encoded, list, values, format)
}

func (o *Object) extractedFieldsSize() int {
	if o.borrowedFrom != nil {
		return (&extractedFields{encoded: o.borrowedFrom.encodedFields}).size()
	}
	return o.extracted.size()
}

func (v *extractedFields) size() int {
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

// keepProtobufFields returns v with every field that a protobuf scan cannot extract set to unknown.
// Otherwise those fields would read as empty once the values are attached to a JSON object.
func (v *extractedFields) keepProtobufFields() *extractedFields {
	if v == nil || !slices.Contains(v.tree.InProtobuf, false) {
		return v
	}
	return &extractedFields{v.tree, v.tree.OnlyProtobuf(v.encoded)}
}

func (b *objectBuffer) extractionTree() *facet.Tree {
	if b.scanner == nil {
		return nil
	}
	return b.scanner.extractionTree
}
