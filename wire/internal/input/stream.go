package input

import (
	"errors"
	"io"
)

const (
	// InitialSize is the read buffer's starting size. It fits two typical objects or a TLS record.
	InitialSize = 32 << 10
	// MaxFrame is the size limit of the read buffer.
	MaxFrame = 16 << 20
	// minReadSize is the least free space to read into. A small read costs as much as a large one.
	minReadSize = 4 << 10
	// shrinkThreshold is the size above which a read buffer may shrink. It exceeds InitialSize
	// because 1% of pods do, and shrinking after each of them would allocate 35 MB per 50,000 pods.
	shrinkThreshold = 128 << 10
	// smallValuesBeforeShrink is the number of consecutive small values after which a large buffer
	// shrinks. The delay keeps a stream of large objects from allocating for each one.
	smallValuesBeforeShrink = 32
	// maxBookmarkSize is the size in bytes up to which a watch event is assumed to be a bookmark.
	maxBookmarkSize = 512
)

// ErrTooLarge means that a watch event or list item exceeds MaxFrame.
var ErrTooLarge = errors.New("wire: watch event or list item exceeds the maximum frame size")

// bufferedReader buffers an io.Reader. It holds only the current value and any read-ahead.
type bufferedReader struct {
	src                    io.Reader
	buf                    []byte // backing array of Buffer.Data
	consecutiveSmallValues int    // number of consecutive values that would fit in InitialSize
}

// readMore reads once from src and returns data with the new bytes appended, possibly reallocated.
// If src returns both bytes and an error, the error is dropped; the next read should return it
// again.
func (s *bufferedReader) readMore(data []byte) ([]byte, error) {
	if len(data) >= MaxFrame {
		return data, ErrTooLarge
	}
	if cap(data)-len(data) < minReadSize {
		data = s.compactOrGrow(data)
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

// compactOrGrow moves data to the front of the buffer, and doubles a buffer that is over half full.
func (s *bufferedReader) compactOrGrow(data []byte) []byte {
	size := max(len(s.buf), InitialSize)
	if len(data) > size/2 {
		size = min(2*size, MaxFrame)
	}
	if size == len(s.buf) && cap(data) == size {
		return data // The data is already at the front, and the buffer cannot grow.
	}
	if size > len(s.buf) {
		s.consecutiveSmallValues = 0
		s.buf = make([]byte, size)
	}
	return s.buf[:copy(s.buf, data)]
}

// maybeShrink replaces a large buffer with a small one after many consecutive small values, or if
// the stream pauses after a bookmark. length is the size of the value just scanned. It returns the
// unread bytes, which may have moved.
func (s *bufferedReader) maybeShrink(length int, unread []byte) []byte {
	if len(s.buf) <= shrinkThreshold {
		return unread
	}
	s.consecutiveSmallValues++
	if length > InitialSize/2 {
		s.consecutiveSmallValues = 0
	}
	paused := length <= maxBookmarkSize && len(unread) <= 1 // the one unread byte may be the newline after a JSON event
	if s.consecutiveSmallValues < smallValuesBeforeShrink && !paused || len(unread) > InitialSize/2 {
		return unread
	}
	s.buf = make([]byte, InitialSize)
	return s.buf[:copy(s.buf, unread)]
}

// Storage returns the whole read buffer, so that tests can check its size.
func (b *Buffer) Storage() []byte { return b.reader.buf }
