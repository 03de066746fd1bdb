package worktree

import (
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"millrace/internal/base/collect"
	"millrace/internal/files/uploads"
)

// SavedSince returns the absolute paths of the files that differ from the upload sent, and of the definitions that changed after readAt.
func (s Source) SavedSince(sent *uploads.Tree, readAt time.Time) ([]string, error) {
	now, _, err := Scan(s.Dir, s.Credentials)
	if err != nil {
		return nil, err
	}
	if s.Git { // the upload is the commit, which is older
		sent = s.Tree
	}
	before, saved := map[string]uploads.Entry{}, map[string]bool{}
	for _, e := range sent.Entries {
		if file := filepath.Join(s.Root, e.Name); !e.Mode.IsDir() {
			before[file], saved[file] = e, true
		}
	}
	for _, e := range now.Entries {
		file := filepath.Join(s.Root, e.Name)
		if e.Sum = before[file].Sum; e == before[file] && (!s.Git || !e.ChangedAfter(s.listedAt)) {
			delete(saved, file)
		} else if !e.Mode.IsDir() {
			saved[file] = true
		}
	}
	for _, file := range ChangedSince(s.Definitions, readAt) {
		saved[file] = true
	}
	return slices.Sorted(maps.Keys(saved)), nil
}

// ChangedSince returns the files that were deleted, or were written after a time. It ignores stdin, which has no name, and pipes.
func ChangedSince(files []string, at time.Time) []string {
	return collect.Filter(slices.Compact(slices.Clone(files)), func(file string) bool {
		resolved, _ := Resolve(file) // Stat then fails too
		e, err := uploads.Stat(resolved)
		wasWritten := err == nil && e.Mode.IsRegular() && e.ChangedAfter(at)
		return file != "" && (err != nil || wasWritten)
	})
}

// IsOwnOutput reports whether file receives this process's output: directly, or through a program such as tee. In the second case, the
// file has marker near its end.
func IsOwnOutput(file, marker string) bool {
	info, err := os.Stat(file)
	if err != nil || !info.Mode().IsRegular() {
		return false
	}
	for _, stream := range []*os.File{os.Stdout, os.Stderr} {
		if own, err := stream.Stat(); err == nil && os.SameFile(info, own) {
			return true
		}
	}
	if out, err := os.Stdout.Stat(); err != nil || out.Mode()&(os.ModeNamedPipe|os.ModeSocket) == 0 {
		return false
	}
	opened, err := os.Open(file)
	if err != nil {
		return false
	}
	defer opened.Close()
	const searched = 1 << 20
	var end strings.Builder
	_, _ = io.Copy(&end, io.NewSectionReader(opened, max(info.Size()-searched, 0), searched)) // search whatever was read
	return strings.Contains(end.String(), strings.TrimSpace(marker))
}
