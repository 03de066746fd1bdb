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

// Scanner turns wire bytes into Objects. Use one per resource, so that its objects share repeated
// strings. The zero value works and has no facets. It is safe for concurrent use.
type Scanner struct {
	facetTree *facet.Tree // nil if there are no facets
	kind      string      // required kind; empty accepts any kind

	mu             sync.Mutex // guards the fields below
	interner       interner
	internedFacets map[string]*facetValues // keyed by encoded values
}

// NewScanner returns a Scanner that extracts the given facets from each object.
func NewScanner(facets ...Facet) *Scanner { return &Scanner{facetTree: newFacetTree(facets)} }

// Only restricts the Scanner to one kind, such as "Pod", and must be called before first use. An
// object that declares another kind is a *ScanError, so it cannot pass for an empty Pod.
func (s *Scanner) Only(kind string) { s.kind = kind }

// Scan reads one object in a single pass and does not retain raw. Protobuf must include the magic
// number and envelope. An object without a name is accepted.
//
// Scan returns a *ScanError exactly when decoding into metav1.PartialObjectMetadata would fail, and
// also for null, ErrMapEntry and ErrManyOwners.
func Scan(f Format, raw []byte) (*Object, error) {
	var noScanner *Scanner
	return noScanner.Scan(f, raw)
}

// Scan is like the function Scan, but also extracts facets and shares repeated strings.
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

// Own returns an Object that is safe to keep: a copy if o is borrowed, and otherwise o.
func (o *Object) Own() *Object {
	if o.borrowedFrom == nil {
		return o
	}
	owned := o.cloneMetadata()
	owned.raw = concat(o.borrowedFrom.prefix, o.raw)
	return owned
}

// Decode decodes o into a new T that shares no memory with o. As in Kubernetes, field names are
// case-sensitive and unknown fields are ignored. An error is a *DecodeError.
//
// For JSON, Decode uses the method DecodeJSON([]byte) error if *T has it; the method must not
// retain its argument. For protobuf, T or *T must be a generated type such as corev1.Pod.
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
