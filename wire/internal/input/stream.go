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

// ErrTooLarge means that a frame exceeds MaxFrame.
var ErrTooLarge = errors.New("wire: longer than the longest frame")

// stream buffers a reader. It holds only the current value and any read-ahead.
type stream struct {
	src         io.Reader
	buf         []byte // backing array of Buffer.Data
	smallValues int    // number of consecutive values that would fit in InitialSize
}

// read appends one Read to data, which may move. If Read returns both bytes and an error, read
// ignores the error and expects the reader to repeat it.
func (s *stream) read(data []byte) ([]byte, error) {
	if len(data) >= MaxFrame {
		return data, ErrTooLarge
	}
	if cap(data)-len(data) < minReadSize {
		data = s.makeRoom(data)
	}
	for range 100 { // Like bufio, give up on a reader that keeps returning no bytes.
		n, err := s.src.Read(data[len(data):cap(data)])
		if n > 0 {
			return data[:len(data)+n], nil
		}
		if err != nil {
			return data, err
		}
	}
	return data, io.ErrNoProgress
}

// makeRoom moves data to the front of the buffer, and doubles a buffer that is over half full.
func (s *stream) makeRoom(data []byte) []byte {
	size := max(len(s.buf), InitialSize)
	if len(data) > size/2 {
		size = min(2*size, MaxFrame)
	}
	if size == len(s.buf) && cap(data) == size {
		return data // The buffer is already compacted and cannot grow.
	}
	if size > len(s.buf) {
		s.smallValues = 0
		s.buf = make([]byte, size)
	}
	return s.buf[:copy(s.buf, data)]
}

// shrink records a finished value's length, and replaces a large buffer after many small values.
func (s *stream) shrink(length int, unread []byte) []byte {
	if len(s.buf) <= maxIdleSize {
		return unread
	}
	s.smallValues++
	if length > InitialSize/2 {
		s.smallValues = 0
	}
	if s.smallValues < shrinkAfter || len(unread) > InitialSize/2 {
		return unread
	}
	s.buf = make([]byte, InitialSize)
	return s.buf[:copy(s.buf, unread)]
}

// Storage returns the whole read buffer, so that tests can check its size.
func (b *Buffer) Storage() []byte { return b.stream.buf }
