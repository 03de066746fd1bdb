// Package gitdir builds a .git directory that is safe to upload with a work tree.
//
// Nothing is copied from the user's .git. The directory is generated from an allow-list (state.go):
//
//   - HEAD, the current branch, its upstream, origin's default branch, and the tags in their history
//   - the latest MaxCommits commits of each, and the files of their tips, of HEAD's parent and of the merge bases
//   - the index's entries, with their contents
//   - a few settings that affect what git considers changed
//
// Guarantees:
//
//  1. Every object is in the index, or is reachable from a ref that the directory has.
//  2. The user's repository is only read, and git never contacts a remote.
//  3. A directory never changes after Export has returned it.
//  4. A new commit adds a small pack, and leaves the existing packs as they are (packs.go).
package gitdir

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"millrace/internal/cli/git"
)

const (
	// MaxCommits limits the history of each ref. Beyond it, the directory is a shallow clone.
	MaxCommits = 10_000

	// A directory is deleted from the cache if it has been superseded and unused for supersededAge, which is longer than an upload
	// may take, or if it has been unused for abandonedAge.
	supersededAge = 2 * time.Hour
	abandonedAge  = 14 * 24 * time.Hour
)

// A Dir is a generated .git directory.
type Dir struct {
	Path       string
	Submodules []string // the paths of the submodules that are checked out, relative to the work tree
	// Shortened is true if "git describe" prints something else in Path than in the user's repository, because of MaxCommits.
	Shortened bool
}

// Export returns a .git directory for the repository whose top directory is workTree. It keeps the directory in cache, and
// reuses it until the refs or the index change.
func Export(ctx context.Context, workTree, cache string) (Dir, error) {
	return export(ctx, workTree, cache, MaxCommits)
}

func export(ctx context.Context, workTree, cache string, maxCommits int) (Dir, error) {
	prefix := filepath.Join(cache, digest(workTree)+"-")
	// A build can take seconds, so read the state again afterwards. The user may have committed in the meantime.
	for range 5 {
		s, err := readState(ctx, workTree)
		if err != nil {
			return Dir{}, err
		}
		entry, now := prefix+digest(fmt.Sprint(maxCommits, *s)), time.Now()
		if dir := filepath.Join(entry, "git"); intact(entry) && os.Chtimes(entry, now, now) == nil {
			return Dir{Path: dir, Submodules: s.submodules(workTree), Shortened: exists(filepath.Join(entry, shortenedFile))}, nil
		}
		if err := os.MkdirAll(cache, 0o700); err != nil {
			return Dir{}, err
		}
		if err := build(ctx, s, workTree, entry, tidy(cache, prefix), maxCommits); err != nil {
			return Dir{}, err
		}
	}
	return Dir{}, errors.New("the repository keeps changing; wait for the running git command to finish")
}

// tidy deletes old entries from the cache. It returns the most recently used entry whose path starts with prefix, or "".
func tidy(cache, prefix string) (latest string) {
	entries, _ := os.ReadDir(cache) // without a list, the packs are only built again
	used := map[string]time.Time{}
	for _, entry := range entries {
		if info, err := entry.Info(); err == nil {
			name := filepath.Join(cache, entry.Name())
			if used[name] = info.ModTime(); strings.HasPrefix(name, prefix) && used[name].After(used[latest]) {
				latest = name
			}
		}
	}
	for name, at := range used {
		superseded := strings.HasPrefix(name, prefix) || strings.HasPrefix(filepath.Base(name), buildPrefix)
		if age := time.Since(at); name != latest && (age > abandonedAge || superseded && age > supersededAge) {
			_ = os.RemoveAll(name) // the next build tries again
		}
	}
	return latest
}

func digest(text string) string { return fmt.Sprintf("%.12x", sha256.Sum256([]byte(text))) }

func exists(name string) bool {
	_, err := os.Lstat(name)
	return err == nil
}

// A runner runs git commands. After the first error, it runs no more, and they return no output.
type runner struct {
	git.Client

	err error
}

// userRunner returns a runner for the user's repository.
func userRunner(workTree string) *runner { return &runner{Client: git.In(workTree)} }

// run returns the output of a git command without its final newline.
func (r *runner) run(ctx context.Context, stdin string, args ...string) string {
	if r.err != nil {
		return ""
	}
	out, err := r.Feed(ctx, stdin, args...)
	r.err = err
	return strings.TrimSuffix(out, "\n")
}

// find is like run, for a command that exits with 1 if it finds nothing.
func (r *runner) find(ctx context.Context, args ...string) string {
	if r.err != nil {
		return ""
	}
	out := r.run(ctx, "", args...)
	if git.FoundNothing(r.err) {
		r.err = nil
	}
	return out
}
