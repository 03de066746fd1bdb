// Package input is the read buffer that the JSON and protobuf scanners share. It reads on demand, and
// limits the size of a value.
package input

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"unsafe"

	"millrace/internal/base/jsoncursor"
)

// Buffer holds the bytes being scanned, the scan position and the errors found so far.
type Buffer struct {
	Data []byte // the input from the start of the current value to the last byte read
	Pos  int    // offset of the next byte to scan
	// Err is the error that stopped the scan: a *SyntaxError, io.EOF, ErrTooLarge or the reader's
	// error. Scan methods do nothing once it is set, so callers check it only at the end.
	Err error
	// Invalid is the first error that affects only the current value, such as a field
	// of the wrong type. The scan continues.
	Invalid error

	reader      *bufferedReader // nil if Data is the complete input
	unescapeBuf []byte          // scratch space for Text
}

// FromReader returns a Buffer that reads from r on demand.
func FromReader(r io.Reader) Buffer { return Buffer{reader: &bufferedReader{src: r}} }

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
	Protobuf bool // true for protobuf input, false for JSON
	Offset   int
	Problem  string
}

func (e *SyntaxError) Error() string { return fmt.Sprintf("byte %d: %s", e.Offset, e.Problem) }

// Begin starts a new value at Pos. It resets offsets to zero and clears Invalid.
func (b *Buffer) Begin() {
	b.Data = b.Data[b.Pos:]
	b.Pos, b.Invalid = 0, nil
	b.unescapeBuf = Reuse(b.unescapeBuf)
}

// Fill appends more input to Data. If there is none, it sets Err and returns false.
func (b *Buffer) Fill() bool {
	if b.Err != nil {
		return false
	}
	if b.reader == nil {
		b.Err = io.EOF
		return false
	}
	b.Data, b.Err = b.reader.readMore(b.Data)
	return b.Err == nil
}

// Ensure reads until Data has at least n bytes, and reports whether it succeeded.
func (b *Buffer) Ensure(n int) bool {
	for len(b.Data) < n {
		if !b.Fill() {
			return false
		}
	}
	return true
}

// Text returns the decoded contents of s, valid until the next read. Escaped spans share one
// scratch buffer, so decoding another one overwrites the result.
func (b *Buffer) Text(s Span) []byte {
	if !s.Escaped {
		return b.Data[s.From:s.To]
	}
	b.unescapeBuf = b.AppendUnescaped(b.unescapeBuf[:0], s)
	return b.unescapeBuf
}

// Release drops the bytes before Pos, and lets an oversized read buffer shrink.
func (b *Buffer) Release() {
	b.Data = b.reader.maybeShrink(b.Pos, b.Data[b.Pos:])
	b.Pos = 0
}

// AppendUnescaped appends the decoded contents of a JSON string.
func (b *Buffer) AppendUnescaped(dst []byte, s Span) []byte {
	return jsoncursor.AppendUnquoted(dst, b.Data[s.From-1:s.To+1])
}

// Read copies the bytes at Pos and moves past them. They stay in Data until Begin or Release.
func (b *Buffer) Read(p []byte) (int, error) {
	if !b.Ensure(b.Pos + 1) {
		return 0, b.Err
	}
	n := copy(p, b.Data[b.Pos:])
	b.Pos += n
	return n, nil
}

// FailProtobuf stops the scan with a protobuf syntax error, unless it has already stopped.
func (b *Buffer) FailProtobuf(problem string) {
	if b.Err == nil {
		b.Err = &SyntaxError{Protobuf: true, Offset: b.Pos, Problem: problem}
	}
}

// Reject records err as the reason that the current value is invalid. The first error wins.
func (b *Buffer) Reject(err error) {
	if b.Invalid == nil {
		b.Invalid = err
	}
}

// UnexpectedEOF converts io.EOF to io.ErrUnexpectedEOF.
func UnexpectedEOF(err error) error {
	if errors.Is(err, io.EOF) {
		return io.ErrUnexpectedEOF
	}
	return err
}

// maxReusedCap is the largest scratch slice to reuse, so that one huge object's memory is freed.
const maxReusedCap = 1024

// Reuse returns s emptied for reuse, or nil if it is too large to keep.
func Reuse[T any](s []T) []T {
	if cap(s) > maxReusedCap {
		return nil
	}
	return s[:0]
}

// BuilderBytes returns the contents of b without copying. The caller must discard b.
func BuilderBytes(b *strings.Builder) []byte {
	return unsafe.Slice(unsafe.StringData(b.String()), b.Len()) //nolint:gosec // Object bytes are never modified.
}
