package gitdir

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"
)

// This file does what "git add --all; git commit" does, with an index and an object directory of its own.

const (
	committer = "millrace run <millrace@localhost>"
	message   = "chore: uncommitted changes\n\nSigned-off-by: " + committer // a check of commit messages is likely to accept this form
	rootTime  = "946684800"                                                 // 2000-01-01, for a commit without a parent; ZIP files cannot hold 1970
)

// A Commit is what the user would push after committing every file that git does not ignore.
type Commit struct {
	ID   string // empty if the repository has neither a commit nor a file
	Time string // in seconds; a generated commit has the time of its parent, so that its ID is reproducible
	Head string // the user's HEAD, which equals ID if there are no changes; empty on an unborn branch
	// Rebasing is true if a rebase has stopped, so that Head lacks some of the user's commits.
	Rebasing bool

	*state

	workTree, cache string
	newObjects      string // the directory with the objects that the user's repository lacks
	maxCommits      int
	storedKiB       int64
	files           []indexEntry
	submodules      map[string]*Commit // those that are checked out, and any other repository inside the work tree
}

// Options configure CommitChanges.
type Options struct {
	Cache      string                 // the directory for new objects and generated directories
	Exclude    string                 // a pattern of untracked files to leave out
	Withhold   func(file string) bool // reports whether to leave out another untracked file, by its absolute path
	HideBranch bool                   // put the commit on the branch that a run's guessed values name, as is always done for the default branch
}

// CommitChanges returns the commit for the repository whose top directory is workTree.
func CommitChanges(ctx context.Context, workTree string, options Options) (*Commit, error) {
	cache := options.Cache
	s, err := readState(ctx, workTree)
	if err != nil {
		return nil, err
	}
	c := &Commit{
		ID: s.head, Time: s.time, Head: s.head, state: s, workTree: workTree, cache: cache, maxCommits: MaxCommits, submodules: map[string]*Commit{},
		newObjects: filepath.Join(cache, temporaryPrefix+digest(workTree+s.head)),
		Rebasing: slices.ContainsFunc([]string{"rebase-merge", "rebase-apply"}, func(name string) bool {
			return exists(filepath.Join(filepath.Dir(s.indexFile), name))
		}),
	}
	tidy(cache, c.entryPrefix())
	if err := cmp.Or(os.MkdirAll(c.newObjects, 0o700), os.Chtimes(c.newObjects, time.Now(), time.Now()),
		os.WriteFile(filepath.Join(cache, ".gitignore"), []byte("*\n"), 0o600)); err != nil { // the cache may be inside the work tree
		return nil, err
	}
	scratch, err := os.MkdirTemp(cache, temporaryPrefix)
	if err != nil {
		return nil, err
	}
	defer func() { _ = os.RemoveAll(scratch) }() // if this fails, tidy deletes it later
	st := c.newStager(scratch)
	if err := st.stageAll(ctx, options); err != nil {
		return nil, err
	}
	c.files = st.entries(ctx)
	for i, e := range c.files {
		if e.skipWorktree && (!s.sparse || exists(filepath.Join(workTree, e.name))) { // the flag hides an edit, as the other one does
			c.files[i].skipWorktree, c.files[i].assumeUnchanged = false, true
		}
	}
	for line := range strings.Lines(userRunner(workTree).run(ctx, "", "count-objects", "--verbose")) {
		if name, value, _ := strings.Cut(strings.TrimSpace(line), ": "); name == "size" || name == "size-pack" {
			kib, _ := strconv.ParseInt(value, 10, 64) // the sum only decides the size of a PVC
			c.storedKiB += kib
		}
	}
	if changes := st.changes(ctx); changes != "" || len(s.merged) > 0 {
		c.Time = cmp.Or(c.Time, rootTime)
		c.ID = st.isolated.run(ctx, c.importStream(changes), "fast-import", "--quiet")
	}
	s.moveHead(c.ID, options.HideBranch)
	return c, cmp.Or(st.err, st.isolated.err)
}

// HideTags removes the tags of the commit, because a script that finds one may publish a release. It keeps those that are among the
// values that the user has passed. If tag is not empty, the user has declared that the commit has that tag.
func (c *Commit) HideTags(passed []string, tag string) {
	const prefix = "refs/tags/"
	isOnCommit := func(name string) bool { return cmp.Or(c.tagged[name], c.tags[name]) == c.ID }
	for name := range c.tags {
		if isOnCommit(name) && !slices.Contains(passed, name) && !slices.Contains(passed, strings.TrimPrefix(name, prefix)) {
			delete(c.tags, name)
			delete(c.tagged, name)
		}
	}
	if name := prefix + tag; tag != "" && c.ID != "" && !isOnCommit(name) {
		c.tags[name] = c.ID
		delete(c.tagged, name)
	}
}

// Changes returns the files that a pull request from the commit would change, by git's letter for the kind of change.
// target is a branch of origin.
func (c *Commit) Changes(ctx context.Context, target string) (map[string][]string, error) {
	if c.published[target] == "" {
		return nil, fmt.Errorf("git knows no branch origin/%s", target)
	}
	git := userRunner(c.workTree)
	git.Env = append(git.Env, "GIT_ALTERNATE_OBJECT_DIRECTORIES="+quote(c.newObjects))
	base := git.run(ctx, "", "merge-base", c.published[target], c.ID)
	records, files := split(git.run(ctx, "", "diff-tree", "-r", "-z", "--name-status", "--find-renames", base, c.ID)), map[string][]string{}
	for len(records) > 1 {
		kind := records[0][:1]
		if kind == "R" { // the old name comes first
			records = records[1:]
		}
		files[kind], records = append(files[kind], records[1]), records[2:]
	}
	return files, git.err
}

// importStream returns the input for git fast-import. Unlike git write-tree, that command never touches an object that exists already.
func (c *Commit) importStream(changes string) string {
	var stream strings.Builder
	fmt.Fprintf(&stream, "commit refs/heads/new\nmark :1\ncommitter %s %s +0000\ndata %d\n%s\n", committer, c.Time, len(message)+1, message)
	if c.Head != "" {
		fmt.Fprintln(&stream, "from", c.Head)
	}
	for _, parent := range c.merged {
		fmt.Fprintln(&stream, "merge", parent)
	}
	return stream.String() + changes + "\nget-mark :1\n"
}

// A stager stages files with the user's configuration, which decides on ignored files, line endings and filters.
type stager struct {
	*runner

	commit   *Commit
	scratch  string
	isolated *runner // for an empty repository in scratch, which writes to commit.newObjects
}

func (c *Commit) newStager(scratch string) *stager {
	objects := "GIT_OBJECT_DIRECTORY=" + c.newObjects
	st := &stager{runner: userRunner(c.workTree), commit: c, scratch: scratch, isolated: c.isolatedRunner(scratch, objects)}
	settings := []string{ // the first four would write to the user's .git
		"core.hooksPath=" + os.DevNull, "core.fsmonitor=", "core.splitIndex=false", "lfs.storage=" + filepath.Join(scratch, "lfs"),
		"core.safecrlf=false", "core.ignoreStat=false", "core.looseCompression=1",
	}
	for i, setting := range settings {
		settings[i] = "'" + strings.ReplaceAll(setting, "'", `'\''`) + "'"
	}
	st.Env = append(st.Env, objects, "GIT_ALTERNATE_OBJECT_DIRECTORIES="+quote(c.objectsDir),
		"GIT_CONFIG_PARAMETERS="+strings.TrimSpace(os.Getenv("GIT_CONFIG_PARAMETERS")+" "+strings.Join(settings, " ")))
	st.err = cmp.Or(os.Mkdir(filepath.Join(scratch, "refs"), 0o700), os.WriteFile(filepath.Join(scratch, "HEAD"), []byte("ref: refs/heads/new\n"), 0o600),
		os.WriteFile(filepath.Join(scratch, "config"), []byte(c.config), 0o600))
	st.useCopyOf(c.indexFile, "index")
	return st
}

// useCopyOf makes the next commands work on a copy of an index. The copy keeps the time, from which git knows which timestamps to distrust.
func (st *stager) useCopyOf(index, name string) {
	name = filepath.Join(st.scratch, name)
	st.Env = append(st.Env, "GIT_INDEX_FILE="+name)
	if info, err := os.Stat(index); err == nil { // a new repository has no index
		content, err := os.ReadFile(index)
		st.err = cmp.Or(st.err, err, os.WriteFile(name, content, 0o600), os.Chtimes(name, info.ModTime(), info.ModTime()))
	}
}

func (st *stager) entries(ctx context.Context) []indexEntry {
	return parseIndex(st.run(ctx, "", "ls-files", "-z", "--stage", "-v"))
}

func (st *stager) stageAll(ctx context.Context, options Options) error {
	repositories := map[string]bool{}
	for _, e := range st.entries(ctx) {
		if e.mode == modeSubmodule && exists(filepath.Join(st.commit.workTree, e.name, ".git")) {
			repositories[e.name] = true
		}
	}
	var deleted, changed []string
	for pair := range slices.Chunk(split(st.run(ctx, "", "diff-files", "-z", "--name-status", "--no-renames", "--ignore-submodules=dirty")), 2) {
		if status, name := pair[0], pair[1]; status == "D" {
			deleted = append(deleted, name)
		} else if !repositories[name] {
			changed = append(changed, name)
		}
	}
	st.runFor(ctx, deleted, "update-index", "-z", "--force-remove", "--stdin")
	for _, name := range split(st.run(ctx, "", "ls-files", "-z", "--others", "--exclude-standard", "--exclude="+options.Exclude)) {
		if dir, isRepository := strings.CutSuffix(name, "/"); isRepository {
			repositories[dir] = true
		} else if options.Withhold == nil || !options.Withhold(filepath.Join(st.commit.workTree, name)) {
			changed = append(changed, name)
		}
	}
	st.stageFiles(ctx, changed)
	var links []string
	for _, name := range slices.Sorted(maps.Keys(repositories)) {
		inner, err := CommitChanges(ctx, filepath.Join(st.commit.workTree, name), options)
		if err != nil {
			return err
		} else if inner.ID != "" {
			st.commit.submodules[name], links = inner, append(links, modeSubmodule+" "+inner.ID+"\t"+name)
		}
	}
	st.runFor(ctx, links, "update-index", "-z", "--index-info")
	return st.err
}

// stageFiles stages files in two passes, because git updates the time of an object that it is asked to store again, even in the user's
// repository. The first pass only computes the IDs, and the second stores the objects that are new.
func (st *stager) stageFiles(ctx context.Context, names []string) {
	if len(names) == 0 {
		return
	}
	const add = "update-index -z --add --remove --replace"
	probe := stager{runner: new(*st.runner), scratch: st.scratch}
	probe.Env = slices.Clip(probe.Env)
	probe.useCopyOf(filepath.Join(st.scratch, "index"), "probe")
	probe.runFor(ctx, names, strings.Fields(add+" --info-only --stdin")...)
	unknown := map[string]bool{}
	for _, name := range names {
		unknown[name] = true
	}
	hashed := slices.DeleteFunc(probe.entries(ctx), func(e indexEntry) bool { return !unknown[e.name] })
	var known []string
	for i, size := range objectSizes(ctx, st.isolated, hashed) {
		if e := hashed[i]; size >= 0 {
			known = append(known, e.mode+" "+e.id+"\t"+e.name)
			delete(unknown, e.name)
		}
	}
	st.err = cmp.Or(probe.err, st.isolated.err)
	st.runFor(ctx, known, "update-index", "-z", "--index-info")
	st.runFor(ctx, slices.Sorted(maps.Keys(unknown)), strings.Fields(add+" --stdin")...)
}

// changes returns the differences between HEAD and the index, as commands for git fast-import.
func (st *stager) changes(ctx context.Context) string {
	base := st.commit.Head
	if base == "" {
		base = st.run(ctx, "", "hash-object", "-t", "tree", "--stdin") // the empty tree
	}
	var deleted, modified strings.Builder
	for pair := range slices.Chunk(split(st.run(ctx, "", "diff-index", "-z", "--cached", "--no-renames", "--ignore-submodules=none", base, "--")), 2) {
		f, name := strings.Fields(pair[0]), quote(pair[1]) // f holds the old and new mode, the old and new ID, and the status
		if f[4] == "D" {
			fmt.Fprintln(&deleted, "D", name)
		} else {
			fmt.Fprintln(&modified, "M", f[1], f[3], name)
		}
	}
	return deleted.String() + modified.String()
}
