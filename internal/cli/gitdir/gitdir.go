// Package gitdir turns the user's repository into the clone that a pull request would get.
//
//	commit the uncommitted changes (commit.go) ─▶ generate a .git (build.go) ─▶ check out what the work tree cannot supply (checkout.go)
//
// Nothing is copied from the user's .git. The directory is generated from an allow-list (state.go):
//
//   - HEAD, the current branch, its upstream, origin's default branch, and the tags in their history
//   - the latest MaxCommits commits of each, and the files of their tips, of the merge bases and of the branch's own commits
//
// It can also build the server's repository after a push of that commit (serve.go).
//
// Guarantees:
//
//  1. Every object is reachable from a ref that the directory has.
//  2. The user's repository is only read, and git never contacts a remote.
//  3. Without changes, the commit is the user's HEAD. Otherwise its ID depends only on HEAD and on the changes.
//  4. A directory never changes after export has returned it.
//  5. A new commit adds a small pack, and leaves the existing packs as they are (packs.go).
package gitdir

import (
	"context"
	"crypto/sha256"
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

	// temporaryPrefix starts the name of a directory in the cache that counts as superseded from the start.
	temporaryPrefix = "building-"
)

// export returns the cache entry that has the .git for c. It reuses an entry until the refs or the changes differ.
func (c *Commit) export(ctx context.Context) (entry string, _ error) {
	prefix, now := c.entryPrefix(), time.Now()
	entry = prefix + digest(fmt.Sprint(c.maxCommits, *c.state))
	if intact(entry) && os.Chtimes(entry, now, now) == nil {
		return entry, nil
	}
	return entry, build(ctx, c, entry, tidy(c.cache, prefix))
}

func (c *Commit) entryPrefix() string {
	return filepath.Join(c.cache, digest(fmt.Sprint(c.workTree, c.isServed))+"-")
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
		superseded := strings.HasPrefix(name, prefix) || strings.HasPrefix(filepath.Base(name), temporaryPrefix)
		age := time.Since(at)
		isUnused := age > abandonedAge || superseded && age > supersededAge
		if name != latest && isUnused {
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

// isolatedRunner returns a runner for a generated gitDir. It borrows c's objects, but not the user's configuration, so it knows no
// remote, hook or filter.
func (c *Commit) isolatedRunner(gitDir string, env ...string) *runner {
	return &runner{Dir: c.workTree, Env: append([]string{
		"PATH=" + os.Getenv("PATH"), "LC_ALL=C", "GIT_CONFIG_NOSYSTEM=1", "GIT_ATTR_NOSYSTEM=1", "GIT_LITERAL_PATHSPECS=1", "GIT_DIR=" + gitDir,
		"GIT_ALTERNATE_OBJECT_DIRECTORIES=" + quote(c.objectsDir) + string(os.PathListSeparator) + quote(c.newObjects),
		"GIT_CONFIG_PARAMETERS='core.packedGitWindowSize=8m' 'core.packedGitLimit=32m' 'core.deltaBaseCacheLimit=16m' 'core.bigFileThreshold=16m' " +
			"'fastimport.unpackLimit=0'",
	}, env...)}
}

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

// runFor runs a command that reads records from standard input, each followed by a zero byte. It does nothing without records.
func (r *runner) runFor(ctx context.Context, records []string, args ...string) string {
	if len(records) == 0 {
		return ""
	}
	return r.run(ctx, strings.Join(records, "\x00")+"\x00", args...)
}

// split returns the records in the output of a command with the option -z.
func split(output string) []string {
	return strings.FieldsFunc(output, func(r rune) bool { return r == 0 })
}
