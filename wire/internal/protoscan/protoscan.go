// Package protoscan reads Kubernetes objects in protobuf without decoding them. The Scan
// functions extract metadata and facets. Cutter, Differ and Annotation work on objects
// that have already been scanned.
package protoscan

import (
	"millrace/wire/internal/input"
	"millrace/wire/internal/metadata"
)

// ScanEnveloped is scanObject for an object that is still in its envelope.
func ScanEnveloped(in *input.Buffer, m *metadata.Fields, object input.Span) Envelope {
	e, err := OpenEnvelope(in.Data, object)
	if err != nil {
		in.Reject(err)
		return e
	}
	scanObject(in, m, e.Body)
	return e
}

// scanObject fills m from the body of an object, and records an error in in.Invalid.
// It skips top-level fields other than metadata by their length, unless a facet needs them.
func scanObject(in *input.Buffer, m *metadata.Fields, body input.Span) {
	m.Reset()
	w := message{data: in.Data, pos: body.From, end: body.To}
	for n, k, ok := w.nextField(); ok; n, k, ok = w.nextField() {
		if n == metadataField {
			inner := w.messageField(k)
			inner.scanObjectMeta(m)
			w.err = inner.err
		} else {
			w.skipField(k)
		}
	}
	if w.err != nil {
		in.Reject(w.err)
	} else if m.Facets.Tree.HasProtobufFacets() {
		collectFacets(&m.Facets, message{data: in.Data, pos: body.From, end: body.To})
	}
}

// scanObjectMeta reads one ObjectMeta. A duplicate is merged into the earlier one.
func (w *message) scanObjectMeta(m *metadata.Fields) {
	for n, k, ok := w.nextField(); ok; n, k, ok = w.nextField() {
		switch n {
		case 1:
			m.Name = w.bytesField(k)
		case 3:
			m.Namespace = w.bytesField(k)
		case 5:
			m.UID = w.bytesField(k)
		case 6:
			m.ResourceVersion = w.bytesField(k)
		case 7:
			m.Generation = int64(w.varintField(k))
		case 9:
			m.Deleting = true
			w.checkMessage(k, timestamp)
		case 11:
			m.Labels = append(m.Labels, w.mapEntryField(k))
		case annotationsField:
			w.mapEntryField(k)
		case 13:
			inner := w.messageField(k)
			if len(m.Owners) == metadata.MaxOwners {
				w.err = metadata.ErrManyOwners
				return
			}
			m.GrowOwners()
			inner.scanOwnerReference(&m.Owners[len(m.Owners)-1])
			w.err = inner.err
		default:
			w.checkField(k, objectMetaField(n))
		}
	}
}

func (w *message) scanOwnerReference(o *metadata.OwnerReference) {
	for n, k, ok := w.nextField(); ok; n, k, ok = w.nextField() {
		switch n {
		case 1:
			o.Kind = w.bytesField(k)
		case 3:
			o.Name = w.bytesField(k)
		case 4:
			o.UID = w.bytesField(k)
		case 5:
			o.APIVersion = w.bytesField(k)
		case 6:
			o.Controller = w.varintField(k) != 0
		default:
			w.checkField(k, ownerField(n))
		}
	}
}

// MapEntryError reports a malformed map entry. Package wire converts it to ErrMapEntry.
type MapEntryError struct{ Err error }

func (e *MapEntryError) Error() string { return "map entry: " + e.Err.Error() }

// mapEntryField reads a map entry, which has its key in field 1 and its value in field 2.
func (w *message) mapEntryField(k wireType) metadata.MapEntry {
	var e metadata.MapEntry
	inner := w.messageField(k)
	if inner.err != nil {
		return e
	}
	for n, k, ok := inner.nextField(); ok; n, k, ok = inner.nextField() {
		switch n {
		case 1:
			e.Key = inner.bytesField(k)
		case 2:
			e.Value = inner.bytesField(k)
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
func (w *message) checkField(k wireType, f field) {
	switch {
	case f.name == "":
		w.skipField(k)
	case f.wireType == wireVarint:
		w.varintField(k)
	case f.messageType == scalar:
		w.bytesField(k)
	default:
		w.checkMessage(k, f.messageType)
	}
}

// checkMessage validates a nested message. The schema bounds the recursion depth.
func (w *message) checkMessage(k wireType, s messageType) {
	inner := w.messageField(k)
	for n, k, ok := inner.nextField(); ok; n, k, ok = inner.nextField() {
		inner.checkField(k, s.field(n))
	}
	w.err = inner.err
}

// Annotation returns the value of an annotation in an object's body and whether it is set.
func Annotation(body []byte, key string) (value string, found bool) {
	w := newMessage(body)
	for n, k, ok := w.nextField(); ok; n, k, ok = w.nextField() {
		if n != metadataField {
			w.skipField(k)
			continue
		}
		inner := w.messageField(k)
		for n, k, ok := inner.nextField(); ok; n, k, ok = inner.nextField() {
			if n != annotationsField {
				inner.skipField(k)
			} else if e := inner.mapEntryField(k); string(body[e.Key.From:e.Key.To]) == key {
				value, found = string(body[e.Value.From:e.Value.To]), true
			}
		}
	}
	return value, found
}
