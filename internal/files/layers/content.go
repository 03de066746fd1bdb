package layers

import (
	"archive/tar"
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"hash"
	"io"
	"os"

	"golang.org/x/sys/unix"

	"millrace/internal/files/archive"
)

// This file reads and writes the content of regular files, and keeps their holes.

// typeSparse is a custom tar entry type for sparse files, which archive/tar cannot write. For each extent, the entry holds the offset, length and data.
// The last extent is empty, and its offset is the file's size. A reader that does not know this type fails.
const typeSparse = 'H'

// blockSize is the granularity, in bytes, at which holes in sparse files are detected and content is hashed.
const blockSize = 4096

// An extent is a range of a file that holds data, as opposed to a sparse file's hole. It consists of whole blocks, except at the end of the file.
type extent struct{ Offset, Length int64 }

const extentBytes = 16

func isFile(header *tar.Header) bool {
	return header.Typeflag == typeSparse || header.Typeflag == tar.TypeReg && header.PAXRecords[changeRecord] != deleted
}

// extentsOf returns the extents in the first size bytes of a file, and their total length.
func extentsOf(file *os.File, size int64) (extents []extent, length int64) {
	whole := []extent{{0, size}}
	if size <= blockSize {
		return whole, size
	}
	for end := int64(0); end < size; {
		start, err := file.Seek(end, unix.SEEK_DATA)
		if errors.Is(err, unix.ENXIO) || err == nil && start >= size {
			break
		} else if err == nil {
			end, err = file.Seek(start, unix.SEEK_HOLE)
		}
		if err != nil || end <= start { // the file system cannot report holes
			return whole, size
		}
		start, end = start&^(blockSize-1), min((end+blockSize-1)&^(blockSize-1), size)
		extents, length = append(extents, extent{start, end - start}), length+end-start
	}
	return extents, length
}

// writeFile adds a file's header and content to a stream. If the file is still growing, as a sidecar's log may be, it copies
// only the size that the header states.
func writeFile(stream *archive.Writer, header *tar.Header, file *os.File) error {
	entry := *header
	extents, length := extentsOf(file, header.Size)
	if length < header.Size {
		extents = append(extents, extent{Offset: header.Size})
		entry.Typeflag, entry.Size = typeSparse, length+int64(len(extents))*extentBytes
	}
	if err := stream.WriteHeader(&entry); err != nil {
		return err
	}
	for _, e := range extents {
		if entry.Typeflag == typeSparse {
			if err := binary.Write(stream, binary.BigEndian, e); err != nil {
				return err
			}
		}
		if err := stream.Copy(io.NewSectionReader(file, e.Offset, e.Length), e.Length); err != nil {
			return err
		}
	}
	return nil
}

// readFile copies a tar entry's content to an empty file, and returns the content's checksum. If file is nil, it only computes the checksum.
func readFile(file *os.File, header *tar.Header, content io.Reader, buffer []byte) (none checksum, _ error) {
	h := newContentHash()
	if header.Typeflag != typeSparse {
		err := h.copy(file, content, extent{0, header.Size}, buffer)
		return h.sum(header.Size), err
	}
	for end := int64(0); ; {
		var e extent
		if err := binary.Read(content, binary.BigEndian, &e); err != nil {
			return none, errors.Join(errInvalidExtent, err)
		}
		switch {
		case e.Offset < end, e.Length < 0, e.Offset+e.Length < 0,
			e.Length > 0 && e.Offset%blockSize != 0, e.Offset > end && end%blockSize != 0:
			return none, errInvalidExtent
		case e.Length == 0 && file != nil:
			return h.sum(e.Offset), file.Truncate(e.Offset)
		case e.Length == 0:
			return h.sum(e.Offset), nil
		}
		if err := h.copy(file, content, e, buffer); err != nil {
			return none, err
		}
		end = e.Offset + e.Length
	}
}

var errInvalidExtent = errors.New("the sparse file's list of extents is invalid")

// A checksum identifies the content of a file.
type checksum [16]byte

func checksumOf(h hash.Hash) checksum { return checksum(h.Sum(nil)) }

// fileChecksum returns the checksum of the first size bytes of a file.
func fileChecksum(file *os.File, size int64) (checksum, error) {
	h, buffer := newContentHash(), make([]byte, min(size, 32*blockSize))
	extents, _ := extentsOf(file, size)
	for _, e := range extents {
		if err := h.copy(nil, io.NewSectionReader(file, e.Offset, e.Length), e, buffer); err != nil {
			return checksum{}, err
		}
	}
	return h.sum(size), nil
}

// A contentHash hashes a file's content. For blocks of zeros, it hashes only their position. A hole in a sparse file therefore
// costs no time, and has the same checksum as explicitly written zeros.
type contentHash struct {
	data hash.Hash
	end  int64  // the offset after the last block that was hashed
	gaps []byte // where each run of zeros starts and ends
}

func newContentHash() *contentHash { return &contentHash{data: sha256.New()} }

// copy hashes the data of one extent, and also writes it to file unless that is nil. The length of buffer must be a multiple
// of blockSize, or enough for the whole extent.
func (h *contentHash) copy(file *os.File, data io.Reader, e extent, buffer []byte) error {
	for offset, end := e.Offset, e.Offset+e.Length; offset < end; {
		chunk := buffer[:min(int64(len(buffer)), end-offset)]
		if _, err := io.ReadFull(data, chunk); err != nil {
			return err
		}
		if file != nil {
			if _, err := file.WriteAt(chunk, offset); err != nil {
				return err
			}
		}
		for len(chunk) > 0 {
			block := chunk[:min(len(chunk), blockSize)]
			h.add(block, offset)
			chunk, offset = chunk[len(block):], offset+int64(len(block))
		}
	}
	return nil
}

func (h *contentHash) add(block []byte, offset int64) {
	if block[0] == 0 && bytes.Equal(block[1:], block[:len(block)-1]) { // only zeros
		return
	}
	if offset != h.end {
		h.gaps = binary.AppendVarint(binary.AppendVarint(h.gaps, h.end), offset)
	}
	h.data.Write(block)
	h.end = offset + int64(len(block))
}

func (h *contentHash) sum(size int64) checksum {
	sum := sha256.Sum256(binary.AppendVarint(append(h.data.Sum(nil), h.gaps...), size))
	return checksum(sum[:])
}
