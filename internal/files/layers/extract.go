package layers

import (
	"archive/tar"
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"github.com/klauspost/compress/zstd"
	"golang.org/x/sys/unix"
)

// An extractor applies layers to a directory, ancestors first.
type extractor struct {
	*tree

	dir    string
	group  *FSGroup
	buffer []byte
	// dirs holds each directory's last state. It is applied at the end, because a mode may forbid writing, and each
	// write changes the time.
	dirs       map[string]*tar.Header
	checksums  map[string]checksum // of the regular files
	smallFiles chan<- smallFile    // of the current layer
	marked     int                 // the files of the current layer that markUntruncated has marked

	takesOwnership bool
}

func newExtractor(w Workspace) (*extractor, error) {
	root, err := openTree(w.Dir)
	return &extractor{
		tree: root, dir: w.Dir, group: w.Group, buffer: make([]byte, 128<<10), dirs: map[string]*tar.Header{}, checksums: map[string]checksum{},
		takesOwnership: w.IgnoreOwners && os.Geteuid() != 0,
	}, err
}

// apply extracts one layer, and passes each change to record. It adds annotationDiffID to the layer's annotations.
func (e *extractor) apply(layer io.Reader, annotations map[string]string, record func(name string, c change) error) error {
	decompressor, err := zstd.NewReader(layer, zstd.WithDecoderConcurrency(2), zstd.WithDecoderMaxWindow(8*windowSize))
	if err != nil {
		return err
	}
	defer decompressor.Close()
	if annotations[annotationDiffID] != "" {
		return e.applyArchive(tar.NewReader(decompressor), record)
	}
	hash := sha256.New()
	err = e.applyArchive(tar.NewReader(io.TeeReader(decompressor, hash)), record)
	annotations[annotationDiffID] = digestOf(hash).String()
	return err
}

func (e *extractor) applyArchive(archive *tar.Reader, record func(name string, c change) error) (err error) {
	e.marked = 0
	var wait func() error
	if e.smallFiles, wait, err = completeSmallFiles(e.dir); err != nil {
		return err
	}
	defer func() { err = cmp.Or(wait(), err) }()
	for entries, size := 0, int64(0); ; entries++ {
		header, err := archive.Next()
		if errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
		if size += header.Size; header.Size > maxLayerBytes || size > maxLayerBytes || entries > 2*maxFiles {
			return errors.New("the layer exceeds the size limits")
		}
		if e.group.apply(header); e.takesOwnership {
			header.Uid = os.Geteuid()
		}
		c, err := e.changeFor(header, archive)
		if err == nil {
			err = record(header.Name, c)
		}
		if err != nil {
			return fmt.Errorf("%s: %w", header.Name, err)
		}
	}
}

// changeFor applies an entry and describes it. A missing directory is no error yet, because a parallel layer may have removed it.
func (e *extractor) changeFor(header *tar.Header, content io.Reader) (c change, err error) {
	delete(e.checksums, header.Name)
	missing := e.applyEntry(header, content)
	switch {
	case missing == nil:
		return newChange(header, e.checksums[header.Name]), nil
	case !isMissingDir(missing):
		return c, missing
	}
	var sum checksum
	if isFile(header) {
		sum, err = readFile(nil, header, content, e.buffer)
	}
	c = newChange(header, sum)
	c.err = missing
	return c, err
}

func isMissingDir(err error) bool {
	return errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ENOTDIR)
}

func (e *extractor) applyEntry(header *tar.Header, content io.Reader) error {
	if header.Name == "." && (header.Typeflag != tar.TypeDir || header.PAXRecords[changeRecord] == deleted) {
		return errors.New("the root must stay a directory")
	}
	parent, name, err := e.parentOf(header.Name)
	switch {
	case header.PAXRecords[changeRecord] == deleted && isMissingDir(err):
		return nil // its directory has been deleted or replaced
	case err != nil:
		return err
	case header.PAXRecords[changeRecord] == deleted:
		return e.remove(header.Name)
	}
	switch header.Typeflag {
	case tar.TypeDir:
		return e.createDir(parent, name, header)
	case tar.TypeReg, typeSparse:
		return e.replace(header.Name, func() error { return e.createFile(parent, name, header, content) })
	case tar.TypeSymlink:
		if err := e.replace(header.Name, func() error { return unix.Symlinkat(header.Linkname, parent, name) }); err != nil {
			return err
		}
		return errors.Join(chown(parent, name, header), setTime(parent, name, header))
	default:
		return errors.New("it is not a file, directory or symlink")
	}
}

// remove deletes a name whose parent has just been opened, so its path contains no symlink.
func (e *extractor) remove(name string) error {
	if e.dirs[name] != nil {
		_ = filepath.WalkDir(filepath.Join(e.dir, name), func(file string, _ fs.DirEntry, _ error) error { // RemoveAll reports an error
			delete(e.dirs, name+strings.TrimPrefix(file, filepath.Join(e.dir, name)))
			return nil
		})
	}
	return os.RemoveAll(filepath.Join(e.dir, name))
}

func (e *extractor) replace(name string, create func() error) error {
	if err := create(); !errors.Is(err, fs.ErrExist) {
		return err
	}
	if err := e.remove(name); err != nil {
		return err
	}
	return create()
}

func (e *extractor) createDir(parent int, name string, header *tar.Header) error {
	if known := e.dirs[header.Name]; known != nil && header.PAXRecords[changeRecord] == touched {
		known.ModTime = header.ModTime
	} else {
		e.dirs[header.Name] = &tar.Header{Typeflag: tar.TypeDir, Mode: header.Mode, Uid: header.Uid, Gid: header.Gid, ModTime: header.ModTime}
	}
	var s unix.Stat_t
	if err := unix.Fstatat(parent, name, &s, unix.AT_SYMLINK_NOFOLLOW); err == nil && s.Mode&unix.S_IFMT == unix.S_IFDIR {
		return nil
	} else if err == nil {
		if err := unix.Unlinkat(parent, name, 0); err != nil {
			return err
		}
	}
	return unix.Mkdirat(parent, name, 0o700)
}

func (e *extractor) createFile(parent int, name string, header *tar.Header, content io.Reader) error {
	fd, err := unix.Openat(parent, name, unix.O_WRONLY|unix.O_CREAT|unix.O_EXCL|unix.O_CLOEXEC, 0o600)
	if err != nil {
		return err
	}
	file := os.NewFile(uintptr(fd), name)
	if header.Size == 0 || e.marked < maxMarkedFiles {
		markUntruncated(file)
		e.marked++
	}
	if header.Typeflag == tar.TypeReg && header.Size <= maxSmallFileBytes && !isGitIndex(header.Name) {
		data := make([]byte, header.Size) // readFile leaves the content in a buffer that is large enough
		e.checksums[header.Name], err = readFile(nil, header, content, data)
		e.smallFiles <- smallFile{file, header, data}
		return err
	}
	e.checksums[header.Name], err = readFile(file, header, content, e.buffer)
	if isGitIndex(header.Name) {
		if sum, err := readChecksum(e.tree, header.Name, header.Size); err == nil {
			e.checksums[header.Name] = sum
		}
	}
	return cmp.Or(err, closeWithAttributes(e.tree, file, header))
}

func closeWithAttributes(root *tree, file *os.File, header *tar.Header) error {
	parent, name, err := root.parentOf(header.Name)
	if err != nil {
		return cmp.Or(err, file.Close())
	}
	// A change of the owner clears the setuid bit, so the mode comes second.
	return cmp.Or(chown(parent, name, header), unix.Fchmod(int(file.Fd()), uint32(header.Mode&0o7777)), file.Close(), setTime(parent, name, header))
}

// finish gives the directories their owners, modes and times, children first.
func (e *extractor) finish() error {
	for _, name := range slices.Backward(slices.Sorted(maps.Keys(e.dirs))) {
		header := e.dirs[name]
		parent, base, err := e.parentOf(name)
		if err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
		fd, err := unix.Openat(parent, base, openDirFlags, 0)
		if err == nil {
			err = cmp.Or(chown(parent, base, header), setTime(parent, base, header), unix.Fchmod(fd, uint32(header.Mode&0o7777)), unix.Close(fd))
		}
		// The root of an emptyDir belongs to root and is open to all. Another user cannot change that, and need not.
		if err != nil && (name != "." || !errors.Is(err, syscall.EPERM)) {
			return fmt.Errorf("%s: %w", name, err)
		}
	}
	return nil
}

// chown sets a file's owner. A user other than root can give a file only to itself. Such a user also keeps a group that it
// cannot set, and the directories that the kubelet created as root for a subPath.
func chown(parent int, name string, header *tar.Header) error {
	err := unix.Fchownat(parent, name, header.Uid, header.Gid, unix.AT_SYMLINK_NOFOLLOW)
	switch {
	case !errors.Is(err, syscall.EPERM):
		return err
	case header.Uid == os.Geteuid(), header.Uid == 0 && header.Typeflag == tar.TypeDir:
		return nil
	default:
		return fmt.Errorf("it belongs to user %d, and this container may not run as root; "+
			"chown the files to user %d in the task that writes them, or give all tasks one runAsUser", header.Uid, os.Geteuid())
	}
}

func setTime(parent int, name string, header *tar.Header) error {
	modified, err := unix.TimeToTimespec(header.ModTime)
	if err != nil {
		return err
	}
	return unix.UtimesNanoAt(parent, name, []unix.Timespec{modified, modified}, unix.AT_SYMLINK_NOFOLLOW)
}
