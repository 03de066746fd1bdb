package archive

import (
	"archive/tar"
	"bufio"
	"errors"
	"fmt"
	"io"

	"github.com/klauspost/compress/zstd"
)

// windowSize limits the memory that zstd uses to compress and decompress, because that memory counts against the container's limit.
const windowSize = 1 << 20

// BufferSize is the number of bytes to copy at a time.
const BufferSize = 128 << 10

// Options configure Write and NewReader. They do not affect the format.
type Options struct {
	// Parallel runs zstd in a second goroutine, which is faster and needs more memory.
	Parallel bool
	// Uncompressed is an optional writer that receives a copy of the uncompressed tar stream.
	Uncompressed io.Writer
}

func (o Options) goroutines() int {
	if o.Parallel {
		return 2
	}
	return 1
}

// A Writer adds entries to a stream. For each entry, call WriteHeader, and then Copy or Write for the content.
type Writer struct {
	*tar.Writer

	buffer []byte
}

// Write writes a stream to w. The callback add writes the entries. Write ends the stream only if add succeeds, so that a reader
// cannot mistake a partial stream for a complete one.
func Write(w io.Writer, o Options, add func(*Writer) error) error {
	compressor, err := zstd.NewWriter(w,
		zstd.WithEncoderLevel(zstd.SpeedFastest), zstd.WithWindowSize(windowSize), zstd.WithEncoderConcurrency(o.goroutines()))
	if err != nil {
		return err
	}
	var out io.Writer = compressor
	if o.Uncompressed != nil {
		out = io.MultiWriter(compressor, o.Uncompressed)
	}
	entries := tar.NewWriter(out)
	if err = add(&Writer{entries, make([]byte, BufferSize)}); err == nil {
		err = entries.Close()
	}
	if err != nil {
		compressor.Reset(io.Discard) // waits for the goroutine that may still be writing to w
		return err
	}
	return compressor.Close()
}

// ErrShortContent means that a file has fewer bytes than its header states.
var ErrShortContent = errors.New("the file is shorter than when it was listed")

// Copy adds the next size bytes of content to the current entry.
func (w *Writer) Copy(content io.Reader, size int64) error {
	n, err := io.CopyBuffer(w.Writer, io.LimitReader(content, size), w.buffer)
	if err == nil && n != size {
		return ErrShortContent
	}
	return err
}

// A Reader reads a stream.
type Reader struct {
	decompressor *zstd.Decoder
	entries      *tar.Reader
}

// NewReader returns a Reader once the first byte of r has arrived. It fails if r is empty, because zstd and tar would
// accept empty input as a valid archive with no files.
func NewReader(r io.Reader, o Options) (*Reader, error) {
	buffered := bufio.NewReader(r)
	if _, err := buffered.Peek(1); errors.Is(err, io.EOF) {
		return nil, io.ErrUnexpectedEOF
	} else if err != nil {
		return nil, err
	}
	decompressor, err := zstd.NewReader(buffered, zstd.WithDecoderConcurrency(o.goroutines()), zstd.WithDecoderMaxWindow(8*windowSize))
	if err != nil {
		return nil, err
	}
	var in io.Reader = decompressor
	if o.Uncompressed != nil {
		in = io.TeeReader(decompressor, o.Uncompressed)
	}
	return &Reader{decompressor, tar.NewReader(in)}, nil
}

// Each calls visit for each entry, and stops at the first error. visit receives only clean, relative names without "..".
func (r *Reader) Each(visit func(header *tar.Header, content io.Reader) error) error {
	for {
		header, err := r.entries.Next()
		if errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
		if err = checkName(header.Name); err == nil {
			err = visit(header, r.entries)
		}
		if err != nil {
			return fmt.Errorf("%s: %w", header.Name, err)
		}
	}
}

// Verify reads what follows the last entry, and checks the stream's checksum. A caller that has checked the digest of the
// whole stream need not call it.
func (r *Reader) Verify() error {
	_, err := io.Copy(io.Discard, r.decompressor)
	return err
}

// Close releases the Reader's memory and goroutines.
func (r *Reader) Close() { r.decompressor.Close() }
