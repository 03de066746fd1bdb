package main

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"millrace/internal/files/layers"
)

// A tool such as make or cargo skips a changed source that is not newer than its restored output. No restored time avoids that
// for a source that is dated 1970, as in a reproducible archive, so a task with such files gets no cache.

// maxCheckedSources limits the time that a large volume takes. The files nearest to its root are checked first.
const maxCheckedSources = 20_000

// checkSourceTimes fails if a workspace has a file that is older than restored files. It skips the directories in which
// tools unpack packages, with any dates: the caches, hidden directories and node_modules.
func (t transfer) checkSourceTimes() error {
	var caches []os.FileInfo
	dirs := slices.Clone(t.sources)
	for _, job := range t.caches {
		if info, err := os.Stat(t.cache(job).Dir); err == nil {
			caches = append(caches, info)
		}
		if job.InWorkspace && !slices.ContainsFunc(dirs, func(dir string) bool { return isSameFile(dir, job.Volume) }) {
			dirs = append(dirs, job.Volume)
		}
	}
	for checked := 0; len(dirs) > 0 && checked < maxCheckedSources; dirs = dirs[1:] {
		if info, err := os.Stat(dirs[0]); err != nil || slices.ContainsFunc(caches, func(c os.FileInfo) bool { return os.SameFile(c, info) }) {
			continue
		}
		entries, _ := os.ReadDir(dirs[0])
		for _, entry := range entries[:min(len(entries), maxCheckedSources-checked)] {
			if name := entry.Name(); entry.IsDir() && name[0] != '.' && name != "node_modules" {
				dirs = append(dirs, filepath.Join(dirs[0], name))
			} else if info, err := entry.Info(); err == nil && info.Mode().IsRegular() && info.ModTime().Before(layers.RestoredTime("")) {
				// A file with exactly the restored time is from another task's cache.
				return fmt.Errorf("%s is dated %d, so a build could miss changes; unpack with tar -m, or touch the sources", name, info.ModTime().UTC().Year())
			}
		}
		checked += len(entries)
	}
	return nil
}
