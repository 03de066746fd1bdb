package protoscan

import (
	"io"

	"millrace/wire/internal/input"
)

// A message walks over one protobuf message, field by field, and checks that
// every field ends where its message does. It remembers nothing but positions,
// which count from the beginning of data, so that a position within a message
// within a message means something to everybody.
//
// After the first error it stands still, as the lexer does: next returns no
// further field, and err says why.
type message struct {
	data     []byte
	pos, end int
	err      error // *SyntaxError
}

// wireType is how a field is spelled: the low three bits of its tag.
type wireType uint8

const (
	wireVarint     wireType = 0
	wireFixed64    wireType = 1
	wireBytes      wireType = 2 // a length, and so many bytes: a string or a message
	wireStartGroup wireType = 3
	wireEndGroup   wireType = 4
	wireFixed32    wireType = 5
)

func (w *message) fail(problem string) {
	if w.err == nil {
		w.err = &input.SyntaxError{Protobuf: true, Offset: w.pos, Problem: problem}
	}
}

// nextField takes the tag of the next field; false at the end of the message and
// after an error. Of the number only 32 bits count, as everywhere.
func (w *message) nextField() (number int32, k wireType, ok bool) {
	if w.pos >= w.end || w.err != nil {
		return 0, 0, false
	}
	tag := w.readVarint()
	number, k = int32(tag>>3), wireType(tag&7)
	switch {
	case w.err != nil:
	case k == wireEndGroup:
		w.fail("the end of a group that has not begun")
	case number <= 0:
		w.fail("a field without a number")
	}
	return number, k, w.err == nil
}

// readVarint takes a number of at most ten bytes; it may be spelled longer than it
// need be, and what goes beyond 64 bits is dropped.
func (w *message) readVarint() uint64 {
	if w.pos < w.end && w.data[w.pos] < 0x80 {
		w.pos++
		return uint64(w.data[w.pos-1])
	}
	var n uint64
	for shift := uint(0); shift < 64; shift += 7 {
		if w.pos >= w.end {
			w.err = io.ErrUnexpectedEOF
			return 0
		}
		b := w.data[w.pos]
		w.pos++
		n |= uint64(b&0x7f) << shift
		if b < 0x80 {
			return n
		}
	}
	w.fail("a number of more than ten bytes")
	return 0
}

// readBytes takes the length of a block, and the block.
func (w *message) readBytes() input.Span {
	n := w.readVarint()
	if w.err == nil && n > uint64(w.end-w.pos) {
		w.fail("a length that leads beyond the end")
	}
	if w.err != nil {
		return input.Span{}
	}
	s := input.Span{From: w.pos, To: w.pos + int(n)}
	w.pos = s.To
	return s
}

// bytesField takes the value of a field that must be a block.
func (w *message) bytesField(k wireType) input.Span {
	if !w.expectType(k, wireBytes) {
		return input.Span{}
	}
	return w.readBytes()
}

// varintField takes the value of a field that must be a number.
func (w *message) varintField(k wireType) uint64 {
	if !w.expectType(k, wireVarint) {
		return 0
	}
	return w.readVarint()
}

func (w *message) expectType(k, want wireType) bool {
	if k != want {
		w.fail("a field that is spelled as another kind")
	}
	return w.err == nil
}

// messageField is the message in a field that must be one.
func (w *message) messageField(k wireType) message {
	s := w.bytesField(k)
	return message{data: w.data, pos: s.From, end: s.To, err: w.err}
}

// skipField passes over the value of a field.
func (w *message) skipField(k wireType) {
	switch k {
	case wireVarint:
		w.readVarint()
	case wireFixed64:
		w.advance(8)
	case wireBytes:
		w.readBytes()
	case wireStartGroup:
		w.skipGroup()
	case wireFixed32:
		w.advance(4)
	case wireEndGroup:
		w.fail("the end of a group that has not begun")
	default:
		w.fail("a field of an unknown kind")
	}
}

func (w *message) advance(n int) {
	if w.end-w.pos < n {
		w.fail("a field that leads beyond the end")
		return
	}
	w.pos += n
}

// skipGroup passes over a group, however deep, in one loop. Nobody has written
// groups for long; the ordinary decoder passes over them, and so do we.
func (w *message) skipGroup() {
	for open := 1; open > 0 && w.err == nil; {
		switch k := wireType(w.readVarint() & 7); k {
		case wireStartGroup:
			open++
		case wireEndGroup:
			open--
		default:
			w.skipField(k)
		}
	}
}

// appendVarint spells a number as short as it can be.
func appendVarint(b []byte, n uint64) []byte {
	for ; n >= 0x80; n >>= 7 {
		b = append(b, byte(n)|0x80)
	}
	return append(b, byte(n))
}

// sizeOfVarint is how many bytes appendVarint appends.
func sizeOfVarint(n uint64) int {
	size := 1
	for ; n >= 0x80; n >>= 7 {
		size++
	}
	return size
}

// newMessage is the message that is all of data.
func newMessage(data []byte) message { return message{data: data, end: len(data)} }
