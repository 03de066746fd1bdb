// Package jsonscan reads Kubernetes objects in JSON without decoding them. In one pass, a Lexer
// validates the syntax and extracts the metadata and any requested fields (facets). Cutter,
// Annotation and the comparison functions work on objects that a Lexer has already validated.
package jsonscan

import (
	"bytes"
	"errors"

	"millrace/wire/internal/input"
	"millrace/wire/internal/metadata"
)

var errTrailingBytes = errors.New("unexpected data after the JSON object")

// ScanDocument scans input that holds exactly one object, and returns the object's range.
func (l *Lexer) ScanDocument(m *metadata.Fields) input.Range {
	object := l.scanObjectRange(m)
	if l.Err == nil && !isWhitespace(l.Data[object.To:]) {
		l.Err = errTrailingBytes
	}
	return object
}

// BeginEvent moves to the next watch event. It returns false if the input ends or fails.
func (l *Lexer) BeginEvent() bool {
	if l.peek(); l.Err != nil {
		return false
	}
	l.Begin()
	l.depth = 0
	return true
}

// ScanEvent scans one watch event. It fills m from the event's object.
func (l *Lexer) ScanEvent(m *metadata.Fields) (eventType input.Span, object input.Range) {
	m.Reset()
	if !l.expectBracket('{', "an object with type and object") {
		return eventType, object
	}
	for more := l.enterContainer('{'); more; more = l.nextElement('{') {
		switch string(l.Text(l.readKey())) {
		case "type":
			l.readStringField(&eventType)
		case "object":
			object = l.scanObjectRange(m)
		default:
			l.skipValue()
		}
	}
	return eventType, object
}

// SkipLine moves past the next newline, which is the end of the current watch event. The API server
// ends each event with a newline, and a JSON string cannot contain one.
func (l *Lexer) SkipLine() {
	for {
		if i := bytes.IndexByte(l.Data[l.Pos:], '\n'); i >= 0 {
			l.Pos += i + 1
			return
		}
		l.Pos = len(l.Data)
		l.Begin()
		if !l.Fill() {
			return
		}
	}
}

func (l *Lexer) scanObjectRange(m *metadata.Fields) input.Range {
	l.peek()
	from := l.Pos
	l.scanObject(m)
	return input.Range{From: from, To: l.Pos}
}

func isWhitespace(b []byte) bool { return len(bytes.TrimLeft(b, " \t\r\n")) == 0 }
