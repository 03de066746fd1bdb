package download

import (
	"errors"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"millrace/internal/cli/cmd/run/plan"
	"millrace/internal/cli/worktree"
)

// ParseOutputs parses values of the form WORKSPACE:PATH=DIR.
func ParseOutputs(values []string) (outputs []plan.Output, _ error) {
	for _, text := range values {
		o, err := parseOutput(text)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", text, err)
		}
		outputs = append(outputs, o)
	}
	return outputs, nil
}

func parseOutput(text string) (plan.Output, error) {
	from, dir, _ := strings.Cut(text, "=")
	workspace, name, _ := strings.Cut(from, ":")
	o := plan.Output{Workspace: workspace, Path: path.Clean(name), Dir: dir}
	if workspace == "" || name == "" || dir == "" {
		return o, errors.New("use WORKSPACE:PATH=DIR, such as source:build/reports=./reports")
	}
	if !filepath.IsLocal(o.Path) {
		return o, errors.New("PATH must be relative to the workspace, and inside it")
	}
	if info, err := os.Stat(dir); err == nil && !info.IsDir() {
		return o, fmt.Errorf("%s is a file; name the directory to copy into", dir)
	}
	_, err := destination(dir)
	return o, err
}

// destination returns the --out directory dir as an absolute path without symlinks. It fails if dir is inside a git directory or .millrace-backup.
func destination(dir string) (string, error) {
	root, err := worktree.Resolve(dir)
	if err != nil {
		return "", err
	}
	protected := gitDirsAround(root)
	for parent := range worktree.Ancestors(root) {
		if reserved(filepath.Base(parent)) || protected.contains(parent) {
			return "", fmt.Errorf("a download never writes inside %s; name another directory", parent)
		}
	}
	return root, nil
}

// reserved reports whether any file system would treat name as .git or as the backup directory. HFS+ ignores certain invisible characters.
// NTFS ignores trailing dots, trailing spaces and a ":stream" suffix. It also splits at backslashes and has short names such as git~1.
func reserved(name string) bool {
	name = strings.Map(func(r rune) rune {
		if isIgnoredByHFS(r) {
			return -1
		}
		return r
	}, name)
	for part := range strings.SplitSeq(name, `\`) {
		part, _, _ = strings.Cut(part, ":")
		part = strings.TrimRight(part, ". ")
		if strings.EqualFold(part, ".git") || strings.EqualFold(part, "git~1") || strings.EqualFold(part, worktree.BackupName) {
			return true
		}
	}
	return false
}

func isIgnoredByHFS(r rune) bool {
	within := func(first, last rune) bool { return r >= first && r <= last }
	switch {
	case within(0x200c, 0x200f), within(0x202a, 0x202e), within(0x206a, 0x206f): // joiners, direction marks and shaping controls
		return true
	default:
		return r == 0xfeff // the byte order mark
	}
}

// gitDirs holds the paths of git directories that are not named .git. Git allows this: .git can be a symlink, or a file that holds the real path.
type gitDirs []string

func gitDirsAround(dir string) (dirs gitDirs) {
	for parent := range worktree.Ancestors(dir) {
		dirs.add(parent)
	}
	return dirs
}

// add records the git directories that workTree/.git points to, if any.
func (g *gitDirs) add(workTree string) {
	dir := filepath.Join(workTree, ".git")
	if !worktree.Exists(dir) {
		return
	}
	dir = follow(dir, "gitdir: ", dir)
	// In a linked work tree (git worktree add), the file commondir points to the main repository's git directory.
	for _, name := range []string{dir, follow(dir+"/commondir", "", dir)} {
		if resolved, err := worktree.Resolve(name); err == nil && !strings.Contains(resolved+"/", "/.git/") {
			*g = append(*g, resolved)
		}
	}
}

// follow reads a file whose content is prefix followed by a path, and returns that path. For any other file, it returns fallback.
func follow(file, prefix, fallback string) string {
	text, err := os.ReadFile(file)
	target, ok := strings.CutPrefix(strings.TrimSpace(string(text)), prefix)
	switch {
	case err != nil || !ok:
		return fallback
	case filepath.IsAbs(target):
		return target
	default:
		return filepath.Dir(file) + "/" + target
	}
}

func (g *gitDirs) contains(dir string) bool {
	return slices.ContainsFunc(*g, func(gitDir string) bool { return gitDir == dir || worktree.SameFile(gitDir, dir) })
}
