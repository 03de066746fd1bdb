package gitdir

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

const originHead = "refs/remotes/origin/HEAD"

// A state holds all that is read from the user's repository, except for the objects. Equal states give equivalent directories.
type state struct {
	objectsDir string
	head       string            // the commit, or "" on an unborn branch
	symrefs    map[string]string // the targets of HEAD and originHead, if they are symbolic
	branches   map[string]string // the commit of each allowed branch, by full name
	tags       map[string]string // the object of each tag, by full name
	tagged     map[string]string // the object that each annotated tag finally points to
	shallow    []string
	config     string

	index       string   // the output of git ls-files -z --stage -v
	intentToAdd []string // the files of git add -N
}

func readState(ctx context.Context, workTree string) (*state, error) {
	git := userRunner(workTree)
	paths := strings.Split(git.run(ctx, "", "rev-parse", "--show-cdup", "--git-path", "objects", "--git-path", "shallow"), "\n")
	if git.err != nil {
		return nil, git.err
	} else if len(paths) != 3 || paths[0] != "" {
		return nil, fmt.Errorf("%s is not the top directory of a git repository", workTree)
	}
	for i, name := range paths {
		if !filepath.IsAbs(name) {
			paths[i] = filepath.Join(workTree, name)
		}
	}
	shallow, _ := os.ReadFile(paths[2]) // only a shallow clone has this file
	s := &state{objectsDir: paths[1], shallow: strings.Fields(string(shallow))}
	upstream := s.readRefs(ctx, git)
	s.config = s.readSettings(ctx, git) + upstream
	s.readIndex(ctx, git)
	return s, git.err
}

// readRefs reads the allowed refs. It returns the configuration that connects the current branch to its upstream, without any URL.
func (s *state) readRefs(ctx context.Context, git *runner) (config string) {
	s.symrefs, s.branches, s.tags, s.tagged = map[string]string{}, map[string]string{}, map[string]string{}, map[string]string{}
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
			allowed = append(allowed, f[2])
			config = fmt.Sprintf("[branch %s]\n\tremote = %s\n\tmerge = %s\n", quote(strings.TrimPrefix(branch, "refs/heads/")), quote(f[4]), quote(f[3]))
			if f[4] != "." {
				config += fmt.Sprintf("[remote %s]\n\tfetch = %s\n", quote(f[4]), quote("+"+f[3]+":"+f[2]))
			}
		}
	}
	for line := range strings.Lines(git.find(ctx, "show-ref", "--head", "--dereference")) {
		id, name, _ := strings.Cut(strings.TrimSuffix(line, "\n"), " ")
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
	return config
}

// quote quotes a string for a git configuration file, or for a list of object directories.
func quote(text string) string {
	return `"` + strings.NewReplacer(`\`, `\\`, `"`, `\"`, "\n", `\n`).Replace(text) + `"`
}

// readSettings returns the start of the configuration file.
func (s *state) readSettings(ctx context.Context, git *runner) string {
	core, version, extensions := "", 0, ""
	setting := regexp.MustCompile(`(?m)^(\w+)\.(\w+)(?: (\w+))?$`)
	settings := git.find(ctx, "config", "--get-regexp", `^(core\.(autocrlf|eol|filemode|sparsecheckout|symlinks)|extensions\.objectformat)$`)
	for _, match := range setting.FindAllStringSubmatch(settings, -1) {
		if line := fmt.Sprintf("\t%s = %s\n", match[2], cmp.Or(match[3], "true")); match[1] == "core" {
			core += line
		} else {
			version, extensions = 1, "[extensions]\n"+line
		}
	}
	if s.head != "" { // by default, git chooses the length from the number of objects, and the generated directory has fewer
		core += fmt.Sprintf("\tabbrev = %d\n", len(git.run(ctx, "", "rev-parse", "--short", s.head)))
	}
	// Garbage collection would fail, because older commits lack their files.
	return fmt.Sprintf("[core]\n\trepositoryformatversion = %d\n\tbare = false\n%s%s[gc]\n\tauto = 0\n[maintenance]\n\tauto = false\n"+
		"[submodule]\n\tactive = .\n", version, core, extensions)
}

func (s *state) readIndex(ctx context.Context, git *runner) {
	s.index = git.run(ctx, "", "ls-files", "-z", "--stage", "-v")
	// An entry of git add -N has the ID of the empty file. These are the starts of that ID with SHA-1 and SHA-256.
	if strings.Contains(s.index, " e69de29bb2d1d643") || strings.Contains(s.index, " 473a0f4c3be8a936") {
		s.intentToAdd = names(git.run(ctx, "", "diff-files", "-z", "--name-only", "--diff-filter=A", "--ignore-submodules"))
	}
}

func names(list string) []string {
	return strings.FieldsFunc(list, func(r rune) bool { return r == 0 })
}

// An indexEntry is one line of state.index.
type indexEntry struct {
	tag       string // "S" or "s" for skip-worktree, and lower case for assume-unchanged
	info      string // the input for git update-index --index-info
	id, name  string
	submodule bool
}

func (s *state) entries(yield func(indexEntry) bool) {
	for line := range strings.SplitSeq(s.index, "\x00") {
		details, name, _ := strings.Cut(line, "\t")
		if f := strings.Fields(details); len(f) == 4 && !yield(indexEntry{f[0], line[2:], f[2], name, f[1] == "160000"}) {
			return
		}
	}
}

func (s *state) submodules(workTree string) (paths []string) {
	for e := range s.entries {
		if e.submodule && exists(filepath.Join(workTree, e.name, ".git")) {
			paths = append(paths, e.name)
		}
	}
	return slices.Compact(paths) // a conflict has several entries
}
