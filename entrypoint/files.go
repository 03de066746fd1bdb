package main

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
)

// An untrusted step may have created any of these files, so these helpers never follow a symlink or
// block on a named pipe. They hold each directory open as an os.Root, so that it cannot be swapped
// between check and use. The file modes assume the umask 022 that runc and crun set.

// makeDir creates dir and its parents with mode 0755, because steps may run as different users.
func makeDir(dir string) error {
	root, err := openDir(dir, 1, true)
	if err != nil {
		return err
	}
	return root.Close()
}

// openDir opens dir, and rejects a symlink in the last symlinkCheckDepth components of its path. The
// earlier components are mount points, which no step can replace.
func openDir(dir string, symlinkCheckDepth int, create bool) (*os.Root, error) {
	dir = filepath.Clean(dir)
	base, names := dir, make([]string, symlinkCheckDepth)
	for i := range symlinkCheckDepth {
		names[symlinkCheckDepth-1-i], base = filepath.Base(base), filepath.Dir(base)
	}
	if create {
		if err := os.MkdirAll(base, 0o755); err != nil {
			return nil, err
		}
	}
	root, err := os.OpenRoot(base)
	for i := 0; i < symlinkCheckDepth && err == nil; i++ {
		parent := root
		root, err = openSubdir(parent, names[i], create)
		err = errors.Join(err, parent.Close())
	}
	if err != nil {
		return nil, err
	}
	return root, nil
}

func openSubdir(parent *os.Root, name string, create bool) (*os.Root, error) {
	if name == string(filepath.Separator) {
		name = "."
	}
	checked, err := parent.Lstat(name)
	if create && errors.Is(err, fs.ErrNotExist) {
		if err := parent.Mkdir(name, 0o755); err != nil && !errors.Is(err, fs.ErrExist) {
			return nil, err
		}
		checked, err = parent.Lstat(name)
	}
	switch path := filepath.Join(parent.Name(), name); {
	case err != nil:
		return nil, err
	case !checked.IsDir():
		return nil, fmt.Errorf("%s must be a directory, but it is a %s", path, fileTypeName(checked))
	}
	root, err := parent.OpenRoot(name)
	if err != nil {
		return nil, err
	}
	if opened, err := root.Stat("."); err != nil || !os.SameFile(checked, opened) {
		return nil, errors.Join(err, root.Close(), fmt.Errorf("%s was replaced while it was being opened", filepath.Join(parent.Name(), name)))
	}
	return root, nil
}

// writeNewFile creates a file. It fails if the file exists.
func writeNewFile(file, content string, mode os.FileMode) error {
	return writeRegularFile(file, content, os.O_EXCL, mode)
}

func overwriteFile(file, content string) error {
	return writeRegularFile(file, content, 0, 0o644)
}

func writeRegularFile(file, content string, flags int, mode os.FileMode) error {
	dir, err := openDir(filepath.Dir(file), 1, true)
	if err != nil {
		return err
	}
	defer dir.Close()
	f, err := openRegularFile(dir, filepath.Base(file), os.O_WRONLY|os.O_CREATE|flags, mode)
	if err != nil {
		return fmt.Errorf("%s: %w", file, err)
	}
	defer f.Close()
	// Truncating an empty file would update its time after other steps have seen it, and checkWrites would miss their first changes.
	info, err := f.Stat()
	if err == nil && info.Size() > 0 {
		err = f.Truncate(0)
	}
	if err != nil {
		return err
	}
	if _, err := f.WriteString(content); err != nil {
		return err
	}
	return f.Close()
}

// openRegularFile opens or creates a regular file. It checks the file's type first, to avoid
// opening a device. It checks again afterwards, in case another process replaced the file.
func openRegularFile(dir *os.Root, name string, flags int, mode os.FileMode) (*os.File, error) {
	checked, err := dir.Lstat(name)
	switch {
	case err == nil && flags&os.O_EXCL != 0:
		return nil, syscall.EEXIST
	case err == nil && !checked.Mode().IsRegular():
		return nil, fmt.Errorf("it is a %s, not a regular file", fileTypeName(checked))
	case errors.Is(err, fs.ErrNotExist) && flags&os.O_CREATE != 0:
		return dir.OpenFile(name, flags|os.O_EXCL, mode) // O_EXCL does not follow symlinks
	case err != nil:
		return nil, err
	}
	f, err := dir.OpenFile(name, flags&^os.O_CREATE|syscall.O_NONBLOCK, 0)
	if err != nil {
		return nil, err
	}
	if opened, err := f.Stat(); err != nil || !os.SameFile(checked, opened) {
		return nil, errors.Join(err, f.Close(), errors.New("the file was replaced while it was being opened"))
	}
	return f, nil
}

var errTooLarge = errors.New("too large")

// readRegularFile reads a regular file of at most limit bytes.
func readRegularFile(file string, limit int64) ([]byte, error) {
	content, _, err := readFileWithSize(file, 1, limit)
	return content, err
}

// readFileWithSize is like readRegularFile, and also returns the file's size. See openDir for
// symlinkCheckDepth.
func readFileWithSize(file string, symlinkCheckDepth int, limit int64) (content []byte, size int64, err error) {
	dir, err := openDir(filepath.Dir(file), symlinkCheckDepth, false)
	if err != nil {
		return nil, 0, err
	}
	defer dir.Close()
	f, err := openRegularFile(dir, filepath.Base(file), os.O_RDONLY, 0)
	if err != nil {
		return nil, 0, err
	}
	defer f.Close()
	content, err = io.ReadAll(io.LimitReader(f, limit+1))
	if err == nil && int64(len(content)) > limit {
		err = errTooLarge
	}
	if info, statErr := f.Stat(); statErr == nil {
		size = info.Size()
	}
	return content, size, err
}

func fileTypeName(info fs.FileInfo) string {
	switch mode := info.Mode(); {
	case mode.IsRegular():
		return "file"
	case mode.IsDir():
		return "directory"
	case mode&fs.ModeSymlink != 0:
		return "link"
	case mode&fs.ModeNamedPipe != 0:
		return "named pipe"
	case mode&fs.ModeSocket != 0:
		return "socket"
	default:
		return "device"
	}
}
