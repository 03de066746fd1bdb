package buildtools

import (
	"bytes"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// Sweep removes the files that could hide a change from the cache NAME=DIRECTORY. chosen says that the entry was a tool's name.
// Otherwise Sweep finds the tools' caches by their content, in dir or at their usual places below it.
func Sweep(name, dir string, chosen bool) (err error) {
	for _, t := range Tools() {
		for _, c := range t.Caches {
			if chosen && c.Name == name {
				return c.sweep(dir)
			}
			for below, more := c.usual+"/.", !chosen && c.recognize != nil; more; _, below, more = strings.Cut(below, "/") {
				if place := filepath.Join(dir, below); isRealDir(dir, below) && c.recognize(place) {
					err = errors.Join(err, c.sweep(place))
				}
			}
		}
	}
	return err
}

// isRealDir reports whether a path below dir is a directory, and passes through no symlink. A sweep must stay in its cache.
func isRealDir(dir, below string) bool {
	for element := range strings.SplitSeq(below, "/") {
		dir = filepath.Join(dir, element)
		if info, err := os.Lstat(dir); err != nil || !info.IsDir() {
			return false
		}
	}
	return true
}

func has(names ...string) func(string) bool {
	return func(dir string) bool {
		return !slices.ContainsFunc(names, func(name string) bool { _, err := os.Lstat(filepath.Join(dir, name)); return err != nil })
	}
}

func remove(names ...string) func(string) error {
	return func(dir string) (err error) {
		for _, name := range names {
			if isRealDir(dir, filepath.Dir(name)) {
				err = errors.Join(err, os.RemoveAll(filepath.Join(dir, name)))
			}
		}
		return err
	}
}

// keepOnly removes everything but the files and directories that match one of the patterns.
func keepOnly(patterns ...string) func(string) error {
	return func(dir string) error {
		entries, err := os.ReadDir(dir)
		for _, entry := range entries {
			file, isKept := filepath.Join(dir, entry.Name()), false
			var below []string
			for _, pattern := range patterns {
				first, rest, isDeeper := strings.Cut(pattern, "/")
				if matches, _ := filepath.Match(first, entry.Name()); matches && isDeeper {
					below = append(below, rest)
				} else if matches {
					isKept = true
				}
			}
			if len(below) > 0 && entry.IsDir() {
				err = errors.Join(err, keepOnly(below...)(file))
			} else if !isKept {
				err = errors.Join(err, os.RemoveAll(file))
			}
		}
		return err
	}
}

// sweepPoetry keeps only the wheels that Poetry has downloaded. It keeps a wheel that it has built beside the source archive.
func sweepPoetry(dir string) error {
	if err := keepOnly("artifacts")(dir); err != nil {
		return err
	}
	return removeFiles(filepath.Join(dir, "artifacts"), func(file string) bool {
		beside, _ := os.ReadDir(filepath.Dir(file))
		return filepath.Ext(file) == ".whl" && len(beside) > 1
	})
}

// removeFiles removes each file below dir for which unsafe returns true. A missing dir has no files.
func removeFiles(dir string, unsafe func(file string) bool) error {
	return filepath.WalkDir(dir, func(file string, entry fs.DirEntry, err error) error {
		switch {
		case file == dir && errors.Is(err, fs.ErrNotExist):
			return nil
		case err != nil, entry.IsDir():
			return err
		case !entry.Type().IsRegular(), unsafe(file):
			return os.Remove(file) //nolint:gosec // no step runs during a sweep
		default:
			return nil
		}
	})
}

// sweepNpm removes the index entries of everything but tarballs. They hold the lists of versions, which npm trusts with --prefer-offline.
func sweepNpm(dir string) error {
	return removeFiles(filepath.Join(dir, "index-v5"), func(file string) bool {
		entries, _ := os.ReadFile(file)
		_, rest, _ := bytes.Cut(entries, []byte(`"key":"`))
		key, _, _ := bytes.Cut(rest, []byte(`"`))
		return !bytes.HasSuffix(key, []byte(".tgz"))
	})
}

// sweepGradle has the effect of --refresh-dependencies. It removes how Gradle has resolved each module, which it would trust for a day.
// It keeps the downloads and their URLs, which Gradle then compares with the repository's files.
func sweepGradle(dir string) error {
	entries, err := os.ReadDir(dir)
	for _, entry := range entries {
		if strings.HasPrefix(entry.Name(), "metadata-") {
			isResolution := func(file string) bool { return filepath.Base(file) != "resource-at-url.bin" }
			err = errors.Join(err, removeFiles(filepath.Join(dir, entry.Name()), isResolution))
		}
	}
	return err
}

// mavenOrigins lists the repository that each file of an artifact came from. The name is empty for a file that a build has installed.
const mavenOrigins = "_remote.repositories"

// isMavenState reports whether a file holds a list of versions, or the time at which Maven last asked for something.
func isMavenState(name string) bool {
	return strings.HasPrefix(name, "maven-metadata-") && strings.Contains(name, ".xml") ||
		name == "resolver-status.properties" || strings.HasSuffix(name, ".lastUpdated")
}

// isMavenRepository looks at the first files only, because most directories are not one.
func isMavenRepository(dir string) (found bool) {
	left := 200
	_ = filepath.WalkDir(dir, func(file string, _ fs.DirEntry, _ error) error {
		name := filepath.Base(file)
		if found, left = name == mavenOrigins || isMavenState(name), left-1; found || left == 0 {
			return fs.SkipAll
		}
		return nil
	})
	return found
}

// sweepMaven keeps only the releases that Maven has downloaded. Maven trusts a SNAPSHOT or a list of versions for a day, and the
// modules of "mvn install" would outlive their sources.
func sweepMaven(dir string) error {
	entries, err := os.ReadDir(dir)
	version := filepath.Base(dir)
	artifact := filepath.Base(filepath.Dir(dir)) + "-" + strings.TrimSuffix(version, "SNAPSHOT") // how its files' names start
	origins, _ := os.ReadFile(filepath.Join(dir, mavenOrigins))
	unsafe := slices.ContainsFunc(entries, func(e fs.DirEntry) bool { return !e.IsDir() && strings.HasPrefix(e.Name(), artifact) }) &&
		(strings.HasSuffix(version, "SNAPSHOT") || len(origins) == 0 || bytes.Contains(origins, []byte(">=")))
	for _, entry := range entries {
		if file := filepath.Join(dir, entry.Name()); entry.IsDir() {
			err = errors.Join(err, sweepMaven(file))
		} else if unsafe || isMavenState(entry.Name()) {
			err = errors.Join(err, os.Remove(file))
		}
	}
	return err
}
