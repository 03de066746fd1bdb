package main

import (
	"context"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"millrace/test/util/filetest"
)

func TestCredentialFilesInHomeAreNotPushed(t *testing.T) {
	const all = ".docker/config.json .docker/config.json123 .git-credentials .git-credentials.lock .gitconfig .ssh/.credential-1 .ssh/id_git"
	const record = "~/.docker/config.json\x00~/.git-credentials\x00~/.gitconfig\x00~/.ssh/id_git\x00"
	const own = ".gitconfig.local .ssh/id_git.pub copy/.git-credentials"
	repository := serveRegistry(t, func(*http.Request) bool { return true })
	write := func(dir, names, content string) {
		for name := range strings.FieldsSeq(names) {
			check(os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o755))
			check(os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600))
		}
	}
	// home is the step's HOME, and dir is the same directory relative to the workspace.
	for name, c := range map[string]struct{ mount, home, dir string }{
		"the workspace":  {"0:/workspace/w", "/workspace/w", "."},
		"a subdirectory": {"0:/a%3Ab", "/a:b/.home", ".home"},
		"a subPath":      {"0:/root:users/ci", "/root", "users/ci"},
	} {
		t.Run(name, func(t *testing.T) {
			first := newPod(t.TempDir(), repository, "")
			must(run(t.Context(), first.args("pull")))
			write(filepath.Join(first.files, c.dir), ".gitconfig", "pulled")
			second := newPod(t.TempDir(), repository, digestIn(must(run(t.Context(), first.args("push")))), "-step_mount", c.mount)
			must(run(t.Context(), second.args("pull")))
			write(filepath.Join(second.files, c.dir), all+" "+own, "canary")
			write(filepath.Dir(second.files), "home-files", strings.ReplaceAll(record, "~", c.home))
			check(os.Remove(filepath.Join(second.files, "../out.err"))) // the pod is stopped, and the step was killed
			stopped, stop := context.WithCancel(t.Context())
			stop()
			third := newPod(t.TempDir(), repository, digestIn(must(run(stopped, second.args("push")))))
			must(run(t.Context(), third.args("pull")))
			home := filepath.Join(third.files, c.dir)
			if got := strings.Join(filetest.FilesIn(t, home), " "); got != ".gitconfig "+own {
				t.Errorf("a later task gets %s", got)
			}
			if got := string(must(os.ReadFile(home + "/.gitconfig"))); got != "pulled" {
				t.Errorf("a later task gets the .gitconfig %q", got)
			}
		})
	}
}

func TestMountMapsAStepsPathToTheWorkspace(t *testing.T) {
	for _, c := range []struct {
		mount, name string
		want        bool
	}{
		{"0:/root/.ssh", "id_git", true}, {"0:/root/.ssh/id_git:keys/id_git", "keys/id_git", true}, {"0:/root:..", "a/b/.ssh/id_git", true},
		{"0:/roo", "t/.ssh/id_git", false}, {"0:/root:a", ".ssh/id_git", false}, {"0:/root/src", ".ssh/id_git", false},
	} {
		var mounts stepMounts
		check(mounts.add(c.mount))
		if got := mounts[0].holds(c.name, "/root/.ssh/id_git"); got != c.want {
			t.Errorf("%s holds %s: got %t", c.mount, c.name, got)
		}
	}
}
