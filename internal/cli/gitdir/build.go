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
	shortenedFile = "shortened" // exists if Dir.Shortened is true

	buildPrefix = "building-" // starts the name of an entry that is not complete
)

// A builder fills a new .git directory. Its git commands run in that directory, without the user's configuration, and borrow the
// user's objects. So they know no remote, hook or filter.
type builder struct {
	*state
	runner

	gitDir     string
	maxCommits int
	packs      []pack
	packed     map[string]bool     // the objects in packs
	parents    map[string][]string // the parents of each commit in the history
}

// build creates the cache entry for s. It reuses the packs of the entry previous, which may be "".
func build(ctx context.Context, s *state, workTree, entry, previous string, maxCommits int) error {
	temporary, err := os.MkdirTemp(filepath.Dir(entry), buildPrefix)
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(temporary) }() // if this fails, tidy deletes it later
	b := &builder{state: s, gitDir: filepath.Join(temporary, "git"), maxCommits: maxCommits, packed: map[string]bool{}, parents: map[string][]string{}}
	b.Dir, b.Env = workTree, []string{
		"PATH=" + os.Getenv("PATH"), "LC_ALL=C", "GIT_CONFIG_NOSYSTEM=1", "GIT_LITERAL_PATHSPECS=1",
		"GIT_DIR=" + b.gitDir, "GIT_WORK_TREE=" + workTree, "GIT_ALTERNATE_OBJECT_DIRECTORIES=" + quote(s.objectsDir),
		"GIT_CONFIG_PARAMETERS='core.packedGitWindowSize=8m' 'core.packedGitLimit=32m' 'core.deltaBaseCacheLimit=16m' 'core.bigFileThreshold=16m'",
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

	b.packHistory(ctx, previous)
	b.addPack(ctx, "", slices.Concat(b.writeRefs(ctx), b.writeIndex(ctx)))
	if b.cutHistory() && s.head != "" {
		describe := []string{"describe", "--tags", "--always"}
		if b.run(ctx, "", describe...) != userRunner(workTree).run(ctx, "", describe...) {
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
		if shortened = shortened || cut; cut || len(parents) == 0 && slices.Contains(b.shallow, commit) {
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

// writeIndex writes an index with the user's entries. It has no timestamps, so it changes only if an entry does. writeIndex returns the
// staged objects that no pack has yet.
func (b *builder) writeIndex(ctx context.Context) (objects []string) {
	var info, staged strings.Builder
	var skipped, unchanged []string
	for e := range b.entries {
		if !e.submodule && !b.packed[e.id] {
			fmt.Fprintln(&staged, e.id)
		}
		if slices.Contains(b.intentToAdd, e.name) {
			continue
		}
		info.WriteString(e.info + "\x00")
		if e.tag == "S" || e.tag == "s" {
			skipped = append(skipped, e.name)
		}
		if e.tag == "h" || e.tag == "s" {
			unchanged = append(unchanged, e.name)
		}
	}
	b.run(ctx, info.String(), "update-index", "-z", "--index-info")
	if len(b.intentToAdd) > 0 {
		b.run(ctx, strings.Join(b.intentToAdd, "\x00"), "add", "--intent-to-add", "--force", "--pathspec-from-file=-", "--pathspec-file-nul")
	}
	for flag, files := range map[string][]string{"--skip-worktree": skipped, "--assume-unchanged": unchanged} {
		if len(files) > 0 {
			b.run(ctx, strings.Join(files, "\x00"), "update-index", flag, "-z", "--stdin")
		}
	}
	return b.objects(ctx, staged.String())
}
