package uploads

import (
	"crypto/sha256"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	"millrace/internal/files/archive"
)

// A Tree lists the files to copy.
type Tree struct {
	Entries []Entry  // each directory precedes its contents
	Files   int      // regular files and symlinks
	Bytes   int64    // the size of the regular files
	Omitted []string // sockets, devices and named pipes

	// Attached lists the entries that Attach added. They are streamed after Entries, and the other fields do not count them.
	Attached []Entry

	dir     string
	scanned time.Time
}

// An Entry describes a file, directory or symlink.
type Entry struct {
	Name string      // slash-separated, and relative to the tree
	Mode fs.FileMode // the type and the permission bits
	Size int64       // the size of a regular file
	Link string      // the target of a symlink
	// Sum is the hash of a regular file. WriteSnapshot sets it.
	Sum [sha256.Size]byte

	modified, changed int64 // mtime and ctime, in nanoseconds
	inode             uint64
	source            string // the path of an attached entry
}

// Stat describes a file, without following a symlink. A socket, device or named pipe gets the type fs.ModeIrregular.
func Stat(file string) (e Entry, err error) {
	var stat unix.Stat_t // unlike syscall.Stat_t, it has the same fields on Linux and macOS
	if err := archive.IgnoringEINTR(func() error { return unix.Lstat(file, &stat) }); err != nil {
		return e, &fs.PathError{Op: "lstat", Path: file, Err: err}
	}
	e = Entry{Mode: fs.FileMode(stat.Mode).Perm(), modified: stat.Mtim.Nano(), changed: stat.Ctim.Nano(), inode: stat.Ino}
	switch stat.Mode & unix.S_IFMT {
	case unix.S_IFREG:
		e.Size = stat.Size
	case unix.S_IFDIR:
		e.Mode |= fs.ModeDir
	case unix.S_IFLNK:
		e.Mode |= fs.ModeSymlink
		e.Link, err = os.Readlink(file)
	default:
		e.Mode |= fs.ModeIrregular
	}
	return e, err
}

// ModTime returns the modification time.
func (e *Entry) ModTime() time.Time { return time.Unix(0, e.modified) }

// ChangedAfter reports whether the file was created, written, renamed or given another mode after t.
func (e *Entry) ChangedAfter(t time.Time) bool { return e.changed > t.UnixNano() }

// Scan lists a directory's contents, or a single file. It follows symlinks in the argument path, but none inside the directory.
// The optional callback skip excludes entries. It receives slash-separated names relative to the directory.
func Scan(path string, skip func(name string, entry fs.DirEntry) (bool, error)) (*Tree, error) {
	resolved, err := filepath.EvalSymlinks(path)
	if err != nil {
		return nil, err
	}
	t := &Tree{dir: resolved, scanned: time.Now()}
	return t, filepath.WalkDir(resolved, func(file string, entry fs.DirEntry, err error) error {
		if file != resolved && vanished(err) {
			return nil
		}
		if err != nil || file == resolved && entry.IsDir() {
			return err
		}
		if file == resolved {
			t.dir = filepath.Dir(resolved)
		}
		name, err := filepath.Rel(t.dir, file)
		if err != nil {
			return err
		}
		name = filepath.ToSlash(name)
		if skip != nil {
			if skipped, err := skip(name, entry); err != nil || skipped && !entry.IsDir() {
				return err
			} else if skipped {
				return fs.SkipDir
			}
		}
		return t.add(name, file)
	})
}

// Attach adds the directory dir to the tree, under a name whose parent is in the tree. The files in dir must not change afterwards.
// They get the modes that the umask 022 gives.
func (t *Tree) Attach(name, dir string) error {
	return filepath.WalkDir(dir, func(file string, _ fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		entry, err := Stat(file)
		entry.Name, entry.source = name+filepath.ToSlash(strings.TrimPrefix(file, dir)), file
		if entry.Mode |= 0o044; entry.Mode.IsDir() {
			entry.Mode |= 0o011
		}
		entry.Mode &^= 0o022
		t.Attached = append(t.Attached, entry)
		return err
	})
}

// All yields the elements of Entries and then those of Attached.
func (t *Tree) All(yield func(*Entry) bool) {
	for _, entries := range [][]Entry{t.Entries, t.Attached} {
		for i := range entries {
			if !yield(&entries[i]) {
				return
			}
		}
	}
}

// Total is like the fields Files and Bytes, but includes the attached entries.
func (t *Tree) Total() (files int, bytes int64) {
	for e := range t.All {
		if !e.Mode.IsDir() {
			files, bytes = files+1, bytes+e.Size
		}
	}
	return files, bytes
}

func (t *Tree) add(name, file string) error {
	entry, err := Stat(file)
	switch {
	case vanished(err):
		return nil
	case err != nil:
		return err
	case entry.Mode&fs.ModeIrregular != 0:
		t.Omitted = append(t.Omitted, name)
		return nil
	case !entry.Mode.IsDir():
		t.Files, t.Bytes = t.Files+1, t.Bytes+entry.Size
	}
	entry.Name = name
	t.Entries = append(t.Entries, entry)
	return nil
}

// vanished reports whether an error means that a listed file was deleted, or replaced by one of another type.
func vanished(err error) bool {
	return errors.Is(err, fs.ErrNotExist) || errors.Is(err, unix.ENOTDIR) || errors.Is(err, unix.EISDIR) || errors.Is(err, unix.ELOOP)
}
