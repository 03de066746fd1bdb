package wire

import (
	"fmt"
	"reflect"
	"sync"

	"k8s.io/apimachinery/pkg/util/json"

	"millrace/wire/internal/facet"
	"millrace/wire/internal/input"
	"millrace/wire/internal/jsonscan"
	"millrace/wire/internal/metadata"
	"millrace/wire/internal/protoscan"
)

// Scanner turns wire bytes into Objects. There is one for each resource: it
// keeps the strings that the objects of a resource have in common, so that they
// are held once, over all lists and watches of that resource.
//
// The zero value works, and has no facets. It may be used by several goroutines.
type Scanner struct {
	facetTree *facet.Tree // nil: no facets
	kind      string      // of all objects; empty: any

	mu             sync.Mutex // guards the rest
	interner       interner
	internedFacets map[string]*facetValues // by their text
}

// NewScanner returns a Scanner that extracts the given facets from each object.
func NewScanner(facets ...Facet) *Scanner { return &Scanner{facetTree: newFacetTree(facets)} }

// Only has the Scanner hold every object to one kind, as "Pod": one that says of
// itself that it is of another is a *ScanError. What stands in the place of an
// object may well have its name and pass for one, with nothing in it. It is to be
// called before the Scanner is used.
func (s *Scanner) Only(kind string) { s.kind = kind }

// Scan reads one object in one pass over its bytes, and copies what it keeps:
// raw is the caller's again. It fails with a *ScanError exactly where the
// ordinary decoder into metav1.PartialObjectMetadata would fail, save that null
// is no object here, and ErrMapEntry and ErrManyOwners. An object without a name is fine: it is
// for the caller to say whether it may be.
//
// Protobuf is an object in its envelope, with the magic number.
//
// It is meant for an object that comes alone. Those of lists and watches come
// through a Scanner, which lets them share what they have in common; so should
// one that is read to stand beside them.
func Scan(f Format, raw []byte) (*Object, error) {
	var none *Scanner
	return none.Scan(f, raw)
}

// Scan is the function Scan for an object that shares what it has in common
// with the others of its Scanner.
func (s *Scanner) Scan(f Format, raw []byte) (*Object, error) {
	b := objectBuffer{scanner: s}
	borrowed, err := b.scan(f, raw)
	if err != nil {
		return nil, err
	}
	return borrowed.Own(), nil
}

// scan makes one pass over raw and returns an Object that borrows those bytes.
func (b *objectBuffer) scan(f Format, raw []byte) (*Object, error) {
	l := jsonscan.NewLexer(raw)
	in, m := &l.Buffer, b.scanner.newFields()
	switch f {
	case JSON:
		return b.borrowJSON(in, &m, l.ScanDocument(&m), jsonscan.TypeMeta{})
	case Protobuf:
		e := protoscan.ScanEnveloped(in, &m, input.Span{To: len(raw)})
		return b.borrowProtobuf(in, &m, in.Text(e.APIVersion), in.Text(e.Kind), in.Text(e.Body))
	default:
		return nil, ErrFormat
	}
}

// newFields returns an empty scan result that collects the facets of s, which may be nil.
func (s *Scanner) newFields() metadata.Fields {
	if s == nil {
		return metadata.Fields{}
	}
	return metadata.Fields{Facets: facet.Collector{Tree: s.facetTree}}
}

// validate returns a *ScanError if the scan failed or found an object of the wrong kind.
func (s *Scanner) validate(in *input.Buffer, m *metadata.Fields, kind []byte) error {
	if s != nil && s.kind != "" && len(kind) > 0 && string(kind) != s.kind {
		in.Reject(fmt.Errorf("%w: %.100q", errWrongKind, kind))
	}
	if in.Err != nil || in.Invalid != nil {
		return newScanError(in, m)
	}
	return nil
}

// Own is this object with bytes of its own, to be kept: a copy if it was lent
// (see Event.Object), else the object itself.
func (o *Object) Own() *Object {
	if o.borrowedFrom == nil {
		return o
	}
	n := o.cloneMetadata()
	n.raw = concat(o.borrowedFrom.prefix, o.raw)
	return n
}

// Decode makes a T of the object, with the decoder that Kubernetes uses: names
// of fields are case-sensitive, unknown ones are ignored. The result is the
// caller's alone: it may be changed at will, and nothing of it is shared with
// the object. An error is a *DecodeError, and the result is then the zero T.
//
// If *T has the method DecodeJSON([]byte) error, that method decodes a JSON
// object instead. It must not keep its argument.
//
// An object in protobuf needs a T, or *T, with the method Unmarshal([]byte)
// error of generated types, such as corev1.Pod; there are none for custom
// resources, nor for unstructured ones.
func Decode[T any](o *Object) (T, error) {
	var into, zero T
	var err error
	if o.format == Protobuf {
		err = o.unmarshal(&into, reflect.ValueOf(&into).Elem())
	} else if custom, ok := any(&into).(interface{ DecodeJSON(raw []byte) error }); ok {
		err = custom.DecodeJSON(o.Bytes())
	} else {
		err = json.Unmarshal(o.Bytes(), &into)
	}
	if err != nil {
		return zero, &DecodeError{Key: o.key, Type: reflect.TypeFor[T]().String(), Err: err}
	}
	return into, nil
}
