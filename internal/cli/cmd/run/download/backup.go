package download

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"millrace/internal/cli/worktree"
	"millrace/internal/files/uploads"
)

const incomingPrefix = "incoming-"

// A backup manages the subdirectories that one download creates in .millrace-backup.
type backup struct {
	dir      string
	incoming string   // the staging directory for downloaded files, on the same file system as the destination
	kept     string   // the directory that the keep method moves files to; created on first use
	lock     *os.File // the destination directory, opened for flock; a shared lock stops other downloads from deleting b.incoming
}

func openBackup(root string) (*backup, error) {
	lock, err := os.Open(root)
	if err != nil {
		return nil, err
	}
	b := &backup{dir: filepath.Join(root, worktree.BackupName), lock: lock}
	for range 100 { // another download holds the exclusive lock only while it cleans up
		if !errors.Is(syscall.Flock(int(lock.Fd()), syscall.LOCK_SH|syscall.LOCK_NB), syscall.EWOULDBLOCK) {
			break
		}
		<-time.After(10 * time.Millisecond)
	}
	if info, err := os.Lstat(b.dir); err == nil && !info.IsDir() {
		return nil, errors.Join(fmt.Errorf("%s must be a directory; rename it", b.dir), lock.Close())
	}
	if err := b.create(); err != nil {
		b.close()
		return nil, err
	}
	return b, nil
}

func (b *backup) create() (err error) {
	if err := os.MkdirAll(b.dir, 0o755); err != nil {
		return err
	}
	const ignoreAll = "*\n"
	gitignore := filepath.Join(b.dir, ".gitignore")
	if text, _ := os.ReadFile(gitignore); string(text) != ignoreAll {
		_ = os.Remove(gitignore) // remove it first, so that WriteFile cannot write through a link to another file
		if err := os.WriteFile(gitignore, []byte(ignoreAll), 0o644); err != nil {
			return err
		}
	}
	b.incoming, err = os.MkdirTemp(b.dir, incomingPrefix)
	return err
}

// keep moves file to b.kept/KIND/NAME, where KIND is "replaced" or "downloaded". Each download has its own b.kept, which only the user can read.
func (b *backup) keep(file, kind, name string) (kept string, err error) {
	if b.kept == "" {
		if b.kept, err = os.MkdirTemp(b.dir, time.Now().Format("20060102-150405-")); err != nil {
			return "", err
		}
	}
	kept = filepath.Join(b.kept, kind, name)
	if err := os.MkdirAll(filepath.Dir(kept), 0o755); err != nil {
		return "", err
	}
	return kept, move(file, kept, os.Rename)
}

// close removes this download's staging directory. If no other download is running, it also removes any staging directories left by killed
// processes, and then removes .millrace-backup if it holds no backups.
func (b *backup) close() {
	defer b.lock.Close()
	_ = os.RemoveAll(b.incoming) // if this fails, a later download removes the directory
	if errors.Is(syscall.Flock(int(b.lock.Fd()), syscall.LOCK_EX|syscall.LOCK_NB), syscall.EWOULDBLOCK) {
		return
	}
	entries, err := os.ReadDir(b.dir)
	empty := err == nil
	for _, entry := range entries {
		removed := strings.HasPrefix(entry.Name(), incomingPrefix) && os.RemoveAll(filepath.Join(b.dir, entry.Name())) == nil
		empty = empty && (removed || entry.Name() == ".gitignore")
	}
	if empty {
		_ = os.Remove(filepath.Join(b.dir, ".gitignore"))
		_ = os.Remove(b.dir)
	}
}

// move moves a file by calling the given rename function. Across mounts, it first copies the file next to the target, and then renames the copy.
func move(from, to string, rename func(from, to string) error) error {
	if err := rename(from, to); !errors.Is(err, syscall.EXDEV) {
		return err
	}
	dir, err := os.MkdirTemp(filepath.Dir(to), worktree.BackupName)
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	temporary := filepath.Join(dir, "copy")
	if err := copyFile(from, temporary); err != nil {
		return err
	}
	if err := rename(temporary, to); err != nil {
		return err
	}
	return os.Remove(from)
}

func copyFile(from, to string) error {
	entry, err := uploads.Stat(from)
	if err != nil {
		return err
	} else if entry.Link != "" {
		return os.Symlink(entry.Link, to)
	}
	source, err := os.Open(from)
	if err != nil {
		return err
	}
	defer source.Close()
	target, err := os.Create(to)
	if err != nil {
		return err
	}
	_, err = io.Copy(target, source)
	return errors.Join(err, target.Chmod(entry.Mode), target.Close(), os.Chtimes(to, entry.ModTime(), entry.ModTime()))
}

// renameIfAbsent renames a file, but fails if the target exists. This protects a file that the user has just saved there.
func renameIfAbsent(from, to string) error {
	if entry, err := uploads.Stat(from); err == nil && entry.Mode.IsRegular() && os.Link(from, to) == nil {
		return os.Remove(from)
	}
	// Fall back to a check and a rename: some file systems have no hard links, and on macOS os.Link would follow a symlink.
	if worktree.Exists(to) {
		return &fs.PathError{Op: "create", Path: to, Err: fs.ErrExist}
	}
	return os.Rename(from, to)
}
