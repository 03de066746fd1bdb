package execute

import (
	"context"
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"millrace/internal/cli/worktree"
	"millrace/internal/files/uploads"
	"millrace/test/util/filetest"
	"millrace/test/util/require"
)

// An editor changes a directory tree at random. It never writes the same file content twice.
type editor struct {
	*rand.Rand

	t       *testing.T
	written int
}

// edit randomly writes, deletes or symlinks a few paths under root. The paths overlap, so files and directories replace each
// other. Git ignores the paths that contain "secret".
func (e *editor) edit(root, author string) {
	names := []string{"a", "b", "a/b", "d", "d/a", "d/b", "d/d/a", "secret", "d/secret", "secret/a", "out/a", "out/b", "out/secret"}
	if author == "step" {
		names = append(names, ".git/HEAD", "d/.GIT/config", ".millrace-backup/.gitignore")
	}
	for range e.IntN(7) {
		name := names[e.IntN(len(names))]
		for dir := path.Dir(name); dir != "."; dir = path.Dir(dir) {
			if entry, err := uploads.Stat(filepath.Join(root, dir)); err == nil && !entry.Mode.IsDir() {
				must(e.t, os.Remove(filepath.Join(root, dir)))
			}
		}
		file := filepath.Join(root, name)
		must(e.t, os.MkdirAll(filepath.Dir(file), 0o755))
		must(e.t, os.RemoveAll(file))
		e.written++
		switch content := fmt.Sprintf("%s-%04d", author, e.written); e.IntN(6) {
		case 0: // deleted
		case 1:
			must(e.t, os.Symlink(content, file))
		default:
			must(e.t, os.WriteFile(file, []byte(content), 0o644))
		}
	}
}

// contents returns the content or target of each file and symlink.
func contents(t *testing.T, dir string) map[string]string {
	t.Helper()
	files := map[string]string{}
	for _, name := range filetest.FilesIn(t, dir) {
		if target, err := os.Readlink(filepath.Join(dir, name)); err == nil {
			files[name] = target
		} else {
			content, err := os.ReadFile(filepath.Join(dir, name))
			must(t, err)
			files[name] = string(content)
		}
	}
	return files
}

// countdown is a context whose Err method returns nil a set number of times, and context.Canceled after that.
type countdown struct {
	context.Context //nolint:containedctx // this type implements context.Context by wrapping one

	left atomic.Int64
}

func (c *countdown) Err() error {
	if c.left.Add(-1) < 0 {
		return context.Canceled
	}
	return nil
}

func TestNoLocalContentIsLost(t *testing.T) {
	outcomes := map[string]int{}
	for seed := range uint64(40) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			filetest.InNewDir(t, ".gitignore=secret", ".git/HEAD=ref: refs/heads/mine", ".git/objects/keep=o", ".git/refs/keep=r")
			e := &editor{Rand: rand.New(rand.NewPCG(seed, 0)), t: t}
			for range 3 {
				outcomes[e.roundTrip()]++
			}
		})
	}
	for _, outcome := range []string{"complete", "replaced", "conflict", "broken", "interrupted"} {
		if outcomes[outcome] < 5 {
			t.Errorf("too few rounds were %s: %v", outcome, outcomes)
		}
	}
}

// roundTrip simulates an upload, random edits to both the local files and the workspace, and a download. It returns how the download ended.
func (e *editor) roundTrip() (outcome string) {
	t := e.t
	e.edit(".", "local")
	e.edit(".", "local")
	outputs := [][]string{{"source:.=."}, {"source:.=."}, {"source:.=out"}, {"source:.=out", "source:.=."}}[e.IntN(4)]
	uploaded := contents(t, ".")
	tr := newTrip(t, ".", outputs...)
	want := maps.Clone(uploaded)
	maps.DeleteFunc(want, func(name, _ string) bool {
		return strings.Contains(name, "secret") || strings.HasPrefix(name, ".git/") || strings.Contains(name, worktree.BackupName)
	})
	require.Equal(t, contents(t, tr.workspace), want)
	e.edit(tr.workspace, "step")
	e.edit(".", "local")
	ending := e.IntN(5)
	// Ending 0 truncates the download. Add a large file, so that the download has several compressed blocks and some files can arrive before the cut.
	if ending == 0 {
		large := make([]byte, 400<<10)
		_, _ = rand.NewChaCha8([32]byte{}).Read(large)
		must(t, os.WriteFile(filepath.Join(tr.workspace, "large"), large, 0o644))
	}
	before, remote := contents(t, "."), contents(t, tr.workspace)

	var err error
	switch ending {
	case 0:
		tr.truncate(e.Float64(), func() error { return nil })
		outcome, err = "broken", tr.download(t.Context())
	case 1:
		outcome = "interrupted"
		ctx, left := &countdown{Context: t.Context()}, int64(e.IntN(8)-1)
		ctx.left.Store(math.MaxInt64)
		tr.truncate(1, func() error { ctx.left.Store(left); return nil }) // count only while the files are merged
		tr.plan.Outputs = tr.plan.Outputs[:1]
		err = tr.download(ctx)
	default:
		outcome = "complete"
		must(t, tr.download(t.Context()))
	}
	after, printed := contents(t, "."), tr.cluster.stderr.String()
	defer func() {
		if t.Failed() {
			t.Fatalf("--out %s was %s (%v)\nuploaded %v\nbefore %v\nremote %.80q\nafter %.80q\n%s",
				outputs, outcome, err, uploaded, before, remote, after, printed)
		}
	}()
	if outcome == "broken" && (err == nil || !maps.Equal(before, after)) {
		t.Error("a broken download succeeded or changed files")
	}
	checkLocalFiles(t, uploaded, before, after, printed)
	whole := slices.Concat(slices.Collect(maps.Values(before)), slices.Collect(maps.Values(remote)), []string{"*\n"})
	for name, content := range after {
		if !slices.Contains(whole, content) || strings.Contains(name, "/incoming-") ||
			before[name] == "" && strings.Contains(strings.ToLower(name), ".git/") {
			t.Errorf("%s is partial, temporary or inside .git", name)
		}
	}
	if outcome != "complete" {
		return outcome
	}
	for name, content := range remote {
		reserved := strings.Contains(strings.ToLower("/"+name+"/"), "/.git/") || strings.Contains(name, worktree.BackupName)
		if !reserved && content != uploaded[name] && locate(after, content) == "" {
			t.Errorf("the step's %s did not arrive", name)
		}
	}
	switch {
	case strings.Contains(printed, "did not replace"):
		return "conflict"
	case strings.Contains(printed, "Replaced"):
		return "replaced"
	default:
		return outcome
	}
}

func checkLocalFiles(t *testing.T, uploaded, before, after map[string]string, printed string) {
	t.Helper()
	for name, content := range before {
		switch {
		case after[name] == content:
		case content != uploaded[name] || strings.HasPrefix(name, ".git/") || strings.Contains(name, worktree.BackupName):
			t.Errorf("%s is a local edit, a copy or in .git, and was replaced", name)
		case !slices.ContainsFunc(slices.Collect(maps.Keys(after)), func(kept string) bool {
			return before[kept] == "" && after[kept] == content && backupPath.MatchString(kept) && strings.Contains(printed, backupPath.FindString(kept))
		}):
			t.Errorf("%s was replaced without a copy that the output names", name)
		}
	}
	for name, content := range uploaded {
		if before[name] == "" && after[name] == content && !strings.Contains(name, "secret") && !strings.Contains(name, worktree.BackupName) {
			t.Errorf("the deleted file %s is back", name)
		}
	}
}

func locate(files map[string]string, content string) string {
	for name := range files {
		if files[name] == content {
			return name
		}
	}
	return ""
}
