package main

import (
	"context"
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"

	"millrace/internal/formats/cachespec"
	"millrace/internal/formats/credfiles"
)

// prepareCacheDir creates a cache's empty directory, except in a workspace, where steps may test whether it exists.
// It fails if restoring the cache there could change what the task does.
func (t transfer) prepareCacheDir(ctx context.Context, job cachespec.Job) error {
	dir := filepath.Join(job.Volume, job.Path)
	if err := checkNoSymlink(job); err != nil {
		return err
	}
	defer awaitTurn(ctx, job).stop()
	if t.retry && job.Shared && isHalfFilled(dir) {
		if err := discard(dir, true); err != nil {
			return err
		}
	}
	switch {
	case job.InWorkspace && job.Path != "." && !hasFiles(job.Volume):
		return errors.New("the workspace is empty; bind it to an emptyDir and cache all of it, or use the cache only after the clone")
	case hasFiles(dir):
		return errOccupied
	case job.InWorkspace && unix.Access(filepath.Dir(dir), unix.F_OK) != nil:
		return fmt.Errorf("the workspace has no directory %s yet; name a directory whose parent exists before the task starts", filepath.Dir(job.Path))
	case job.InWorkspace:
		return nil
	default:
		return os.MkdirAll(dir, 0o777) // any user's step can write to it, as to an emptyDir
	}
}

func hasFiles(dir string) bool {
	entries, _ := os.ReadDir(dir)
	return slices.ContainsFunc(entries, func(e fs.DirEntry) bool { return e.Name() != "lost+found" })
}

func checkNoSymlink(job cachespec.Job) error {
	for name := job.Path; name != "."; name = filepath.Dir(name) {
		if _, err := os.Readlink(filepath.Join(job.Volume, name)); err == nil {
			return fmt.Errorf("%s is a symlink; name its target instead", name)
		}
	}
	return nil
}

// checkSavable rejects a directory with the logins that steps get in their home directory. Pull requests restore what a branch saves.
func checkSavable(job cachespec.Job) error {
	if !hasFiles(filepath.Join(job.Volume, job.Path)) {
		return errors.New("the directory is empty; check that the steps write there, or use millrace cache clear")
	}
	dir := os.DirFS(filepath.Join(job.Volume, job.Path))
	for _, login := range credfiles.With(credfiles.BlocksCache) {
		for _, pattern := range []string{login.Path, "*/" + login.Path} {
			if found, _ := fs.Glob(dir, pattern); len(found) > 0 {
				return fmt.Errorf("it holds the login %s; cache a directory below the home directory", found[0])
			}
		}
	}
	return checkNoSymlink(job)
}

// giveToUser makes the steps' only user the owner of dir, as if a step had created it. git requires that.
func giveToUser(dir string, job cachespec.Job) {
	if user, err := strconv.Atoi(strings.TrimPrefix(job.Users, "user ")); err == nil {
		_ = os.Lchown(dir, user, -1) // only root may, and the directory is writable either way
	}
}

// discard removes the contents of dir, and optionally dir itself.
func discard(dir string, withDir bool) (err error) {
	_ = filepath.WalkDir(dir, func(name string, entry fs.DirEntry, _ error) error { // RemoveAll reports what remains
		if name != dir && entry.IsDir() {
			_ = unix.Chmod(name, 0o700) // Go's module cache has read-only directories
		}
		return nil
	})
	if withDir {
		return os.RemoveAll(dir)
	}
	entries, _ := os.ReadDir(dir)
	for _, entry := range entries {
		err = errors.Join(err, os.RemoveAll(filepath.Join(dir, entry.Name())))
	}
	return err
}

// A sharing shows to other pods that this one uses a cache's directory on a shared volume. Saving while a parallel task
// writes there could store half a file. The lock is one byte of the volume's root, because steps may replace the directory.
type sharing struct {
	volume *os.File
	offset int64
	err    error
}

var errParallelTask = errors.New("a parallel task uses the same directory; move the cache out of the workspace")

func startSharing(job cachespec.Job) *sharing { return lockByte(job.Volume, lockOffset(job)) }

func lockOffset(job cachespec.Job) int64 { return int64(crc32.ChecksumIEEE([]byte(job.Path))) }

func lockByte(volume string, offset int64) *sharing {
	s := &sharing{offset: offset}
	if s.volume, s.err = os.Open(volume); s.err == nil {
		s.err = unix.FcntlFlock(s.volume.Fd(), unix.F_OFD_SETLK, &unix.Flock_t{Type: unix.F_RDLCK, Start: s.offset, Len: 1})
	}
	return s
}

func (s *sharing) checkAlone() error {
	if s.err != nil {
		return s.err
	}
	lock := unix.Flock_t{Type: unix.F_WRLCK, Start: s.offset, Len: 1}
	if err := unix.FcntlFlock(s.volume.Fd(), unix.F_OFD_GETLK, &lock); err != nil || lock.Type == unix.F_UNLCK {
		return err
	}
	return errParallelTask
}

func (s *sharing) stop() { _ = s.volume.Close() }
