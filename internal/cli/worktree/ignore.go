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
//
// Rules from outside dir do not apply if dir is in no repository or is itself ignored, because they would exclude a build's output.
// Scan warns about the files that they would exclude. It skips the untracked files that look like credentials, unless withCredentials is set.
func Scan(dir string, withCredentials bool) (tree *uploads.Tree, warnings []string, err error) {
	root, err := Resolve(dir)
	if err != nil {
		return nil, nil, err
	}
	if _, missing := exec.LookPath("git"); missing != nil {
		return scanWithoutGit(dir, root, withCredentials, missing)
	}
	top, err := listWorkTree(root)
	if err != nil {
		return nil, nil, err
	}
	outer := outerGitignore(root)
	lostRules := top.standalone && top.unignored == nil && outer != ""
	f := &filter{root: root, withCredentials: withCredentials, scopes: []scope{{workTree: top, lostRules: lostRules}}}
	if tree, err = uploads.Scan(dir, f.skip); err != nil {
		return nil, nil, err
	}
	warnings = withheldWarning(dir, f.withheld)
	switch {
	case len(f.exposed) > 0:
		warnings = append(warnings, fmt.Sprintf("git ignores %s itself, so no ignore rules from outside it apply, and these ignored files are uploaded: %s; "+
			"to keep them local, list them in %s", dir, terminal.Summarize(f.exposed), filepath.Join(dir, ".gitignore")))
	case lostRules:
		warnings = append(warnings, fmt.Sprintf("the ignore rules in %s do not apply, because git finds no repository that contains %s; "+
			"to keep files local, list them in %s", outer, dir, filepath.Join(dir, ".gitignore")))
	}
	return tree, warnings, nil
}

// scanWithoutGit lists the files to upload when git is not installed. It fails if it finds a .git or .gitignore that could exclude files.
func scanWithoutGit(dir, root string, withCredentials bool, missing error) (*uploads.Tree, []string, error) {
	needsGit := func(name string) error {
		return fmt.Errorf("%s needs git to find the ignored files; install git: %w", name, missing)
	}
	for parent := range Ancestors(root) {
		if name := filepath.Join(parent, ".git"); Exists(name) {
			return nil, nil, needsGit(name)
		}
	}
	if name := outerGitignore(root); name != "" {
		return nil, nil, needsGit(name)
	}
	var withheld []string
	tree, err := uploads.Scan(dir, func(name string, entry fs.DirEntry) (bool, error) {
		if entry.Name() == ".gitignore" || entry.Name() == ".git" {
			return false, needsGit(name)
		} else if !withCredentials && looksLikeCredential(filepath.Join(root, name), name, entry, false) {
			withheld = append(withheld, name)
			return true, nil
		}
		return entry.Name() == BackupName, nil
	})
	return tree, withheldWarning(dir, withheld), err
}

func withheldWarning(dir string, withheld []string) []string {
	if len(withheld) == 0 {
		return nil
	}
	return []string{fmt.Sprintf("these untracked files in %s look like credentials, and are not uploaded: %s; "+
		"to upload them, use git add, or add the option credentials=true to -w", dir, terminal.Summarize(withheld))}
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
	withCredentials bool

	root    string
	scopes  []scope  // the git work trees that contain the current file, outermost first
	exposed []string // uploaded files that match an ignore rule from outside root; filled only if git ignores root itself
	// withheld lists the untracked files that are not uploaded because they look like credentials.
	withheld []string
}

type scope struct {
	*workTree

	prefix string // the work tree's path relative to the uploaded directory, with a trailing slash
	sealed bool   // git treats this directory as a separate repository, so the enclosing work tree's rules do not apply in it
	// lostRules means that a .gitignore outside the work tree does not apply.
	lostRules bool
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
		if !entry.IsDir() && f.withholds(s, name, entry) {
			return true, nil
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
		f.scopes = append(f.scopes, scope{workTree: nested, prefix: name + "/", sealed: sealed})
	}
	return false, nil
}

// withholds reports whether to skip a file that s does not ignore.
func (f *filter) withholds(s scope, name string, entry fs.DirEntry) bool {
	hasOwnRule := s.unignored != nil && s.unignored.files[fold(strings.TrimPrefix(name, s.prefix))] == nil
	isUntracked := s.untracked[fold(strings.TrimPrefix(name, s.prefix))]
	needsCheck := isUntracked && !f.withCredentials
	if needsCheck && looksLikeCredential(filepath.Join(f.root, name), name, entry, hasOwnRule || s.lostRules) {
		f.withheld = append(f.withheld, name)
		return true
	}
	if hasOwnRule {
		f.exposed = append(f.exposed, name)
	}
	return false
}
