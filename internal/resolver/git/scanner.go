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

// A scanner reads the objects of a pack. go-git's scanner is slower, because it also
// passes each byte to two checksums.
type scanner struct {
	file     *io.SectionReader
	buffered *bufio.Reader
	inflater io.ReadCloser // reused for each object
}

// A header precedes the compressed content of an object.
type header struct {
	offset, length int64
	kind           plumbing.ObjectType
	baseOffset     int64         // set for an OFSDeltaObject
	baseHash       plumbing.Hash // set for a REFDeltaObject
}

func newScanner(pack io.ReaderAt) *scanner {
	file := io.NewSectionReader(pack, 0, math.MaxInt64)
	return &scanner{file: file, buffered: bufio.NewReaderSize(file, 16<<10)}
}

// count reads the start of the pack and returns the number of objects.
func (s *scanner) count() (uint32, error) {
	var start [12]byte
	if _, err := io.ReadFull(s.buffered, start[:]); err != nil {
		return 0, err
	}
	if string(start[:8]) != "PACK\x00\x00\x00\x02" {
		return 0, errMalformed
	}
	return binary.BigEndian.Uint32(start[8:]), nil
}

func (s *scanner) headerAt(offset int64) (header, error) {
	if _, err := s.file.Seek(offset, io.SeekStart); err != nil {
		return header{}, err
	}
	s.buffered.Reset(s.file)
	return s.nextHeader()
}

func (s *scanner) nextHeader() (header, error) {
	position, _ := s.file.Seek(0, io.SeekCurrent) // cannot fail
	h := header{offset: position - int64(s.buffered.Buffered())}
	first, err := s.buffered.ReadByte() // a continuation bit, the kind, and four bits of the length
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

// content inflates the object whose header was just read. It must have the declared length.
func (s *scanner) content(into io.Writer, h header) (err error) {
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
