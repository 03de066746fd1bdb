package git

import (
	"bufio"
	"encoding/binary"
	"errors"
	"io"
	"math"

	"github.com/go-git/go-git/v5/plumbing"
	gitbinary "github.com/go-git/go-git/v5/utils/binary"
	"github.com/klauspost/compress/zlib"
)

var errMalformed = errors.New("malformed pack")

// A packScanner reads the objects of a packfile. It replaces go-git's scanner, which is slower
// because it computes two checksums over every byte.
type packScanner struct {
	file     *io.SectionReader
	buffered *bufio.Reader
	inflater io.ReadCloser // the zlib reader, reused for each object
}

// An objectHeader precedes the compressed content of an object.
type objectHeader struct {
	offset, length int64
	kind           plumbing.ObjectType
	baseOffset     int64         // set for an OFSDeltaObject
	baseHash       plumbing.Hash // set for a REFDeltaObject
}

func newPackScanner(pack io.ReaderAt) *packScanner {
	file := io.NewSectionReader(pack, 0, math.MaxInt64)
	return &packScanner{file: file, buffered: bufio.NewReaderSize(file, 16<<10)}
}

// readObjectCount reads the start of the pack and returns the number of objects.
func (s *packScanner) readObjectCount() (uint32, error) {
	var start [12]byte
	if _, err := io.ReadFull(s.buffered, start[:]); err != nil {
		return 0, err
	}
	if string(start[:8]) != "PACK\x00\x00\x00\x02" {
		return 0, errMalformed
	}
	return binary.BigEndian.Uint32(start[8:]), nil
}

func (s *packScanner) headerAt(offset int64) (objectHeader, error) {
	if _, err := s.file.Seek(offset, io.SeekStart); err != nil {
		return objectHeader{}, err
	}
	s.buffered.Reset(s.file)
	return s.nextHeader()
}

func (s *packScanner) nextHeader() (objectHeader, error) {
	position, _ := s.file.Seek(0, io.SeekCurrent) // querying the current position cannot fail
	h := objectHeader{offset: position - int64(s.buffered.Buffered())}
	first, err := s.buffered.ReadByte() // the first byte holds a continuation bit, the object type and four length bits
	var high uint64
	if err == nil && first&0x80 != 0 {
		high, err = binary.ReadUvarint(s.buffered)
	}
	if err != nil {
		return h, err
	}
	h.kind, h.length = plumbing.ObjectType(first>>4&7), int64(min(high, 1<<58))<<4|int64(first&15)
	switch {
	case h.kind == plumbing.REFDeltaObject:
		_, err = io.ReadFull(s.buffered, h.baseHash[:])
	case h.kind == plumbing.OFSDeltaObject:
		var distance int64
		if distance, err = gitbinary.ReadVariableWidthInt(s.buffered); err == nil && (distance <= 0 || distance >= h.offset) {
			err = errMalformed
		}
		h.baseOffset = h.offset - distance
	case h.kind < plumbing.CommitObject || h.kind > plumbing.TagObject:
		err = errMalformed
	}
	return h, err
}

// inflateTo decompresses the object whose header was just read. It fails if the length is not
// h.length.
func (s *packScanner) inflateTo(into io.Writer, h objectHeader) (err error) {
	if inflater, ok := s.inflater.(zlib.Resetter); ok {
		err = inflater.Reset(s.buffered, nil)
	} else {
		s.inflater, err = zlib.NewReader(s.buffered)
	}
	if err != nil {
		return err
	}
	n, err := io.Copy(into, io.LimitReader(s.inflater, h.length+1))
	if err == nil && n != h.length {
		err = errMalformed
	}
	return err
}
