package worktree

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"millrace/internal/cli/git"
	"millrace/internal/cli/gitdir"
	"millrace/internal/files/uploads"
)

// This file implements git=true, with which the steps get a clean checkout of a commit of the user's files.

func commitChanges(root string, withCredentials, hideBranch bool) (*gitdir.Commit, error) {
	if CacheDir() == os.TempDir() { // other users could read or replace the files there
		return nil, errors.New("git=true needs a cache directory; set HOME or XDG_CACHE_HOME to a writable directory")
	}
	options := gitdir.Options{Cache: filepath.Join(CacheDir(), "git"), Exclude: BackupName, HideBranch: hideBranch}
	options.Withhold = func(file string) bool {
		info, err := os.Lstat(file)
		return !withCredentials && err == nil && looksLikeCredential(file, strings.TrimPrefix(file, root+"/"), fs.FileInfoToDirEntry(info), false)
	}
	commit, err := gitdir.CommitChanges(context.Background(), root, options)
	if err != nil {
		return nil, fmt.Errorf("prepare .git: %w; to upload without it, use git=false", err)
	}
	return commit, nil
}

// Checkout describes the commit that a run on s tests.
func (s Source) Checkout(ctx context.Context) git.Checkout {
	checkout := git.In(s.Dir).Checkout(ctx)
	if s.Commit != nil {
		checkout.Commit, checkout.Time, checkout.Head, checkout.Changed = s.Commit.ID, s.Commit.Time, s.Commit.Head, s.Commit.ID != s.Commit.Head
	} else {
		checkout.Changed = git.In(s.Dir).Line(ctx, "status", "--porcelain") != ""
	}
	return checkout
}

// List returns the files that the upload takes from the directory.
func (s Source) List() (*uploads.Tree, error) {
	if s.Redirect != nil {
		return uploads.Scan(s.Dir, func(string, fs.DirEntry) (bool, error) { return true, nil })
	}
	tree, _, err := Scan(s.Dir, s.Credentials)
	return tree, err
}

// A Clone turns listings of a source into listings of a clean checkout.
type Clone struct {
	*gitdir.Clone

	dirs map[string]bool // the directories that hold files of the work tree
}

// Clone prepares the checkout of s.Commit, or what s.Redirect asks for. listed is a current listing of s. The caller must call Close.
func (s Source) Clone(ctx context.Context, listed *uploads.Tree) (*Clone, error) {
	if s.Redirect != nil {
		served, err := s.Commit.Serve(ctx, *s.Redirect)
		return &Clone{Clone: served, dirs: map[string]bool{".": true}}, err
	}
	committed, unchanged := byName(s.Tree.Entries), map[string]uploads.Entry{}
	for _, e := range listed.Entries {
		if !e.Mode.IsDir() && e == committed[e.Name] && !e.ChangedAfter(s.listedAt) {
			unchanged[e.Name] = e
		}
	}
	prepared, err := s.Commit.Clone(ctx, unchanged)
	if err != nil {
		return nil, fmt.Errorf("prepare .git: %w; to upload without it, use git=false", err)
	}
	c := &Clone{Clone: prepared, dirs: map[string]bool{".": true}}
	for name := range c.Local {
		for dir := path.Dir(name); !c.dirs[dir]; dir = path.Dir(dir) {
			c.dirs[dir] = true
		}
	}
	return c, nil
}

func byName(entries []uploads.Entry) map[string]uploads.Entry {
	named := make(map[string]uploads.Entry, len(entries))
	for _, e := range entries {
		named[e.Name] = e
	}
	return named
}

// Close removes the clone's temporary files. c may be nil.
func (c *Clone) Close() {
	if c != nil {
		_ = os.RemoveAll(c.Dir) // if this fails, a later upload removes them
	}
}

// Filter returns a copy of listed with only the entries that the checkout takes from the work tree, and with git's permissions.
func (c *Clone) Filter(listed *uploads.Tree) *uploads.Tree {
	tree := *listed
	tree.Entries = nil
	for _, e := range listed.Entries {
		switch permissions, isLocal := c.Local[e.Name]; {
		case e.Mode.IsDir() && c.dirs[e.Name]:
			e.Mode = fs.ModeDir | 0o755
		case isLocal && e.Mode.IsRegular():
			e.Mode = permissions
		case !isLocal:
			continue
		}
		tree.Entries = append(tree.Entries, e)
	}
	return &tree
}

// Complete adds the rest of the checkout to a result of Filter.
func (c *Clone) Complete(tree *uploads.Tree) error {
	top, err := os.ReadDir(c.Dir)
	for _, entry := range top {
		err = errors.Join(err, tree.Attach(entry.Name(), filepath.Join(c.Dir, entry.Name())))
	}
	for _, name := range slices.Sorted(maps.Keys(c.GitDirs)) {
		err = errors.Join(err, tree.Attach(name, c.GitDirs[name]))
	}
	listed := maps.Clone(c.dirs)
	tree.Attached = slices.DeleteFunc(tree.Attached, func(e uploads.Entry) bool { // a directory can be in several of the parts
		defer func() { listed[e.Name] = true }()
		return listed[e.Name]
	})
	tree.Files, tree.Bytes = 0, 0
	for e := range tree.All {
		if e.Mode.IsRegular() && e.Mode&0o100 != 0 { // git has applied the user's umask
			e.Mode = 0o755
		}
		if isUsersFile(e) {
			tree.Files, tree.Bytes = tree.Files+1, tree.Bytes+e.Size
		}
	}
	return err
}

// isUsersFile reports whether e is a file or a symlink outside any generated .git.
func isUsersFile(e *uploads.Entry) bool {
	return !e.Mode.IsDir() && !strings.Contains("/"+e.Name, "/.git/")
}
