// Package uploads copies a tree of files between the machine that runs millrace run and a pod, in either direction. It
// uses the stream format and the extractor of package archive.
//
// # Guarantees
//
//  1. Regular files and directories keep their content, permission bits and modification time, in whole seconds. Symlinks
//     keep their target. Owners and setuid bits are not kept, and hard links become copies.
//  2. Extract never writes outside its directory, whatever the stream holds.
//  3. Extract fails if the stream is empty, truncated or corrupt. Write does not complete the stream after an error.
//  4. WriteSnapshot completes a stream only if it holds the tree as it was at one moment.
//  5. After Sync has succeeded, the volume holds what Extract would have written to a new one, plus the directories to keep.
//     If there are any, a changed file is newer than their contents, whatever its local time.
package uploads

import (
	"archive/tar"
	"cmp"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"time"

	"millrace/internal/files/archive"
)

// A ChangedError names a file that changed after it was listed.
type ChangedError struct{ File string }

func (e *ChangedError) Error() string { return e.File + " changed while it was being copied" }

// Write streams the tree. progress receives the number of bytes read so far, and may be nil.
func (t *Tree) Write(w io.Writer, progress func(bytes int64)) error {
	counter := &byteCounter{report: progress}
	return archive.Write(w, archive.Options{}, func(stream *archive.Writer) error {
		return t.writeEntries(stream, func(e *Entry, file *os.File) error {
			if err := stream.Copy(io.TeeReader(file, counter), e.Size); err != nil {
				return err
			}
			if more, _ := file.Read(make([]byte, 1)); more > 0 {
				return &ChangedError{t.file(e)}
			}
			return nil
		})
	})
}

// writeEntries writes the header of each entry, and calls copyContent after the header of a regular file.
func (t *Tree) writeEntries(stream *archive.Writer, copyContent func(*Entry, *os.File) error) error {
	for e := range t.All {
		err := stream.WriteHeader(e.header())
		if err == nil && e.Mode.IsRegular() {
			err = t.read(e, copyContent)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (e *Entry) header() *tar.Header {
	types := map[fs.FileMode]byte{0: tar.TypeReg, fs.ModeDir: tar.TypeDir, fs.ModeSymlink: tar.TypeSymlink}
	return &tar.Header{
		Typeflag: types[e.Mode.Type()], Name: e.Name, Linkname: e.Link, Size: e.Size,
		Mode: int64(e.Mode.Perm()), ModTime: e.ModTime().Truncate(time.Second),
	}
}

func (t *Tree) file(e *Entry) string { return cmp.Or(e.source, filepath.Join(t.dir, e.Name)) }

// read opens a regular file and passes it to the callback. It returns a *ChangedError if the file is gone or has become shorter.
func (t *Tree) read(e *Entry, use func(*Entry, *os.File) error) error {
	// The flags are needed because the file may have been replaced by a symlink or a named pipe since it was listed.
	file, err := os.OpenFile(t.file(e), os.O_RDONLY|syscall.O_NOFOLLOW|syscall.O_NONBLOCK, 0)
	if err == nil {
		defer file.Close()
		err = use(e, file)
	}
	if vanished(err) || errors.Is(err, archive.ErrShortContent) {
		return &ChangedError{t.file(e)}
	}
	return err
}

// A byteCounter reports how many bytes have been written to it.
type byteCounter struct {
	total  int64
	report func(int64) // may be nil
}

func (c *byteCounter) Write(p []byte) (int, error) {
	if c.total += int64(len(p)); c.report != nil {
		c.report(c.total)
	}
	return len(p), nil
}
