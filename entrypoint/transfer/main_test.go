package main

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-containerregistry/pkg/registry"
)

func must[T any](value T, err error) T {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

// serveRegistry starts an OCI registry that keeps its blobs on disk. It returns the name of a repository there, as "host:port/workspaces".
func serveRegistry(tb testing.TB, allows func(*http.Request) bool) string {
	tb.Helper()
	handler := registry.New(registry.Logger(log.New(io.Discard, "", 0)), registry.WithBlobHandler(registry.NewDiskBlobHandler(tb.TempDir())))
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !allows(r) {
			w.Header().Set("WWW-Authenticate", `Basic realm="test"`)
			w.WriteHeader(http.StatusUnauthorized)
			return
		}
		handler.ServeHTTP(w, r)
	}))
	tb.Cleanup(server.Close)
	return server.Listener.Addr().String() + "/workspaces"
}

// A pod holds the volumes of one task, with the workspace "w". Its last step has already failed.
type pod struct {
	files string
	flags []string
}

func newPod(dir, repository, digest string, flags ...string) pod {
	check(os.MkdirAll(filepath.Join(dir, "state"), 0o755))
	check(os.Mkdir(filepath.Join(dir, "0"), 0o755))
	check(os.WriteFile(filepath.Join(dir, "out.err"), nil, 0o600))
	flags = append([]string{"-plain_http=127.0.0.1"}, flags...)
	flags = append(flags, "-dir", dir, "-repository", repository, "-workspace", "w="+digest, "-wait_file", filepath.Join(dir, "out"))
	return pod{filepath.Join(dir, "0"), flags}
}

func (p pod) args(command string) []string {
	return append(slices.Clip(p.flags), command)
}

func digestIn(message string) string {
	var report struct{ Outputs map[string]string }
	check(json.Unmarshal([]byte(message), &report))
	return report.Outputs["w"]
}

func TestPullAppliesTheFSGroupAsTheKubeletDoesToAPVC(t *testing.T) {
	repository := serveRegistry(t, func(*http.Request) bool { return true })
	first := newPod(t.TempDir(), repository, "")
	must(run(t.Context(), first.args("pull")))
	check(os.Mkdir(filepath.Join(first.files, "dir"), 0o700))
	check(os.WriteFile(filepath.Join(first.files, "dir/file"), nil, 0o400))
	digest, own := digestIn(must(run(t.Context(), first.args("push")))), strconv.Itoa(os.Getgid())
	for flags, want := range map[string]string{
		"":                                   "drwx------ -r--------",
		"-fs_group " + own:                   "dgrwxrwx--- -rw-rw----",
		"-on_root_mismatch -fs_group " + own: "drwx------ -r--------",
		"-on_root_mismatch -fs_group " + own + "1": "dgrwxrwx--- -rw-rw----",
	} {
		second := newPod(t.TempDir(), repository, digest, strings.Fields(flags)...)
		must(run(t.Context(), second.args("pull")))
		dir, file := must(os.Stat(filepath.Join(second.files, "dir"))), must(os.Stat(filepath.Join(second.files, "dir/file")))
		if got := fmt.Sprint(dir.Mode(), file.Mode()); got != want {
			t.Errorf("%q: got the modes %s, want %s", flags, got, want)
		}
		if changed := digestIn(must(run(t.Context(), second.args("push")))); changed != "" {
			t.Errorf("%q: a task that changed nothing pushed %s", flags, changed)
		}
	}
	assigned := newPod(t.TempDir(), repository, digest)
	check(os.Chmod(filepath.Join(assigned.files, "../state"), 0o777|os.ModeSetgid))
	must(run(t.Context(), assigned.args("pull")))
	if got := must(os.Stat(filepath.Join(assigned.files, "dir/file"))).Mode().String(); got != "-rw-rw----" {
		t.Errorf("with an fsGroup that admission assigned: got the mode %s, want -rw-rw----", got)
	}
}

func TestSpareSlashesInTheRepositoryAreIgnored(t *testing.T) {
	repository := serveRegistry(t, func(r *http.Request) bool { return !strings.Contains(r.URL.Path, "//") })
	first := newPod(t.TempDir(), strings.Replace(repository, "/", "//", 1)+"/", "")
	must(run(t.Context(), first.args("pull")))
	check(os.WriteFile(filepath.Join(first.files, "file"), []byte("text"), 0o600))
	second := newPod(t.TempDir(), repository, digestIn(must(run(t.Context(), first.args("push")))))
	must(run(t.Context(), second.args("pull")))
	if got := string(must(os.ReadFile(filepath.Join(second.files, "file")))); got != "text" {
		t.Errorf("the second task sees %q", got)
	}
}

func TestPushUsesARotatedLoginAndOutlastsASignal(t *testing.T) {
	secrets := t.TempDir()
	check(os.Mkdir(filepath.Join(secrets, "s"), 0o755))
	setPassword := func(password string) {
		check(os.WriteFile(filepath.Join(secrets, "s", "password"), []byte(password), 0o600))
	}
	check(os.WriteFile(filepath.Join(secrets, "s", "username"), []byte("ci"), 0o600))
	setPassword("expired")
	ctx, signal := context.WithCancel(t.Context())
	defer signal()
	repository := serveRegistry(t, func(r *http.Request) bool {
		signal()
		_, password, _ := r.BasicAuth()
		if password == "" { // the client's first request has no credentials, and only fetches the auth challenge
			setPassword("rotated")
		}
		return password == "rotated"
	})
	host, _, _ := strings.Cut(repository, "/")
	p := newPod(t.TempDir(), repository, "", "-creds_secrets_dir", secrets, "-basic-docker=s=https://"+host)
	must(run(ctx, p.args("pull")))
	check(os.WriteFile(filepath.Join(p.files, "file"), nil, 0o600))
	if message, err := run(ctx, p.args("push")); err != nil || digestIn(message) == "" {
		t.Errorf("got %q and the error %v, want a digest", message, err)
	}
}

func TestEachKindOfSecretLogsIn(t *testing.T) {
	repository := serveRegistry(t, func(r *http.Request) bool {
		user, password, _ := r.BasicAuth()
		return user == "ci" && password == "canary"
	})
	host, _, _ := strings.Cut(repository, "/")
	secrets, auths := t.TempDir(), `{"other.example": {"auth": "YTpi"}, "`+host+`": {"auth": "Y2k6Y2FuYXJ5"}}`
	check(os.Mkdir(filepath.Join(secrets, "s"), 0o755))
	for key, value := range map[string]string{".dockerconfigjson": `{"auths": ` + auths + `}`, ".dockercfg": auths, "username": "ci", "password": "canary"} {
		check(os.WriteFile(filepath.Join(secrets, "s", key), []byte(value), 0o600))
	}
	for flag, want := range map[string]string{
		"-docker-config=s": "", "-docker-cfg=s": "", "-basic-docker=s=https://" + host: "",
		"-basic-docker=s=https://other.example": "list a Secret that can push", "-basic-git=s=https://" + host: "list a Secret that can push",
	} {
		first := newPod(t.TempDir(), repository, "", "-creds_secrets_dir", secrets, flag)
		must(run(t.Context(), first.args("pull")))
		check(os.WriteFile(filepath.Join(first.files, "file"), []byte(flag), 0o600))
		message, err := run(t.Context(), first.args("push"))
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got the error %v, want %q", flag, err, want)
		}
		if err != nil {
			continue
		}
		second := newPod(t.TempDir(), repository, digestIn(message), "-creds_secrets_dir", secrets, flag)
		must(run(t.Context(), second.args("pull")))
		if got := string(must(os.ReadFile(filepath.Join(second.files, "file")))); got != flag {
			t.Errorf("the second task sees %q, want %q", got, flag)
		}
	}
}
