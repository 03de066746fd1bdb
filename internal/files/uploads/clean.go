package uploads

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// This file removes what an earlier run has left in a volume. It keeps a file only if a new upload would have created the same one.

const (
	lostAndFound = "lost+found" // a new ext4 file system has this directory
	modeBits     = fs.ModePerm | fs.ModeSetuid | fs.ModeSetgid | fs.ModeSticky
)

// A Blank describes the top directory of a volume that holds no files yet.
type Blank struct {
	Mode         fs.FileMode `json:"mode"`
	UID          uint32      `json:"uid"`
	GID          uint32      `json:"gid"`
	LostAndFound bool        `json:"lostAndFound,omitempty"`
}

// DescribeBlank describes a new volume. It fails if the volume has files, because a later sync would delete them.
func DescribeBlank(dir string) (Blank, error) {
	info, err := os.Stat(dir)
	if err != nil {
		return Blank{}, err
	}
	entries, err := os.ReadDir(dir)
	if err == nil && slices.ContainsFunc(entries, func(e fs.DirEntry) bool { return e.Name() != lostAndFound }) {
		err = errors.New("the volume is not empty")
	}
	return Blank{info.Mode() & modeBits, statOf(info).Uid, statOf(info).Gid, len(entries) > 0}, err
}

// attributes are what a new file inherits from the process and the file system.
type attributes struct {
	uid, gid uint32
	setgid   fs.FileMode // fs.ModeSetgid if new files get their directory's group, as with an fsGroup
	extended []string    // the names of the extended attributes, such as an SELinux label
}

// clean removes everything that is not in the request, and sets v.present. If keep is false, it also removes the directories in Keep.
func (v *volume) clean(keep bool) error {
	if err := v.resetTop(); err != nil {
		return err
	}
	probe, err := os.MkdirTemp(v.dir, "probe")
	if err != nil {
		return err
	}
	info, err := os.Lstat(probe)
	if err != nil {
		return err
	}
	v.fresh = attributes{statOf(info).Uid, statOf(info).Gid, info.Mode() & fs.ModeSetgid, extendedAttributes(probe)}
	if err := os.Remove(probe); err != nil {
		return err
	}
	var candidates []int
	if err := v.cleanDir(".", keep, &candidates); err != nil {
		return err
	}
	return inParallel(len(candidates), func(i int, buffer []byte) error { return v.checkFile(candidates[i], buffer) })
}

// resetTop undoes what a step did to the owner and the mode of the volume's top directory.
func (v *volume) resetTop() error {
	info, err := os.Stat(v.dir)
	if err == nil && (statOf(info).Uid != v.Blank.UID || statOf(info).Gid != v.Blank.GID) {
		err = os.Chown(v.dir, int(v.Blank.UID), int(v.Blank.GID))
	}
	if err == nil && info.Mode()&modeBits != v.Blank.Mode {
		err = os.Chmod(v.dir, v.Blank.Mode)
	}
	return err
}

// cleanDir removes the entries of dir that cannot stay. It adds the files that may have the right content to candidates.
func (v *volume) cleanDir(dir string, keep bool, candidates *[]int) error {
	entries, err := os.ReadDir(filepath.Join(v.dir, dir))
	for _, entry := range entries {
		name := path.Join(dir, entry.Name())
		file := filepath.Join(v.dir, name)
		i, isListed := v.index[name]
		leadsToKept := keep && slices.ContainsFunc(v.Keep, func(kept string) bool { return Within(kept, name) })
		switch {
		case err != nil:
			return err
		case entry.Type().IsRegular() && isListed && v.Entries[i].Mode.IsRegular():
			*candidates = append(*candidates, i)
		case !entry.IsDir():
			err = os.Remove(file)
		case keep && slices.Contains(v.Keep, name):
			v.kept = append(v.kept, name)
		case name == lostAndFound && v.Blank.LostAndFound && !isListed:
			if err = v.cleanDir(name, keep, candidates); errors.Is(err, fs.ErrPermission) && unix.Access(file, unix.R_OK) != nil {
				err = nil // only root can use the directory
			}
		case (leadsToKept || isListed && v.Entries[i].Mode.IsDir()) && v.adoptDir(file):
			if err = v.cleanDir(name, keep, candidates); !isListed {
				_ = syscall.Rmdir(file) // fails if the directory holds a kept one
				err = cmp.Or(err, unlessGone(os.Chmod(file, 0o755|v.fresh.setgid)))
			}
		default:
			err = removeAll(file)
		}
	}
	return err
}

func unlessGone(err error) error {
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}

// adoptDir makes a directory look as if this process had just created it, and reports whether that was possible.
func (v *volume) adoptDir(dir string) bool {
	info, err := os.Lstat(dir)
	return err == nil && v.adopt(dir, info) && os.Chmod(dir, 0o700|v.fresh.setgid) == nil
}

// adopt gives a file the owner of a new one. It returns false if it cannot, or if a step has added an extended attribute, such as an ACL.
func (v *volume) adopt(file string, info fs.FileInfo) bool {
	if slices.ContainsFunc(extendedAttributes(file), func(name string) bool { return !slices.Contains(v.fresh.extended, name) }) {
		return false
	}
	return statOf(info).Uid == v.fresh.uid && statOf(info).Gid == v.fresh.gid || os.Lchown(file, int(v.fresh.uid), int(v.fresh.gid)) == nil
}

func extendedAttributes(file string) []string {
	size, err := unix.Llistxattr(file, nil)
	if err != nil || size == 0 { // some file systems have no extended attributes
		return nil
	}
	names := make([]byte, size)
	if size, err = unix.Llistxattr(file, names); err != nil {
		return nil
	}
	return strings.FieldsFunc(string(names[:size]), func(r rune) bool { return r == 0 })
}

// checkFile keeps the file for Entries[i] if it has the right content, and removes it otherwise. The size and the time prove nothing,
// because a step can restore both.
func (v *volume) checkFile(i int, buffer []byte) error {
	l := &v.Entries[i]
	file := filepath.Join(v.dir, l.Name)
	info, err := os.Lstat(file)
	if err != nil {
		return err
	}
	if info.Size() != l.Size || statOf(info).Nlink != 1 || !v.adopt(file, info) {
		return os.Remove(file)
	}
	if sum, err := hashFile(file, l.Size, buffer); err != nil || !bytes.Equal(sum[:], l.Sum) {
		return os.Remove(file)
	}
	if info.Mode()&modeBits != l.Mode {
		err = os.Chmod(file, l.Mode)
	}
	if modified := time.Unix(l.Modified, 0); err == nil && !info.ModTime().Equal(modified) {
		err = os.Chtimes(file, modified, modified)
	}
	v.present[i] = true
	return err
}

// removeAll is like os.RemoveAll, but also removes read-only directories, such as those of Go's module cache.
func removeAll(top string) error {
	if os.RemoveAll(top) == nil {
		return nil
	}
	_ = filepath.WalkDir(top, func(file string, entry fs.DirEntry, err error) error { // os.RemoveAll reports what still prevents the removal
		if err == nil && entry.IsDir() {
			_ = os.Chmod(file, 0o700) //nolint:gosec // no step is running, so nothing replaces the directory with a symlink
		}
		return nil
	})
	if err := os.RemoveAll(top); err != nil {
		return fmt.Errorf("remove the files of an earlier run: %w", err)
	}
	return nil
}
