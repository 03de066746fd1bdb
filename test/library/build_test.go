package library_test

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"millrace/test/util/require"
)

// A publishedRepository is a git repository with one commit that holds the working tree. Go fetches it through a
// local URL, as it would fetch Millrace from a git host.
type publishedRepository struct {
	root   string // the working tree
	commit string
	env    []string // the environment for git and go
}

// repositoryPath stands for HOST/REPOSITORY in the manual. With the suffix .git, Go does not ask the host what it is.
const repositoryPath = "example.com/millrace.git"

func publishRepository(t *testing.T) *publishedRepository {
	t.Helper()
	root, err := filepath.Abs("../..")
	require.NoError(t, err)
	r, dir := &publishedRepository{root: root, env: os.Environ()}, t.TempDir()
	// The commit's module goes into a temporary module cache. Dependencies come from the usual cache, or else the usual proxy.
	linkModules(t, r.run(t, root, "go", "env", "GOMODCACHE"), filepath.Join(dir, "modules"))
	r.env = append(r.env,
		"GOMODCACHE="+filepath.Join(dir, "modules"), "GOPRIVATE=example.com", "GONOPROXY=example.com", "GOSUMDB=off",
		"GOFLAGS=-mod=mod -modcacherw -trimpath -buildvcs=false", "GOWORK=off", "GOTOOLCHAIN=local", "CGO_ENABLED=0",
		"PATH="+filepath.Join(r.run(t, root, "go", "env", "GOROOT"), "bin")+string(os.PathListSeparator)+os.Getenv("PATH"),
		"GIT_CONFIG_GLOBAL="+os.DevNull, "GIT_ALLOW_PROTOCOL=file:https", "GIT_CONFIG_COUNT=2",
		"GIT_CONFIG_KEY_0=url.file://"+dir+"/.insteadOf", "GIT_CONFIG_VALUE_0=https://example.com/",
		"GIT_CONFIG_KEY_1=core.compression", "GIT_CONFIG_VALUE_1=0",
		// With fixed dates, the same files have the same version, so the build cache applies.
		"GIT_AUTHOR_DATE=2020-01-01T00:00:00Z", "GIT_COMMITTER_DATE=2020-01-01T00:00:00Z",
	)
	gitDir := filepath.Join(dir, "millrace.git")
	git := func(args ...string) string {
		identity := []string{"-c", "user.name=test", "-c", "user.email=test@example.com", "--git-dir", gitDir, "--work-tree", root}
		return r.run(t, root, "git", append(identity, args...)...)
	}
	r.run(t, dir, "git", "init", "--bare", gitDir)
	git("add", "--all")
	git("commit", "--quiet", "--message", "Publish")
	r.commit = git("rev-parse", "HEAD")
	return r
}

// linkModules gives a new module cache the hosts' folders of another, so that Go does not unpack every dependency again.
func linkModules(t *testing.T, from, to string) {
	t.Helper()
	for _, folder := range []string{".", "cache/download"} {
		hosts, err := os.ReadDir(filepath.Join(from, folder))
		require.NoError(t, err)
		require.NoError(t, os.MkdirAll(filepath.Join(to, folder), 0o755))
		for _, host := range hosts {
			if name := host.Name(); strings.Contains(name, ".") && name != "example.com" {
				require.NoError(t, os.Symlink(filepath.Join(from, folder, name), filepath.Join(to, folder, name)))
			}
		}
	}
}

func (r *publishedRepository) run(t *testing.T, dir, program string, args ...string) string {
	t.Helper()
	out, err := r.try(t.Context(), dir, program, args...)
	require.NoError(t, err)
	return out
}

func (r *publishedRepository) try(ctx context.Context, dir, program string, args ...string) (string, error) {
	var stderr strings.Builder
	cmd := exec.CommandContext(ctx, program, args...)
	cmd.Dir, cmd.Env, cmd.Stderr = dir, r.env, &stderr
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("%s %q: %w\n%s", program, args, err, &stderr)
	}
	return strings.TrimSpace(string(out)), nil
}

var namedCodeBlock = regexp.MustCompile("(?s)```\\w*\n// (\\S+)\n(.*?)```")

// filesOf returns the code blocks of a page that start with a file name, such as "// main.go". Its go.mod points to the
// published commit. Checksums come from the go.sum of the given modules of this repository.
func (r *publishedRepository) filesOf(t *testing.T, page string, modules ...string) map[string]string {
	t.Helper()
	files := map[string]string{}
	for _, block := range namedCodeBlock.FindAllStringSubmatch(require.ReadFile(t, filepath.Join(r.root, page)), -1) {
		files[block[1]] = block[2]
	}
	files["go.mod"] = strings.NewReplacer("HOST/REPOSITORY", repositoryPath, "VERSION", r.commit).Replace(files["go.mod"])
	for _, module := range modules {
		files["go.sum"] += require.ReadFile(t, filepath.Join(r.root, module, "go.sum"))
	}
	return files
}

// build writes files to a new module, and returns the folder with its programs. Each is named after its own folder, and
// the one at the top after the module.
func (r *publishedRepository) build(t *testing.T, files map[string]string) (binaries string) {
	t.Helper()
	binaries = t.TempDir()
	r.run(t, writeModule(t, files), "go", "build", "-ldflags=-s", "-o", binaries, "./...")
	return binaries
}

func writeModule(t *testing.T, files map[string]string) (dir string) {
	t.Helper()
	dir = t.TempDir()
	for name, text := range files {
		require.NoError(t, os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o755))
		require.WriteFile(t, filepath.Join(dir, name), text)
	}
	return dir
}

// applyDiff applies a diff in which each removed line is followed by its replacement.
func applyDiff(t *testing.T, text, diff string) string {
	t.Helper()
	for _, change := range regexp.MustCompile(`(?m)^-(.*\n)\+(.*\n)`).FindAllStringSubmatch(diff, -1) {
		require.Contains(t, text, change[1])
		text = strings.Replace(text, change[1], change[2], 1)
	}
	return text
}
