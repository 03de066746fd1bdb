// Package project finds what `millrace run` needs when it gets no -f: the working tree, the files that hold its Tekton definitions,
// and the flags that are saved in it.
//
// Guarantees:
//
//  1. A file that looks like a Tekton definition is listed even if it is invalid, so that lint reports it.
//  2. A saved flag takes effect only with the user's approval if it reaches outside the working tree (trust.go).
//  3. Saving keeps the file's other entries and its comments.
package project

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"millrace/internal/base/utf8text"
	"millrace/internal/cli/git"
	"millrace/internal/cli/identity"
	"millrace/internal/cli/worktree"
)

// A Project is the git repository that contains the current directory, or else that directory.
type Project struct {
	root, current string // absolute, without symlinks
	inGit         bool
	viaSymlink    bool // $PWD has a symlink, so ".." is ambiguous
	getenv        func(string) string
}

// Find returns the project of the current directory.
func Find(ctx context.Context, getenv func(string) string) (*Project, error) {
	written, err := os.Getwd()
	if err != nil {
		return nil, err
	}
	current, err := filepath.EvalSymlinks(written)
	if err != nil {
		return nil, err
	}
	home, _ := filepath.EvalSymlinks(getenv("HOME"))
	top := RepositoryOf(ctx, current, home)
	p := &Project{root: cmp.Or(top, current), current: current, inGit: top != "", viaSymlink: written != current, getenv: getenv}
	if p.root == home || p.root == filepath.Dir(p.root) {
		return nil, fmt.Errorf("%s is not a project, so it is not uploaded; change to your project's directory, or name the YAML files with -f", p.root)
	}
	return p, nil
}

// RepositoryOf returns the top directory of the git repository that contains dir, or "". A repository in the home directory holds dotfiles,
// so it does not count. A directory that git ignores is not part of its repository.
func RepositoryOf(ctx context.Context, dir, home string) string {
	dir, _ = worktree.Resolve(dir)
	home, _ = filepath.EvalSymlinks(home)
	top := git.In(dir).Line(ctx, "rev-parse", "--show-toplevel")
	if top == home || top != dir && git.In(dir).Line(ctx, "check-ignore", dir) != "" {
		return ""
	}
	return top
}

// Identity describes the checkout that contains dir. Outside a repository, dir itself is the checkout.
func Identity(ctx context.Context, dir string, getenv func(string) string) identity.Identity {
	dir, _ = worktree.Resolve(dir)
	top := RepositoryOf(ctx, dir, getenv("HOME"))
	id := identity.Identity{Checkout: identity.Key(cmp.Or(top, dir)), User: cmp.Or(git.In(dir).Line(ctx, "config", "user.name"), getenv("USER"))}
	if top != "" {
		id.Repository = cmp.Or(git.In(top).Checkout(ctx).URL, fmt.Sprintf("%s@%.8s", filepath.Base(top), id.Checkout))
	}
	return id
}

// Root returns the path of the working tree. It starts with "." or "/", as -w requires.
func (p *Project) Root() string { return p.relative(p.root) }

// relative returns an absolute path as seen from the current directory.
func (p *Project) relative(path string) string {
	relative, err := filepath.Rel(p.current, path)
	if err != nil || p.viaSymlink && !filepath.IsLocal(relative) {
		return path
	}
	return relative
}

// Definitions returns the files with Tekton definitions in the first directory that has any. It tries .tekton and tekton in the current
// directory and in each parent up to the root, then the current directory, and then the root.
func (p *Project) Definitions(ctx context.Context) ([]string, error) {
	var dirs []string
	for dir := range worktree.Ancestors(p.current) {
		if dirs = append(dirs, filepath.Join(dir, ".tekton"), filepath.Join(dir, "tekton")); dir == p.root {
			break
		}
	}
	hint := "write a pipeline with millrace init, or name your YAML files with -f"
	for _, dir := range slices.Compact(append(dirs, p.current, p.root)) {
		files, hasChart, err := p.definitionsIn(ctx, dir)
		if err != nil || len(files) > 0 {
			return files, err
		} else if hasChart {
			hint = "for those in a Helm chart, use helm template CHART | millrace run -f - --clone-task auto"
		}
	}
	return nil, fmt.Errorf("found no Tekton definitions in .tekton, tekton or %s; %s", p.root, hint)
}

// tektonObject matches either the API group or the kind, so that a typo in one of them does not hide a file.
var tektonObject = regexp.MustCompile(`apiVersion["']?\s*:\s*["']?tekton\.dev/|kind["']?\s*:\s*["']?(Task|Pipeline|StepAction)(Run)?\b` +
	`|(?im:^kind:\s*(task|pipeline)run\b)`)

// definitionsIn lists the Tekton files below dir, except those that git ignores. It also reports whether it skipped Helm templates of such files.
func (p *Project) definitionsIn(ctx context.Context, dir string) (files []string, hasChart bool, err error) {
	if info, err := os.Stat(dir); err != nil || !info.IsDir() {
		return nil, false, nil //nolint:nilerr // most of the directories to try do not exist
	}
	ignored := map[string]bool{}
	listing, _ := git.In(dir).Run(ctx, "ls-files", "-z", "--others", "--ignored", "--exclude-standard", "--directory") // fails outside a repository
	for name := range strings.SplitSeq(listing, "\x00") {
		ignored[strings.TrimSuffix(name, "/")] = p.inGit
	}
	templates := "" // the latest Helm chart's directory of templates
	err = fs.WalkDir(os.DirFS(dir), ".", func(name string, entry fs.DirEntry, err error) error {
		path := filepath.Join(dir, name)
		switch {
		case name == ".":
			return err
		case err != nil:
			return fmt.Errorf("read %s: %w", p.relative(path), errors.Unwrap(err))
		case !entry.IsDir():
			switch {
			case ignored[name] || !mayBeTekton(path):
			case templates != "" && strings.HasPrefix(name, templates):
				hasChart = true
			default:
				files = append(files, p.relative(path))
			}
		// Outside a repository, the subdirectories may be unrelated projects.
		case ignored[name], !p.inGit && dir == p.root, slices.Contains([]string{".git", worktree.BackupName, "node_modules", "vendor"}, entry.Name()):
			return fs.SkipDir
		case entry.Name() == "templates" && worktree.Exists(filepath.Join(path, "..", "Chart.yaml")):
			templates = name + "/"
		}
		return nil
	})
	return files, hasChart, err
}

func mayBeTekton(path string) bool {
	if extension := strings.ToLower(filepath.Ext(path)); extension != ".yaml" && extension != ".yml" || filepath.Base(path) == FileName {
		return false
	}
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
		return false
	}
	text, err := os.ReadFile(path)
	return err != nil || tektonObject.Match(utf8text.Decode(text))
}
