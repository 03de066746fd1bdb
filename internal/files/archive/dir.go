package archive

import (
	"errors"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"

	"golang.org/x/sys/unix"
)

// A Dir accesses the files below a directory without following any symlink. os.Root is not enough, because it follows symlinks that stay inside
// the directory. An archive could use such a link to change a file under a second name, and so bypass the caller's checks on names.
//
// A Dir is not safe for concurrent use.
type Dir struct {
	path string
	root int

	// The subdirectory that was used last stays open, because a stream lists the files of a directory together.
	last     int
	lastName string
}

const openDirFlags = unix.O_RDONLY | unix.O_DIRECTORY | unix.O_NOFOLLOW

// OpenDir opens a directory. The last element of its path must not be a symlink.
func OpenDir(path string) (*Dir, error) {
	root, err := openAt(unix.AT_FDCWD, path, openDirFlags, 0)
	if err != nil {
		return nil, &fs.PathError{Op: "open", Path: path, Err: err}
	}
	return &Dir{path: path, root: root, last: root, lastName: "."}, nil
}

// ErrOutside means that a name is absolute, contains "..", or is not clean in the sense of path.Clean.
var ErrOutside = errors.New("the name is not inside the directory")

func checkName(name string) error {
	if path.Clean(name) != name || !filepath.IsLocal(name) {
		return ErrOutside
	}
	return nil
}

// A location is a file name plus the descriptor of its parent directory. It is valid only until the next method call on the Dir that returned it.
type location struct {
	parent int
	name   string
}

// locate opens the directory that contains name. It opens one path element at a time, so that it follows no symlink.
func (d *Dir) locate(name string) (location, error) {
	if err := checkName(name); err != nil {
		return location{}, err
	}
	if dir := path.Dir(name); dir != d.lastName {
		d.closeLast()
		for element := range strings.SplitSeq(dir, "/") {
			next, err := openAt(d.last, element, openDirFlags, 0)
			if d.closeLast(); err != nil {
				return location{}, err
			}
			d.last = next
		}
		d.lastName = dir
	}
	return location{d.last, path.Base(name)}, nil
}

// Open opens a file for reading. It does not block if the file is a named pipe.
func (d *Dir) Open(name string) (*os.File, error) {
	at, err := d.locate(name)
	if err != nil {
		return nil, err
	}
	fd, err := openAt(at.parent, at.name, unix.O_RDONLY|unix.O_NOFOLLOW|unix.O_NONBLOCK, 0)
	if err != nil {
		return nil, err
	}
	return os.NewFile(uintptr(fd), name), nil
}

// Readlink returns the target of a symlink.
func (d *Dir) Readlink(name string) (target string, _ error) {
	at, err := d.locate(name)
	if err != nil {
		return "", err
	}
	err = IgnoringEINTR(func() error {
		buffer := make([]byte, unix.PathMax)
		n, err := unix.Readlinkat(at.parent, at.name, buffer)
		target = string(buffer[:max(n, 0)])
		return err
	})
	return target, err
}

// Close closes the directory.
func (d *Dir) Close() error {
	d.closeLast()
	return unix.Close(d.root)
}

func (d *Dir) closeLast() {
	if d.last != d.root {
		_ = unix.Close(d.last) // ignore the error: closing a directory cannot lose data
	}
	d.last, d.lastName = d.root, "."
}

func openAt(parent int, name string, flags int, mode uint32) (fd int, err error) {
	err = IgnoringEINTR(func() (err error) {
		fd, err = unix.Openat(parent, name, flags|unix.O_CLOEXEC, mode)
		return err
	})
	return fd, err
}

// IgnoringEINTR repeats a system call that a signal has interrupted, as package os does. The Go runtime sends itself
// signals, and they interrupt calls on FUSE and network file systems.
func IgnoringEINTR(call func() error) error {
	for {
		if err := call(); !errors.Is(err, unix.EINTR) {
			return err
		}
	}
}
