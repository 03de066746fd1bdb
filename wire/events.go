package wire

import (
	"errors"
	"fmt"
	"io"
	"net/http"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/json"

	"millrace/wire/internal/input"
	"millrace/wire/internal/jsonscan"
	"millrace/wire/internal/metadata"
	"millrace/wire/internal/protoscan"
)

// MaxFrame is the size limit, 16 MiB, of a watch event or list item. This is about ten times etcd's
// default request limit.
const MaxFrame = input.MaxFrame

// EventType is the type of a watch event.
type EventType string

// The watch event types.
const (
	Added    EventType = "ADDED"
	Modified EventType = "MODIFIED"
	Deleted  EventType = "DELETED"
	Bookmark EventType = "BOOKMARK"
	Error    EventType = "ERROR"
)

// parseEventType converts name without allocating for the known types.
func parseEventType(name []byte) EventType {
	for _, t := range [...]EventType{Added, Modified, Deleted, Bookmark, Error} {
		if string(t) == string(name) {
			return t
		}
	}
	return EventType(name)
}

// Event is one watch event.
type Event struct {
	Type EventType

	// Object is the object's new state, its final state for Deleted, and nil for Error. A
	// Bookmark's object has a resourceVersion and no name. Object is valid only until the next call
	// to Next.
	Object *Object

	// Status is set only for an Error event, which ends the stream.
	Status *metav1.Status

	// InitialEventsEnd marks the Bookmark that ends the list part of a
	// watch-list stream (KEP-3157).
	InitialEventsEnd bool
}

// EventReader reads one watch stream. It is not safe for concurrent use.
type EventReader struct {
	format        Format
	in            input.Buffer
	jsonStream    *jsonscan.Stream
	jsonScanner   jsonscan.Scanner
	scanResult    metadata.Fields
	currentObject objectBuffer
	err           error // terminal error, returned by every later call
}

// Events returns a reader for the watch stream r. It reads on demand and never closes r.
func (s *Scanner) Events(f Format, r io.Reader) *EventReader {
	e := &EventReader{format: f, currentObject: objectBuffer{scanner: s}, scanResult: s.newScanResult()}
	e.in = input.FromReader(r)
	e.jsonStream = jsonscan.NewStream(&e.in)
	if f != JSON && f != Protobuf {
		e.err = ErrFormat
	}
	return e
}

// Next blocks until the next event has arrived, and invalidates the previous event's Object. Close
// the source to unblock it.
//
// After a *ScanError, the next call continues with the following frame. All other errors are
// permanent: io.EOF between frames, io.ErrUnexpectedEOF inside a frame, ErrTooLarge, ErrFormat, or
// the source's error.
func (e *EventReader) Next() (Event, error) {
	e.currentObject.invalidate()
	switch {
	case e.err != nil:
		return Event{}, e.err
	case e.format == Protobuf:
		return e.nextProtobuf()
	default:
		return e.nextJSON()
	}
}

func (e *EventReader) nextJSON() (Event, error) {
	event, err := e.jsonStream.NextEvent()
	if err != nil {
		return Event{}, e.handleJSONError(err)
	}
	typeName, object := e.jsonScanner.ScanEvent(event, &e.scanResult)
	in := &e.jsonScanner.In
	t := parseEventType(in.Text(typeName))
	if t == Error {
		return Event{Type: t, Status: decodeJSONStatus(in.Data[object.From:object.To])}, nil
	}
	in.Reject(e.validateEvent(t))
	o, err := e.currentObject.borrowJSON(in, &e.scanResult, object, jsonscan.TypeMeta{})
	return newEvent(t, o, err)
}

// handleJSONError makes every error permanent, except for a syntax error.
func (e *EventReader) handleJSONError(err error) error {
	if syntax, ok := errors.AsType[*jsonscan.SyntaxError](err); ok {
		return newSyntaxScanError(syntax)
	}
	if e.err = err; !errors.Is(e.in.Err, io.EOF) {
		e.err = fmt.Errorf("read watch event: %w", err)
	}
	return e.err
}

func (e *EventReader) nextProtobuf() (Event, error) {
	in := &e.in
	frame, err := protoscan.ReadFrame(in)
	if err != nil {
		e.err = err
		return Event{}, err
	}
	defer in.Release()
	e.scanResult.Reset()
	typeName, object, err := protoscan.ScanEvent(in.Data, frame)
	if err != nil {
		in.Reject(err)
		return Event{}, newScanError(in, &e.scanResult)
	}
	t := parseEventType(in.Text(typeName))
	if t == Error {
		return Event{Type: t, Status: decodeProtobufStatus(in, object)}, nil
	}
	envelope := protoscan.ScanEnveloped(in, &e.scanResult, object)
	in.Reject(e.validateEvent(t))
	o, err := e.currentObject.borrowProtobuf(in, &e.scanResult, in.Text(envelope.APIVersion), in.Text(envelope.Kind), in.Text(envelope.Body))
	return newEvent(t, o, err)
}

// validateEvent checks the event's type and required fields. An invalid event is an error rather
// than being ignored, because the watch would otherwise move on and silently lose the change.
func (e *EventReader) validateEvent(t EventType) error {
	switch t {
	case Added, Modified, Deleted:
		if e.scanResult.Name.Empty() {
			return errMissingName
		}
	case Bookmark:
		if e.scanResult.ResourceVersion.Empty() {
			return errMissingResourceVersion
		}
	default:
		return fmt.Errorf("unknown watch event type %q", t)
	}
	return nil
}

func newEvent(t EventType, o *Object, err error) (Event, error) {
	if err != nil {
		return Event{}, err
	}
	event := Event{Type: t, Object: o}
	if t == Bookmark {
		end, _ := o.Annotation(metav1.InitialEventsAnnotationKey)
		event.InitialEventsEnd = end == "true"
	}
	return event, nil
}

// maxPayloadBytesInMessage limits how much of a bad ERROR event appears in the Status message.
const maxPayloadBytesInMessage = 512

// decodeJSONStatus decodes the payload of an ERROR event. Any other payload than a Status becomes a
// generic failure.
func decodeJSONStatus(object []byte) *metav1.Status {
	var status metav1.Status
	if err := json.Unmarshal(object, &status); err != nil || status.Status == "" {
		return fallbackStatus(fmt.Sprintf("%.*s", maxPayloadBytesInMessage, object))
	}
	return &status
}

// decodeProtobufStatus decodes the payload of an ERROR event. It checks the envelope's kind,
// because other kinds can also decode as a Status.
func decodeProtobufStatus(in *input.Buffer, object input.Span) *metav1.Status {
	var status metav1.Status
	e, err := protoscan.OpenEnvelope(in.Data, object)
	if err == nil && string(in.Text(e.Kind)) == "Status" && status.Unmarshal(in.Text(e.Body)) == nil && status.Status != "" {
		status.Kind, status.APIVersion = "Status", string(in.Text(e.APIVersion))
		return &status
	}
	return fallbackStatus(fmt.Sprintf("%.*q", maxPayloadBytesInMessage, in.Text(object)))
}

func fallbackStatus(payload string) *metav1.Status {
	return &metav1.Status{
		Status:  metav1.StatusFailure,
		Reason:  metav1.StatusReasonUnknown,
		Code:    http.StatusInternalServerError,
		Message: "error event without a Status: " + payload,
	}
}
