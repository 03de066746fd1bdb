package archive

import (
	"archive/tar"
	"bufio"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/klauspost/compress/zstd"
)

// Trust says whether the stream's author may choose any mode and symlink target.
type Trust bool

const (
	Trusted Trust = true
	// Untrusted omits symlinks that point outside the directory, keeps directories writable by their owner, and makes
	// nothing writable by other users.
	Untrusted Trust = false
)

// Extracted describes what Extract wrote.
type Extracted struct {
	Files   int      // regular files and symlinks
	Bytes   int64    // the size of the regular files
	Omitted []string // symlinks that point outside the directory
}

// Extract writes a stream's files into dir, which it creates if necessary. It replaces files of the same name, and
// deletes nothing else.
func Extract(r io.Reader, dir string, trust Trust) (Extracted, error) {
	return ExtractExcept(r, dir, trust, func(string, string) bool { return false })
}

// ExtractExcept is Extract without the entries for which skip returns true. skip receives each name, and the target of a
// symlink. If it skips a directory, it must also skip the contents.
func ExtractExcept(r io.Reader, dir string, trust Trust, skip func(name, link string) bool) (Extracted, error) {
	buffered := bufio.NewReader(r)
	if _, err := buffered.Peek(1); errors.Is(err, io.EOF) { // the decoders would take this for an empty archive
		return Extracted{}, io.ErrUnexpectedEOF
	} else if err != nil {
		return Extracted{}, err
	}
	decompressor, err := zstd.NewReader(buffered, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxWindow(8*windowSize))
	if err != nil {
		return Extracted{}, err
	}
	defer decompressor.Close()
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return Extracted{}, err
	}
	root, err := os.OpenRoot(dir)
	if err != nil {
		return Extracted{}, err
	}
	defer root.Close()
	e := &extractor{root: root, trust: trust, skip: skip, buffer: make([]byte, 128<<10)}
	defer e.closeParent()
	if err := e.extractAll(tar.NewReader(decompressor)); err != nil {
		return e.Extracted, err
	}
	_, err = io.Copy(io.Discard, decompressor) // verifies the checksum
	return e.Extracted, err
}

type extractor struct {
	Extracted

	root   *os.Root
	trust  Trust
	skip   func(name, link string) bool
	buffer []byte
	dirs   []*tar.Header // the directories that were created

	// The previous entry's directory stays open, because resolving a path in an os.Root opens each of its components.
	parent     *os.Root
	parentName string
}

func (e *extractor) extractAll(archive *tar.Reader) error {
	for {
		header, err := archive.Next()
		if errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			return err
		}
		if err := e.extract(header, archive); err != nil {
			return fmt.Errorf("%s: %w", header.Name, err)
		}
	}
	// A directory gets its mode and time last, because the mode may forbid writing, and each write changes the time.
	for _, header := range slices.Backward(e.dirs) {
		if err := errors.Join(e.root.Chtimes(header.Name, header.ModTime, header.ModTime), e.root.Chmod(header.Name, e.mode(header))); err != nil {
			return err
		}
	}
	return nil
}

func (e *extractor) extract(header *tar.Header, content io.Reader) error {
	if header.Name == "." || path.Clean(header.Name) != header.Name || !filepath.IsLocal(header.Name) {
		return errors.New("the name is not inside the directory")
	}
	if e.skip(header.Name, header.Linkname) {
		return nil
	}
	if err := e.openParent(path.Dir(header.Name)); err != nil {
		return err
	}
	name := path.Base(header.Name)
	switch header.Typeflag {
	case tar.TypeDir:
		err := e.parent.Mkdir(name, 0o700)
		if err == nil {
			e.dirs = append(e.dirs, header)
		} else if info, _ := e.parent.Lstat(name); info != nil && info.IsDir() {
			return nil
		}
		return err
	case tar.TypeReg:
		e.Files++
		return e.replace(name, func() error { return e.createFile(name, header, content) })
	case tar.TypeSymlink:
		if e.trust == Untrusted && !e.pointsInside(header) {
			e.Omitted = append(e.Omitted, header.Name)
			return nil
		}
		e.Files++
		return e.replace(name, func() error { return e.parent.Symlink(header.Linkname, name) })
	default:
		return errors.New("only files, directories and symlinks can be copied")
	}
}

func (e *extractor) openParent(name string) (err error) {
	if e.parent == nil || e.parentName != name {
		e.closeParent()
		e.parent, err = e.root.OpenRoot(name)
		e.parentName = name
	}
	return err
}

func (e *extractor) closeParent() {
	if e.parent != nil {
		_ = e.parent.Close() // a directory has nothing to flush
	}
}

// replace removes an existing file instead of writing to it, because it may be a link to a file elsewhere.
func (e *extractor) replace(name string, create func() error) error {
	if err := create(); !errors.Is(err, fs.ErrExist) {
		return err
	}
	if err := e.parent.Remove(name); err != nil {
		return err
	}
	return create()
}

func (e *extractor) createFile(name string, header *tar.Header, content io.Reader) error {
	file, err := e.parent.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	n, err := io.CopyBuffer(struct{ io.Writer }{file}, content, e.buffer) // the wrapper hides ReadFrom, which would allocate a buffer
	e.Bytes += n
	return errors.Join(err, file.Chmod(e.mode(header)), file.Close(), e.parent.Chtimes(name, header.ModTime, header.ModTime))
}

func (e *extractor) mode(header *tar.Header) fs.FileMode {
	mode := fs.FileMode(header.Mode).Perm()
	switch {
	case e.trust == Trusted:
		return mode
	case header.Typeflag == tar.TypeDir:
		return mode&0o755 | 0o700
	default:
		return mode & 0o755
	}
}

// pointsInside reports whether a symlink's target is inside the directory. A ".." that follows another symlink could
// lead anywhere, so the target may go up only at its start, and only through real directories.
func (e *extractor) pointsInside(link *tar.Header) bool {
	target, dir := strings.TrimSuffix(strings.TrimPrefix(link.Linkname, "./"), "/"), path.Dir(link.Name)
	if path.IsAbs(link.Linkname) || path.Clean(target) != target || !filepath.IsLocal(path.Join(dir, target)) {
		return false
	}
	for ; dir != "."; dir = path.Dir(dir) {
		if info, err := e.root.Lstat(dir); err != nil || !info.IsDir() {
			return false
		}
	}
	return true
}
