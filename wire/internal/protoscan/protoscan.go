// Package protoscan reads Kubernetes objects in protobuf without decoding them. The Scan functions
// extract the metadata and any requested fields (facets). Cutter, Differ and Annotation work on
// objects that have already been scanned.
package protoscan

import (
	"millrace/wire/internal/input"
	"millrace/wire/internal/metadata"
)

// ScanEnveloped fills m from an object that is wrapped in a runtime.Unknown envelope.
func ScanEnveloped(in *input.Buffer, m *metadata.Fields, object input.Span) Envelope {
	e, err := OpenEnvelope(in.Data, object)
	if err != nil {
		in.Reject(err)
		return e
	}
	scanObject(in, m, e.Body)
	return e
}

// scanObject fills m from the body of an object, and records any error in in.Invalid. Top-level
// fields other than metadata are not parsed, unless a value must be extracted from them.
func scanObject(in *input.Buffer, m *metadata.Fields, body input.Span) {
	m.Reset()
	w := messageReader{data: in.Data, pos: body.From, end: body.To}
	for n, k, ok := w.nextField(); ok; n, k, ok = w.nextField() {
		if n == metadataFieldNumber {
			inner := w.readMessageField(k)
			inner.scanObjectMeta(m)
			w.err = inner.err
		} else {
			w.skipField(k)
		}
	}
	if w.err != nil {
		in.Reject(w.err)
	} else if m.Facets.Tree.HasProtobufFacets() {
		extractFields(&m.Facets, messageReader{data: in.Data, pos: body.From, end: body.To})
	}
}

// scanObjectMeta reads an ObjectMeta into m. If metadata occurs twice, the two are merged.
func (w *messageReader) scanObjectMeta(m *metadata.Fields) {
	for n, k, ok := w.nextField(); ok; n, k, ok = w.nextField() {
		switch n {
		case 1:
			m.Name = w.readBytesField(k)
		case 3:
			m.Namespace = w.readBytesField(k)
		case 5:
			m.UID = w.readBytesField(k)
		case 6:
			m.ResourceVersion = w.readBytesField(k)
		case 7:
			m.Generation = int64(w.readVarintField(k))
		case 9:
			m.Deleting = true
			w.checkMessage(k, timestampMessage)
		case 11:
			m.Labels = append(m.Labels, w.readMapEntry(k))
		case annotationsFieldNumber:
			w.readMapEntry(k)
		case 13:
			inner := w.readMessageField(k)
			if len(m.Owners) == metadata.MaxOwners {
				w.err = metadata.ErrManyOwners
				return
			}
			m.GrowOwners()
			inner.scanOwnerReference(&m.Owners[len(m.Owners)-1])
			w.err = inner.err
		default:
			w.checkField(k, objectMetaFieldSchema(n))
		}
	}
}

func (w *messageReader) scanOwnerReference(o *metadata.OwnerReference) {
	for n, k, ok := w.nextField(); ok; n, k, ok = w.nextField() {
		switch n {
		case 1:
			o.Kind = w.readBytesField(k)
		case 3:
			o.Name = w.readBytesField(k)
		case 4:
			o.UID = w.readBytesField(k)
		case 5:
			o.APIVersion = w.readBytesField(k)
		case 6:
			o.Controller = w.readVarintField(k) != 0
		default:
			w.checkField(k, ownerReferenceFieldSchema(n))
		}
	}
}

// MapEntryError reports a malformed map entry. Package wire converts it to ErrMapEntry.
type MapEntryError struct{ Err error }

func (e *MapEntryError) Error() string { return "map entry: " + e.Err.Error() }

// readMapEntry reads a map entry, which has its key in field 1 and its value in field 2.
func (w *messageReader) readMapEntry(k wireType) metadata.MapEntry {
	var e metadata.MapEntry
	inner := w.readMessageField(k)
	if inner.err != nil {
		return e
	}
	for n, k, ok := inner.nextField(); ok; n, k, ok = inner.nextField() {
		switch n {
		case 1:
			e.Key = inner.readBytesField(k)
		case 2:
			e.Value = inner.readBytesField(k)
		default:
			inner.skipField(k)
		}
	}
	if inner.err != nil {
		w.err = &MapEntryError{Err: inner.err}
	}
	return e
}

// checkField skips a field, and validates its wire type and contents if they are known.
func (w *messageReader) checkField(k wireType, f fieldSchema) {
	switch {
	case f.name == "":
		w.skipField(k)
	case f.wireType == wireVarint:
		w.readVarintField(k)
	case f.messageType == scalarValue:
		w.readBytesField(k)
	default:
		w.checkMessage(k, f.messageType)
	}
}

// checkMessage validates a nested message. No known schema is recursive, so the depth is bounded.
func (w *messageReader) checkMessage(k wireType, s messageType) {
	inner := w.readMessageField(k)
	for n, k, ok := inner.nextField(); ok; n, k, ok = inner.nextField() {
		inner.checkField(k, s.fieldByNumber(n))
	}
	w.err = inner.err
}

// Annotation returns the value of an annotation in an object's body and whether it is set.
func Annotation(body []byte, key string) (value string, found bool) {
	w := newMessageReader(body)
	for n, k, ok := w.nextField(); ok; n, k, ok = w.nextField() {
		if n != metadataFieldNumber {
			w.skipField(k)
			continue
		}
		inner := w.readMessageField(k)
		for n, k, ok := inner.nextField(); ok; n, k, ok = inner.nextField() {
			if n != annotationsFieldNumber {
				inner.skipField(k)
			} else if e := inner.readMapEntry(k); string(body[e.Key.From:e.Key.To]) == key {
				value, found = string(body[e.Value.From:e.Value.To]), true
			}
		}
	}
	return value, found
}
