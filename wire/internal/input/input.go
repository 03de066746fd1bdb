// Package input is the read buffer that the JSON and protobuf scanners share. It reads
// on demand, even in the middle of a token, so each frame is scanned exactly once.
package input

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"unsafe"
)

// Buffer holds the bytes being scanned, the scan position and the errors found so far.
type Buffer struct {
	Data []byte // from the start of the current value to the last byte read
	Pos  int    // offset of the next byte to scan
	// Err stops the scan: a *SyntaxError, io.EOF, ErrTooLarge or the reader's error.
	// Scan methods do nothing once it is set, so callers check it only at the end.
	Err error
	// Invalid is the first error that affects only the current value, such as a field
	// of the wrong type. The scan continues.
	Invalid error

	stream   *stream // nil if Data is the complete input
	unquoted []byte  // scratch space for Text
}

// FromReader returns a Buffer that reads from r on demand.
func FromReader(r io.Reader) Buffer { return Buffer{stream: &stream{src: r}} }

// Range is the byte range [From, To).
type Range struct{ From, To int }

// Span locates a string's contents in Buffer.Data. It is valid until the next Begin.
type Span struct {
	From, To int
	Escaped  bool // true for a JSON string with escapes or non-ASCII bytes, which needs decoding
}

// Empty reports whether the string is missing or empty.
func (s Span) Empty() bool { return s.From == s.To }

// SyntaxError reports malformed input. Package wire converts it to a wire.SyntaxError.
type SyntaxError struct {
	Protobuf bool // false for JSON
	Offset   int
	Problem  string
}

func (e *SyntaxError) Error() string { return fmt.Sprintf("byte %d: %s", e.Offset, e.Problem) }

// Begin forgets what lies behind: positions count from here on.
func (b *Buffer) Begin() {
	b.Data = b.Data[b.Pos:]
	b.Pos, b.Invalid = 0, nil
	b.unquoted = Reuse(b.unquoted)
}

// Fill makes data longer. False means that there is nothing more; err says why.
func (b *Buffer) Fill() bool {
	if b.Err != nil {
		return false
	}
	if b.stream == nil {
		b.Err = io.EOF
		return false
	}
	b.Data, b.Err = b.stream.read(b.Data)
	return b.Err == nil
}

// Ensure makes data at least n bytes long.
func (b *Buffer) Ensure(n int) bool {
	for len(b.Data) < n {
		if !b.Fill() {
			return false
		}
	}
	return true
}

// Text is the text of a string. It is valid until the lexer moves or decodes
// another.
func (b *Buffer) Text(s Span) []byte {
	if !s.Escaped {
		return b.Data[s.From:s.To]
	}
	b.unquoted = AppendUnquoted(b.unquoted[:0], b.Data[s.From:s.To])
	return b.unquoted
}

// Release drops the bytes before Pos, and lets an oversized read buffer shrink.
func (b *Buffer) Release() {
	b.Data = b.stream.shrink(b.Pos, b.Data[b.Pos:])
	b.Pos = 0
}

// FailJSON stops the scan with a JSON syntax error, unless it has already stopped.
func (b *Buffer) FailJSON(problem string) {
	if b.Err == nil {
		b.Err = &SyntaxError{Offset: b.Pos, Problem: problem}
	}
}

// FailProtobuf stops the scan with a protobuf syntax error, unless it has already stopped.
func (b *Buffer) FailProtobuf(problem string) {
	if b.Err == nil {
		b.Err = &SyntaxError{Protobuf: true, Offset: b.Pos, Problem: problem}
	}
}

// Reject notes a fault that does not stop the walk.
func (b *Buffer) Reject(err error) {
	if b.Invalid == nil {
		b.Invalid = err
	}
}

// UnexpectedEOF turns the end of the input, within an object, into the error that says
// so.
func UnexpectedEOF(err error) error {
	if errors.Is(err, io.EOF) {
		return io.ErrUnexpectedEOF
	}
	return err
}

// maxReusedCap is how many elements of room are kept for the next object. What one
// hostile object has needed is given back.
const maxReusedCap = 1024

func Reuse[T any](s []T) []T {
	if cap(s) > maxReusedCap {
		return nil
	}
	return s[:0]
}

// BuilderBytes is what a Builder has built, without another copy.
func BuilderBytes(b *strings.Builder) []byte {
	return unsafe.Slice(unsafe.StringData(b.String()), b.Len()) //nolint:gosec // The Builder is dropped, and nobody changes an object's bytes.
}
