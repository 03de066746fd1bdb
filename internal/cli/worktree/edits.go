package worktree

import (
	"cmp"
	"context"
	"maps"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/text/unicode/norm"

	"millrace/internal/cli/git"
)

// A change is a file that differs from HEAD, or that an unpushed commit has changed.
type change struct {
	name    string // relative to the source, in Unicode NFC
	deleted bool
	hidden  bool // git add overlooks it, because of --assume-unchanged or --skip-worktree
	absent  bool // it is committed or staged, but outside a sparse checkout or in a submodule that is not initialized
}

// Changed returns the names of the files that the user has added, edited or deleted, and has not pushed.
// Where git knows nothing, any file may be one.
func (s Source) Changed(ctx context.Context) (names []string) {
	uploaded := map[string]string{}
	for _, e := range s.Tree.Entries {
		if !e.Mode.IsDir() {
			uploaded[norm.NFC.String(e.Name)] = e.Name
		}
	}
	changes := listChanges(ctx, s.Root, ".")
	if changes == nil {
		return slices.Sorted(maps.Values(uploaded))
	}
	for _, c := range changes {
		if uploaded[c.name] != "" || c.deleted {
			names = append(names, cmp.Or(uploaded[c.name], c.name))
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(names)))
}

// LeftOut returns the changed files that a run may lack. absent are staged or unpushed, but not on the disk although they are not deleted.
// hidden are on the disk, but not in the commit.
func (s Source) LeftOut(ctx context.Context) (absent, hidden []string) {
	for _, c := range listChanges(ctx, s.Root, ".") {
		if c.absent && !slices.Contains(absent, c.name) {
			absent = append(absent, c.name)
		} else if c.hidden {
			hidden = append(hidden, c.name)
		}
	}
	slices.Sort(absent)
	return absent, hidden
}

// listChanges returns the changes in a directory below root, and in its submodules. It returns nil only if git does not manage the directory.
func listChanges(ctx context.Context, root, dir string) (changes []change) {
	repository, prefix := git.In(filepath.Join(root, dir)), ""
	status, err := repository.Run(ctx, "status", "--porcelain", "-z", "--untracked-files=all", "--no-renames", "--ignore-submodules=none", ".")
	if err != nil {
		return nil
	} else if !Exists(filepath.Join(repository.Dir, ".git")) {
		if repository.Line(ctx, "check-ignore", ".") != "" {
			return nil
		}
		prefix = repository.Line(ctx, "rev-parse", "--show-prefix")
	}
	changes = []change{}
	isEnd := func(r rune) bool { return r == 0 }
	nameOf := func(listed string) string { return norm.NFC.String(path.Join(dir, strings.TrimPrefix(listed, prefix))) }
	for line := range strings.FieldsFuncSeq(status, isEnd) {
		switch code, name := line[:2], nameOf(line[3:]); {
		case name != dir && Exists(filepath.Join(root, name, ".git")):
			changes = append(changes, listChanges(ctx, root, name)...)
		default:
			changes = append(changes, change{name: name, deleted: strings.Contains(code, "D")})
		}
	}
	index, _ := repository.Run(ctx, "ls-files", "-z", "-v", "--stage", "--full-name")
	absent, isSparse := map[string]bool{}, repository.Line(ctx, "config", "--bool", "core.sparseCheckout") == "true"
	for line := range strings.FieldsFuncSeq(index, isEnd) {
		staged, listed, _ := strings.Cut(line, "\t") // staged is the tag, mode, hash and stage
		switch tag, name := staged[:1], nameOf(listed); {
		case strings.HasPrefix(staged[2:], "160000"): // a submodule
			absent[name] = !Exists(filepath.Join(root, name, ".git"))
		case !strings.ContainsAny(tag, "hsS"): // git status hides only the files with --assume-unchanged (h) or --skip-worktree (s, S)
		case !Exists(filepath.Join(root, name)) && (tag == "h" || !isSparse):
			changes = append(changes, change{name: name, deleted: true, hidden: true})
		case !Exists(filepath.Join(root, name)):
			absent[name] = true
		case strings.HasPrefix(staged[2:], "100") && !strings.Contains(staged, repository.Line(ctx, "hash-object", "--", filepath.Join(root, name))):
			changes = append(changes, change{name: name, hidden: true})
		}
	}
	for i, c := range changes { // a staged change can be outside a sparse checkout
		changes[i].absent = c.absent || absent[c.name] && !c.deleted
	}
	log := unpushedLog("-z", "--format=", "--name-only")
	if repository.Line(ctx, "for-each-ref", "--count=1", "refs/remotes") == "" { // nothing is pushed, so count the latest commit, unless it is the first
		log = unpushedLog("-z", "--format=", "--name-only", "-1", "--min-parents=1")
	}
	names, _ := repository.Run(ctx, append(log, ".")...)
	for name := range strings.FieldsFuncSeq(names, isEnd) { // there are none without a commit
		name = nameOf(name)
		changes = append(changes, change{name: name, deleted: !absent[name] && !Exists(filepath.Join(root, name)), absent: absent[name]})
	}
	return changes
}

// unpushedLog returns the arguments of git log for the latest unpushed commits. A path must follow.
func unpushedLog(flags ...string) []string {
	return slices.Concat([]string{"log", "-20", "--no-show-signature", "--no-renames"}, flags, []string{"HEAD", "--not", "--remotes", "--"})
}
