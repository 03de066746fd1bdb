//go:build e2e

package cachetools

import (
	"crypto/sha256"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/registry"

	"millrace/internal/files/layers"
	"millrace/test/util/require"
)

// These are the values of the scripts' variable V.
const (
	original = "1"
	edited   = "2"
)

// secret is a password that a script puts in its tool's settings. No cache may contain it.
const secret = "made-up-password"

// digests holds the saved state of each cache that is not empty.
type digests map[string]string

// A builder runs a tool's script as a task would: each time in a new file system, which has only the restored caches.
type builder struct {
	script string
	root   string // stands for the container's "/"
	repo   string // the files of the package repository
	url    string
	shared string // outlives the builds
	caches *layers.Repository
}

func newBuilder(t *testing.T, script, shared string) *builder {
	t.Helper()
	testdata, err := filepath.Abs("testdata")
	require.NoError(t, err)
	dir := t.TempDir()
	b := &builder{script: filepath.Join(testdata, script+".sh"), root: filepath.Join(dir, "root"), repo: filepath.Join(dir, "repo"), shared: shared}
	t.Cleanup(func() { b.wipe(t) })

	packages := httptest.NewServer(http.HandlerFunc(b.servePackage))
	t.Cleanup(packages.Close)
	images := httptest.NewServer(registry.New(registry.Logger(log.New(io.Discard, "", 0))))
	t.Cleanup(images.Close)
	repository, err := name.NewRepository(images.Listener.Addr().String() + "/caches")
	require.NoError(t, err)
	b.url, b.caches = packages.URL, layers.NewRepository(repository, t.Logf)
	return b
}

// servePackage lets clients keep each response, as public repositories do.
func (b *builder) servePackage(w http.ResponseWriter, r *http.Request) {
	file := r.URL.Path
	if strings.HasSuffix(file, "/") {
		file += "index.html"
	}
	content, err := os.ReadFile(filepath.Join(b.repo, filepath.Clean(file)))
	if err != nil {
		http.NotFound(w, r)
		return
	}
	w.Header().Set("Cache-Control", "public, max-age=86400")
	w.Header().Set("ETag", fmt.Sprintf(`"%x"`, sha256.Sum256(content)))
	http.ServeContent(w, r, file, time.Time{}, strings.NewReader(string(content)))
}

func (b *builder) wipe(t *testing.T) {
	t.Helper()
	_ = exec.Command("chmod", "-R", "u+w", b.root).Run() // Go's module cache is read-only; RemoveAll reports what remains
	require.NoError(t, os.RemoveAll(b.root))
	require.NoError(t, os.RemoveAll(b.repo))
}

func (b *builder) cache(dir string) layers.Cache {
	return layers.Cache{Dir: filepath.Join(b.root, dir), Index: filepath.Join(b.root, "index"), Room: layers.Space{Bytes: 1 << 30, Files: 1 << 30}}
}

// run restores the saved caches, and calls a function of the script. The tool gets none of the caller's settings.
func (b *builder) run(t *testing.T, function, version string, r row, saved digests) (output string, passed bool) {
	t.Helper()
	b.wipe(t)
	for _, dir := range []string{b.repo, b.root + "/root", b.root + "/src"} {
		require.NoError(t, os.MkdirAll(dir, 0o755))
	}
	for _, c := range r.caches(t) {
		require.NoError(t, os.MkdirAll(b.cache(c.Dir).Dir, 0o755))
		if digest := saved[c.Name]; digest != "" {
			_, err := b.caches.RestoreCache(t.Context(), digest, b.cache(c.Dir))
			require.NoError(t, err)
		}
	}
	cmd := exec.CommandContext(t.Context(), "bash", "-c", `. "${0%/*}/lib.sh"; . "$0"; "$1"`, b.script, function)
	cmd.Dir = b.root + "/src"
	cmd.Env = []string{
		"PATH=" + os.Getenv("PATH"), "HOME=" + b.root + "/root", "ROOT=" + b.root, "SHARED=" + b.shared,
		"REPO=" + b.repo, "URL=" + b.url, "V=" + version, "SECRET=" + secret,
	}
	var args []string
	for _, setting := range r.settings {
		if strings.HasPrefix(setting, "-") {
			args = append(args, setting)
		} else {
			cmd.Env = append(cmd.Env, setting)
		}
	}
	cmd.Env = append(cmd.Env, "ARGS="+strings.Join(args, " "))
	out, err := cmd.CombinedOutput()
	return string(out), err == nil
}

func (b *builder) mustPass(t *testing.T, function string, r row, saved digests) string {
	t.Helper()
	out, passed := b.run(t, function, original, r, saved)
	if !passed {
		t.Fatalf("%s fails before the edit, with %d restored caches:\n%s", function, len(saved), out)
	}
	return out
}

// warmUp builds the original with empty caches, and saves them.
func (b *builder) warmUp(t *testing.T, function string, r row) digests {
	t.Helper()
	b.mustPass(t, function, r, nil)
	saved := digests{}
	for _, c := range r.caches(t) {
		if files, _ := exec.Command("grep", "-rlF", secret, b.cache(c.Dir).Dir).Output(); len(files) > 0 {
			t.Errorf("the cache %s has the password in %s", c.Name, files)
		}
		state, err := b.caches.SaveCache(t.Context(), layers.CacheState{}, b.cache(c.Dir))
		require.NoError(t, err)
		if state.Digest != "" {
			saved[c.Name] = state.Digest
		}
	}
	if len(saved) == 0 {
		t.Fatalf("%s leaves the caches empty", function)
	}
	return saved
}
