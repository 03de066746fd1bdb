//go:build e2e

package pullrequests

import (
	"fmt"
	"net/http"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	v1 "github.com/google/go-containerregistry/pkg/v1"

	"millrace/test/util/filetest"
	"millrace/test/util/fixture"
	"millrace/test/util/require"
	"millrace/test/util/testimage"
)

// starter returns the file that millrace init writes in a repository with these files.
func starter(t *testing.T, files map[string]string, args ...string) string {
	t.Helper()
	dir := t.TempDir()
	for name, text := range files {
		require.WriteFile(t, filepath.Join(dir, name), text)
	}
	filetest.Shell(t, dir, `git init --quiet --initial-branch=main; "$MILLRACE" init `+strings.Join(args, " "))
	return require.ReadFile(t, filepath.Join(dir, ".tekton/ci.yaml"))
}

// scriptStarter returns the starter whose task "test" runs test.sh.
func scriptStarter(t *testing.T) string {
	t.Helper()
	return starter(t, nil, "script")
}

// The target branch has moved on since the pull request's branch left it. The test step has no login.
func TestStarterComparesWithTheTargetBranch(t *testing.T) {
	t.Parallel()
	testimage.LoadGit(t)
	for name, c := range map[string]struct{ fork, public bool }{
		"private repository":           {},
		"fork of a private repository": {fork: true},
		"stranger's fork":              {fork: true, public: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := newProject(t, "starter-")
			author := p.owner
			if c.public {
				p.owner.call("PATCH", p.api, object{"private": false}, nil)
			} else if c.fork {
				p.owner.call("PUT", p.api+"/collaborators/stranger", object{"permission": "write"}, nil)
			}
			if c.fork {
				author = login(t, "stranger", "all")
				author.call("POST", p.api+"/forks", object{}, nil)
			}
			commit := p.push(author, map[string]string{".tekton/ci.yaml": scriptStarter(t), "test.sh": `
test "$(git diff --name-only origin/main...HEAD | xargs)" = ".tekton/ci.yaml test.sh"
git cat-file -e origin/main:later
test ! -e later
test ! -e /workspace/git-auth/git-provider-token
`})
			p.commit(p.owner, "main", "", map[string]string{"later": "text"})
			p.propose(author)
			if c.public {
				p.expectComment("is not allowed")
				p.comment("/ok-to-test")
			}
			p.expectCheck(commit, "pending success")
		})
	}
}

// realPath returns the file of a program on the PATH.
func realPath(program string) string {
	return fixture.Must(filepath.EvalSymlinks(fixture.Must(exec.LookPath(program))))
}

// In each project, the test runs the script of [project.script], and fails if the file "bug" exists.
func TestStarterGivesEachEventTheRightColourAndCache(t *testing.T) {
	testimage.LoadGit(t)
	check := fetchScript("test") + " && test ! -e bug"
	t.Run("go", func(t *testing.T) {
		t.Parallel()
		root := filepath.Dir(filepath.Dir(realPath("go")))
		image := testimage.WithDirectories(t, testimage.Debian(t, []string{"/usr/bin/git", "/bin/bash", "/bin/grep"}, nil), root+"/bin", root)
		playStarter(t, "go", "go-build", "hit from pull request", image, map[string]string{
			"go.mod": "module app\n\ngo 1.24\n",
			"app_test.go": fmt.Sprintf(`package app
import ("os/exec"; "testing")
func TestApp(t *testing.T) { if err := exec.Command("sh", "-c", %q).Run(); err != nil { t.Fatal("the app is broken") } }`, check),
		})
	})
	t.Run("npm", func(t *testing.T) {
		t.Parallel()
		dir, npm := t.TempDir(), filepath.Dir(filepath.Dir(realPath("npm")))
		filetest.Shell(t, dir, `mkdir package; echo '{"name": "lib", "version": "1.0.0"}' >package/package.json; tar czf lib.tgz package`)
		image := testimage.Debian(t, []string{"/usr/bin/env", "/bin/bash", realPath("node")}, map[string]string{
			"usr/local/bin/npm": "#!/bin/sh\nexec node " + npm + "/bin/npm-cli.js \"$@\"\n",
		})
		image = testimage.WithDirectories(t, image, "/usr/local/bin:"+filepath.Dir(realPath("node")), npm)
		playStarter(t, "npm", "npm", "hit from pull request", image, map[string]string{
			".npmrc": "audit=false\nupdate-notifier=false\n",
			"package.json": fmt.Sprintf(`{"dependencies": {"lib": "http://%s/lib.tgz"}, "scripts": {"test": %q}}`,
				serve(t, http.FileServer(http.Dir(dir))), check+" && echo 1 passed || { echo the app is broken; exit 1; }"),
		})
	})
}

var languageImage = regexp.MustCompile(`docker.io/library/(golang|node):[\w.]+`)

const fromMain = "hit from branch main"

// playStarter runs a starter with this machine's tools, which image holds. afterFailure describes the cache of a pull request's run after a red one.
func playStarter(t *testing.T, language, cache, afterFailure string, image v1.Image, files map[string]string) {
	t.Helper()
	const green, red = "pending success", "pending failure"
	testimage.Load(t, image, "localhost/"+language+":tools")
	p := newProject(t, "starter-")
	files[".tekton/ci.yaml"] = languageImage.ReplaceAllString(starter(t, files), "localhost/"+language+":tools")
	var reasons []string
	// expect waits for the next run. Its cache must be as described, and it must have no warning.
	expect := func(event, commit, check, restored string) run {
		t.Helper()
		p.expectCheck(commit, check)
		reasons = append(reasons, map[bool]string{true: "Succeeded", false: "Failed"}[strings.HasSuffix(check, "success")])
		newest := p.expectRuns(reasons...)[len(reasons)-1]
		described := p.millrace("describe", newest.Name)()
		t.Log(event, "\n", described)
		require.Contains(t, described, "Cache "+cache+" of test: "+restored)
		require.Equal(t, p.kubectl("get", "pipelineruns,taskruns", "-o", `jsonpath={.items[*].status.annotations.millrace\.dev/warnings}`), "")
		return newest
	}
	expect("push", p.commit(p.owner, "main", "", files), green, "miss")

	broken := p.commit(p.owner, "main", "topic", map[string]string{"bug": ""})
	p.request(p.owner, "topic", broken)
	expect("broken pull request", broken, red, fromMain)
	require.Contains(t, p.shownSnippet(), "the app is broken")

	// The author replaces the commit. The test of the new one is flaky.
	p.script("test", "exit 1")
	fixed := p.forcePush("topic")
	expect("force push", fixed, red, afterFailure)
	p.script("test", "")
	p.comment("/retest")
	retest := expect("retest", fixed, red+" "+green, afterFailure)
	p.expectField("pipelineruns/"+retest.Name, "{.status.childReferences[*].pipelineTaskName}", "test")

	p.owner.call("POST", fmt.Sprintf("%s/pulls/%d/merge", p.api, p.pull), object{"do": "merge"}, nil)
	var main struct{ Commit struct{ ID string } }
	p.owner.call("GET", p.api+"/branches/main", nil, &main)
	p.commits = append(p.commits, main.Commit.ID)
	expect("merge", main.Commit.ID, green, fromMain)

	stranger := login(t, "stranger", "all")
	p.owner.call("PATCH", p.api, object{"private": false}, nil)
	stranger.call("POST", p.api+"/forks", object{}, nil)
	p.script("test", hold)
	p.locked(func() { p.started = nil })
	forked := p.commit(stranger, "main", "", nil)
	p.request(stranger, "main", forked)
	p.expectComment("is not allowed")
	p.comment("/ok-to-test")
	p.expectStarted("test")

	// A push to main does not cancel the run for the fork's main.
	pushed := p.commit(p.owner, "main", "", nil)
	p.expectRuns(append(slices.Clone(reasons), "Running", "Running")...)
	p.script("test", "")
	p.expectCheck(forked, green)
	reasons = append(reasons, "Succeeded")
	require.Contains(t, p.millrace("describe", p.expectRuns(append(slices.Clone(reasons), "Succeeded")...)[len(reasons)-1].Name)(), fromMain)
	expect("push beside the fork", pushed, green, fromMain)
}

// forcePush replaces a branch with one new commit on main, and returns that commit.
func (p *project) forcePush(branch string) string {
	p.t.Helper()
	commit := p.commit(p.owner, "main", "replacement", nil)
	node, _, _ := strings.Cut(require.ReadFile(p.t, filepath.Join(filepath.Dir(p.cluster.Kubeconfig), "pid/node")), " ")
	url := strings.Replace(giteaURL, "://", "://owner:"+p.owner.token+"@", 1) + "/owner/" + p.name
	filetest.Shell(p.t, p.t.TempDir(), fmt.Sprintf(`git() { nsenter --target %s --net git -c credential.helper= "$@"; }
git clone --quiet --branch replacement %s .; git push --quiet --force origin HEAD:%s`, node, url, branch))
	return commit
}
