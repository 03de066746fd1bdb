package worktree

import (
	"cmp"
	"context"
	"maps"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"

	"millrace/internal/base/collect"
	"millrace/internal/cli/git"
	"millrace/internal/files/edits"
	"millrace/internal/files/uploads"
)

const (
	// MaxEdits is how many changed files the steps check. It limits the size of the run's annotation.
	MaxEdits    = 100
	newestFiles = 3 // how many files stand for the latest changes where git knows nothing
)

// A change is a file that git reports.
type change struct {
	name    string // relative to the source, in Unicode NFC
	kind    int
	deleted bool
	absent  bool           // it is committed or staged, but outside a sparse checkout or in a submodule that is not initialized
	entry   *uploads.Entry // has only a name if the file is deleted
}

// The kinds of change, most important first.
const (
	uncommitted = iota
	untracked
	unpushed
)

// changes returns the files of tree that differ from HEAD, or that unpushed commits have changed, most important first.
func (s Source) changes(ctx context.Context, tree *uploads.Tree) []change {
	entries := map[string]*uploads.Entry{}
	for e := range tree.All {
		if isUsersFile(e) {
			entries[norm.NFC.String(e.Name)] = e
		}
	}
	listed, known := listChanges(ctx, s.Root, ".")
	if !known {
		listed = collect.Map(slices.Collect(maps.Keys(entries)), func(name string) change { return change{name: name, kind: untracked} })
	}
	for i, c := range listed {
		listed[i].entry, listed[i].deleted = cmp.Or(entries[c.name], &uploads.Entry{Name: c.name}), c.deleted && entries[c.name] == nil
	}
	slices.SortFunc(listed, func(a, b change) int {
		return cmp.Or(a.kind-b.kind, b.entry.ModTime().Compare(a.entry.ModTime()), strings.Compare(a.name, b.name))
	})
	seen, others := map[string]bool{}, 0
	return slices.DeleteFunc(listed, func(c change) bool {
		if seen[c.name] || entries[c.name] == nil && !c.deleted || !utf8.ValidString(c.name) { // JSON would change a name that is not UTF-8
			return true
		}
		if seen[c.name] = true; !s.IsDefinition(c.name) {
			others++
		}
		return !known && others > newestFiles
	})
}

// IsDefinition reports whether the command has read definitions from a file of s.
func (s Source) IsDefinition(name string) bool {
	return slices.Contains(s.Definitions, filepath.Join(s.Root, name))
}

// A Change is a file that the user has added, edited or deleted, and has not pushed.
type Change struct {
	Name        string
	IsUntracked bool
}

// Changed returns the user's changes in tree.
func (s Source) Changed(ctx context.Context, tree *uploads.Tree) []Change {
	return collect.Map(s.changes(ctx, tree), func(c change) Change { return Change{c.entry.Name, c.kind == untracked} })
}

// NotCheckedOut returns the names of the files with staged or unpushed changes that the directory lacks although they are not deleted.
func (s Source) NotCheckedOut(ctx context.Context) []string {
	listed, _ := listChanges(ctx, s.Root, ".")
	names := collect.Map(slices.DeleteFunc(listed, func(c change) bool { return !c.absent }), func(c change) string { return c.name })
	return slices.Compact(slices.Sorted(slices.Values(names)))
}

// Edits returns the changes in tree for the steps to check. If there are none, it returns the directory itself, and a file that shows
// whether a step has replaced the upload: the oldest, which a build is least likely to write. clone is nil unless it has completed tree.
func (s Source) Edits(ctx context.Context, tree *uploads.Tree, clone *Clone) (files []edits.File) {
	before := s.revisionsBeforeChanges(ctx)
	for _, c := range s.changes(ctx, tree) {
		e := c.entry
		file := edits.File{Path: path.Join(s.Into, e.Name)}
		if len(files) == MaxEdits || s.IsDefinition(c.name) {
			continue
		}
		if !c.deleted {
			file.Uploaded, _ = edits.SumFile(clone.locate(s.Root, e.Name), e.Size) // the upload reports an unreadable file
		}
		if c.kind != untracked && e.Size <= edits.SumBytes {
			if content, err := git.In(s.Root).Run(ctx, "cat-file", "blob", before[c.kind]+":./"+e.Name); err == nil {
				file.Committed = edits.Sum(strings.NewReader(content), int64(len(content)))
			}
		}
		files = append(files, file)
	}
	if len(files) > 0 {
		return files
	}
	files = []edits.File{{Path: s.Into, IsDir: true}}
	visible := slices.DeleteFunc(slices.Clone(tree.Entries), func(e uploads.Entry) bool {
		return !e.Mode.IsRegular() || strings.HasPrefix(e.Name, ".") || !utf8.ValidString(e.Name)
	})
	if len(visible) > 0 {
		oldest := slices.MinFunc(visible, func(a, b uploads.Entry) int { return a.ModTime().Compare(b.ModTime()) })
		sum, _ := edits.SumFile(filepath.Join(s.Root, oldest.Name), oldest.Size)
		files = append(files, edits.File{Path: path.Join(s.Into, oldest.Name), Uploaded: sum})
	}
	return files
}

// revisionsBeforeChanges returns, for each kind of change, the commit whose files a task would get if it ignored the upload.
func (s Source) revisionsBeforeChanges(ctx context.Context) map[int]string {
	repository := git.In(s.Root)
	if !hasRemoteBranch(ctx, repository) {
		return map[int]string{uncommitted: "HEAD", unpushed: "HEAD^"}
	}
	commits, _ := repository.Run(ctx, "rev-list", "--boundary", "--max-count=20", "HEAD", "--not", "--remotes", "--") // none without a commit
	_, boundary, _ := strings.Cut(commits, "-")
	pushed, _, _ := strings.Cut(boundary, "\n")
	return map[int]string{uncommitted: cmp.Or(pushed, "HEAD"), unpushed: cmp.Or(pushed, "HEAD^")}
}

func hasRemoteBranch(ctx context.Context, repository git.Client) bool {
	return repository.Line(ctx, "for-each-ref", "--count=1", "refs/remotes") != ""
}

// listChanges returns the changes in a directory below root, and in its submodules. known is false if git does not manage the directory.
func listChanges(ctx context.Context, root, dir string) (changes []change, known bool) {
	repository, prefix := git.In(filepath.Join(root, dir)), ""
	status, err := repository.Run(ctx, "status", "--porcelain", "-z", "--untracked-files=all", "--no-renames", "--ignore-submodules=none", ".")
	if err != nil {
		return nil, false
	} else if !Exists(filepath.Join(repository.Dir, ".git")) {
		if repository.Line(ctx, "check-ignore", ".") != "" {
			return nil, false
		}
		prefix = repository.Line(ctx, "rev-parse", "--show-prefix")
	}
	isEnd := func(r rune) bool { return r == 0 }
	nameOf := func(listed string) string { return norm.NFC.String(path.Join(dir, strings.TrimPrefix(listed, prefix))) }
	for line := range strings.FieldsFuncSeq(status, isEnd) {
		switch code, name := line[:2], nameOf(line[3:]); {
		case name != dir && Exists(filepath.Join(root, name, ".git")):
			inner, _ := listChanges(ctx, root, name)
			changes = append(changes, inner...)
		case code == "??":
			changes = append(changes, change{name: name, kind: untracked})
		default:
			changes = append(changes, change{name: name, kind: uncommitted, deleted: strings.Contains(code, "D")})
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
			changes = append(changes, change{name: name, kind: uncommitted, deleted: true})
		case !Exists(filepath.Join(root, name)):
			absent[name] = true
		case strings.HasPrefix(staged[2:], "100") && !strings.Contains(staged, repository.Line(ctx, "hash-object", "--", filepath.Join(root, name))):
			changes = append(changes, change{name: name, kind: uncommitted})
		}
	}
	for i, c := range changes { // a staged change can be outside a sparse checkout
		changes[i].absent = c.absent || absent[c.name] && !c.deleted
	}
	log := unpushedLog("-z", "--format=", "--name-only")
	if !hasRemoteBranch(ctx, repository) { // nothing is pushed, so count the latest commit, unless it is the first
		log = unpushedLog("-z", "--format=", "--name-only", "-1", "--min-parents=1")
	}
	names, _ := repository.Run(ctx, append(log, ".")...)
	for name := range strings.FieldsFuncSeq(names, isEnd) { // there are none without a commit
		name = nameOf(name)
		changes = append(changes, change{name: name, kind: unpushed, deleted: !absent[name] && !Exists(filepath.Join(root, name)), absent: absent[name]})
	}
	return changes, true
}

// unpushedLog returns the arguments of git log for the latest unpushed commits. A path must follow.
func unpushedLog(flags ...string) []string {
	return slices.Concat([]string{"log", "-20", "--no-show-signature", "--no-renames"}, flags, []string{"HEAD", "--not", "--remotes", "--"})
}
