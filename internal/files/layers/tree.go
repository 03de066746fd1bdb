package layers

import (
	"errors"
	"os"
	"path"
	"path/filepath"
	"strings"

	"golang.org/x/sys/unix"
)

// A tree opens directories below its root without following symlinks. An os.Root would follow those that stay inside,
// and a layer could then change a file under another name than the one that conflicts are detected for.
type tree struct {
	root int

	// The directory that was opened last stays open, because a layer lists the files of a directory together.
	last     int
	lastName string
}

const openDirFlags = unix.O_RDONLY | unix.O_DIRECTORY | unix.O_NOFOLLOW | unix.O_CLOEXEC

func openTree(dir string) (*tree, error) {
	root, err := unix.Open(dir, openDirFlags, 0)
	return &tree{root: root, last: root, lastName: "."}, err
}

// parentOf returns the descriptor of a name's directory, which is valid until the next call, and the name's last element.
func (t *tree) parentOf(name string) (parent int, base string, err error) {
	if path.Clean(name) != name || !filepath.IsLocal(name) {
		return -1, "", errors.New("the name is not inside the workspace")
	}
	if dir := path.Dir(name); dir != t.lastName {
		t.forget()
		for element := range strings.SplitSeq(dir, "/") {
			next, err := unix.Openat(t.last, element, openDirFlags, 0)
			if t.forget(); err != nil {
				return -1, "", err
			}
			t.last = next
		}
		t.lastName = dir
	}
	return t.last, path.Base(name), nil
}

// open opens a file for reading. It does not block if the file has become a pipe.
func (t *tree) open(name string) (*os.File, error) {
	parent, base, err := t.parentOf(name)
	if err != nil {
		return nil, err
	}
	fd, err := unix.Openat(parent, base, unix.O_RDONLY|unix.O_NOFOLLOW|unix.O_NONBLOCK|unix.O_CLOEXEC, 0)
	if err != nil {
		return nil, err
	}
	return os.NewFile(uintptr(fd), name), nil
}

func (t *tree) forget() {
	if t.last != t.root {
		_ = unix.Close(t.last) // a directory has nothing to flush
	}
	t.last, t.lastName = t.root, "."
}

func (t *tree) Close() error {
	t.forget()
	return unix.Close(t.root)
}
