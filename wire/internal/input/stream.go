package input

import (
	"errors"
	"io"
)

const (
	// InitialSize fits two typical objects and at least one TLS record.
	InitialSize = 32 << 10
	// MaxFrame is the size limit of the read buffer.
	MaxFrame = 16 << 20
	// minReadSize avoids small reads, which cost about as much as large ones.
	minReadSize = 4 << 10
	// maxIdleSize is the largest buffer that never shrinks. About one pod in 100 exceeds
	// InitialSize; shrinking after each allocates 35 MB for a list of 50,000 pods.
	maxIdleSize = 128 << 10
	// shrinkAfter is the number of consecutive small values after which a large buffer
	// shrinks. The delay keeps a stream of large objects from allocating for each one.
	shrinkAfter = 32
)

// ErrTooLarge says that a frame is longer than MaxFrame. The stream cannot be
// read on.
var ErrTooLarge = errors.New("wire: longer than the longest frame")

// stream is the read buffer of one stream. It holds the value in hand and what
// was read beyond it, and nothing else.
type stream struct {
	src         io.Reader
	buf         []byte // the buffer; the lexer's data is a part of it
	smallValues int    // values in a row that would have fitted into InitialSize
}

// read reads once and returns data with more bytes behind it, perhaps in
// another place. An error comes alone: what was read together with it is
// returned first, and the error again with the next call.
func (f *stream) read(data []byte) ([]byte, error) {
	if len(data) >= MaxFrame {
		return data, ErrTooLarge
	}
	if cap(data)-len(data) < minReadSize {
		data = f.makeRoom(data)
	}
	for range 100 { // as bufio does: a source that returns nothing for ever is broken
		n, err := f.src.Read(data[len(data):cap(data)])
		if n > 0 {
			return data[:len(data)+n], nil
		}
		if err != nil {
			return data, err
		}
	}
	return data, io.ErrNoProgress
}

// makeRoom moves data to the front of the buffer, and doubles the buffer when it is
// more than half full.
func (f *stream) makeRoom(data []byte) []byte {
	size := max(len(f.buf), InitialSize)
	if len(data) > size/2 {
		size = min(2*size, MaxFrame)
	}
	if size == len(f.buf) && cap(data) == size {
		return data // it is at the front, and cannot grow
	}
	if size > len(f.buf) {
		f.smallValues = 0
		f.buf = make([]byte, size)
	}
	return f.buf[:copy(f.buf, data)]
}

// shrink is told the length of each value that is done, and what of the buffer
// is still unread. It gives a big buffer back once values have been small for a
// while.
func (f *stream) shrink(length int, unread []byte) []byte {
	if len(f.buf) <= maxIdleSize {
		return unread
	}
	f.smallValues++
	if length > InitialSize/2 {
		f.smallValues = 0
	}
	if f.smallValues < shrinkAfter || len(unread) > InitialSize/2 {
		return unread
	}
	f.buf = make([]byte, InitialSize)
	return f.buf[:copy(f.buf, unread)]
}

// Storage returns the whole read buffer, so that tests can check its size.
func (b *Buffer) Storage() []byte { return b.stream.buf }
