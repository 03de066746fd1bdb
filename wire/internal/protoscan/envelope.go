package protoscan

import (
	"errors"

	"millrace/wire/internal/input"
)

// magicPrefix precedes the runtime.Unknown envelope of every Kubernetes protobuf object.
const magicPrefix = "k8s\x00"

var errMissingMagic = errors.New("the data does not start with the Kubernetes protobuf magic number")

// Field numbers of runtime.Unknown and its TypeMeta. Like the standard decoder, this package
// ignores contentEncoding (3) and contentType (4).
const (
	typeMetaFieldNumber = 1
	rawFieldNumber      = 2

	apiVersionFieldNumber = 1
	kindFieldNumber       = 2
)

// Envelope locates the type and the body of an object in a runtime.Unknown.
type Envelope struct{ APIVersion, Kind, Body input.Span }

// OpenEnvelope parses the envelope in the given span of data.
func OpenEnvelope(data []byte, span input.Span) (Envelope, error) {
	w := messageReader{data: data, pos: span.From, end: span.To}
	var e Envelope
	if w.end-w.pos <= len(magicPrefix) || string(w.data[w.pos:w.pos+len(magicPrefix)]) != magicPrefix {
		return e, errMissingMagic
	}
	w.pos += len(magicPrefix)
	e.Body = input.Span{From: w.end, To: w.end} // A missing body is empty.
	for n, k, ok := w.nextField(); ok; n, k, ok = w.nextField() {
		switch n {
		case typeMetaFieldNumber:
			inner := w.readMessageField(k)
			e.scanTypeMeta(&inner)
			w.err = inner.err
		case rawFieldNumber:
			e.Body = w.readBytesField(k)
		case 3, 4:
			w.readBytesField(k)
		default:
			w.skipField(k)
		}
	}
	return e, w.err
}

func (e *Envelope) scanTypeMeta(w *messageReader) {
	for n, k, ok := w.nextField(); ok; n, k, ok = w.nextField() {
		switch n {
		case apiVersionFieldNumber:
			e.APIVersion = w.readBytesField(k)
		case kindFieldNumber:
			e.Kind = w.readBytesField(k)
		default:
			w.skipField(k)
		}
	}
}

// AppendEnvelope appends the magic number and the runtime.Unknown fields that precede an object's
// body. Objects from lists and from watches both get this envelope, so that their bytes are equal.
func AppendEnvelope(b, apiVersion, kind []byte, bodySize int) []byte {
	typeMetaSize := 2 + sizeOfVarint(uint64(len(apiVersion))) + len(apiVersion) + sizeOfVarint(uint64(len(kind))) + len(kind)
	b = append(b, magicPrefix...)
	b = appendVarint(appendTag(b, typeMetaFieldNumber), uint64(typeMetaSize))
	b = appendBytes(appendTag(b, apiVersionFieldNumber), apiVersion)
	b = appendBytes(appendTag(b, kindFieldNumber), kind)
	return appendVarint(appendTag(b, rawFieldNumber), uint64(bodySize))
}

// appendTag appends the tag of a length-delimited field.
func appendTag(b []byte, number byte) []byte { return append(b, number<<3|byte(wireBytes)) }

func appendBytes(b, value []byte) []byte {
	return append(appendVarint(b, uint64(len(value))), value...)
}

// Unwrap returns the apiVersion, kind and body of an object whose envelope is known to be valid.
func Unwrap(raw []byte) (apiVersion, kind, body []byte) {
	e, _ := OpenEnvelope(raw, input.Span{To: len(raw)})
	return raw[e.APIVersion.From:e.APIVersion.To], raw[e.Kind.From:e.Kind.To], raw[e.Body.From:e.Body.To]
}
