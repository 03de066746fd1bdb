package resolver

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"millrace/test/util/remotes"
)

const (
	cloneRef    = "git url=https://git.test/repo pathInRepo=dir/task"
	providerRef = "git serverURL=https://scm.test org=o repo=r pathInRepo=dir/task"
)

func TestGitResolverFetchesBranchesTagsAndCommits(t *testing.T) {
	host := remotes.New(t)
	first := host.Commit(map[string]string{"dir/task": "one", "a-large": strings.Repeat("x", 3<<20)})
	second := host.Commit(map[string]string{"dir/task": "two"})
	host.Git("tag", "--annotate", "--message=tag", "v2")
	host.Git("update-ref", "refs/pull/1/head", second)
	third := host.Commit(map[string]string{"dir/task": "three"})
	content := map[string]string{first: "one", second: "two", third: "three"}
	for _, filter := range []string{"false", "true"} {
		host.Git("config", "uploadpack.allowFilter", filter)
		f := newFixture(t, host.ServeHTTP)
		for revision, commit := range map[string]string{"": third, "HEAD": third, "v2": second, "refs/pull/1/head": second, first: first} {
			equal(t, "source", f.resolves(cloneRef+" revision="+revision, content[commit]), "git+https://git.test/repo sha1:"+commit+" dir/task")
		}
		f.fails(cloneRef+" pathInRepo=a-large", "limit of 2 MiB")
	}
	f := newFixture(t, host.ServeHTTP)
	f.fails(cloneRef+" revision=typo", `revision "typo" not found`)
	f.fails(cloneRef+" revision="+strings.Repeat("1", 40), "not found")
	f.fails(cloneRef+" pathInRepo=dir/typo", "does not exist")
	f.fails(cloneRef+" pathInRepo=dir", "is a directory")
	f.fails(cloneRef+" repo=r", "cannot specify both")
	f.configure("git-resolver-config", "default-url=https://git.test/repo default-revision=v2 other.default-url=https://git.test/repo")
	f.resolves("git pathInRepo=/dir/task", "two")
	f.resolves("git pathInRepo=dir/task configKey=other", "three")
	f.fails(cloneRef+" configKey=typo", "configKey typo")
	newFixture(t, reply("canary")).fails(cloneRef, "valid list of git refs")
}

func TestCloneOverHTTPUsesProtocolV2(t *testing.T) {
	host := remotes.New(t)
	unreachable := host.Commit(map[string]string{"dir/task": "old"})
	host.Git("checkout", "--orphan", "new")
	commit := host.Commit(map[string]string{"dir/task": "new"})
	host.Git("branch", "--move", "--force", "main")
	var refs strings.Builder
	for i := range 5000 {
		fmt.Fprintf(&refs, "%s refs/pull/%d/head\n", commit, i)
	}
	equal(t, "write", os.WriteFile(filepath.Join(host.Dir, ".git", "packed-refs"), []byte(refs.String()), 0o600), nil)
	for _, v2 := range []bool{true, false} {
		var received atomic.Int64
		f := newFixture(t, func(w http.ResponseWriter, r *http.Request) {
			if !v2 {
				r.Header.Del("Git-Protocol")
			}
			response := httptest.NewRecorder()
			host.ServeHTTP(response, r)
			received.Add(int64(response.Body.Len()))
			w.WriteHeader(response.Code)
			_, _ = response.Body.WriteTo(w)
		})
		f.resolves(cloneRef, "new")
		equal(t, "only the wanted refs were sent", received.Load() < 2000, v2)
		if v2 {
			f.resolves(cloneRef+" revision="+unreachable, "old")
		}
	}
}

func TestGitResolverReadsFilesStoredAsPackfileDeltas(t *testing.T) {
	host, files, random := remotes.New(t), map[string]string{}, rand.New(rand.NewPCG(1, 2))
	lines := make([]string, 1000)
	for i := range 12 {
		for range 200 {
			lines[random.IntN(len(lines))] = strings.Repeat(fmt.Sprint(random.Uint64()), 3)
		}
		files[fmt.Sprint(i, "/task")] = strings.Join(lines, "\n")
	}
	host.Commit(files)
	host.Git("repack", "-ad")
	equal(t, "the pack has deltas", strings.ContainsAny(host.Git("cat-file", "--batch-all-objects", "--batch-check=%(deltabase)"), "abcdef"), true)
	f := newFixture(t, host.ServeHTTP)
	for path, content := range files {
		f.resolves(cloneRef+" pathInRepo="+path, content)
	}
}

func TestCloneCredentialsAreNotSentAfterARedirect(t *testing.T) {
	host := remotes.New(t)
	host.Commit(map[string]string{"dir/task": "task"})
	f := newFixture(t, func(w http.ResponseWriter, r *http.Request) {
		switch {
		case r.URL.Host != "git.test":
			equal(t, "credentials after a redirect", r.Header.Get("Authorization"), "")
			host.ServeHTTP(w, r)
		case strings.HasPrefix(r.URL.Path, "/moved"):
			http.Redirect(w, r, "https://sub.git.test/repo/info/refs?service=git-upload-pack", http.StatusFound)
		default:
			remotes.RequireLogin("git", "canary", host).ServeHTTP(w, r)
		}
	})
	f.secret("team", "login", "token", "canary")
	f.resolves(cloneRef+" gitToken=login", "task")
	f.resolves(cloneRef+" gitToken=login url=https://git.test/moved", "task")
	f.fails(cloneRef, "HTTP 401")
}

// CVE-2026-33211: pathInRepo must not reach files outside the repository through ".." or a symlink.
func TestPathCannotEscapeTheRepository(t *testing.T) {
	host := remotes.New(t)
	host.Commit(map[string]string{"dir/task": "task", "../outside": "canary"})
	for link, target := range map[string]string{"dir/inside": "../dir", "up": "../outside", "absolute": filepath.Join(host.Dir, "../outside"), "loop": "loop"} {
		equal(t, "symlink", os.Symlink(target, filepath.Join(host.Dir, link)), nil)
	}
	host.Commit(nil)
	f := newFixture(t, host.ServeHTTP)
	f.resolves(cloneRef+" pathInRepo=dir/inside/task", "task")
	for path, want := range map[string]string{"../outside": "'..'", "up": "outside the repository",
		"absolute": "outside the repository", "loop": "too many levels"} {
		f.fails(cloneRef+" pathInRepo="+path, want)
	}
}

// CVE-2026-40938: a revision or URL must not inject Git options or select a local transport.
func TestGitOptionInjectionAndLocalTransportsAreRejected(t *testing.T) {
	f := newFixture(t, reply(""))
	f.fails(cloneRef+" revision=--upload-pack=true", "must not begin with '-'")
	for _, url := range []string{t.TempDir(), "file://" + t.TempDir(), "ext::true", "git://git.test/repo", "git@git.test:--help", "ssh://git.test"} {
		f.fails(cloneRef+" url="+url, "must be an http")
	}
	equal(t, "requests", f.requests.Load(), 0)
}

// CVE-2026-40161: the administrator's API token must not be sent to a server that the run chooses.
func TestAdminAPITokenIsSentOnlyToTheConfiguredGitServer(t *testing.T) {
	f := newFixture(t, reply(""))
	f.secret("system", "api", "token", "canary")
	f.configure("git-resolver-config", "api-token-secret-name=api server-url=https://scm.test")
	for _, server := range []string{"https://other.test", "http://scm.test", "https://scm.test.other.test", "https://scm.test:8443"} {
		f.fails(providerRef+" serverURL="+server, "requires param token")
	}
	f.fails(providerRef+" scmType=gitlab", "requires param token")
	f.fails(providerRef+" org=..", "'..'")
	f.fails(providerRef+" token=api", "Secret team/api")
	equal(t, "requests", f.requests.Load(), 0)
}

func TestGitResolverReadsFilesThroughEachProviderAPI(t *testing.T) {
	const commit, content = "0123456789012345678901234567890123456789", `{"encoding":"base64","content":"dGFz\naw==\n"}`
	const clone, links = `{"id":1,"clone_url":"https://scm.test/o/r.git"}`,
		`{"links":{"clone":[{"href":"https://me@scm.test/o/r.git"},{"href":"ssh://scm.test/o/r.git"}]}}`
	for scmType, c := range map[string]struct{ scheme, base, repository, commits, field, file, content string }{
		"github": {"Bearer", "/api/v3/repos/o/r", clone, "/commits/", "sha", "/contents/dir/task?ref=" + commit, content},
		"gitea":  {"token", "/api/v1/repos/o/r", clone, "/git/commits/", "sha", "/contents/dir/task?ref=" + commit, content},
		"gitlab": {"Bearer", "/api/v4/projects/o%2Fr",
			`{"http_url_to_repo":"https://scm.test/o/r.git"}`, "/repository/commits/", "id", "/repository/files/dir%2Ftask?ref=" + commit, content},
		"bitbucketserver": {"Bearer", "/rest/api/1.0/projects/o/repos/r", links, "/commits/", "id", "/raw/dir/task?at=" + commit, "task"},
		"bitbucketcloud":  {"Bearer", "/2.0/repositories/o/r", links, "/commit/", "hash", "/src/" + commit + "/dir/task", "task"},
	} {
		t.Run(scmType, func(t *testing.T) {
			base := "https://scm.test" + c.base
			f := newFixture(t, func(w http.ResponseWriter, r *http.Request) {
				equal(t, "authorization", r.Header.Get("Authorization"), c.scheme+" canary")
				replies(map[string]string{base: c.repository, base + c.commits + "main": fmt.Sprintf(`{%q:%q}`, c.field, commit),
					base + c.file: c.content})(w, r)
			})
			f.secret("vault", "api", "key", "canary")
			f.configure("git-resolver-config",
				"server-url=https://scm.test api-token-secret-namespace=vault api-token-secret-name=api api-token-secret-key=key scm-type="+scmType)
			equal(t, "source", f.resolves(providerRef, "task"), "git+https://scm.test/o/r.git sha1:"+commit+" dir/task")
			f.fails(providerRef+" revision=typo", `find revision "typo"`)
			f.fails(providerRef+" pathInRepo=typo", `read file "typo"`)
		})
	}
}
