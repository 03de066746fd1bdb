package worktree

import (
	"errors"
	"io/fs"
	"iter"
	"os"
	"path/filepath"
	"strings"
)

// BackupName is the directory in which a download saves the file versions that it would otherwise destroy. It is created in the download's
// destination, with a .gitignore that hides it from git. Uploads and `millrace lint` skip it by name.
const BackupName = ".millrace-backup"

// Resolve returns name as an absolute path without symlinks. Unlike filepath.EvalSymlinks, it accepts a path that does not exist yet.
func Resolve(name string) (string, error) {
	if !filepath.IsAbs(name) {
		workingDir, err := os.Getwd()
		if err != nil {
			return "", err
		}
		name = workingDir + "/" + name // filepath.Join would drop "link/..", which need not lead back
	}
	resolved := "/"
	for element := range strings.SplitSeq(name, "/") {
		resolved = filepath.Join(resolved, element)
		if target, err := filepath.EvalSymlinks(resolved); err == nil {
			resolved = target
		} else if !errors.Is(err, fs.ErrNotExist) {
			return "", err
		}
	}
	return resolved, nil
}

// Ancestors yields dir, which must be absolute, and then each of its parents.
func Ancestors(dir string) iter.Seq[string] {
	return func(yield func(string) bool) {
		for yield(dir) && dir != filepath.Dir(dir) {
			dir = filepath.Dir(dir)
		}
	}
}

// Exists reports whether a file or a symlink exists.
func Exists(name string) bool {
	_, err := os.Lstat(name)
	return err == nil
}

// SameFile reports whether two paths name the same file.
func SameFile(a, b string) bool {
	first, errA := os.Lstat(a)
	second, errB := os.Lstat(b)
	return errA == nil && errB == nil && os.SameFile(first, second)
}

// CacheDir returns Millrace's directory in the user's cache directory. os.TempDir is only the fallback, because it is often in memory.
func CacheDir() string {
	dir, err := os.UserCacheDir()
	if dir = filepath.Join(dir, "millrace"); err != nil || os.MkdirAll(dir, 0o700) != nil {
		return os.TempDir()
	}
	return dir
}

// UnlinkedFile creates a temporary file and unlinks it. It returns nil if the file cannot be created.
func UnlinkedFile() *os.File {
	file, err := os.CreateTemp(CacheDir(), "millrace-upload")
	if err != nil {
		return nil
	}
	_ = os.Remove(file.Name()) // the file is usable either way
	return file
}
