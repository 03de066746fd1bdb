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
)

// The objects are stored in layers. Each pack belongs to a commit, and holds what the earlier packs lack of that commit's files and history.
// The next build keeps the pack if the commit is still in the history. So a new commit costs one small pack, and an amended
// commit disappears. The last pack holds the tags, and is always built again.

// maxPacks limits the number of packs. If there are more, a build keeps only the first, which is the large one.
const maxPacks = 30

// maxOwnCommits limits how many of the branch's own commits have their files, which a step needs to show or scan each commit of a pull request.
const maxOwnCommits = 100

type pack struct {
	name   string
	commit string // "" for the last pack; in the server's repository, several commits with spaces between them
}

// file returns the path of the pack's file with the given extension.
func (p pack) file(gitDir, extension string) string {
	return filepath.Join(gitDir, "objects", "pack", "pack-"+p.name+extension)
}

func readPackList(entry string) (packs []pack, err error) {
	text, err := os.ReadFile(filepath.Join(entry, packsFile))
	for line := range strings.Lines(string(text)) {
		name, commit, _ := strings.Cut(strings.TrimSuffix(line, "\n"), " ")
		packs = append(packs, pack{name, commit})
	}
	return packs, err
}

func (b *builder) writePackList() {
	var lines strings.Builder
	for _, p := range b.packs {
		fmt.Fprintln(&lines, p.name, p.commit)
	}
	b.write("../"+packsFile, lines.String())
}

// intact reports whether a cache entry has its files. A program that cleans the cache directory may have deleted some.
func intact(entry string) bool {
	packs, err := readPackList(entry)
	gitDir := filepath.Join(entry, "git")
	return err == nil &&
		!slices.ContainsFunc(packs, func(p pack) bool { return !exists(p.file(gitDir, ".pack")) || !exists(p.file(gitDir, ".idx")) }) &&
		!slices.ContainsFunc([]string{"HEAD", "config", "packed-refs", "refs"}, func(name string) bool { return !exists(filepath.Join(gitDir, name)) })
}

// tips returns the commits whose files are included. The ones that are least likely to be amended or abandoned come first.
func (b *builder) tips(ctx context.Context) (commits []string) {
	var others []string
	for _, name := range slices.Sorted(maps.Keys(b.branches)) {
		if id := b.branches[name]; id != b.head {
			if others = append(others, id); b.head != "" {
				commits = append(commits, b.find(ctx, "merge-base", b.head, id))
			}
		}
	}
	if b.usersHead != "" {
		commits = append(commits, b.find(ctx, "rev-parse", "--quiet", "--verify", b.usersHead+"^"), b.usersHead)
	}
	seen := map[string]bool{"": true}
	return slices.DeleteFunc(slices.Concat(commits, others, b.merged, []string{b.head}), func(id string) bool {
		defer func() { seen[id] = true }()
		return seen[id]
	})
}

// packHistory packs the files and the history of each tip. It starts with the packs of the cache entry previous that are still valid.
func (b *builder) packHistory(ctx context.Context, previous string) {
	tips := b.tips(ctx)
	histories := make([][]string, len(tips))
	for i, tip := range tips {
		for line := range strings.Lines(b.run(ctx, "", "rev-list", "--parents", "--max-count="+strconv.Itoa(b.maxCommits), tip, "--")) {
			ids := strings.Fields(line)
			histories[i], b.parents[ids[0]] = append(histories[i], ids[0]), ids[1:]
		}
	}
	b.keepPacks(ctx, previous)
	for i, tip := range tips {
		commits := tip + "\n"
		if tip == b.usersHead {
			commits += b.ownCommits(ctx)
		}
		b.addPack(ctx, tip, append(histories[i], b.objects(ctx, commits)...))
	}
}

// ownCommits returns a line for each commit that the user's HEAD has and origin's default branch lacks, and for their parents.
func (b *builder) ownCommits(ctx context.Context) (lines string) {
	base := cmp.Or(b.branches[b.symrefs[originHead]], b.branches["refs/remotes/origin/main"], b.branches["refs/remotes/origin/master"])
	if base == "" {
		return ""
	}
	commits := strings.Fields(b.run(ctx, "", "rev-list", "--parents", "--max-count="+strconv.Itoa(maxOwnCommits), b.usersHead, "^"+base, "--"))
	return strings.Join(slices.DeleteFunc(commits, func(id string) bool { return !b.inHistory(id) }), "\n")
}

// packsToKeep returns the packs of the cache entry previous, which may be "".
func packsToKeep(previous string) []pack {
	if previous == "" {
		return nil
	}
	packs, _ := readPackList(previous) // a pack that cannot be kept is built again
	if len(packs) > maxPacks {
		return packs[:1]
	}
	return packs
}

// linkPack adds a pack of the cache entry previous, and reports whether it has succeeded.
func (b *builder) linkPack(previous string, p pack) bool {
	from := filepath.Join(previous, "git")
	if !exists(p.file(from, ".idx")) || os.Link(p.file(from, ".pack"), p.file(b.gitDir, ".pack")) != nil {
		return false
	}
	b.err, b.packs = cmp.Or(b.err, os.Link(p.file(from, ".idx"), p.file(b.gitDir, ".idx"))), append(b.packs, p)
	return true
}

func (b *builder) keepPacks(ctx context.Context, previous string) {
	for _, p := range packsToKeep(previous) {
		if !b.inHistory(p.commit) || !b.linkPack(previous, p) {
			continue
		}
		index, err := os.ReadFile(p.file(b.gitDir, ".idx"))
		b.err = cmp.Or(b.err, err)
		for line := range strings.Lines(b.run(ctx, string(index), "show-index")) {
			b.packed[strings.Fields(line)[1]] = true
		}
	}
}

// objects returns the objects that the given lines name, with their files but without their history. It omits what a partial clone lacks.
func (b *builder) objects(ctx context.Context, lines string, flags ...string) (ids []string) {
	if lines == "" {
		return nil
	}
	args := slices.Concat([]string{"rev-list", "--objects", "--no-walk", "--missing=allow-any", "--ignore-missing"}, flags, []string{"--stdin"})
	return strings.Fields(b.run(ctx, lines, append(args, "--no-object-names")...))
}

// addPack packs those of the objects that no pack has yet.
func (b *builder) addPack(ctx context.Context, commit string, objects []string) {
	var list strings.Builder
	if commit == "" {
		slices.Sort(objects) // the same objects give the same file
	}
	for _, id := range objects {
		if !b.packed[id] {
			b.packed[id] = true
			fmt.Fprintln(&list, id)
		}
	}
	if list.Len() > 0 { // --window=0 skips the search for new deltas, which is slow and finds little in one version of each file
		name := b.run(ctx, list.String(), "pack-objects", "--quiet", "--window=0", "--compression=1", filepath.Join(b.gitDir, "objects", "pack", "pack"))
		b.packs = append(b.packs, pack{name, commit})
	}
}
