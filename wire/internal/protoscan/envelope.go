package protoscan

import (
	"errors"

	"millrace/wire/internal/input"
)

// magic stands before every protobuf object that comes alone, and in every
// watch event. Its last byte is the version of what follows: a runtime.Unknown,
// which says what the object is and has the object in it.
const magic = "k8s\x00"

var errMagic = errors.New("no magic number of Kubernetes protobuf at its beginning")

// The fields of runtime.Unknown, and of the TypeMeta in it. contentEncoding (3)
// and contentType (4) say nothing here, as they say nothing to the ordinary
// decoder.
const (
	typeMetaField = 1
	rawField      = 2

	apiVersionField = 1
	kindField       = 2
)

// Envelope is what stands around an object: what it is, and where it is.
type Envelope struct{ APIVersion, Kind, Body input.Span }

// OpenEnvelope parses the envelope in the given span of data.
func OpenEnvelope(data []byte, span input.Span) (Envelope, error) {
	w := message{data: data, pos: span.From, end: span.To}
	var e Envelope
	if w.end-w.pos <= len(magic) || string(w.data[w.pos:w.pos+len(magic)]) != magic {
		return e, errMagic
	}
	w.pos += len(magic)
	e.Body = input.Span{From: w.end, To: w.end} // of an envelope without a body
	for n, k, ok := w.nextField(); ok; n, k, ok = w.nextField() {
		switch n {
		case typeMetaField:
			inner := w.messageField(k)
			e.scanTypeMeta(&inner)
			w.err = inner.err
		case rawField:
			e.Body = w.bytesField(k)
		case 3, 4:
			w.bytesField(k)
		default:
			w.skipField(k)
		}
	}
	return e, w.err
}

func (e *Envelope) scanTypeMeta(w *message) {
	for n, k, ok := w.nextField(); ok; n, k, ok = w.nextField() {
		switch n {
		case apiVersionField:
			e.APIVersion = w.bytesField(k)
		case kindField:
			e.Kind = w.bytesField(k)
		default:
			w.skipField(k)
		}
	}
}

// AppendEnvelope appends the envelope of a body of that length, up to where the
// body has to follow. There is one way in which that is spelled, so a body has
// the same bytes whichever way it came: in an event, or bare in a list.
func AppendEnvelope(b, apiVersion, kind []byte, bodySize int) []byte {
	typeMetaSize := 2 + sizeOfVarint(uint64(len(apiVersion))) + len(apiVersion) + sizeOfVarint(uint64(len(kind))) + len(kind)
	b = append(b, magic...)
	b = appendVarint(appendTag(b, typeMetaField), uint64(typeMetaSize))
	b = appendBytes(appendTag(b, apiVersionField), apiVersion)
	b = appendBytes(appendTag(b, kindField), kind)
	return appendVarint(appendTag(b, rawField), uint64(bodySize))
}

// appendTag is the tag of a block.
func appendTag(b []byte, number byte) []byte { return append(b, number<<3|byte(wireBytes)) }

func appendBytes(b, value []byte) []byte {
	return append(appendVarint(b, uint64(len(value))), value...)
}

// Unwrap splits an object that has already been scanned, and so has a valid envelope.
func Unwrap(raw []byte) (apiVersion, kind, body []byte) {
	e, _ := OpenEnvelope(raw, input.Span{To: len(raw)})
	return raw[e.APIVersion.From:e.APIVersion.To], raw[e.Kind.From:e.Kind.To], raw[e.Body.From:e.Body.To]
}
