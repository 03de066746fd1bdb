package gitdir

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net/url"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"millrace/internal/cli/git"
	"millrace/internal/formats/redirect"
)

// This file builds what the server would have after a push of the commit: origin's branches and the commit's own, with their tags and
// their whole history. Package redirect says how git reaches it.

// A Redirect says what a run expects of the server.
type Redirect struct {
	// Spellings holds the URLs of the repository as the run writes them.
	Spellings []string
	// Pushed holds the branches that the commit is pushed to, besides its own.
	Pushed []string
	// IsDefault makes the commit's branch the default one, for a run that names no revision.
	IsDefault bool
	// AllowPush lets the steps push to other repositories.
	AllowPush bool
}

// Serve prepares the directory of package redirect, with c and its submodules.
func (c *Commit) Serve(ctx context.Context, r Redirect) (*Clone, error) {
	dir, err := os.MkdirTemp(c.cache, temporaryPrefix)
	if err != nil {
		return nil, err
	}
	s := &server{Clone: &Clone{Dir: dir, GitDirs: map[string]string{}}, rules: map[string]string{}}
	commits := []string{c.ID}
	for name, target := range c.tagged {
		if target == c.ID && c.tags[name] != "" {
			commits = append(commits, c.tags[name])
		}
	}
	slices.Sort(commits)
	err = s.add(ctx, c, r)
	for name, text := range map[string]string{
		redirect.ConfigFile: s.config(r), redirect.CommitFile: strings.Join(commits, "\n") + "\n", ".gitconfig": "[safe]\n\tdirectory = *\n",
	} {
		err = cmp.Or(err, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644))
	}
	if err != nil {
		_ = os.RemoveAll(dir) // if this fails, tidy deletes it later
		return nil, err
	}
	return s.Clone, nil
}

// StoredBytes returns the size of the objects in the user's repository and its submodules, which is about the most that Serve packs.
func (c *Commit) StoredBytes() int64 {
	total := c.storedKiB << 10
	for _, inner := range c.submodules {
		total += inner.StoredBytes()
	}
	return total
}

// Published returns the names of origin's branches.
func (c *Commit) Published() []string { return slices.Collect(maps.Keys(c.published)) }

type server struct {
	*Clone

	rules        map[string]string // what replaces the start of a URL
	repositories []*url.URL        // those that the rules are for
}

func (s *server) add(ctx context.Context, c *Commit, r Redirect) error {
	checkout := git.In(c.workTree).Checkout(ctx)
	name := fmt.Sprint(len(s.GitDirs))
	if web := git.WebURL(checkout.URL); web != nil { // a script may take the repository's name from the end of its URL
		name = path.Join(name, web.Path)
	}
	entry, err := c.asPushed(r).export(ctx)
	s.GitDirs[name], err = filepath.Join(entry, "git"), cmp.Or(err, os.MkdirAll(filepath.Join(s.Dir, name), 0o755))
	spellings := slices.Clone(r.Spellings)
	for _, remote := range checkout.Remotes {
		web := git.WebURL(remote)
		for _, at := range []string{web.Path, strings.ToLower(web.Path)} { // Pipelines-as-Code writes the owner and the name in lower case
			spellings = append(spellings, web.Scheme+"://"+web.Host+at, "ssh://git@"+web.Hostname()+at, "git@"+web.Hostname()+":"+at[1:])
		}
	}
	for _, spelling := range spellings {
		bare := strings.TrimSuffix(strings.TrimSuffix(spelling, "/"), ".git")
		if strings.HasPrefix(bare, redirect.Served) {
			continue
		}
		if web := git.WebURL(git.WithoutLogin(bare)); web != nil {
			s.repositories = append(s.repositories, web)
		}
		if !strings.ContainsAny(bare, "$`") { // no rule can match past a variable
			s.rules[bare], s.rules[bare+".git"] = redirect.Served+name, redirect.Served+name
		}
	}
	for _, dir := range slices.Sorted(maps.Keys(c.submodules)) {
		err = cmp.Or(err, s.add(ctx, c.submodules[dir], Redirect{}))
	}
	return err
}

// config returns the rules in git's syntax. A rule matches the start of a URL, so the one for "team/app" would also catch "team/app-config".
// The longest match wins, so a rule for each following character leads such a URL back to itself.
func (s *server) config(r Redirect) string {
	const nameCharacters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-"
	rules := maps.Clone(s.rules)
	for start := range s.rules {
		for _, next := range nameCharacters {
			longer := start + string(next)
			rules[longer] = cmp.Or(rules[longer], longer)
		}
	}
	settings := git.NoHTTP(s.repositories)
	if !r.AllowPush {
		settings = append(settings, git.NoPush()...)
	}
	for _, start := range slices.Sorted(maps.Keys(rules)) {
		settings = append(settings, git.Setting{Key: "url." + rules[start] + ".insteadOf", Value: start})
	}
	var text strings.Builder
	for _, setting := range settings {
		header, name, _ := strings.CutLast(setting.Key, ".")
		if section, subsection, found := strings.Cut(header, "."); found {
			header = section + " " + quote(subsection)
		}
		fmt.Fprintf(&text, "[%s]\n\t%s = %s\n", header, name, quote(setting.Value))
	}
	return text.String()
}

// asPushed returns c with the refs and settings of the server's repository.
func (c *Commit) asPushed(r Redirect) *Commit {
	s := *c.state
	s.isServed, s.branches = true, map[string]string{}
	for name, id := range s.published {
		s.branches[heads+name] = id
	}
	defaultBranch := heads + strings.TrimPrefix(s.symrefs[originHead], origin)
	for _, name := range []string{defaultBranch, heads + "main", heads + "master"} {
		if s.base = s.branches[name]; s.base != "" {
			defaultBranch = name
			break
		}
	}
	s.branches[heads+git.LocalBase] = cmp.Or(c.publishedBase(), s.first, c.ID) // without a published one, all later commits are changes
	for _, name := range slices.Concat(s.ownBranches, r.Pushed) {
		s.branches[heads+name] = c.ID
	}
	if r.IsDefault || s.base == "" {
		defaultBranch = heads + s.ownBranches[0]
	}
	s.symrefs = map[string]string{"HEAD": defaultBranch}
	s.config += "[core]\n\tbare = true\n[uploadpack]\n\tallowAnySHA1InWant = true\n\tallowFilter = true\n[pack]\n\twindow = 0\n\tcompression = 1\n"
	served := *c
	served.state = &s
	return &served
}

// packAll packs every object of every branch. A pack has what the earlier ones lack, so it is kept only together with them. What changes
// least comes first.
func (b *builder) packAll(ctx context.Context, previous string) {
	branches := slices.Sorted(maps.Values(b.branches))
	for line := range strings.Lines(b.run(ctx, strings.Join(branches, "\n")+"\n", "rev-list", "--parents", "--stdin")) {
		ids := strings.Fields(line)
		b.parents[ids[0]] = ids[1:]
	}
	var packed []string
	for _, p := range packsToKeep(previous) {
		tips := strings.Fields(p.commit)
		if len(tips) == 0 || slices.ContainsFunc(tips, func(id string) bool { return !b.inHistory(id) }) || !b.linkPack(previous, p) {
			break
		}
		packed = append(packed, tips...)
	}
	for _, tips := range [][]string{{b.base}, slices.Sorted(maps.Values(b.published)), b.parents[b.usersHead], {b.usersHead}, branches} {
		tips = slices.DeleteFunc(slices.Compact(slices.Clone(tips)), func(id string) bool { return !b.inHistory(id) || slices.Contains(packed, id) })
		if len(tips) == 0 {
			continue
		}
		name := b.run(ctx, strings.Join(slices.Concat(tips, []string{"--not"}, packed), "\n")+"\n", "pack-objects", "--revs", "--quiet", "--non-empty",
			"--missing=allow-any", "--delta-base-offset", "--window=0", "--compression=1", filepath.Join(b.gitDir, "objects", "pack", "pack"))
		if packed = append(packed, tips...); name != "" {
			b.packs = append(b.packs, pack{name, strings.Join(tips, " ")})
		}
	}
	for commit := range b.parents { // the pack of the tags leaves them out
		b.packed[commit] = true
	}
}
