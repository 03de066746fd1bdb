package worktree

import (
	"context"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/text/unicode/norm"

	"millrace/internal/cli/git"
)

// A workTree lists a directory's files, except those that git ignores. It asks git for the files to include, because git's list of ignored files is
// unreliable: Git before 2.32 omits those inside untracked directories, and Git on macOS converts names to Unicode NFC.
type workTree struct {
	dir string
	// standalone means that dir is in no repository, or is itself ignored. Only the .gitignore files inside it then apply.
	standalone bool
	// unignored is set if git ignores dir itself. It lists the files that git would include if dir were not ignored.
	unignored *workTree

	// The keys of these maps are paths, normalized by the function fold.
	files        map[string][]string // the paths exactly as git listed them; several can have the same key
	untracked    map[string]bool
	parents      map[string]bool // the directories that hold listed files
	repositories map[string]bool // submodules and nested repositories, whose files are not listed
	ignoredDirs  map[string]bool // the directories that git ignores; needed only for those without files, so filled on first use
}

func listWorkTree(dir string) (*workTree, error) {
	out, err := git.In(dir).Run(context.Background(), "rev-parse", "--is-inside-work-tree", "--show-prefix")
	if err != nil && !strings.Contains(strings.ToLower(err.Error()), "not a git repository") {
		return nil, fmt.Errorf("cannot find the ignored files: %w", err) // uploading anyway could send files that the user has excluded
	}
	w := &workTree{dir: dir}
	if prefix, inside := strings.CutPrefix(out, "true\n"); inside {
		prefix = strings.TrimSuffix(prefix, "\n")
		ignored := false
		if prefix != "" { // never treat the repository's root as ignored, although a rule such as * matches it
			if ignored, err = w.ignores("."); err != nil {
				return nil, err
			}
		}
		if ignored {
			w.unignored = &workTree{dir: dir}
			err = w.unignored.list(unignore(prefix)...)
		} else {
			err = w.list()
		}
		if err != nil || !ignored && !w.repositories["."] { // "." is a submodule without .git
			return w, err
		}
	}
	w.standalone = true
	return w, w.list()
}

// unignore returns flags that make git ls-files treat a directory and its parents as not ignored. The argument prefix is the directory's
// path within the repository.
func unignore(prefix string) (flags []string) {
	special := regexp.MustCompile(`[\\*?[ ]`)
	for dir := path.Clean(prefix); dir != "."; dir = path.Dir(dir) {
		flags = append(flags, "--exclude=!/"+special.ReplaceAllString(dir, `\$0`))
	}
	return flags
}

func (w *workTree) list(flags ...string) error {
	w.files, w.parents, w.repositories = map[string][]string{}, map[string]bool{}, map[string]bool{}
	w.untracked = map[string]bool{}
	add := func(name string, isRepository bool) {
		key := fold(path.Clean(name))
		w.files[key] = append(w.files[key], path.Clean(name))
		if isRepository {
			w.repositories[key] = true
		}
		for dir := path.Dir(key); !w.parents[dir]; dir = path.Dir(dir) {
			w.parents[dir] = true
		}
	}
	tracked, err := w.git("ls-files", "-z", "--stage")
	if err != nil {
		return err
	}
	for line := range strings.SplitSeq(tracked, "\x00") {
		if _, name, ok := strings.Cut(line, "\t"); ok {
			add(strings.Clone(name), strings.HasPrefix(line, "160000 "))
		}
	}
	untracked, err := w.git(append([]string{"ls-files", "-z", "--others", "--exclude-standard"}, flags...)...)
	for name := range strings.SplitSeq(untracked, "\x00") {
		if name != "" {
			add(name, strings.HasSuffix(name, "/"))
			w.untracked[fold(name)] = true
		}
	}
	return err
}

func (w *workTree) listIgnoredDirs() error {
	if w.ignoredDirs != nil {
		return nil
	}
	w.ignoredDirs = map[string]bool{}
	ignored, err := w.git("ls-files", "-z", "--others", "--ignored", "--exclude-standard", "--directory")
	for name := range strings.SplitSeq(ignored, "\x00") {
		if dir, ok := strings.CutSuffix(name, "/"); ok {
			w.ignoredDirs[fold(dir)] = true
		}
	}
	return err
}

// fold normalizes case and Unicode form, so that names which macOS treats as the same file become equal.
func fold(name string) string { return strings.ToLower(norm.NFC.String(name)) }

// includes reports whether to upload a file or directory, that is, whether git does not ignore it.
func (w *workTree) includes(name string, entry fs.DirEntry) (bool, error) {
	key := fold(name)
	spellings := w.files[key]
	switch {
	case entry.IsDir():
		if w.parents[key] || w.repositories[key] {
			return true, nil
		} else if holdsFiles(filepath.Join(w.dir, name)) {
			return false, nil // all of them are ignored
		}
		err := w.listIgnoredDirs()
		return !w.ignoredDirs[key] && !w.ignoredDirs[path.Dir(key)], err // git lists "." if it ignores everything
	case slices.Contains(spellings, name), slices.ContainsFunc(spellings, func(listed string) bool {
		return SameFile(filepath.Join(w.dir, name), filepath.Join(w.dir, listed))
	}):
		return true, nil
	case spellings == nil && entry.Type()&^fs.ModeSymlink == 0:
		return false, nil
	}
	// Run git check-ignore for the cases that git ls-files does not settle: a special file such as a socket, or a name that differs from a
	// listed name only in case or Unicode form.
	ignored, err := w.ignores(name)
	return !ignored, err
}

func holdsFiles(dir string) (found bool) {
	// Errors are ignored here, because the upload walks the directory again and reports them.
	_ = filepath.WalkDir(dir, func(_ string, entry fs.DirEntry, err error) error {
		if found = err == nil && entry.Type()&^fs.ModeSymlink == 0; found {
			return fs.SkipAll
		}
		return nil
	})
	return found
}

func (w *workTree) ignores(name string) (bool, error) {
	_, err := w.git("check-ignore", "--quiet", "./"+name) // "./" stops git from reading a leading colon as pathspec magic
	if git.FoundNothing(err) || err != nil && strings.Contains(err.Error(), "is in submodule") {
		return false, nil
	}
	return err == nil, err
}

// git runs a git command for this work tree. For a standalone work tree, it points git at an empty repository. That repository
// is kept in the cache directory, because a temporary one would be left behind whenever the process is killed.
func (w *workTree) git(args ...string) (string, error) {
	if !w.standalone {
		return git.In(w.dir).Run(context.Background(), args...)
	}
	cache := CacheDir()
	empty := filepath.Join(cache, "empty.git")
	if shared := cache == os.TempDir(); shared || !isIntactRepository(empty) {
		fresh, err := os.MkdirTemp(cache, "millrace-git")
		if err != nil {
			fresh, err = os.MkdirTemp("", "millrace-git")
		}
		if err != nil {
			return "", err
		}
		defer func() { _ = os.RemoveAll(fresh) }()
		if _, err := git.In(fresh).Run(context.Background(), "init", "--quiet", "--bare", "--template="); err != nil {
			return "", err
		}
		if shared || os.Rename(fresh, empty) != nil {
			empty = fresh
		}
	}
	return git.In(w.dir).Run(context.Background(), append([]string{"--git-dir", empty, "--work-tree", "."}, args...)...)
}

func isIntactRepository(gitDir string) bool {
	return Exists(gitDir+"/HEAD") && Exists(gitDir+"/objects") && Exists(gitDir+"/refs")
}
