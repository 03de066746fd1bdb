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

	"millrace/internal/base/pure"
	"millrace/internal/cli/git"
	"millrace/internal/files/edits"
	"millrace/internal/files/uploads"
)

const (
	maxEdits    = 100 // limits the size of the run's annotation
	newestFiles = 3   // how many files stand for the latest changes where git knows nothing
)

// A change is a file that git reports.
type change struct {
	name    string // relative to the source, in Unicode NFC
	kind    int
	deleted bool
}

// The kinds of change, most important first.
const (
	uncommitted = iota
	untracked
	unpushed
)

// Edits returns the files of tree that differ from HEAD, or that unpushed commits have changed. If there are none, it returns the directory itself.
func (s Source) Edits(ctx context.Context, tree *uploads.Tree) (files []edits.File) {
	entries := map[string]*uploads.Entry{}
	for i, e := range tree.Entries {
		if !e.Mode.IsDir() {
			entries[norm.NFC.String(e.Name)] = &tree.Entries[i]
		}
	}
	limit := maxEdits
	changes, known := listChanges(ctx, s.Root, ".")
	if !known {
		limit, changes = newestFiles, pure.Map(slices.Collect(maps.Keys(entries)), func(name string) change { return change{name: name, kind: untracked} })
	}
	changes = slices.DeleteFunc(changes, func(c change) bool { // JSON would change a name that is not UTF-8
		return entries[c.name] == nil && !c.deleted || !utf8.ValidString(c.name) || slices.Contains(s.Definitions, filepath.Join(s.Root, c.name))
	})
	entryOf := func(c change) *uploads.Entry { return cmp.Or(entries[c.name], &uploads.Entry{Name: c.name}) }
	slices.SortFunc(changes, func(a, b change) int {
		return cmp.Or(a.kind-b.kind, entryOf(b).ModTime().Compare(entryOf(a).ModTime()), strings.Compare(a.name, b.name))
	})
	for _, c := range changes {
		e := entryOf(c)
		file := edits.File{Path: path.Join(s.Into, e.Name)}
		if len(files) == limit || slices.ContainsFunc(files, func(f edits.File) bool { return f.Path == file.Path }) {
			continue
		}
		if entries[c.name] != nil {
			file.Uploaded, _ = edits.SumFile(filepath.Join(s.Root, e.Name), e.Size) // the upload reports an unreadable file
		}
		if c.kind == uncommitted && e.Size <= edits.SumBytes {
			if content, err := git.In(s.Root).Run(ctx, "cat-file", "blob", "HEAD:./"+e.Name); err == nil {
				file.Committed = edits.Sum(strings.NewReader(content), int64(len(content)))
			}
		}
		files = append(files, file)
	}
	if len(files) == 0 {
		return []edits.File{{Path: s.Into, IsDir: true}}
	}
	return files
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
			changes = append(changes, change{name, uncommitted, strings.Contains(code, "D")})
		}
	}
	if repository.Line(ctx, "for-each-ref", "--count=1", "refs/remotes") != "" {
		names, _ := repository.Run(ctx, "log", "-20", "-z", "--format=", "--name-only", "--no-show-signature", "HEAD", "--not", "--remotes", "--", ".")
		for name := range strings.FieldsFuncSeq(names, isEnd) { // there are none without a commit
			changes = append(changes, change{nameOf(name), unpushed, !Exists(filepath.Join(root, nameOf(name)))})
		}
	}
	return changes, true
}
