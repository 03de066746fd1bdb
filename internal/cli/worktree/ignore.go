package worktree

import (
	"fmt"
	"io/fs"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"millrace/internal/cli/terminal"
	"millrace/internal/files/uploads"
)

// Scan lists the files in dir to upload. It skips .git, .millrace-backup and the files that git ignores. It runs git to find the ignored files,
// because only git applies all the rules: parent directories' .gitignore files, global excludes, and the exception for tracked files.
// Rules from outside dir do not apply if dir is in no repository or is itself ignored. Scan warns if the user may be relying on such rules.
func Scan(dir string) (tree *uploads.Tree, warnings []string, err error) {
	root, err := Resolve(dir)
	if err != nil {
		return nil, nil, err
	}
	if _, missing := exec.LookPath("git"); missing != nil {
		tree, err := scanWithoutGit(dir, root, missing)
		return tree, nil, err
	}
	top, err := listWorkTree(root)
	if err != nil {
		return nil, nil, err
	}
	f := &filter{root: root, scopes: []scope{{workTree: top}}}
	if tree, err = uploads.Scan(dir, f.skip); err != nil {
		return nil, nil, err
	}
	switch outer := outerGitignore(root); {
	case len(f.exposed) > 0:
		warnings = append(warnings, fmt.Sprintf("git ignores %s itself, so no ignore rules from outside it apply, and these ignored files are uploaded: %s; "+
			"to keep them local, list them in %s", dir, terminal.Summarize(f.exposed), filepath.Join(dir, ".gitignore")))
	case top.standalone && top.unignored == nil && outer != "":
		warnings = append(warnings, fmt.Sprintf("the ignore rules in %s do not apply, because git finds no repository that contains %s; "+
			"to keep files local, list them in %s", outer, dir, filepath.Join(dir, ".gitignore")))
	}
	return tree, warnings, nil
}

// scanWithoutGit lists the files to upload when git is not installed. It fails if it finds a .git or .gitignore that could exclude files.
func scanWithoutGit(dir, root string, missing error) (*uploads.Tree, error) {
	needsGit := func(name string) error {
		return fmt.Errorf("%s needs git to find the ignored files; install git: %w", name, missing)
	}
	for parent := range Ancestors(root) {
		if name := filepath.Join(parent, ".git"); Exists(name) {
			return nil, needsGit(name)
		}
	}
	if name := outerGitignore(root); name != "" {
		return nil, needsGit(name)
	}
	return uploads.Scan(dir, func(name string, entry fs.DirEntry) (bool, error) {
		if entry.Name() == ".gitignore" || entry.Name() == ".git" {
			return false, needsGit(name)
		}
		return entry.Name() == BackupName, nil
	})
}

// outerGitignore returns the nearest .gitignore above root, or "". The search stops at the top of the git repository.
// Outside a repository, it stops at the working directory.
func outerGitignore(root string) (found string) {
	workingDir, _ := Resolve(".")
	inProject := ""
	for parent := range Ancestors(root) {
		if name := filepath.Join(parent, ".gitignore"); found == "" && parent != root && Exists(name) {
			found = name
		}
		if Exists(filepath.Join(parent, ".git")) {
			return found
		} else if parent == workingDir {
			inProject = found
		}
	}
	return inProject
}

// A filter decides which files to skip during one walk of the uploaded directory.
type filter struct {
	root    string
	scopes  []scope  // the git work trees that contain the current file, outermost first
	exposed []string // uploaded files that match an ignore rule from outside root; filled only if git ignores root itself
}

type scope struct {
	*workTree

	prefix string // the work tree's path relative to the uploaded directory, with a trailing slash
	sealed bool   // git treats this directory as a separate repository, so the enclosing work tree's rules do not apply in it
}

func (f *filter) skip(name string, entry fs.DirEntry) (bool, error) {
	if entry.Name() == ".git" || entry.Name() == BackupName {
		return true, nil
	}
	f.scopes = slices.DeleteFunc(f.scopes, func(s scope) bool { return !strings.HasPrefix(name, s.prefix) })
	sealed := false
	for _, s := range slices.Backward(f.scopes) {
		inner := strings.TrimPrefix(name, s.prefix)
		if included, err := s.includes(inner, entry); err != nil || !included {
			return true, err
		}
		if s.unignored != nil && !entry.IsDir() && s.unignored.files[fold(inner)] == nil {
			f.exposed = append(f.exposed, name)
		}
		if sealed = sealed || s.repositories[fold(inner)]; s.sealed {
			break
		}
	}
	// A submodule or a nested repository has its own rules.
	if dir := filepath.Join(f.root, name); entry.IsDir() && (sealed || Exists(filepath.Join(dir, ".git"))) {
		nested, err := listWorkTree(dir)
		if err != nil {
			return true, err
		}
		f.scopes = append(f.scopes, scope{nested, name + "/", sealed})
	}
	return false, nil
}
