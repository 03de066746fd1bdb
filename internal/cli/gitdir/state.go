package gitdir

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"millrace/internal/cli/git"
)

const (
	heads      = "refs/heads/"
	origin     = "refs/remotes/origin/"
	originHead = origin + "HEAD"
)

// A state holds all that is read from the user's repository, except for the objects and the index. Equal states give equivalent directories.
type state struct {
	objectsDir, indexFile string
	isSHA256, sparse      bool
	config, checkoutID    string

	head, time string            // the commit, or "" on an unborn branch, and its time
	merged     []string          // the other parents, during a merge
	first      string            // the first commit of head's history, if there is no publishedBase
	usersHead  string            // head before moveHead
	symrefs    map[string]string // the targets of HEAD and originHead, if they are symbolic
	branches   map[string]string // the commit of each allowed branch, by full name
	upstream   []string          // the current branch's upstream: its local ref, its ref on the remote, and the remote
	tags       map[string]string // the object of each tag, by full name
	tagged     map[string]string // the object that each annotated tag finally points to
	shallow    []string

	published   map[string]string // the commit of each of origin's branches, by short name
	ownBranches []string          // the names under which a push would have the commit; the first is the one that a run's guessed values name
	isServed    bool              // the directory is the server's repository instead of a clone (serve.go)
	base        string            // there, the commit of the default branch
}

func readState(ctx context.Context, workTree string) (*state, error) {
	checkoutID := git.In(workTree).ID(ctx)
	git := userRunner(workTree)
	paths := strings.Split(git.run(ctx, "", "rev-parse", "--show-cdup",
		"--git-path", "objects", "--git-path", "index", "--git-path", "shallow", "--git-path", "MERGE_HEAD"), "\n")
	if git.err != nil {
		return nil, git.err
	} else if len(paths) != 5 || paths[0] != "" {
		return nil, fmt.Errorf("%s is not the top directory of a git repository", workTree)
	}
	for i, name := range paths {
		if !filepath.IsAbs(name) {
			paths[i] = filepath.Join(workTree, name)
		}
	}
	shallow, _ := os.ReadFile(paths[3]) // only a shallow clone has this file
	merged, _ := os.ReadFile(paths[4])  // likewise for a merge
	s := &state{objectsDir: paths[1], indexFile: paths[2], shallow: strings.Fields(string(shallow)), merged: strings.Fields(string(merged))}
	s.checkoutID = checkoutID
	s.readRefs(ctx, git)
	s.readSettings(ctx, git)
	if s.publishedBase() == "" && s.head != "" {
		s.first = git.run(ctx, "", "rev-list", "--first-parent", "--max-parents=0", s.head, "--")
	}
	return s, git.err
}

// publishedBase returns the commit of origin's default branch, or else of its main or master, or "".
func (s *state) publishedBase() string {
	return cmp.Or(s.branches[s.symrefs[originHead]], s.published["main"], s.published["master"])
}

// readRefs reads the allowed refs.
func (s *state) readRefs(ctx context.Context, git *runner) {
	s.symrefs, s.branches, s.tags, s.tagged = map[string]string{}, map[string]string{}, map[string]string{}, map[string]string{}
	s.published = map[string]string{}
	branch := git.find(ctx, "symbolic-ref", "--quiet", "HEAD")
	if branch != "" {
		s.symrefs["HEAD"] = branch
	}
	allowed := []string{branch, "refs/remotes/origin/main", "refs/remotes/origin/master"}
	const format = "--format=%(refname) %(symref) %(upstream) %(upstream:remoteref) %(upstream:remotename)"
	for line := range strings.Lines(git.run(ctx, "", "for-each-ref", format, originHead, cmp.Or(branch, originHead))) {
		switch f := strings.SplitN(strings.TrimSuffix(line, "\n"), " ", 5); {
		case len(f) < 5:
		case f[0] == originHead && f[1] != "":
			s.symrefs[originHead], allowed = f[1], append(allowed, f[1])
		case f[0] == branch && f[2] != "":
			s.upstream, allowed = f[2:], append(allowed, f[2])
		}
	}
	for line := range strings.Lines(git.find(ctx, "show-ref", "--head", "--dereference")) {
		id, name, _ := strings.Cut(strings.TrimSuffix(line, "\n"), " ")
		if short, ok := strings.CutPrefix(name, origin); ok && name != originHead {
			s.published[short] = id
		}
		switch tag, peeled := strings.CutSuffix(name, "^{}"); {
		case name == "HEAD":
			s.head = id
		case slices.Contains(allowed, name):
			s.branches[name] = id
		case !strings.HasPrefix(name, "refs/tags/"):
		case peeled:
			s.tagged[tag] = id
		default:
			s.tags[tag] = id
		}
	}
}

// moveHead makes commit the tip of the current branch. A pull request cannot come from the default branch, so HEAD leaves that one.
// It also adds the branches that the run's guessed values name.
func (s *state) moveHead(commit string, hideBranch bool) {
	branch := strings.TrimPrefix(s.symrefs["HEAD"], heads)
	local := git.Checkout{ID: s.checkoutID, Branch: branch}.LocalBranch()
	if s.usersHead, s.head = s.head, commit; commit == "" {
		return
	}
	isDefault := branch == "main" || branch == "master" || origin+branch == s.symrefs[originHead]
	if s.ownBranches = []string{local}; branch != "" && !isDefault {
		s.ownBranches = append(s.ownBranches, branch)
	}
	if hideBranch || isDefault {
		branch, s.symrefs["HEAD"] = local, heads+local
	}
	s.branches[heads+local], s.branches[heads+cmp.Or(branch, local)] = commit, commit
	if base := s.publishedBase(); base != "" {
		s.branches[heads+git.LocalBase], s.branches[origin+git.LocalBase] = base, base
	}
	if len(s.upstream) > 0 { // without any URL
		ref, remoteRef, remote := s.upstream[0], s.upstream[1], s.upstream[2]
		s.config += fmt.Sprintf("[branch %s]\n\tremote = %s\n\tmerge = %s\n", quote(branch), quote(remote), quote(remoteRef))
		if remote != "." {
			s.config += fmt.Sprintf("[remote %s]\n\tfetch = %s\n", quote(remote), quote("+"+remoteRef+":"+ref))
		}
	}
}

// quote quotes a string for a git configuration file, for a list of object directories, or for git fast-import.
func quote(text string) string {
	return `"` + strings.NewReplacer(`\`, `\\`, `"`, `\"`, "\n", `\n`).Replace(text) + `"`
}

// readSettings sets s.config. It leaves out the user's settings for line endings, modes and symlinks, because a clone on Linux lacks them.
func (s *state) readSettings(ctx context.Context, git *runner) {
	// An upload keeps a file's size and time, but not its inode.
	core, version, extensions := "\tbare = false\n\tcheckStat = minimal\n\ttrustctime = false\n", 0, ""
	if s.sparse = git.find(ctx, "config", "--bool", "core.sparseCheckout") == "true"; s.sparse {
		core += "\tsparseCheckout = true\n"
	}
	if s.isSHA256 = git.find(ctx, "config", "extensions.objectFormat") == "sha256"; s.isSHA256 {
		version, extensions = 1, "[extensions]\n\tobjectFormat = sha256\n"
	}
	if s.head != "" { // by default, git chooses the length from the number of objects, and the generated directory has fewer
		var short string
		short, s.time, _ = strings.Cut(git.run(ctx, "", "log", "-1", "--no-show-signature", "--format=%h %ct", s.head, "--"), " ")
		core += fmt.Sprintf("\tabbrev = %d\n", len(short))
	}
	// Garbage collection would fail, because older commits lack their files.
	s.config = fmt.Sprintf("[core]\n\trepositoryformatversion = %d\n%s%s[gc]\n\tauto = 0\n[maintenance]\n\tauto = false\n"+
		"[submodule]\n\tactive = .\n", version, core, extensions)
}
