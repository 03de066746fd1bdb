//go:build e2e

package e2e

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"millrace/test/util/remotes"
	"millrace/test/util/require"
	"millrace/test/util/testimage"
)

var (
	firstCloneSeed = flag.Uint64("clone-seed", 0, "the first seed of TestLocalRunEqualsTheRunOfAPushedCommit")
	cloneSeeds     = flag.Uint64("clone-seeds", 3, "the number of its seeds")
)

// A gitProject is a checkout of a repository on a server that the pods can reach.
type gitProject struct {
	pageShell

	host     *remotes.Host
	url      string
	requests *atomic.Int64 // that the server has received
}

func newGitProject(t *testing.T, files map[string]string) gitProject {
	t.Helper()
	p := gitProject{pageShell: newPageShell(t, program(t)), host: remotes.New(t), requests: new(atomic.Int64)}
	p.url = "http://" + serveOnNode(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		p.requests.Add(1)
		p.host.ServeHTTP(w, r)
	})) + "/repo"
	p.host.Commit(map[string]string{"first": "first\n"})
	p.host.Git("tag", "v1")
	p.host.Commit(files)
	p.host.Git("config", "receive.denyCurrentBranch", "ignore")
	p.host.Git("config", "uploadpack.allowFilter", "true")
	p.run("git clone -q " + p.host.Dir + " .; git config user.name n; git config user.email e; git remote set-url origin " + p.url)
	return p
}

// cloningTask returns a pipeline task that runs a script in an empty directory, or in the workspace "source".
func cloningTask(name, after, script string, shared bool) string {
	dir := "/tekton/home/source"
	if shared {
		dir = "$(workspaces.source.path)/source"
	}
	return fmt.Sprintf(`{name: %s, runAfter: [%s], taskSpec: {steps: [{name: s, image: docker.io/alpine/git:v2.49.1, script: %q}]}}`,
		name, after, "mkdir -p "+dir+"; cd "+dir+"; "+script)
}

func pullRequestRun(annotations string, user int, tasks ...string) string {
	return fmt.Sprintf(`{apiVersion: tekton.dev/v1, kind: PipelineRun, metadata: {name: ci,
  annotations: {pipelinesascode.tekton.dev/on-event: "[pull_request]", %s}}, spec: {
  taskRunTemplate: {podTemplate: {securityContext: {runAsUser: %d}}},
  workspaces: [{name: source, volumeClaimTemplate: {spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}}],
  pipelineSpec: {workspaces: [{name: source}], tasks: [%s]}}}`, annotations, user, strings.Join(tasks, ",\n  "))
}

// checkScript prints what a step can learn, without commit IDs, which depend on the author. It fails unless the file "verdict" says pass.
const checkScript = `find . -name .git -prune -o ! -type d -print | sort | while read -r f; do
  echo "FILE $(stat -c '%A %N' "$f") $(cat "$f" 2>/dev/null | md5sum)"
done
echo "FILE commits $(git rev-list --count HEAD), tags $(git tag | xargs), status $(git status --porcelain | xargs)"
[ "$1" = push ] || echo "FILE changes $(git diff --name-only origin/main...HEAD 2>/dev/null | xargs)"
grep -q pass verdict
`

func randomEdit(random *rand.Rand) string {
	names := []string{"a", "dir/b", "dir/new", "with space", "x.log", "first"}
	edits := []string{
		`echo $V >>"$N"`, `rm -f "$N"`, `mv "$N" "$O"`, `chmod +x "$N"`, `ln -s "$N" link$V`, `git add "$N"`, `git commit -qam $V`, `echo "$N" >>.gitignore`,
		`echo fail >verdict`, `echo "pass $V" >verdict`, `printf 'a\r\n' >"$N"; echo '* text=auto' >.gitattributes`,
	}
	return fmt.Sprintf(`V=%d N=%q O=%q; (%s) >/dev/null 2>&1 || :`,
		random.IntN(1000), names[random.IntN(len(names))], names[random.IntN(len(names))], edits[random.IntN(len(edits))])
}

// The verdict is the one that the commit would get from the server.
func TestLocalRunEqualsTheRunOfAPushedCommit(t *testing.T) {
	t.Parallel()
	testimage.LoadGit(t)
	const url, revision = "{{ repo_url }}", "{{ revision }}"
	clones := []struct{ event, script string }{
		{"pull", "git init -q; git fetch -q --depth=1 " + url + " " + revision + "; git checkout -q FETCH_HEAD"},
		{"pull", "git clone -q " + url + " .; git checkout -q " + revision},
		{"push", "git init -q; git remote add origin " + url + "; git fetch -q origin; git reset -q --hard origin/main"},
		{"pull", "git clone -q --depth=2 --branch={{ source_branch }} " + url + "/ ."},
		{"pull", "git clone -q --filter=blob:none --no-checkout " + url + " .; git checkout -q " + revision},
		{"push", "git clone -q --depth=1 " + url + " ."},
	}
	for seed := *firstCloneSeed; seed < *firstCloneSeed+*cloneSeeds; seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			random, clone, annotations := rand.New(rand.NewPCG(seed, 138)), clones[seed%uint64(len(clones))], ""
			check := "sh check.sh " + clone.event
			tasks := []string{cloningTask("fetch", "", clone.script, true), cloningTask("test", "fetch", check, true)}
			if random.IntN(2) == 0 {
				tasks = []string{cloningTask("one", "", clone.script+"; "+check, false), cloningTask("two", "", clone.script+"; "+check, false)}
			}
			if random.IntN(3) == 0 {
				annotations = "millrace.dev/workspace-repository: " + serveCacheRegistry(t) + "/files"
			}
			p := newGitProject(t, map[string]string{
				".tekton/ci.yaml": pullRequestRun(annotations, random.IntN(2)*1234, tasks...), "check.sh": checkScript,
				"verdict": "pass\n", "a": "a\n", "dir/b": "b\n", ".gitignore": "*.log\n",
			})
			history := []string{"git checkout -qb topic", "echo edit >>a"}
			for range random.IntN(10) {
				history = append(history, randomEdit(random))
			}
			p.run(strings.Join(history, "\n"))
			local, localOutput := p.verdict("millrace run --plain")
			require.Equal(t, p.requests.Load(), 0)
			pushed, output := p.verdict("git add -A 2>/dev/null; git commit -qm m >/dev/null || :; git push -q " + p.host.Dir + " HEAD:" +
				map[string]string{"pull": "topic", "push": "main"}[clone.event] + "; millrace run --plain -f .tekton")
			if local != pushed || !strings.Contains(local, "FILE commits") || p.requests.Load() == 0 {
				t.Errorf("after\n%s\nthe local run printed\n%s\nand the pushed commit's\n%s", strings.Join(history, "\n"), localOutput, output)
			}
		})
	}
}

// verdict returns a command's exit code with the lines of checkScript, and its whole output.
func (p gitProject) verdict(script string) (verdict, output string) {
	cmd := p.command(script)
	out, _ := cmd.CombinedOutput()
	lines := slices.Sorted(slices.Values(regexp.MustCompile(`\[.*\] FILE .*`).FindAllString(string(out), -1)))
	return fmt.Sprintln(cmd.ProcessState.ExitCode(), strings.Join(lines, "\n")), string(out)
}

func TestLocalRunNeverReachesTheServerAndNeedsItsCommitFetched(t *testing.T) {
	t.Parallel()
	testimage.LoadGit(t)
	p := newGitProject(t, map[string]string{"a": "old\n"})
	s := space{t, p.namespace}
	run := func(code int, flags, script string) string {
		p.save(".tekton/ci.yaml", pullRequestRun("", 1234, cloningTask("ci", "", script, true)))
		return s.expectExit(p.command("millrace run --plain "+flags), code)
	}
	const release = "git clone -q {{ repo_url }} .; git checkout -q {{ revision }}; echo tags: $(git tag --points-at HEAD).; git push origin HEAD:main"
	p.save(".tekton/ci.yaml", pullRequestRun("", 1234, cloningTask("ci", "", release, true)))
	p.run("git add .; git commit -qm release; git tag v2")
	s.expectParts(run(1, "", release), "tags: .", "millrace run does not let a step push")
	s.expectParts(run(1, "--placeholder git_tag=v3", "echo {{ git_tag }}; "+release), "tags: v3.")
	s.expectParts(run(1, "", "echo {{ revision }}; git clone -q --depth=1 {{ repo_url }} ."), "no step fetched your commit")
	s.expectParts(run(0, "--out source:source/a=out", "git clone -q {{ repo_url }} .; sed -i s/old/formatted/ a"), "were fetched by ci")
	s.expectOutput(p.run("cat out/a"), "formatted")
	require.Equal(t, p.requests.Load(), 0)
}

// The scripts are in the repository, so the run's YAML shows neither a URL nor a clone.
func TestLocalRunStopsAScriptThatWouldPublishOrReplaceTheFiles(t *testing.T) {
	t.Parallel()
	testimage.LoadGit(t)
	p := newGitProject(t, map[string]string{"a": "old\n"})
	s, withLogin := space{t, p.namespace}, strings.Replace(p.url, "://", "://bot:x@", 1)
	run := func(code int, flags, task, script string) string {
		p.save("ci.sh", script)
		p.save(".tekton/ci.yaml", pullRequestRun("", 1234, cloningTask("ci", "", task, true), cloningTask("other", "", ":", false)))
		return s.expectExit(p.command("millrace run --plain "+flags), code)
	}
	const clone, upload = "git clone -q {{ repo_url }} .; git checkout -q {{ revision }}; sh -e ci.sh", "-w source=.,into=source,git=true"
	push := "git push " + withLogin + " HEAD:refs/heads/leak"
	s.expectParts(run(1, "", clone, push), "millrace run does not let a step push")
	s.expectParts(run(1, "--allow-push", clone, push), "millrace run keeps git from the server")
	s.expectParts(run(1, upload+" --allow-clone", "sh -e ci.sh", push), "millrace run does not let a step push")
	pushURL := "git config remote.other.pushurl ./r; git init -q --bare r; git push ./r HEAD:refs/heads/a; git push other HEAD:refs/heads/b"
	s.expectParts(run(1, "", clone, pushURL), "HEAD -> a", "millrace run does not let a step push")
	s.expectParts(run(0, "-w source=.,into=beside", clone, "echo cloned"), "[ci : s] cloned")
	require.Equal(t, p.requests.Load(), 0)

	p.run("git remote set-url origin https://git.example.com/team/app")
	replace := "git fetch -q " + p.url + "; git reset -q --hard FETCH_HEAD; cat a"
	p.save("a", "new\n")
	s.expectParts(run(1, upload, "sh -e ci.sh", replace), "millrace run does not let git fetch")
	require.Equal(t, p.requests.Load(), 0)
	s.expectParts(run(0, upload+" --allow-clone", "sh -e ci.sh", replace), "[ci : s] old")
}
