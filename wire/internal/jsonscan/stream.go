package jsonscan

import (
	"bytes"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
	"errors"
	"fmt"
	"io"

	"millrace/internal/base/jsoncursor"
	"millrace/wire/internal/input"
)

// maxReusedValue is the size of the largest value after which a Stream keeps its decoder, whose buffer never shrinks.
const maxReusedValue = 128 << 10

// Stream splits a response into valid JSON values, with the standard library's decoder.
type Stream struct {
	in      *input.Buffer
	decoder *jsontext.Decoder
	skip    bool // true after a malformed event, whose line must be skipped
}

// NewStream returns a Stream that reads from in.
func NewStream(in *input.Buffer) *Stream { return &Stream{in: in} }

// NextEvent returns the next watch event, which is valid until the next call. It returns io.EOF only between events.
// After a *SyntaxError, the next call continues with the following line.
func (s *Stream) NextEvent() ([]byte, error) {
	if s.skip {
		s.skipLine()
	}
	if !s.skipWhitespace() {
		return nil, s.in.Err
	}
	if s.decoder == nil {
		s.decoder = new(jsontext.Decoder)
	}
	s.decoder.Reset(s.in, jsoncursor.Lenient())
	event, err := s.decoder.ReadValue()
	if err != nil {
		return nil, s.eventError(err)
	}
	if len(event) > maxReusedValue {
		s.decoder = nil
	}
	s.in.Pos = len(event) // the decoder may have read ahead
	s.in.Release()
	return event, nil
}

func (s *Stream) eventError(err error) error {
	s.decoder = nil
	if s.in.Err != nil {
		return input.UnexpectedEOF(s.in.Err)
	}
	var event struct {
		Object partialObject `json:"object"`
	}
	_ = jsonv2.Unmarshal(s.in.Data, &event, jsoncursor.Lenient()) // fails too, but keeps what precedes the error
	// Search for the closing newline from the start of the event. If the event was truncated, the decoder has read past that newline.
	s.in.Pos, s.skip = 0, true
	return &SyntaxError{Err: syntaxError(err, s.in.Data, 0), Identity: event.Object.Metadata}
}

// skipWhitespace moves to the start of the next value. It returns false if the input ends or fails.
func (s *Stream) skipWhitespace() bool {
	for {
		s.in.Pos = len(s.in.Data) - len(bytes.TrimLeft(s.in.Data[s.in.Pos:], whitespace))
		if s.in.Begin(); len(s.in.Data) > 0 {
			return true
		}
		if !s.in.Fill() {
			return false
		}
	}
}

// skipLine moves past the next newline. The API server ends each event with one, and a JSON string cannot contain one.
func (s *Stream) skipLine() {
	s.skip = false
	for {
		if i := bytes.IndexByte(s.in.Data[s.in.Pos:], '\n'); i >= 0 {
			s.in.Pos += i + 1
			return
		}
		s.in.Pos = len(s.in.Data)
		if s.in.Begin(); !s.in.Fill() {
			return
		}
	}
}

const whitespace = " \t\r\n"

// SyntaxError reports malformed JSON, and the object that it was meant to be.
type SyntaxError struct {
	Err      error
	Identity Identity
}

func (e *SyntaxError) Error() string { return e.Err.Error() }

// Identity holds the fields that name an object, as far as they precede a syntax error.
type Identity struct {
	Namespace       string `json:"namespace"`
	Name            string `json:"name"`
	ResourceVersion string `json:"resourceVersion"`
}

type partialObject struct {
	Metadata Identity `json:"metadata"`
}

// documentError explains why data is not one valid JSON value.
func documentError(data []byte) error {
	var object partialObject
	_ = jsonv2.Unmarshal(data, &object, jsoncursor.Lenient()) // fails, but keeps what precedes the error
	err := jsonv2.Unmarshal(data, new(jsontext.Value), jsoncursor.Lenient())
	return &SyntaxError{Err: syntaxError(err, data, 0), Identity: object.Metadata}
}

// syntaxError converts an error of the standard decoder. data is the input from the offset start. The decoder's own text is left
// out: it depends on how many bytes each read returned, and includes a path that can be as long as the input.
func syntaxError(err error, data []byte, start int64) error {
	if errors.Is(err, io.ErrUnexpectedEOF) || errors.Is(err, io.EOF) {
		return io.ErrUnexpectedEOF
	}
	e, ok := errors.AsType[*jsontext.SyntacticError](err)
	if !ok {
		return err
	}
	problem := "unexpected input"
	if i := e.ByteOffset - start; 0 <= i && i < int64(len(data)) {
		problem = fmt.Sprintf("unexpected %q", data[i:i+1])
	}
	return &input.SyntaxError{Offset: int(e.ByteOffset), Problem: problem}
}
