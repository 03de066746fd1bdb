package gitdir

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// An entry of the cache is a directory with the subdirectory "git" and these files.
const (
	packsFile     = "packs"     // a line with the name and the commit of each pack, oldest first
	shortenedFile = "shortened" // exists if git describe prints something else than for the user, because of MaxCommits
)

// A builder fills a new .git directory, in which its git commands run.
type builder struct {
	*state
	*runner

	gitDir     string
	maxCommits int
	packs      []pack
	packed     map[string]bool     // the objects in packs
	parents    map[string][]string // the parents of each commit in the history
}

// build creates the cache entry for c. It reuses the packs of the entry previous, which may be "".
func build(ctx context.Context, c *Commit, entry, previous string) error {
	temporary, err := os.MkdirTemp(filepath.Dir(entry), temporaryPrefix)
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(temporary) }() // if this fails, tidy deletes it later
	s, gitDir := c.state, filepath.Join(temporary, "git")
	b := &builder{
		state: s, runner: c.isolatedRunner(gitDir), gitDir: gitDir, maxCommits: c.maxCommits, packed: map[string]bool{}, parents: map[string][]string{},
	}
	for _, dir := range []string{"objects/pack", "refs/heads", "refs/tags", "refs/remotes/origin"} {
		b.err = cmp.Or(b.err, os.MkdirAll(filepath.Join(b.gitDir, dir), 0o755))
	}
	b.write("config", s.config)
	b.write("HEAD", s.head+"\n")
	for name, target := range s.symrefs {
		b.write(name, "ref: "+target+"\n")
	}
	b.writeShallow(s.shallow)

	if s.isServed {
		b.packAll(ctx, previous)
	} else {
		b.packHistory(ctx, previous)
	}
	b.addPack(ctx, "", b.writeRefs(ctx))
	if b.cutHistory() && c.Head != "" {
		describe := []string{"describe", "--tags", "--always", c.Head}
		if b.run(ctx, "", describe...) != userRunner(c.workTree).run(ctx, "", describe...) {
			b.write("../"+shortenedFile, "")
		}
	}
	b.writePackList()
	if b.err != nil {
		return b.err
	}
	if exists(entry) && !intact(entry) {
		_ = os.RemoveAll(entry) // os.Rename reports the problem
	}
	if err := os.Rename(temporary, entry); err != nil && !intact(entry) { // another command may have built the same entry
		return err
	}
	return nil
}

func (b *builder) write(name, content string) {
	b.err = cmp.Or(b.err, os.WriteFile(filepath.Join(b.gitDir, name), []byte(content), 0o644))
}

func (b *builder) writeShallow(commits []string) {
	if len(commits) > 0 {
		b.write("shallow", strings.Join(commits, "\n")+"\n")
	} else {
		b.err = cmp.Or(b.err, os.RemoveAll(filepath.Join(b.gitDir, "shallow")))
	}
}

// cutHistory marks the commits whose parents are missing. It reports whether maxCommits has shortened the history.
func (b *builder) cutHistory() (shortened bool) {
	var shallow []string
	for commit, parents := range b.parents {
		cut := slices.ContainsFunc(parents, func(parent string) bool { return !b.inHistory(parent) })
		shortened = shortened || cut
		if wasShallow := len(parents) == 0 && slices.Contains(b.shallow, commit); cut || wasShallow {
			shallow = append(shallow, commit)
		}
	}
	slices.Sort(shallow)
	b.writeShallow(shallow)
	return shortened
}

func (b *builder) inHistory(commit string) bool {
	_, ok := b.parents[commit]
	return ok
}

// writeRefs writes the branches, and the tags of commits in the history. It returns the objects of the annotated tags.
func (b *builder) writeRefs(ctx context.Context) (objects []string) {
	refs := maps.Clone(b.branches)
	var annotated, lines strings.Builder
	for name, id := range b.tags {
		if b.inHistory(cmp.Or(b.tagged[name], id)) {
			if refs[name] = id; b.tagged[name] != "" {
				fmt.Fprintln(&annotated, id)
			}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(refs)) {
		fmt.Fprintln(&lines, refs[name], name)
	}
	b.write("packed-refs", lines.String())
	return b.objects(ctx, annotated.String(), "--filter=tree:0") // a tag may point to another tag
}
