// Package remotes provides a git server and an OCI registry for tests of the resolvers.
package remotes

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"errors"
	"io"
	"log"
	"net/http"
	"net/http/cgi" //nolint:gosec // only tests use it, to run git http-backend
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/registry"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/static"
	"github.com/google/go-containerregistry/pkg/v1/types"
)

// A Host serves a repository at /repo through git http-backend, and a registry at /v2/.
type Host struct {
	http.Handler

	Dir string // the repository's work tree
	tb  testing.TB
}

// New returns a Host with an empty repository and registry.
func New(tb testing.TB) *Host {
	tb.Helper()
	mux, root := http.NewServeMux(), tb.TempDir()
	h := &Host{Handler: mux, Dir: filepath.Join(root, "repo"), tb: tb}
	git, err := exec.LookPath("git")
	h.check(err, os.Mkdir(h.Dir, 0o755))
	h.Git("init", "--initial-branch=main")
	quiet := log.New(io.Discard, "", 0)
	mux.Handle("/v2/", registry.New(registry.Logger(quiet)))
	mux.Handle("/", &cgi.Handler{
		Path: git, Args: []string{"http-backend"}, Env: []string{"GIT_PROJECT_ROOT=" + root, "GIT_HTTP_EXPORT_ALL=1"},
		Logger: quiet, Stderr: io.Discard,
	})
	return h
}

// Git runs a command in the repository and returns its output.
func (h *Host) Git(args ...string) string {
	h.tb.Helper()
	cmd := exec.CommandContext(h.tb.Context(), "git", append([]string{"-c", "user.name=test", "-c", "user.email=test@example.com"}, args...)...)
	cmd.Dir, cmd.Env = h.Dir, []string{"PATH=" + os.Getenv("PATH"), "GIT_CONFIG_NOSYSTEM=1"}
	out, err := cmd.CombinedOutput()
	if err != nil {
		h.tb.Fatalf("git %v: %v: %s", args, err, out)
	}
	return strings.TrimSpace(string(out))
}

// Commit writes files, commits the work tree and returns the commit's hash.
func (h *Host) Commit(files map[string]string) string {
	h.tb.Helper()
	for path, content := range files {
		path = filepath.Join(h.Dir, path)
		h.check(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, []byte(content), 0o644))
	}
	h.Git("add", ".")
	h.Git("commit", "--message=test")
	return h.Git("rev-parse", "HEAD")
}

// A Layer is one object of a bundle.
type Layer struct {
	Kind, Name, Content string
	Raw                 bool // store Content without tar and gzip
}

// Push stores a bundle as repository:latest and returns its digest.
func (h *Host) Push(repository string, layers ...Layer) string {
	h.tb.Helper()
	addenda := make([]mutate.Addendum, 0, len(layers))
	for _, layer := range layers {
		addenda = append(addenda, mutate.Addendum{Layer: static.NewLayer(h.blob(layer), types.DockerLayer), Annotations: map[string]string{
			"dev.tekton.image.apiVersion": "v1", "dev.tekton.image.kind": layer.Kind, "dev.tekton.image.name": layer.Name,
		}})
	}
	image, err := mutate.Append(empty.Image, addenda...)
	h.check(err)
	server := httptest.NewServer(h)
	defer server.Close()
	ref, err := name.ParseReference(server.Listener.Addr().String() + "/" + repository)
	h.check(err)
	digest, err := image.Digest()
	h.check(err, remote.Write(ref, image))
	return digest.String()
}

func (h *Host) blob(layer Layer) []byte {
	if layer.Raw {
		return []byte(layer.Content)
	}
	var blob bytes.Buffer
	compressed := gzip.NewWriter(&blob)
	archive := tar.NewWriter(compressed)
	h.check(archive.WriteHeader(&tar.Header{Name: layer.Name, Size: int64(len(layer.Content))}))
	_, err := io.WriteString(archive, layer.Content)
	h.check(err, archive.Close(), compressed.Close())
	return blob.Bytes()
}

func (h *Host) check(errs ...error) {
	h.tb.Helper()
	if err := errors.Join(errs...); err != nil {
		h.tb.Fatal(err)
	}
}

// RequireLogin adds HTTP Basic authentication.
func RequireLogin(user, password string, next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if u, p, _ := r.BasicAuth(); u != user || p != password {
			w.Header().Set("WWW-Authenticate", `Basic realm="test"`)
			http.Error(w, "canary: this body must not appear in errors", http.StatusUnauthorized)
			return
		}
		next.ServeHTTP(w, r)
	})
}

// RequestsPack reports whether a git HTTP request downloads a packfile instead of listing refs. The request body can still be read afterwards.
func RequestsPack(r *http.Request) bool {
	if r.Method != http.MethodPost {
		return false
	}
	body, _ := io.ReadAll(r.Body)
	r.Body = io.NopCloser(bytes.NewReader(body))
	return !bytes.Contains(body, []byte("command=ls-refs"))
}
