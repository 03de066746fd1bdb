package protoscan

import (
	"io"

	"millrace/wire/internal/input"
)

// messageReader iterates over the fields of one protobuf message and checks their bounds. Offsets
// are relative to data, which nested messages share. Iteration stops at the first error.
type messageReader struct {
	data     []byte
	pos, end int
	err      error
}

// wireType is a field's encoding, stored in the low three bits of its tag.
type wireType uint8

const (
	wireVarint     wireType = 0
	wireFixed64    wireType = 1
	wireBytes      wireType = 2 // length-delimited: a string or a message
	wireStartGroup wireType = 3
	wireEndGroup   wireType = 4
	wireFixed32    wireType = 5
)

func (w *messageReader) fail(problem string) {
	if w.err == nil {
		w.err = &input.SyntaxError{Protobuf: true, Offset: w.pos, Problem: problem}
	}
}

// nextField reads the next field's tag. Like generated code, it truncates the field number to 32
// bits.
func (w *messageReader) nextField() (number int32, k wireType, ok bool) {
	if w.pos >= w.end || w.err != nil {
		return 0, 0, false
	}
	tag := w.readVarint()
	number, k = int32(tag>>3), wireType(tag&7)
	switch {
	case w.err != nil:
	case k == wireEndGroup:
		w.fail("end-group tag has no matching start-group tag")
	case number <= 0:
		w.fail("field number must be positive")
	}
	return number, k, w.err == nil
}

// readVarint reads a varint. It accepts padded encodings of up to ten bytes, and keeps 64 bits.
func (w *messageReader) readVarint() uint64 {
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
	w.fail("varint is longer than ten bytes")
	return 0
}

func (w *messageReader) readBytes() input.Span {
	n := w.readVarint()
	if w.err == nil && n > uint64(w.end-w.pos) {
		w.fail("field length exceeds the remaining data")
	}
	if w.err != nil {
		return input.Span{}
	}
	s := input.Span{From: w.pos, To: w.pos + int(n)}
	w.pos = s.To
	return s
}

func (w *messageReader) readBytesField(k wireType) input.Span {
	if !w.expectWireType(k, wireBytes) {
		return input.Span{}
	}
	return w.readBytes()
}

func (w *messageReader) readVarintField(k wireType) uint64 {
	if !w.expectWireType(k, wireVarint) {
		return 0
	}
	return w.readVarint()
}

func (w *messageReader) expectWireType(k, want wireType) bool {
	if k != want {
		w.fail("field has the wrong wire type")
	}
	return w.err == nil
}

func (w *messageReader) readMessageField(k wireType) messageReader {
	s := w.readBytesField(k)
	return messageReader{data: w.data, pos: s.From, end: s.To, err: w.err}
}

func (w *messageReader) skipField(k wireType) {
	switch k {
	case wireVarint:
		w.readVarint()
	case wireFixed64:
		w.skipBytes(8)
	case wireBytes:
		w.readBytes()
	case wireStartGroup:
		w.skipGroup()
	case wireFixed32:
		w.skipBytes(4)
	case wireEndGroup:
		w.fail("end-group tag has no matching start-group tag")
	default:
		w.fail("field has an unknown wire type")
	}
}

func (w *messageReader) skipBytes(n int) {
	if w.end-w.pos < n {
		w.fail("fixed-size field is truncated")
		return
	}
	w.pos += n
}

// skipGroup skips a deprecated protobuf group without recursion, as generated code does.
func (w *messageReader) skipGroup() {
	for depth := 1; depth > 0 && w.err == nil; {
		switch k := wireType(w.readVarint() & 7); k {
		case wireStartGroup:
			depth++
		case wireEndGroup:
			depth--
		default:
			w.skipField(k)
		}
	}
}

func appendVarint(b []byte, n uint64) []byte {
	for ; n >= 0x80; n >>= 7 {
		b = append(b, byte(n)|0x80)
	}
	return append(b, byte(n))
}

func sizeOfVarint(n uint64) int {
	size := 1
	for ; n >= 0x80; n >>= 7 {
		size++
	}
	return size
}

func newMessageReader(data []byte) messageReader { return messageReader{data: data, end: len(data)} }
