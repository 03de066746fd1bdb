package gitdir

import (
	"cmp"
	"context"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"millrace/internal/files/uploads"
)

// A Clone says where to find each part of a clean checkout on Linux. Most files are in the work tree. Dir has the others, such as a file
// whose line endings git converts, or one that the user has saved since the commit. Names are relative to the work tree.
type Clone struct {
	Dir      string                 // a temporary directory, which the caller removes
	Local    map[string]fs.FileMode // the files that the work tree supplies, with the permissions that git would give them
	GitDirs  map[string]string      // the generated directory for each .git, which lacks only the index in Dir
	Warnings []string
}

// Clone prepares a clone of c and its submodules. local holds those files of the work tree that have not changed since the commit.
func (c *Commit) Clone(ctx context.Context, local map[string]uploads.Entry) (*Clone, error) {
	dir, err := os.MkdirTemp(c.cache, temporaryPrefix)
	if err != nil {
		return nil, err
	}
	clone := &Clone{Dir: dir, Local: map[string]fs.FileMode{}, GitDirs: map[string]string{}}
	if err := clone.add(ctx, c, ".", local); err != nil {
		_ = os.RemoveAll(dir) // if this fails, tidy deletes it later
		return nil, err
	}
	return clone, nil
}

// add adds the repository that is in the directory prefix.
func (clone *Clone) add(ctx context.Context, c *Commit, prefix string, local map[string]uploads.Entry) error {
	entry, err := c.export(ctx)
	if err != nil {
		return err
	}
	gitDir := path.Join(prefix, ".git")
	if clone.GitDirs[gitDir] = filepath.Join(entry, "git"); exists(filepath.Join(entry, shortenedFile)) {
		clone.Warnings = append(clone.Warnings,
			fmt.Sprintf("%s has only the latest %d commits, so git describe prints something else in a step; tag a newer commit", gitDir, c.maxCommits))
	}
	if err := clone.checkOut(ctx, c, prefix, func(name string) (uploads.Entry, bool) {
		file, ok := local[path.Join(prefix, name)]
		return file, ok
	}); err != nil {
		return err
	}
	for _, name := range slices.Sorted(maps.Keys(c.submodules)) {
		if err := clone.add(ctx, c.submodules[name], path.Join(prefix, name), local); err != nil {
			return err
		}
	}
	return nil
}

// checkOut decides for each file of c whether the work tree supplies it, writes the others to clone.Dir, and writes the index.
func (clone *Clone) checkOut(ctx context.Context, c *Commit, prefix string, local func(name string) (uploads.Entry, bool)) error {
	dir := filepath.Join(clone.Dir, prefix)
	index, uploaded := filepath.Join(dir, ".git", "index"), map[string]uploads.Entry{}
	writeIndex := func() error {
		return os.WriteFile(index, encodeIndex(c.files, c.isSHA256, func(name string) uploads.Entry { return uploaded[name] }), 0o600)
	}
	git := c.isolatedRunner(clone.GitDirs[path.Join(prefix, ".git")], "GIT_WORK_TREE="+dir, "GIT_INDEX_FILE="+index)
	git.Dir, git.err = dir, cmp.Or(os.MkdirAll(filepath.Dir(index), 0o700), writeIndex())
	converted, inLFS := readAttributes(ctx, git, c.files)
	var others []string
	for i, size := range objectSizes(ctx, git, c.files) {
		e := c.files[i]
		file, found := local(e.name)
		found = found && !e.assumeUnchanged                                     // the commit lacks its edits
		isSame := file.Size+int64(len(file.Link)) == size && !converted[e.name] // a conversion of line endings changes the size
		hasSameType := found && e.mode != modeSubmodule && (e.mode == modeSymlink) == (file.Link != "")
		switch {
		case e.skipWorktree: // outside a sparse checkout
		case hasSameType && (isSame || inLFS[e.name]):
			uploaded[e.name], clone.Local[path.Join(prefix, e.name)] = file, 0o644
			if e.mode == modeExecutable {
				clone.Local[path.Join(prefix, e.name)] = 0o755
			}
		default:
			others = append(others, e.name)
		}
	}
	git.runFor(ctx, others, "checkout-index", "-z", "--stdin")
	for _, name := range others {
		if file, found := local(name); found && file.Link == "" { // keep the time, by which a build finds what has changed
			_ = os.Chtimes(filepath.Join(dir, name), file.ModTime(), file.ModTime()) // otherwise the file only seems newer
		}
		uploaded[name], _ = uploads.Stat(filepath.Join(dir, name)) // git.err explains a missing file
	}
	return cmp.Or(git.err, writeIndex())
}

// readAttributes returns the files that a checkout converts, and those in Git LFS, for which the commit has only a pointer.
func readAttributes(ctx context.Context, git *runner, files []indexEntry) (converted, inLFS map[string]bool) {
	converted, inLFS = map[string]bool{}, map[string]bool{}
	if !slices.ContainsFunc(files, func(e indexEntry) bool { return path.Base(e.name) == ".gitattributes" }) {
		return converted, inLFS
	}
	names := make([]string, len(files))
	for i, e := range files {
		names[i] = e.name
	}
	output := git.runFor(ctx, names, "check-attr", "-z", "--cached", "--stdin", "filter", "eol", "ident", "working-tree-encoding")
	for record := range slices.Chunk(strings.Split(output, "\x00"), 3) { // a name, an attribute and its value
		switch value := record[len(record)-1]; {
		case len(record) < 3, value == "unspecified", value == "unset", value == "lf":
		case value == "lfs":
			inLFS[record[0]] = true
		default:
			converted[record[0]] = true
		}
	}
	return converted, inLFS
}
