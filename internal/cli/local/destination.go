package local

import (
	"errors"
	"fmt"
	"io/fs"
	"iter"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// destination returns the --out directory dir as an absolute path without symlinks. It fails if dir is inside a git directory or .millrace-backup.
func destination(dir string) (string, error) {
	root, err := resolve(dir)
	if err != nil {
		return "", err
	}
	protected := gitDirsAround(root)
	for parent := range ancestors(root) {
		if reserved(filepath.Base(parent)) || protected.contains(parent) {
			return "", fmt.Errorf("a download never writes inside %s; name another directory", parent)
		}
	}
	return root, nil
}

// resolve returns name as an absolute path without symlinks. Unlike filepath.EvalSymlinks, it accepts a path that does not exist yet.
func resolve(name string) (string, error) {
	if !filepath.IsAbs(name) {
		workingDir, err := os.Getwd()
		if err != nil {
			return "", err
		}
		name = workingDir + "/" + name // filepath.Join would drop "link/..", which need not lead back
	}
	resolved := "/"
	for element := range strings.SplitSeq(name, "/") {
		resolved = filepath.Join(resolved, element)
		if target, err := filepath.EvalSymlinks(resolved); err == nil {
			resolved = target
		} else if !errors.Is(err, fs.ErrNotExist) {
			return "", err
		}
	}
	return resolved, nil
}

// ancestors yields dir, which must be absolute, and then each of its parents.
func ancestors(dir string) iter.Seq[string] {
	return func(yield func(string) bool) {
		for yield(dir) && dir != filepath.Dir(dir) {
			dir = filepath.Dir(dir)
		}
	}
}

// reserved reports whether any file system would treat name as .git or as the backup directory. HFS+ ignores certain invisible characters.
// NTFS ignores trailing dots, trailing spaces and a ":stream" suffix. It also splits at backslashes and has short names such as git~1.
func reserved(name string) bool {
	name = strings.Map(func(r rune) rune {
		if r >= 0x200c && r <= 0x200f || r >= 0x202a && r <= 0x202e || r >= 0x206a && r <= 0x206f || r == 0xfeff {
			return -1
		}
		return r
	}, name)
	for part := range strings.SplitSeq(name, `\`) {
		part, _, _ = strings.Cut(part, ":")
		if part = strings.TrimRight(part, ". "); strings.EqualFold(part, ".git") || strings.EqualFold(part, "git~1") || strings.EqualFold(part, backupName) {
			return true
		}
	}
	return false
}

// gitDirs holds the paths of git directories that are not named .git. Git allows this: .git can be a symlink, or a file that holds the real path.
type gitDirs []string

func gitDirsAround(dir string) (dirs gitDirs) {
	for parent := range ancestors(dir) {
		dirs.add(parent)
	}
	return dirs
}

// add records the git directories that workTree/.git points to, if any.
func (g *gitDirs) add(workTree string) {
	dir := filepath.Join(workTree, ".git")
	if !exists(dir) {
		return
	}
	dir = follow(dir, "gitdir: ", dir)
	// In a linked work tree (git worktree add), the file commondir points to the main repository's git directory.
	for _, name := range []string{dir, follow(dir+"/commondir", "", dir)} {
		if resolved, err := resolve(name); err == nil && !strings.Contains(resolved+"/", "/.git/") {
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
	return slices.ContainsFunc(*g, func(gitDir string) bool { return gitDir == dir || sameFile(gitDir, dir) })
}
