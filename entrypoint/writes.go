package main

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"millrace/internal/formats/podflag"
)

// These limits keep the search for a changed file from slowing a task down. A failed task gets longer, because only a
// failure is followed by a rerun.
const (
	freeEntries        = 10_000 // these take about 30 ms, and are searched whatever the time limit
	successTimeDivisor = 50     // a task that succeeded spends at most 2% more time
	failureTimeLimit   = 10 * time.Second
)

var errTooManyFiles = errors.New("it has too many files to check")

// A writeChecker lets the last step report whether the task has changed a directory. A rerun uses that to decide which tasks it can skip.
type writeChecker struct {
	layout *stepLayout
	dirs   []string // NAME=DIRECTORY
}

func (w *writeChecker) addFlags(f podflag.Set) {
	f.Func(podflag.CheckWrites, "for the last step: report whether any step has changed a directory, as `NAME=DIRECTORY`; may be repeated",
		repeatedFlag(&w.dirs))
}

// check reports whether anything in the directories of -check_writes has changed since the pod's first command could start.
// Each line has a name and then "unchanged", "changed PATH" or "unknown REASON". It returns "" if an earlier step may still be running.
func (w *writeChecker) check(exitCode int) string {
	if len(w.dirs) == 0 {
		return ""
	}
	search, failed := changeSearch{}, exitCode != 0
	for i, started := range w.layout.startedFiles() {
		info, err := os.Stat(started)
		if err != nil {
			return ""
		}
		if info.ModTime().After(search.since) { // no command starts before the last container has
			search.since = info.ModTime()
		}
		stepPassed, stepFailed := exists(w.layout.stepPath(i, postFileName)), exists(w.layout.stepPath(i, postFileName+".err"))
		if !stepPassed && !stepFailed && started != w.layout.runDirPath(startedFile) {
			return ""
		}
		failed = failed || stepFailed
	}
	if search.deadline = time.Now().Add(time.Since(search.since) / successTimeDivisor); failed {
		search.deadline = time.Now().Add(failureTimeLimit)
	}
	lines := make([]string, len(w.dirs))
	for i, checked := range w.dirs {
		name, dir, _ := strings.Cut(checked, "=")
		lines[i] = name + " " + search.describe(dir)
	}
	return strings.Join(lines, "\n")
}

func exists(file string) bool {
	_, err := os.Stat(file)
	return err == nil
}

// A changeSearch looks for a file whose inode has changed. Unlike the modification time, a program cannot set that time back.
// Creating, renaming or deleting a file changes its directory.
type changeSearch struct {
	since, deadline time.Time
	entries         int // how many have been checked
}

func (c *changeSearch) describe(dir string) string {
	const maxText = 120
	text := "unchanged"
	if path, err := c.searchVolume(dir); err != nil {
		text = "unknown " + err.Error()
	} else if path != "" {
		text = "changed " + path
	}
	return strings.ReplaceAll(text[:min(len(text), maxText)], "\n", " ")
}

func (c *changeSearch) searchVolume(root string) (changedPath string, _ error) {
	// These file systems take their times from the node's clock: ext4, XFS, Btrfs, tmpfs, overlayfs, ZFS and F2FS.
	local := []uint32{0xef53, 0x58465342, 0x9123683e, 0x01021994, 0x794c7630, 0x2fc12fc1, 0xf2f52010}
	var volume syscall.Statfs_t
	if err := syscall.Statfs(root, &volume); err != nil {
		return "", fmt.Errorf("%s: %w", root, err)
	}
	if !slices.Contains(local, uint32(volume.Type)) {
		return "", errors.New("its file system may use another clock than the node")
	}
	info, err := os.Stat(root)
	switch {
	case err != nil:
		return "", err
	case info.IsDir():
		return c.searchDir(root, c.hasChanged(info))
	case c.hasChanged(info):
		return root, nil
	}
	return "", nil
}

// searchDir returns a changed path in dir, or "". It prefers a file to its directory, because the user sees the path.
func (c *changeSearch) searchDir(dir string, dirChanged bool) (changedPath string, _ error) {
	subdirs, changed, err := c.readDir(dir)
	switch {
	case changed != nil && changed.IsDir():
		return c.searchDir(filepath.Join(dir, changed.Name()), true)
	case changed != nil:
		return filepath.Join(dir, changed.Name()), nil
	case dirChanged:
		return dir, nil
	case errors.Is(err, fs.ErrPermission) && filepath.Base(dir) == "lost+found": // mkfs creates it for root alone
		return "", nil
	case err != nil:
		return "", err
	}
	for _, name := range subdirs {
		if path, err := c.searchDir(filepath.Join(dir, name), false); path != "" || err != nil {
			return path, err
		}
	}
	return "", nil
}

// readDir returns the first changed entry of dir, or else the names of its directories.
func (c *changeSearch) readDir(dir string) (subdirs []string, changed fs.FileInfo, _ error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, nil, err
	}
	for _, entry := range entries {
		if c.entries++; c.entries > freeEntries && time.Now().After(c.deadline) {
			return nil, nil, errTooManyFiles
		}
		switch info, err := entry.Info(); {
		case err != nil:
			return nil, nil, err
		case c.hasChanged(info):
			return nil, info, nil
		case info.IsDir():
			subdirs = append(subdirs, info.Name())
		}
	}
	return subdirs, nil, nil
}

func (c *changeSearch) hasChanged(info fs.FileInfo) bool {
	stat, ok := info.Sys().(*syscall.Stat_t)
	if !ok {
		return true
	}
	if stat.Ctim.Nsec == 0 { // the file system may store whole seconds
		return stat.Ctim.Sec >= c.since.Unix()
	}
	return !time.Unix(stat.Ctim.Unix()).Before(c.since)
}
