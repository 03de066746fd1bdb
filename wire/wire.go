package wire

import (
	"errors"

	"sync"

	"millrace/wire/internal/facet"
	"millrace/wire/internal/input"
	"millrace/wire/internal/jsonscan"
	"millrace/wire/internal/metadata"
	"millrace/wire/internal/protoscan"
)

// Scanner parses API server responses into Objects. Use one per resource, so that its objects share
// repeated strings. The zero value is valid and extracts only metadata. It is safe for concurrent
// use.
type Scanner struct {
	facetPathTree *facet.Tree // paths of the extra fields to extract, or nil
	onlyKind      string      // the argument of Only
	typedFacets   []Facet     // the facets that are valid for only one API type
	requiredKind  string      // the kind that onlyKind and typedFacets require; empty accepts any kind

	mu                  sync.Mutex // guards the fields below
	interner            interner
	internedFacetValues map[string]*facetValues // keyed by facetValues.encoded
}

// NewScanner returns a Scanner that extracts the given fields from each object, besides metadata.
// A facet from NewFacetOf restricts the Scanner to the kind of its type, as Only does.
func NewScanner(facets ...Facet) *Scanner {
	s := &Scanner{facetPathTree: newFacetPathTree(facets)}
	for _, f := range facets {
		if f.def != nil && f.def.APIType != nil {
			s.typedFacets = append(s.typedFacets, f)
		}
	}
	s.Only("")
	return s
}

// Scan reads one object and does not retain raw. Protobuf must include the magic
// number and envelope. An object without a name is accepted.
//
// Scan returns a *ScanError if decoding into metav1.PartialObjectMetadata would fail. The only
// other inputs that it rejects are a JSON null and those described by ErrMapEntry and
// ErrManyOwners.
func Scan(f Format, raw []byte) (*Object, error) {
	var noScanner *Scanner
	return noScanner.Scan(f, raw)
}

// Scan is like the function Scan, but also extracts the Scanner's fields and interns strings.
func (s *Scanner) Scan(f Format, raw []byte) (*Object, error) {
	b := objectBuffer{scanner: s}
	borrowed, err := b.scan(f, raw)
	if err != nil {
		return nil, err
	}
	return borrowed.Own(), nil
}

// scan returns an Object that points into raw.
func (b *objectBuffer) scan(f Format, raw []byte) (*Object, error) {
	m := b.scanner.newScanResult()
	switch f {
	case JSON:
		var s jsonscan.Scanner
		object, err := s.ScanDocument(raw, &m)
		if syntax, ok := errors.AsType[*jsonscan.SyntaxError](err); ok {
			return nil, newSyntaxScanError(syntax)
		}
		return b.borrowJSON(&s.In, &m, object, jsonscan.TypeMeta{})
	case Protobuf:
		in := &input.Buffer{Data: raw}
		e := protoscan.ScanEnveloped(in, &m, input.Span{To: len(raw)})
		return b.borrowProtobuf(in, &m, in.Text(e.APIVersion), in.Text(e.Kind), in.Text(e.Body))
	default:
		return nil, ErrFormat
	}
}

// newScanResult returns an empty metadata.Fields that collects the facets of s. s may be nil.
func (s *Scanner) newScanResult() metadata.Fields {
	if s == nil {
		return metadata.Fields{}
	}
	return metadata.Fields{Facets: facet.Collector{Tree: s.facetPathTree}}
}

// validate returns a *ScanError if the scan failed or found an object of the wrong kind.
func (s *Scanner) validate(in *input.Buffer, m *metadata.Fields, kind []byte) error {
	if s != nil && s.requiredKind != "" && len(kind) > 0 && string(kind) != s.requiredKind {
		in.Reject(s.CheckType("", string(kind)))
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
	owned.raw = concat(o.borrowedFrom.rawPrefix, o.raw)
	return owned
}

// Decode decodes o into a new T that shares no memory with o. As in Kubernetes, field names are
// case-sensitive and unknown fields are ignored. An error is a *DecodeError.
//
// For JSON, Decode uses the method DecodeJSON([]byte) error if *T has it; the method must not
// retain its argument. For protobuf, T or *T must be a generated type such as corev1.Pod.
func Decode[T any](o *Object) (T, error) {
	var into, zero T
	if _, err := decodeInto(o, &into); err != nil {
		return zero, err
	}
	return into, nil
}
