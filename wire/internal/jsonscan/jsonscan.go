// Package jsonscan reads Kubernetes objects in JSON without decoding them. The standard library validates
// each object (stream.go), and a Scanner then extracts its metadata and any requested fields (facets).
// Cutter, Annotation and the comparison functions also need valid JSON.
package jsonscan

import (
	"fmt"

	"millrace/internal/base/jsoncursor"
	"millrace/wire/internal/input"
	"millrace/wire/internal/metadata"
)

// Scanner walks one valid JSON value, and records positions instead of copying strings.
type Scanner struct {
	cursor

	// In has the same Data as the cursor. It resolves the recorded positions, and holds the first field of the wrong type.
	In input.Buffer
}

type cursor = jsoncursor.Cursor

func (s *Scanner) begin(value []byte) {
	s.cursor = cursor{Data: value}
	s.In.Data, s.In.Pos = value, 0
	s.In.Begin()
}

// ScanDocument fills m from data, which must hold exactly one object, and returns the object's range. The only error is a *SyntaxError.
func (s *Scanner) ScanDocument(data []byte, m *metadata.Fields) (input.Range, error) {
	if !jsoncursor.Valid(data) {
		return input.Range{}, documentError(data)
	}
	s.begin(data)
	return s.scanObjectRange(m), nil
}

// ScanEvent scans a watch event that Stream.NextEvent returned. It fills m from the event's object.
func (s *Scanner) ScanEvent(event []byte, m *metadata.Fields) (eventType input.Span, object input.Range) {
	s.begin(event)
	m.Reset()
	if !s.expectBracket('{', "an object with type and object") {
		return eventType, object
	}
	for name := range s.Members() {
		switch string(name) {
		case "type":
			s.readStringField(&eventType)
		case "object":
			object = s.scanObjectRange(m)
		default:
			s.Value()
		}
	}
	return eventType, object
}

func (s *Scanner) scanObjectRange(m *metadata.Fields) input.Range {
	s.Peek()
	from := s.Pos
	s.scanObject(m)
	return input.Range{From: from, To: s.Pos}
}

// rejectWrongType skips a value of the wrong type and marks the current object invalid.
func (s *Scanner) rejectWrongType(expectedType string) {
	if s.In.Invalid == nil { // Only the first error is kept, so do not format later ones.
		s.In.Invalid = fmt.Errorf("byte %d: want %s", s.Pos, expectedType)
	}
	s.Value()
}
