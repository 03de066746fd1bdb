//go:build e2e

package cachetools

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/registry"

	"millrace/internal/files/layers"
	"millrace/internal/formats/buildtools"
	"millrace/internal/formats/cachespec"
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

// A task says how a script runs.
type task struct {
	entries     string // the annotation millrace.dev/cache
	user        uint32
	home        home
	unprotected bool // the files are only restored and saved
}

type home int

const (
	writableHome home = iota
	readOnlyHome
	noHome
	homeInWorkspace
)

func (how task) caches(t *testing.T) []cachespec.Cache {
	t.Helper()
	caches, err := cachespec.Parse(how.entries)
	require.NoError(t, err)
	return caches
}

// openTempDir returns a directory that any user can write to.
func openTempDir(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	require.NoError(t, errors.Join(os.Chmod(filepath.Dir(dir), 0o755), os.Chmod(dir, 0o777)))
	return dir
}

// buildEntrypoint returns a directory with the entrypoint and the scripts. Another user may be unable to read this checkout.
func buildEntrypoint(t *testing.T) (shared string) {
	t.Helper()
	shared = openTempDir(t)
	require.NoError(t, os.CopyFS(shared, os.DirFS("testdata")))
	if out, err := exec.CommandContext(t.Context(), "go", "build", "-o", shared, "millrace/entrypoint").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return shared
}

// A builder runs a tool's script as a task would: each time in a new file system, which has only the restored caches.
type builder struct {
	script string
	root   string // stands for the container's "/"
	repo   string // the files of the package repository
	url    string
	shared string // outlives the builds
	caches *layers.Repository

	downloads atomic.Int32 // the packages that the last script has downloaded
}

func newBuilder(t *testing.T, script, shared string) *builder {
	t.Helper()
	dir := openTempDir(t)
	b := &builder{script: filepath.Join(shared, script+".sh"), root: filepath.Join(dir, "root"), repo: filepath.Join(dir, "repo"), shared: shared}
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

var packageFile = regexp.MustCompile(`(\.(zip|tgz|whl|jar|pom)|/download)$`)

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
	if r.Method == http.MethodGet && packageFile.MatchString(file) && r.Header.Get("If-None-Match") != w.Header().Get("ETag") {
		b.downloads.Add(1)
	}
	http.ServeContent(w, r, file, time.Time{}, strings.NewReader(string(content)))
}

func (b *builder) wipe(t *testing.T) {
	t.Helper()
	require.NoError(t, os.RemoveAll(b.root))
	require.NoError(t, os.RemoveAll(b.repo))
}

func (b *builder) cache(c cachespec.Cache) layers.Cache {
	return layers.Cache{
		Dir: filepath.Join(b.root, c.Dir), Index: filepath.Join(b.root, "index"), Room: layers.Space{Bytes: 1 << 30, Files: 1 << 30}, AnyUser: c.Tool != "",
	}
}

// restore creates the volumes and fills the caches, as the kubelet and the container cache-restore do. It returns the entrypoint's flags.
func (b *builder) restore(t *testing.T, how task, saved digests) (flags []string) {
	t.Helper()
	b.wipe(t)
	emptyDir := func(dir string) { require.NoError(t, errors.Join(os.MkdirAll(dir, 0o755), os.Chmod(dir, 0o777))) }
	for _, dir := range []string{b.repo, b.root + "/src", b.root + "/tmp", filepath.Join(b.root, buildtools.Root, buildtools.HomesDir)} {
		emptyDir(dir)
	}
	require.NoError(t, os.Mkdir(b.root+"/root", 0o755))
	require.WriteFile(t, b.root+"/src/README", "")
	for _, c := range how.caches(t) {
		dir := b.cache(c).Dir
		emptyDir(dir)
		if digest := saved[c.Name]; digest != "" {
			_, err := b.caches.RestoreCache(t.Context(), digest, b.cache(c))
			if require.NoError(t, err); !how.unprotected {
				require.NoError(t, buildtools.Sweep(c.Name, dir, c.Tool != ""))
			}
		}
		if !how.unprotected {
			flags = append(flags, "-cache", c.Name+"="+dir)
		}
	}
	return append(flags, "-cache_root", b.root+buildtools.Root, "-workspace", b.root+"/src", "-termination_path", b.root+"/tmp/termination")
}

// run restores the saved caches, and calls a function of the script. The tool gets none of the caller's settings.
func (b *builder) run(t *testing.T, function, version string, how task, saved digests) (output string, passed bool) {
	t.Helper()
	flags := append(b.restore(t, how, saved), "-entrypoint", "bash", "--", "-c", `. "${0%/*}/lib.sh"; . "$0"; "$1"`, b.script, function)
	cmd := exec.CommandContext(t.Context(), b.shared+"/entrypoint", flags...)
	cmd.Dir, cmd.SysProcAttr = b.root+"/src", &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: how.user, Gid: how.user}}
	java := "-XX:TieredStopAtLevel=1 -XX:-UsePerfData -Xmx512m"
	if how.user == 0 { // Java would use the machine's /root
		java += " -Duser.home=" + b.root + "/root"
	}
	cmd.Env = []string{
		"PATH=" + os.Getenv("PATH"), "TMPDIR=" + b.root + "/tmp", "JAVA_OPTS=" + java, "MAVEN_OPTS=" + java, "SHARED=" + b.shared,
		"REPO=" + b.repo, "URL=" + b.url, "V=" + version, "SECRET=" + secret, fmt.Sprint("WARM=", len(saved) > 0),
	}
	if dir := map[home]string{writableHome: "/root", readOnlyHome: "/root", homeInWorkspace: "/src"}[how.home]; dir != "" {
		cmd.Env = append(cmd.Env, "HOME="+b.root+dir)
	}
	b.downloads.Store(0)
	out, err := cmd.CombinedOutput()
	return strings.TrimSpace(string(out)), err == nil
}

func (b *builder) mustPass(t *testing.T, function string, how task, saved digests) string {
	t.Helper()
	out, passed := b.run(t, function, original, how, saved)
	if !passed {
		t.Fatalf("%s fails before the edit, with %+v and %d restored caches:\n%s", function, how, len(saved), out)
	}
	return out
}

// warmUp builds the original with empty caches, and saves them. Unlike a pod, it sweeps nothing first, so the restore alone must protect.
func (b *builder) warmUp(t *testing.T, function string, how task) digests {
	t.Helper()
	b.mustPass(t, function, how, nil)
	saved := digests{}
	for _, c := range how.caches(t) {
		if files, _ := exec.Command("grep", "-rlF", secret, b.cache(c).Dir).Output(); len(files) > 0 {
			t.Errorf("the cache %s has the password in %s", c.Name, files)
		}
		state, err := b.caches.SaveCache(t.Context(), layers.CacheState{}, b.cache(c))
		require.NoError(t, err)
		if state.Digest != "" {
			saved[c.Name] = state.Digest
		}
	}
	if len(saved) == 0 {
		t.Fatalf("%s leaves the caches empty with %+v", function, how)
	}
	return saved
}
