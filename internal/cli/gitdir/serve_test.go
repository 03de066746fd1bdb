package gitdir_test

import (
	"flag"
	"io"
	"net/http"
	"net/http/cgi"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"millrace/internal/cli/gitdir"
	"millrace/internal/formats/redirect"
	"millrace/test/util/require"
)

var stepGit = flag.String("git", "", "the directory of the git that the steps use, to test another version")

// proxy is the helper program of the pods.
var proxy string

func TestMain(m *testing.M) {
	dir, err := os.MkdirTemp("", "proxy")
	if err != nil {
		panic(err)
	}
	defer func() { _ = os.RemoveAll(dir) }()
	proxy = dir + "/local"
	if out, err := exec.Command("go", "build", "-o", proxy, "../../../entrypoint/local").CombinedOutput(); err != nil {
		panic(string(out))
	}
	m.Run()
}

func shell(t *testing.T, dir, script string, env ...string) (string, error) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "bash", "-ec", script)
	cmd.Dir, cmd.Env = dir, append(os.Environ(), env...)
	out, err := cmd.CombinedOutput()
	return string(out), err
}

// newCheckout returns a checkout of https://git.example.com/team/app on the branch topic, with an edit in it and one in its submodule.
func newCheckout(t *testing.T) string {
	t.Helper()
	home := t.TempDir()
	t.Setenv("HOME", home)
	t.Setenv("XDG_CONFIG_HOME", home)
	out, err := shell(t, home, `git config --global user.name n; git config --global user.email e; git config --global init.defaultBranch main
		c() { echo "$2" >$1; git add .; git commit -qm "$2"; }
		git init -q lib; git init -q server; cd lib; c l old; cd ../server; c a first; git tag -am one v1; c a old; git branch release
		git -c protocol.file.allow=always submodule -q add ../lib lib; git commit -qm lib
		cd ..; git -c protocol.file.allow=always clone -q --recurse-submodules server app; cd app
		git remote set-url origin git@git.example.com:team/app.git; git -C lib remote set-url origin https://git.example.com/team/lib
		git checkout -qb private; c private secret; git tag backup; git checkout -qb topic main; c b own; git tag v2
		echo new >a; echo new >lib/l`)
	if err != nil {
		t.Fatal(err, out)
	}
	return home + "/app"
}

// serve lays the checkout out as an upload does, for another user if it can. It returns the directory and the commit.
func serve(t *testing.T, checkout string, r gitdir.Redirect) (dir, commit string) {
	t.Helper()
	c, err := gitdir.CommitChanges(t.Context(), checkout, gitdir.Options{Cache: filepath.Dir(checkout) + "/cache"})
	require.NoError(t, err)
	c.HideTags(nil, "")
	served, err := c.Serve(t.Context(), r)
	require.NoError(t, err)
	script := `[ "$(id -u)" != 0 ] || chown -R 1234 .`
	for name, from := range served.GitDirs {
		script = "cp -r " + from + "/. " + name + "; " + script
	}
	_, err = shell(t, served.Dir, script)
	require.NoError(t, err)
	return served.Dir, c.ID
}

// step runs a script as a step would. It returns the output, and whether the step would report that it fetched the commit.
func step(t *testing.T, dir, commit, script string) (output string, fetched bool) {
	t.Helper()
	marker := t.TempDir() + "/fetched"
	env := []string{"URL=https://git.example.com/team/app", "COMMIT=" + commit, "PATH=" + strings.TrimPrefix(*stepGit+":"+os.Getenv("PATH"), ":")}
	for name, value := range redirect.Environment(dir, proxy, marker, "'advice.detachedHead=false'") {
		env = append(env, name+"="+value)
	}
	output, _ = shell(t, t.TempDir(), script, append(env, "https_proxy=127.0.0.1:1", "no_proxy=", "GIT_SSH_COMMAND=false")...) // git reaches no server
	_, err := os.Stat(marker)
	return output, err == nil
}

func TestGitGetsTheCommitThatAPushWouldHave(t *testing.T) {
	spellings := []string{"ssh://me@git.example.com:2222/team/app.git", "https://bot:${TOKEN}@git.example.com/team/app"}
	dir, commit := serve(t, newCheckout(t), gitdir.Redirect{Spellings: spellings})
	const fetch = "git init -q; git fetch -q --depth=1 $URL $COMMIT; git reset -q --hard FETCH_HEAD; "
	for name, tc := range map[string]struct {
		script, want string
		fetched      bool
	}{
		"shallow fetch":        {fetch + "cat a b; git rev-list --count HEAD", "new\nown\n1\n", true},
		"full clone":           {"git clone -q $URL.git; cd app; git checkout -q $COMMIT; git fsck --no-progress; git show v1:a; cat a", "first\nnew\n", true},
		"by branch":            {"git clone -q --depth=1 -b topic git@git.example.com:team/app .; cat a", "new\n", true},
		"the run's spelling":   {"git clone -q -b topic ssh://me@git.example.com:2222/team/app/ .; cat a", "new\n", true},
		"changes":              {"git clone -q -b topic $URL .; git diff --name-only origin/main...HEAD; git show origin/release:a", "a\nb\nlib\nold\n", true},
		"tags":                 {"git clone -q -b topic $URL .; git tag; git branch -r --list '*/private'", "v1\nv2\n", true},
		"submodule":            {fetch + "git remote add origin $URL; git submodule -q update --init --depth=1 2>/dev/null; cat lib/l", "new\n", true},
		"only the target":      {"git clone -q --depth=1 $URL .; cat a", "old\n", false},
		"push":                 {fetch + "git push $URL HEAD:refs/heads/main", "millrace run does not let a step push", true},
		"push with a token":    {fetch + "git push https://bot:x@git.example.com/team/app HEAD:main", "millrace run does not let a step push", true},
		"a longer name":        {"git ls-remote --get-url $URL-config; git ls-remote --get-url $URL.github.io", "$URL-config\n$URL.github.io\n", false},
		"a path below the URL": {"git ls-remote $URL/other", "has no such repository", false},
	} {
		got, fetched := step(t, dir, commit, tc.script)
		if want := strings.ReplaceAll(tc.want, "$URL", "https://git.example.com/team/app"); !strings.Contains(got, want) || fetched != tc.fetched ||
			strings.HasSuffix(want, "\n") && got != want {
			t.Errorf("%s: fetched is %t, and git printed:\n%s", name, fetched, got)
		}
	}
}

func TestNoPushReachesAServer(t *testing.T) {
	var requests atomic.Int64
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		requests.Add(1)
		w.WriteHeader(http.StatusNotFound)
	}))
	defer server.Close()
	const (
		own, other = "http://bot:x@git.example.com/team/app", "http://bot:x@git.example.com/team/gitops"
		noPush     = "millrace run does not let a step push"
		noServer   = "millrace run keeps git from the server"
		reached    = "not found"
	)
	checkout := newCheckout(t)
	guarded, commit := serve(t, checkout, gitdir.Redirect{})
	allowed, _ := serve(t, checkout, gitdir.Redirect{AllowPush: true})
	for name, tc := range map[string]struct{ script, want, withAllowPush string }{
		"a login from a script": {"git push " + own + ".git HEAD:main", noPush, noServer},
		"without hooks":         {"git remote set-url origin " + own + "; git push --no-verify origin HEAD:main", noPush, noServer},
		"a push URL":            {"git remote set-url --push origin " + own + "; git push origin HEAD:main", noServer, noServer},
		"a push URL for SSH":    {"git remote set-url --push origin git@git.example.com:team/app; git push origin HEAD:main", noPush, noPush},
		"send-pack's helper":    {"git remote-http origin " + own + " <<<'list for-push'", noServer, noServer},
		"a fetch with a login":  {"git fetch " + own, noServer, noServer},
		"a submodule":           {"git fetch http://bot:x@git.example.com/team/lib", noServer, noServer},
		"another SSH user":      {"git push deploy@git.example.com:team/gitops HEAD:main", noPush, "Could not read from remote"},
		"another repository":    {"git push " + other + " HEAD:main", noPush, reached},
		"a fetch from it":       {"git fetch " + other, reached, reached},
		"a directory":           {"git init -q --bare r; git push ./r HEAD:refs/heads/a; git push $PWD/r HEAD:refs/heads/b", "HEAD -> b", "HEAD -> b"},
		"a test's own server":   {"git push " + server.URL + "/r HEAD:main", reached, reached},
	} {
		for dir, want := range map[string]string{guarded: tc.want, allowed: tc.withAllowPush} {
			requests.Store(0)
			got, _ := step(t, dir, commit, "export http_proxy="+server.URL+"; git clone -q -b topic $URL .; "+tc.script)
			if !strings.Contains(got, want) || (requests.Load() > 0) != (want == reached) {
				t.Errorf("%s: want %q; the server got %d requests, and git printed:\n%s", name, want, requests.Load(), got)
			}
		}
	}
}

// newGitServer returns the URL and the directory of an HTTP server whose repository "r" accepts every push.
func newGitServer(t *testing.T) (url, dir string) {
	t.Helper()
	dir = t.TempDir()
	_, err := shell(t, dir, "git init -q --bare r")
	require.NoError(t, err)
	program, err := exec.LookPath("git")
	require.NoError(t, err)
	server := httptest.NewServer(&cgi.Handler{
		Path: program, Args: []string{"http-backend"}, Env: []string{"GIT_PROJECT_ROOT=" + dir, "GIT_HTTP_EXPORT_ALL=1", "REMOTE_USER=bot"},
		Stderr: io.Discard,
	})
	t.Cleanup(server.Close)
	return server.URL, dir
}

func TestRemoteWithAPushURLGetsNoObjects(t *testing.T) {
	checkout := newCheckout(t)
	guarded, commit := serve(t, checkout, gitdir.Redirect{})
	allowed, _ := serve(t, checkout, gitdir.Redirect{AllowPush: true})
	for name, script := range map[string]string{
		"HTTP":           "git remote set-url --push origin http://bot:x@git.example.com/r; git push --no-verify origin HEAD:main",
		"SSH":            "git remote set-url --push origin deploy@git.example.com:r; git push origin HEAD:main",
		"only a pushurl": "git config remote.other.pushurl ssh://git.example.com/$SERVER/r; git push --mirror other",
		"send-pack":      "git send-pack deploy@git.example.com:r HEAD:refs/heads/main",
	} {
		for _, dir := range []string{guarded, allowed} {
			url, server := newGitServer(t)
			// The server is also the proxy. The stand-in for ssh runs the remote command in the server's directory.
			got, _ := step(t, dir, commit, "export SERVER="+server+" http_proxy="+url+` GIT_SSH_VARIANT=simple GIT_SSH_COMMAND='f() { cd $SERVER; env -u `+
				redirect.ParametersVariable+` sh -c "$2"; }; f'; git clone -q -b topic $URL .; `+script)
			_, err := shell(t, server+"/r", "git cat-file -e "+commit)
			if isGuarded := dir == guarded; (err != nil) != isGuarded || strings.Contains(got, "millrace run does not let a step push") != isGuarded {
				t.Errorf("%s: guarded is %t, the server has the commit is %t, and git printed:\n%s", name, isGuarded, err == nil, got)
			}
		}
	}
}

func TestLocalPushBehavesAsWithoutTheGuard(t *testing.T) {
	checkout := newCheckout(t)
	guarded, commit := serve(t, checkout, gitdir.Redirect{})
	allowed, _ := serve(t, checkout, gitdir.Redirect{AllowPush: true})
	const script = `git clone -q -b topic $URL .; git remote add test "$TO"; git -C "$SERVER/r" config receive.advertisePushOptions true
		printf '#!/bin/sh\necho "$GIT_PUSH_OPTION_0" >>options; ! grep -q forbidden' >"$SERVER/r/hooks/pre-receive"; chmod +x "$SERVER/r/hooks/pre-receive"
		p() { git push -q "$@" 2>/dev/null && echo accepted || echo rejected; git ls-remote test; git branch -r --list 'test/*'; }
		p --dry-run test topic; p -u test topic; p test topic; p test HEAD~:topic; p --atomic test HEAD~:topic HEAD:refs/heads/b
		p --force-with-lease=topic:HEAD~ test HEAD~:topic; p --force-with-lease test HEAD~:topic; p -f test HEAD~2:topic; p test HEAD:forbidden
		p -o 'a b' --tags test; p test :v1; p --mirror test; p "$TO-missing" topic; cat "$SERVER/r/options"; git config branch.topic.remote`
	for _, to := range []string{"$SERVER/r", "file://$SERVER/r", "$HTTP/r"} {
		var outputs []string
		for _, dir := range []string{guarded, allowed} {
			url, server := newGitServer(t)
			got, _ := step(t, dir, commit, "SERVER="+server+" HTTP="+url+"; TO="+to+"; "+script)
			outputs = append(outputs, got)
		}
		require.Contains(t, outputs[0], commit+"\trefs/heads/topic", "rejected", "a b\n", "\ntest\n")
		require.Equal(t, outputs[0], outputs[1])
	}
}

func TestRunWithoutARevisionGetsTheCommitOnTheBranchThatItClones(t *testing.T) {
	checkout := newCheckout(t)
	dir, commit := serve(t, checkout, gitdir.Redirect{IsDefault: true})
	got, _ := step(t, dir, commit, "git clone -q $URL .; cat a; git show origin/main:a")
	require.Equal(t, got, "new\nold\n")
	dir, commit = serve(t, checkout, gitdir.Redirect{IsDefault: true, Pushed: []string{"main"}})
	got, _ = step(t, dir, commit, "git init -q; git remote add origin $URL; git fetch -q origin; git reset -q --hard origin/main; cat a")
	require.Equal(t, got, "new\n")
}

func TestLocalBaseExistsWithoutADefaultBranch(t *testing.T) {
	for change, want := range map[string]string{
		"git remote set-head -d origin": "lib\n",
		"git remote remove origin":      "first\n",
		"rm -rf .git lib; git init -q":  "own\n",
	} {
		checkout := newCheckout(t)
		_, err := shell(t, checkout, change)
		require.NoError(t, err)
		dir, commit := serve(t, checkout, gitdir.Redirect{Spellings: []string{"https://git.example.com/team/app"}})
		got, _ := step(t, dir, commit, "git init -q; git remote add origin $URL; git fetch -q --depth=50 origin $COMMIT local-base; "+
			"base=$(git merge-base $COMMIT origin/local-base); if [ $base = $COMMIT ]; then echo own; else git log -1 --format=%s $base; fi")
		require.Equal(t, got, want)
	}
}

func TestNoStepFindsATagOnTheCommit(t *testing.T) {
	checkout := newCheckout(t)
	_, err := shell(t, checkout, "git commit -qam release; git -C lib checkout -q .; git tag -am three v3")
	require.NoError(t, err)
	dir, commit := serve(t, checkout, gitdir.Redirect{IsDefault: true})
	got, _ := step(t, dir, commit, "git clone -q $URL .; git tag --points-at HEAD; git tag")
	require.Equal(t, got, "v1\nv2\n")
}

func TestLaterCommitsKeepTheLargePackAndDropWhatWasAmended(t *testing.T) {
	checkout := newCheckout(t)
	_, err := shell(t, checkout, "head -c 200000 /dev/urandom >big; git add big; git commit -qm big; git commit -q --allow-empty -m next")
	require.NoError(t, err)
	largest := ""
	for _, change := range []string{
		":", "echo x >a", "git commit -qam mistake", "echo y >a; git commit -qa --amend -m fixed", "git branch -rd origin/release",
	} {
		_, err := shell(t, checkout, change)
		require.NoError(t, err)
		dir, commit := serve(t, checkout, gitdir.Redirect{IsDefault: true})
		got, _ := step(t, dir, commit, "git clone -q $URL .; git fsck --no-progress; git rev-parse HEAD")
		require.Equal(t, got, commit+"\n")
		pack, err := shell(t, dir+"/0/team/app", `ls -S objects/pack | head -1; git -c safe.directory='*' --git-dir=. fsck --unreachable --no-progress`)
		require.NoError(t, err)
		if largest == "" {
			largest = pack
		}
		require.Equal(t, pack, largest)
	}
}
