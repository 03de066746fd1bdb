package archive

import (
	"archive/tar"
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/sys/unix"
)

// A Policy says how much an Extractor may change. With the zero value, it adds files to a directory that holds a user's own.
type Policy struct {
	// Overwrite lets an entry replace any existing file, symlink or directory of the same name. It also updates the attributes of existing
	// directories. Without Overwrite, existing directories keep their attributes, and two cases are errors: replacing a file or
	// symlink with a directory, and replacing a directory that is not empty.
	Overwrite bool

	// AllAttributes also restores owners, the setuid, setgid and sticky bits, and the times of symlinks. Without it, files and
	// directories get only their permission bits and modification times.
	AllAttributes bool
	// OwnerDenied is called if the process lacks permission to set a file's owner. It returns nil to continue, or an error
	// to fail the extraction. It is required with AllAttributes, and must be safe for concurrent use.
	OwnerDenied func(*tar.Header) error
}

// An Extractor creates the entries of one or more streams in a directory. Call Finish after the last entry.
type Extractor struct {
	*Dir

	policy Policy
	buffer []byte
	// dirs holds the attributes that Finish sets on each directory. Setting them earlier would not work: a directory's mode
	// may forbid creating files in it, and each new file changes the directory's modification time.
	dirs       map[string]*tar.Header
	background *background // nil unless CompleteLater was called after the last Wait
}

// NewExtractor returns an Extractor for an existing directory.
func NewExtractor(dir string, policy Policy) (*Extractor, error) {
	root, err := OpenDir(dir)
	if err != nil {
		return nil, err
	}
	return &Extractor{Dir: root, policy: policy, buffer: make([]byte, BufferSize), dirs: map[string]*tar.Header{}}, nil
}

// Add creates a regular file, directory or symlink. Its parent directory must exist.
func (e *Extractor) Add(header *tar.Header, content io.Reader) error {
	switch header.Typeflag {
	case tar.TypeReg:
		file, err := e.Create(header.Name)
		if err != nil {
			return err
		}
		_, err = io.CopyBuffer(struct{ io.Writer }{file}, content, e.buffer) // the wrapper hides ReadFrom, which would allocate a buffer
		return cmp.Or(err, e.Complete(file, header))
	case tar.TypeDir:
		return e.addDir(header)
	case tar.TypeSymlink:
		return e.addSymlink(header)
	default:
		return errors.New("only files, directories and symlinks can be copied")
	}
}

// Create creates an empty file, for a caller that writes the content itself. Pass the file to Complete or CompleteLater.
func (e *Extractor) Create(name string) (*os.File, error) {
	var fd int
	if err := e.replace(name, func(at location) (err error) {
		fd, err = openAt(at.parent, at.name, unix.O_WRONLY|unix.O_CREAT|unix.O_EXCL, 0o600)
		return err
	}); err != nil {
		return nil, err
	}
	return os.NewFile(uintptr(fd), name), nil
}

// Complete closes a file that Create returned, and gives it the attributes in its header.
func (e *Extractor) Complete(file *os.File, header *tar.Header) error {
	return e.policy.completeFile(e.Dir, file, header)
}

func (e *Extractor) addSymlink(header *tar.Header) error {
	return e.replace(header.Name, func(at location) error {
		if err := IgnoringEINTR(func() error { return unix.Symlinkat(header.Linkname, at.parent, at.name) }); err != nil || !e.policy.AllAttributes {
			return err
		}
		return errors.Join(e.policy.setOwner(at, header), setTime(at, header))
	})
}

// replace calls create, which must fail with fs.ErrExist if name exists. In that case, replace deletes the existing entry and calls create again.
func (e *Extractor) replace(name string, create func(location) error) error {
	at, err := e.locate(name)
	if err != nil {
		return err
	}
	if err := create(at); !errors.Is(err, fs.ErrExist) {
		return err
	}
	if err := e.remove(at, name); err != nil {
		return err
	}
	return create(at)
}

func (e *Extractor) addDir(header *tar.Header) error {
	at, err := e.locate(header.Name)
	if err != nil {
		return err
	}
	mkdir := func() error { return unix.Mkdirat(at.parent, at.name, 0o700) }
	if err = IgnoringEINTR(mkdir); err != nil {
		var existing unix.Stat_t
		statErr := IgnoringEINTR(func() error { return unix.Fstatat(at.parent, at.name, &existing, unix.AT_SYMLINK_NOFOLLOW) })
		isDir := existing.Mode&unix.S_IFMT == unix.S_IFDIR
		switch {
		case isDir && !e.policy.Overwrite:
			return nil
		case isDir:
			err = nil
		case statErr == nil && e.policy.Overwrite:
			err = cmp.Or(e.remove(at, header.Name), IgnoringEINTR(mkdir))
		}
	}
	if err == nil {
		e.dirs[header.Name] = &tar.Header{
			Typeflag: tar.TypeDir, Name: header.Name, Mode: header.Mode, Uid: header.Uid, Gid: header.Gid, ModTime: header.ModTime,
		}
	}
	return err
}

// AddedDir returns the attributes that Finish will set on a directory. ok is false if none are recorded for that directory.
func (e *Extractor) AddedDir(name string) (header tar.Header, ok bool) {
	if added := e.dirs[name]; added != nil {
		return *added, true
	}
	return header, false
}

// Remove deletes a file, symlink or directory. It deletes the contents of a directory only if the policy has Overwrite.
func (e *Extractor) Remove(name string) error {
	at, err := e.locate(name)
	if err != nil {
		return err
	}
	return e.remove(at, name)
}

func (e *Extractor) remove(at location, name string) error {
	if name == "." {
		return errors.New("the root must stay a directory")
	}
	if e.policy.Overwrite {
		return e.removeAll(name)
	}
	err := IgnoringEINTR(func() error { return unix.Unlinkat(at.parent, at.name, 0) })
	if err == nil {
		return nil
	}
	dirErr := IgnoringEINTR(func() error { return unix.Unlinkat(at.parent, at.name, unix.AT_REMOVEDIR) })
	if errors.Is(dirErr, unix.ENOTDIR) {
		return err
	}
	delete(e.dirs, name)
	return dirErr
}

// removeAll deletes name and everything below it. Deleting by path is safe, because locate has just checked that no parent directory is a symlink.
func (e *Extractor) removeAll(name string) error {
	top := filepath.Join(e.path, name)
	if e.dirs[name] != nil {
		_ = filepath.WalkDir(top, func(file string, _ fs.DirEntry, _ error) error { // os.RemoveAll below reports any error
			delete(e.dirs, name+strings.TrimPrefix(file, top))
			return nil
		})
	}
	return os.RemoveAll(top)
}

// Finish gives the directories their attributes, children before their parents.
func (e *Extractor) Finish() error {
	for _, name := range slices.Backward(slices.Sorted(maps.Keys(e.dirs))) {
		// Ignore EPERM for the top directory. If it is an emptyDir volume, it belongs to user 0 and is already writable by everyone.
		if err := e.policy.completeDir(e.Dir, e.dirs[name]); err != nil && (name != "." || !errors.Is(err, unix.EPERM)) {
			return fmt.Errorf("%s: %w", name, err)
		}
	}
	return nil
}
