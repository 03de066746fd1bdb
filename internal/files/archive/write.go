// Package archive copies a tree of files through a stream, as tar compressed with zstd.
//
// Guarantees:
//
//  1. Regular files, directories and symlinks keep their content, permission bits and modification time, in whole
//     seconds. Owners, setuid bits and the identity of hard links are not kept.
//  2. Extract never writes outside its directory, whatever the stream holds.
//  3. Extract fails if the stream is empty, truncated or corrupt. Write does not complete the stream after an error.
//  4. WriteSnapshot completes a stream only if it holds the tree as it was at one moment.
package archive

import (
	"archive/tar"
	"crypto/sha256"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"time"

	"github.com/klauspost/compress/zstd"
)

// windowSize limits the memory of both ends, because a step's memory limit also applies to the transfer.
const windowSize = 1 << 20

// A ChangedError names a file that changed after it was listed.
type ChangedError struct{ File string }

func (e *ChangedError) Error() string { return e.File + " changed while it was being copied" }

// Write streams the tree. progress receives the number of bytes read so far, and may be nil.
func (t *Tree) Write(w io.Writer, progress func(bytes int64)) error {
	return t.write(w, progress, func(content io.Writer, e *Entry, buffer []byte) error {
		grown, err := t.copyFile(content, e, buffer)
		if grown {
			return &ChangedError{t.file(e)}
		}
		return err
	}, func() error { return nil })
}

// write completes the stream only if verify succeeds after the last file.
func (t *Tree) write(w io.Writer, progress func(int64), copyFile func(io.Writer, *Entry, []byte) error, verify func() error) error {
	compressor, err := zstd.NewWriter(w, zstd.WithEncoderLevel(zstd.SpeedFastest), zstd.WithWindowSize(windowSize), zstd.WithEncoderConcurrency(1))
	if err != nil {
		return err
	}
	archive, buffer := tar.NewWriter(compressor), make([]byte, 128<<10)
	content := &countingWriter{w: archive, report: progress}
	for i := range t.Entries {
		e := &t.Entries[i]
		if err := archive.WriteHeader(e.header()); err != nil {
			return err
		}
		if e.Mode.IsRegular() {
			if err := copyFile(content, e, buffer); err != nil {
				return err
			}
		}
	}
	if err := verify(); err != nil {
		return err
	}
	if err := archive.Close(); err != nil {
		return err
	}
	return compressor.Close()
}

func (e *Entry) header() *tar.Header {
	types := map[fs.FileMode]byte{0: tar.TypeReg, fs.ModeDir: tar.TypeDir, fs.ModeSymlink: tar.TypeSymlink}
	return &tar.Header{
		Typeflag: types[e.Mode.Type()], Name: e.Name, Linkname: e.Link, Size: e.Size,
		Mode: int64(e.Mode.Perm()), ModTime: e.ModTime().Truncate(time.Second),
	}
}

func (t *Tree) file(e *Entry) string { return filepath.Join(t.dir, e.Name) }

// copyFile copies as many bytes as the file had when it was listed, and reports whether it now has more.
func (t *Tree) copyFile(w io.Writer, e *Entry, buffer []byte) (grown bool, err error) {
	// The file may have been replaced by a symlink or a named pipe.
	file, err := os.OpenFile(t.file(e), os.O_RDONLY|syscall.O_NOFOLLOW|syscall.O_NONBLOCK, 0)
	var n int64
	if err == nil {
		defer file.Close()
		n, err = io.CopyBuffer(w, io.LimitReader(file, e.Size), buffer)
	}
	if vanished(err) || err == nil && n != e.Size {
		return false, &ChangedError{t.file(e)}
	} else if err != nil {
		return false, err
	}
	more, _ := file.Read(buffer[:1])
	return more > 0, nil
}

// hashFile is copyFile that returns the hash of the copied bytes.
func (t *Tree) hashFile(w io.Writer, e *Entry, buffer []byte) ([sha256.Size]byte, error) {
	hash := sha256.New()
	_, err := t.copyFile(io.MultiWriter(w, hash), e, buffer)
	return [sha256.Size]byte(hash.Sum(nil)), err
}

type countingWriter struct {
	w      io.Writer
	total  int64
	report func(int64)
}

func (c *countingWriter) Write(p []byte) (int, error) {
	n, err := c.w.Write(p)
	if c.total += int64(n); c.report != nil {
		c.report(c.total)
	}
	return n, err
}
