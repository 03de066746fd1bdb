package worktree

import (
	"context"
	"io"
	"math"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"millrace/crds"
	"millrace/internal/cli/git"
	"millrace/internal/files/edits"
)

var (
	// manifestStart recognizes a manifest by its first key, because kubectl apply -f accepts any file name.
	manifestStart = regexp.MustCompile(`^(\s*(#|---).*\n)*[\s{"]*(apiVersion|kind|metadata|spec|data|stringData)"?:`)
	// backupName matches the backups and templates of a manifest, which the user does not apply.
	backupName = regexp.MustCompile(`(?i)(\.(ya?ml|json)\.[^/]*|[~#]|\.(bak|orig|old|save|tmpl|tpl|j2))$`)
)

// Manifests returns the text of each changed manifest, followed by its versions since the last push. A version that does not exist is empty.
// With all, it also returns the text of the other manifests. It leaves out the files that never mention Tekton, a ConfigMap or a Secret.
func (s Source) Manifests(ctx context.Context, all bool) map[string][]string {
	const startBytes = 64 << 10
	var names []string
	for _, c := range s.changes(ctx, s.Tree) {
		if IsManifest(c.name) || !backupName.MatchString(c.name) && manifestStart.MatchString(s.text(c.entry.Name, startBytes)) {
			names = append(names, c.entry.Name)
		}
	}
	changed, manifests := min(len(names), MaxEdits), map[string][]string{}
	for _, e := range s.Tree.Entries {
		if all && e.Mode.IsRegular() && IsManifest(e.Name) && e.Size <= edits.SumBytes && !slices.Contains(names[:changed], e.Name) {
			names = append(names, e.Name)
		}
	}
	for i, name := range names {
		versions := []string{s.text(name, math.MaxInt64)}
		if i < changed {
			parents, _ := git.In(s.Root).Run(ctx, append(unpushedLog("--format=%P"), ":(literal)"+name)...)
			for _, revision := range append([]string{"HEAD"}, strings.Fields(parents)...) {
				text, _ := git.In(s.Root).Run(ctx, "cat-file", "blob", revision+":./"+name)
				versions = append(versions, asUTF8(text))
			}
		}
		if text := strings.Join(versions, ""); strings.Contains(text, crds.Group) || strings.Contains(text, "ConfigMap") || strings.Contains(text, "Secret") {
			manifests[name] = versions
		}
	}
	return manifests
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
	return asUTF8(string(content))
}

// asUTF8 decodes a text that starts with a byte order mark, as kubectl does.
func asUTF8(text string) string {
	decoded, _, _ := transform.String(unicode.BOMOverride(transform.Nop), text) // the decoder replaces invalid input
	return decoded
}
