// Package worktree reads the user's directories: which files git does not ignore, which differ from HEAD, and when they change.
package worktree

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/api/resource"

	"millrace/internal/cli/gitdir"
	"millrace/internal/files/uploads"
)

// A Source is a directory to upload: the value of -w NAME=./DIR[,into=SUBDIR][,size=SIZE][,git=true][,credentials=true].
type Source struct {
	Workspace, Dir string
	Options        string // as written, each after a comma
	Into, Size     string
	Git            bool
	Credentials    bool     // also upload the files that seem or are known to hold credentials
	Caches         []string // the values of --cache, relative to the workspace
	Definitions    []string // the absolute paths of the files that the run embeds
	// Redirect is set if the workspace receives the repository for the run's own clones, instead of the files.
	Redirect *gitdir.Redirect

	Root         string         // Dir as an absolute path without symlinks
	IsRepository bool           // Root is the top directory of a git repository
	Tree         *uploads.Tree  // the files that Dir held when the flag was parsed
	Commit       *gitdir.Commit // the commit of those files, if IsRepository
	Warnings     []string       // such as about ignore rules that do not apply

	listedAt time.Time // before Tree and Commit were made
}

func (s Source) String() string { return s.Workspace + "=" + s.Dir + s.Options }

// ParseSource parses the value of -w for a directory, and lists the files to upload.
func ParseSource(workspace, value string) (Source, error) {
	return parseSource(workspace, value, forUpload)
}

// ListRepository is like ParseSource, for a directory that is only read.
func ListRepository(dir string) (Source, error) { return parseSource("", dir, forReading) }

type purpose int

const (
	forReading purpose = iota
	forUpload
	forWorkingTree
)

// ParseWorkingTree is like ParseSource, for the directory that a run tests in place of the server's commit.
func ParseWorkingTree(dir string) (Source, error) { return parseSource("", dir, forWorkingTree) }

func parseSource(workspace, value string, use purpose) (Source, error) {
	s := Source{Workspace: workspace, Dir: value, Into: "."}
	// A directory's name may contain a comma. So strip one ",option" at a time from the end, and stop as soon as the remaining path exists.
	for _, err := os.Stat(s.Dir); err != nil; _, err = os.Stat(s.Dir) {
		comma := strings.LastIndex(s.Dir, ",")
		if comma < 0 {
			return s, fmt.Errorf("%w; name an existing directory", err)
		}
		if err := s.setOption(s.Dir[comma+1:]); err != nil {
			return s, err
		}
		s.Dir = s.Dir[:comma]
	}
	if info, err := os.Stat(s.Dir); err != nil || !info.IsDir() {
		return s, fmt.Errorf("%s is not a directory; name the directory that holds it", s.Dir)
	}
	if !filepath.IsLocal(s.Into) {
		return s, errors.New("into must be a relative path inside the workspace")
	}
	s.Options = strings.TrimPrefix(value, s.Dir)
	var err error
	if s.Root, err = Resolve(s.Dir); err != nil {
		return s, err
	}
	err = checkRepository(s.Root)
	if s.IsRepository = err == nil; s.Git && !s.IsRepository {
		return s, err
	}
	var committing sync.WaitGroup
	var commitErr error
	if s.listedAt = time.Now(); s.IsRepository && use != forReading { // even without git=true, because a task may clone the commit
		committing.Go(func() { s.Commit, commitErr = commitChanges(s.Root, s.Credentials, use == forWorkingTree) })
	}
	s.Tree, s.Warnings, err = Scan(s.Dir, s.Credentials)
	if committing.Wait(); s.Commit != nil && s.Commit.Rebasing {
		s.Warnings = append(s.Warnings, "a rebase is in progress, so the run lacks the commits that git has not applied yet; run again after the rebase")
	}
	if commitErr != nil && (s.Git || use == forWorkingTree) {
		return s, cmp.Or(err, commitErr)
	}
	return s, err
}

func (s *Source) setOption(option string) error {
	switch key, text, _ := strings.Cut(option, "="); key {
	case "into":
		s.Into = path.Clean(text)
	case "size":
		if size, err := resource.ParseQuantity(text); err != nil || size.Sign() <= 0 {
			return errors.New("specify a size such as size=5Gi")
		}
		s.Size = text
	case "git", "credentials":
		if text != "true" && text != "false" {
			return fmt.Errorf("specify %s=true or %[1]s=false", key)
		}
		if key == "git" {
			s.Git = text == "true"
		} else {
			s.Credentials = text == "true"
		}
	default:
		return fmt.Errorf("unknown option %q; use ./DIR[,into=SUBDIR][,size=SIZE][,git=true][,credentials=true]", key)
	}
	return nil
}

// IsSource reports whether a value of -w names a local directory.
func IsSource(flag string) bool {
	_, source, _ := strings.Cut(flag, "=")
	return strings.HasPrefix(source, ".") || strings.HasPrefix(source, "/")
}

// checkRepository returns an error unless root is the top directory of a git repository.
func checkRepository(root string) error {
	for parent := range Ancestors(root) {
		switch {
		case !Exists(filepath.Join(parent, ".git")):
		case parent == root:
			return nil
		default:
			return fmt.Errorf("git=true needs the whole repository; upload %s, or remove the option", parent)
		}
	}
	return errors.New("git=true needs a git repository; run git init, or remove the option")
}
