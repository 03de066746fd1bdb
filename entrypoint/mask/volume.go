package main

import (
	"bytes"
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"golang.org/x/sys/unix"
)

// dataLink is the symlink through which the kubelet publishes a volume's files. It replaces the link to change them.
const dataLink = "..data"

// A volume is a mounted Secret, or one of its files or directories.
type volume struct {
	path       string
	publicCopy string // if set, holds the files of a projected volume that do not come from a Secret
	foreign    bool   // the steps run in other containers, so they may be able to read what this process cannot

	root     string // the file or directory to read
	version  fileVersion
	reported bool
}

type fileVersion struct {
	inode   uint64
	changed unix.Timespec
}

// readIfChanged passes the volume's files to add, unless it has already done so for their current version.
func (v *volume) readIfChanged(add func(name, value string)) error {
	if v.root == "" {
		v.root = filepath.Join(v.path, dataLink)
		if _, err := os.Lstat(v.root); err != nil { // a mount with a subPath
			v.root = v.path
		}
	}
	for {
		var stat unix.Stat_t
		if err := unix.Stat(v.root, &stat); err != nil {
			return v.reportOnce(&fs.PathError{Op: "stat", Path: v.path, Err: err})
		}
		version := fileVersion{stat.Ino, stat.Ctim}
		if version == v.version {
			return nil
		}
		// If the kubelet replaces the files meanwhile, the next round reads the new ones.
		err := v.read("", add)
		if v.version = version; err != nil {
			return v.reportOnce(err)
		}
	}
}

// read reads the file or directory with the given path in the volume.
func (v *volume) read(name string, add func(name, value string)) error {
	content, err := os.ReadFile(filepath.Join(v.root, name))
	if err == nil {
		if !v.isPublic(name, content) {
			add(filepath.Join(v.path, name), string(content))
		}
		return nil
	}
	if !errors.Is(err, unix.EISDIR) {
		return unlessMissing(err)
	}
	entries, err := os.ReadDir(filepath.Join(v.root, name))
	err = unlessMissing(err)
	for _, entry := range entries {
		err = errors.Join(err, v.read(filepath.Join(name, entry.Name()), add))
	}
	return err
}

func (v *volume) isPublic(name string, content []byte) bool {
	if v.publicCopy == "" {
		return false
	}
	public, err := os.ReadFile(filepath.Join(v.publicCopy, name))
	return err == nil && bytes.Equal(public, content)
}

// reportOnce returns only the volume's first error.
func (v *volume) reportOnce(err error) error {
	if err = unlessMissing(err); err == nil || v.reported {
		return nil
	}
	v.reported = true
	return err
}

func unlessMissing(err error) error {
	if errors.Is(err, fs.ErrNotExist) || errors.Is(err, unix.ENOTDIR) {
		return nil
	}
	return err
}

// mayChangeUser reports whether the step could use a program such as sudo to read what this process cannot.
func mayChangeUser() bool {
	noNewPrivileges, _ := unix.PrctlRetInt(unix.PR_GET_NO_NEW_PRIVS, 0, 0, 0, 0)
	return noNewPrivileges != 1
}
