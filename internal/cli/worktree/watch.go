package worktree

import (
	"cmp"
	"context"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"millrace/internal/cli/sleep"
	"millrace/internal/files/uploads"
)

// This file finds the changes for --watch. It polls, because macOS needs an open file for each watched one, Linux limits the
// watched directories, and neither reports changes on a network file system.

const (
	pollInterval = 250 * time.Millisecond
	// Each poll checks the recentFiles that were modified last, and the next filesPerPoll of the others, or a twentieth if that is more.
	recentFiles, filesPerPoll = 200, 800
	// A burst of changes ends when nothing has changed for quietPeriod, or after maxBurst.
	quietPeriod, maxBurst = 300 * time.Millisecond, 5 * time.Second
	// minRelistInterval is how often git is asked even though no file has changed. A change outside the listed files, as to
	// .git/info/exclude, can make git include other files.
	minRelistInterval = 10 * time.Second
	// clockTick is how far a file's timestamps may lag behind the clock.
	clockTick = 10 * time.Millisecond
)

// A listing maps the absolute paths of files and directories to their state. A path that does not exist has the zero value.
type listing map[string]uploads.Entry

// A Watcher waits for changes to the files that a run is built from. It is not safe for concurrent use.
type Watcher struct {
	// IsDownloaded reports whether a file is still as the current run's download wrote it. Track resets it.
	IsDownloaded func(file string) bool

	isOutput func(file string) bool
	outputs  map[string]bool // the files for which isOutput was true

	dirs, definitions []string
	known             listing  // the state that the current run has, or an earlier one
	order             []string // the keys of known, most recently modified first
	next              int      // the index in order at which the next poll continues
	changed           []string // the changes that Wait has reported since Track
	listed            time.Time
	listingCost       time.Duration
	stale             bool // a directory changed while it was listed, so known may lack a file
}

// NewWatcher returns a Watcher that ignores the files for which isOutput returns true.
func NewWatcher(isOutput func(file string) bool) *Watcher {
	return &Watcher{isOutput: isOutput, outputs: map[string]bool{}}
}

// Track selects the files of a run whose planning began at started. dirs holds the uploaded directories.
// definitions holds files, and directories in which to watch the YAML and JSON files that git does not ignore.
func (w *Watcher) Track(dirs, definitions []string, started time.Time) {
	paths := slices.Compact(slices.Sorted(slices.Values(definitions)))
	if w.IsDownloaded, w.changed = nil, nil; w.known != nil && slices.Equal(dirs, w.dirs) && slices.Equal(paths, w.definitions) {
		return // Wait listed these files before the build
	}
	w.dirs, w.definitions = dirs, paths
	files := w.list()
	for file, entry := range files {
		if entry != w.known[file] && !entry.Mode.IsDir() && entry.ChangedAfter(started.Add(-clockTick)) {
			files[file] = uploads.Entry{Name: "unknown"} // differs from every state, because the build may have read an earlier one
			w.stale = true
		}
	}
	w.adopt(files)
}

// Wait returns the names of the files that have changed since Track, once they have stopped changing. It returns nil if ctx is done first.
func (w *Watcher) Wait(ctx context.Context) []string {
	if w.changed != nil { // the caller has been busy since the last call, so include the changes of that time
		w.collect(ctx)
	}
	for w.changed == nil && sleep.For(ctx, pollInterval) == nil {
		// Limit the time spent on listings, because ignored files may change their directory all the time.
		if idle := time.Since(w.listed); idle > max(minRelistInterval, 200*w.listingCost) || idle > 10*w.listingCost && w.poll() {
			w.collect(ctx)
		}
	}
	if ctx.Err() != nil {
		return nil
	}
	workingDir, _ := Resolve(".")
	names := slices.Compact(slices.Sorted(slices.Values(w.changed)))
	for i, file := range names {
		if name, err := filepath.Rel(workingDir, file); err == nil {
			names[i] = name
		}
	}
	return names
}

// poll reports whether some of the known files or directories differ from their known state.
func (w *Watcher) poll() bool {
	recent := min(recentFiles, len(w.order))
	if w.next < recent || w.next >= len(w.order) {
		w.next = recent
	}
	from := w.next
	w.next = min(from+max(filesPerPoll, len(w.order)/20), len(w.order))
	differs := func(file string) bool { return stat(file) != w.known[file] }
	return w.stale || slices.ContainsFunc(w.order[:recent], differs) || slices.ContainsFunc(w.order[from:w.next], differs)
}

// collect lists the files until two listings agree, and records what has changed.
func (w *Watcher) collect(ctx context.Context) {
	latest := w.list()
	for before, start := w.known, time.Now(); len(w.differences(before, latest)) > 0 && time.Since(start) < maxBurst && sleep.For(ctx, quietPeriod) == nil; {
		before, latest = latest, w.list()
	}
	w.changed = append(w.changed, w.differences(w.known, latest)...)
	w.adopt(latest)
}

// differences returns the files that were created, changed or deleted. Directories do not count, because ignored files change them too.
func (w *Watcher) differences(before, after listing) (files []string) {
	isFile := func(e uploads.Entry) bool { return e != uploads.Entry{} && !e.Mode.IsDir() }
	check := func(file string) {
		switch old, now := before[file], after[file]; {
		case old == now, !isFile(old) && !isFile(now), w.outputs[file], w.IsDownloaded != nil && w.IsDownloaded(file):
		case len(files) < 20 && w.isOutput(file): // many changes are not all output, so do not read every file
			w.outputs[file] = true
		default:
			files = append(files, file)
		}
	}
	for file := range after {
		check(file)
	}
	for file := range before {
		if _, checked := after[file]; !checked {
			check(file)
		}
	}
	return files
}

func (w *Watcher) adopt(files listing) {
	maps.DeleteFunc(files, func(file string, _ uploads.Entry) bool { return w.outputs[file] })
	w.known, w.order = files, slices.Collect(maps.Keys(files))
	slices.SortFunc(w.order, func(a, b string) int {
		first, second := files[a], files[b]
		return cmp.Or(second.ModTime().Compare(first.ModTime()), strings.Compare(a, b))
	})
}

// list returns the current state. A directory that cannot be listed seems empty, which is a change, so the next build reports the error.
func (w *Watcher) list() listing {
	start, files := time.Now(), listing{}
	addDir := func(root string, wanted func(name string) bool) {
		files[root] = stat(root)
		if tree, _, err := Scan(root, true); err == nil { // an upload may include credentials
			for _, entry := range tree.Entries {
				if name := entry.Name; entry.Mode.IsDir() || wanted(name) {
					entry.Name = "" // as stat returns it
					files[filepath.Join(root, name)] = entry
				}
			}
		}
	}
	for _, dir := range w.dirs {
		addDir(dir, func(string) bool { return true })
	}
	for _, path := range w.definitions {
		file, err := Resolve(path)
		if err != nil {
			file, _ = filepath.Abs(path)
		}
		if _, listed := files[file]; listed {
			continue
		}
		if info, err := os.Stat(file); err == nil && info.IsDir() {
			addDir(file, IsManifest)
		} else {
			files[file] = stat(file)
		}
	}
	w.listed, w.listingCost, w.stale = time.Now(), time.Since(start), false
	for file, entry := range files {
		changedDuringListing := entry.Mode.IsDir() && entry != w.known[file] && entry.ChangedAfter(start.Add(-clockTick))
		w.stale = w.stale || changedDuringListing
	}
	return files
}

// IsManifest reports whether a file of this name may hold Kubernetes objects.
func IsManifest(name string) bool {
	return slices.Contains([]string{".yaml", ".yml", ".json"}, strings.ToLower(filepath.Ext(name)))
}

// stat returns the zero value for a file that cannot be read.
func stat(file string) uploads.Entry {
	entry, _ := uploads.Stat(file)
	return entry
}
