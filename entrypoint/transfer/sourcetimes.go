package main

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"

	"millrace/internal/files/layers"
)

// make skips a changed source that is not newer than its restored output. No restored time avoids that for a source that is
// dated 1970, so a task with such sources gets no cache. They come from reproducible archives, in which the makefile is as old.

const maxMakefileDepth = 3

var makefileName = regexp.MustCompile(`^((GNUm|M|m)akefile(\.in|\.am)?|CMakeLists\.txt|meson\.build|build\.ninja)$`)

// checkSourceTimes fails if a workspace has a makefile that is older than restored files.
func (t transfer) checkSourceTimes() error {
	var caches []os.FileInfo
	for _, job := range t.caches {
		if info, err := os.Stat(t.cache(job).Dir); err == nil {
			caches = append(caches, info)
		}
	}
	for _, dir := range t.sources {
		if old := findOldMakefile(dir, caches, maxMakefileDepth); old != nil {
			return fmt.Errorf("%s is dated %d, so make would miss changes; unpack with tar -m, or touch the sources", old.Name(), old.ModTime().UTC().Year())
		}
	}
	return nil
}

func findOldMakefile(dir string, skipped []os.FileInfo, depth int) os.FileInfo {
	if info, err := os.Stat(dir); err != nil || slices.ContainsFunc(skipped, func(s os.FileInfo) bool { return os.SameFile(s, info) }) {
		return nil
	}
	entries, _ := os.ReadDir(dir)
	for _, entry := range entries {
		switch name := entry.Name(); {
		case entry.IsDir() && depth > 0 && name[0] != '.' && name != "node_modules":
			if old := findOldMakefile(filepath.Join(dir, name), skipped, depth-1); old != nil {
				return old
			}
		case makefileName.MatchString(name):
			// A file with exactly the restored time is from another task's cache.
			if info, err := entry.Info(); err == nil && info.ModTime().Before(layers.RestoredTime("")) {
				return info
			}
		}
	}
	return nil
}
