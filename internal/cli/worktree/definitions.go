package worktree

import (
	"context"
	"io"
	"io/fs"
	"math"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"millrace/crds"
	"millrace/internal/base/utf8text"
	"millrace/internal/cli/git"
)

const maxManifestBytes = 8 << 20 // a larger file is read only if it has changed

var (
	// manifestStart recognizes a manifest by its first key, because kubectl apply -f accepts any file name.
	manifestStart = regexp.MustCompile(`^(\s*(#|---).*\n)*[\s{"]*(apiVersion|kind|metadata|spec|data|stringData)"?:`)
	// backupName matches the backups and templates of a manifest, which the user does not apply.
	backupName = regexp.MustCompile(`(?i)(\.(ya?ml|json)\.[^/]*|[~#]|\.(bak|orig|old|save|tmpl|tpl|j2))$`)
)

// Manifests returns the text of each changed manifest, followed by its versions since the last push. A version that does not exist is empty.
// With all, it also returns the text of the other manifests. It leaves out the files that never mention Tekton, a ConfigMap or a Secret.
func (s Source) Manifests(ctx context.Context, all bool) map[string][]string {
	names := s.changedManifests(ctx)
	changed, manifests := len(names), map[string][]string{}
	for _, e := range s.Tree.Entries {
		isReadable := e.Mode.IsRegular() && e.Size <= maxManifestBytes
		isWanted := all && isReadable && IsManifest(e.Name)
		if isWanted && !slices.Contains(names[:changed], e.Name) {
			names = append(names, e.Name)
		}
	}
	inGit := git.In(s.Root).Line(ctx, "rev-parse", "--git-dir") != ""
	for i, name := range names {
		versions := []string{s.text(name, math.MaxInt64)}
		if i < changed && !inGit {
			versions = append(versions, "")
		} else if i < changed {
			parents, _ := git.In(s.Root).Run(ctx, append(unpushedLog("--format=%P"), ":(literal)"+name)...)
			for _, revision := range append([]string{"HEAD"}, strings.Fields(parents)...) {
				text, _ := git.In(s.Root).Run(ctx, "cat-file", "blob", revision+":./"+name)
				versions = append(versions, string(utf8text.Decode([]byte(text))))
			}
		}
		if text := strings.Join(versions, ""); strings.Contains(text, crds.Group) || strings.Contains(text, "ConfigMap") || strings.Contains(text, "Secret") {
			manifests[name] = versions
		}
	}
	return manifests
}

// changedManifests returns the names of the changed files that the user may apply, directly or through a symlink.
func (s Source) changedManifests(ctx context.Context) (names []string) {
	isLinked := map[string]bool{}
	for _, e := range s.Tree.Entries {
		if e.Mode&fs.ModeSymlink != 0 && IsManifest(e.Name) {
			target, _ := filepath.EvalSymlinks(filepath.Join(s.Root, e.Name))
			isLinked[target] = true
		}
	}
	for _, name := range s.Changed(ctx) {
		file := filepath.Join(s.Root, name)
		if IsManifest(name) || isLinked[file] || s.startsLikeManifest(name) {
			names = append(names, name)
		}
		inside, _ := os.ReadDir(file) // a changed symlink may point to a directory
		for _, e := range inside {
			if IsManifest(e.Name()) {
				names = append(names, path.Join(name, e.Name()))
			}
		}
	}
	return names
}

// startsLikeManifest recognizes a manifest by its text. It does not read backup copies.
func (s Source) startsLikeManifest(name string) bool {
	const startBytes = 64 << 10
	return !backupName.MatchString(name) && manifestStart.MatchString(s.text(name, startBytes))
}

// text returns up to limit bytes of a file or of a symlink's target. It returns "" if that is not a regular file, or cannot be read.
func (s Source) text(name string, limit int64) string {
	if info, err := os.Stat(filepath.Join(s.Root, name)); err != nil || !info.Mode().IsRegular() { // opening a pipe would block
		return ""
	}
	file, err := os.Open(filepath.Join(s.Root, name))
	if err != nil {
		return ""
	}
	defer file.Close()
	content, _ := io.ReadAll(io.LimitReader(file, limit))
	return string(utf8text.Decode(content))
}
