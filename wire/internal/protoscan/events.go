package protoscan

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"

	"millrace/wire/internal/input"
)

// frameHeaderSize is the size of the big-endian length that precedes each watch frame.
const frameHeaderSize = 4

// ReadFrame waits for the next watch frame and moves past it. An error ends the stream.
func ReadFrame(in *input.Buffer) (input.Span, error) {
	in.Begin()
	if !in.Ensure(frameHeaderSize) {
		return input.Span{}, incompleteFrameError(in)
	}
	n := binary.BigEndian.Uint32(in.Data)
	if n > input.MaxFrame-frameHeaderSize {
		return input.Span{}, fmt.Errorf("read watch event of %d bytes: %w", n, input.ErrTooLarge)
	}
	in.Pos = frameHeaderSize + int(n)
	if !in.Ensure(in.Pos) {
		return input.Span{}, incompleteFrameError(in)
	}
	return input.Span{From: frameHeaderSize, To: in.Pos}, nil
}

func incompleteFrameError(in *input.Buffer) error {
	switch {
	case !errors.Is(in.Err, io.EOF):
		return fmt.Errorf("read watch event: %w", in.Err)
	case len(in.Data) == 0:
		return io.EOF
	default:
		return io.ErrUnexpectedEOF
	}
}

// ScanEvent locates the type and the enveloped object in a metav1.WatchEvent.
func ScanEvent(data []byte, frame input.Span) (eventType, object input.Span, err error) {
	w := messageReader{data: data, pos: frame.From, end: frame.To}
	for n, k, ok := w.nextField(); ok; n, k, ok = w.nextField() {
		switch n {
		case 1:
			eventType = w.readBytesField(k)
		case 2:
			inner := w.readMessageField(k)
			inner.scanRawExtension(&object)
			w.err = inner.err
		default:
			w.skipField(k)
		}
	}
	return eventType, object, w.err
}

func (w *messageReader) scanRawExtension(raw *input.Span) {
	for n, k, ok := w.nextField(); ok; n, k, ok = w.nextField() {
		if n == 1 {
			*raw = w.readBytesField(k)
		} else {
			w.skipField(k)
		}
	}
}
