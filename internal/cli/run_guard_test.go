package cli

import (
	"fmt"
	"strings"
	"testing"

	"millrace/internal/cli/git"
	"millrace/test/util/filetest"
	"millrace/test/util/require"
)

// guardedProject returns a pushed repository on branch, whose commit has the tag v1. Its run, for the given events, prints the guessed values.
// when is the guard of its task "publish".
func guardedProject(t *testing.T, branch, events, when string) testProject {
	t.Helper()
	p := newTestProject(t, map[string]string{"app.txt": "app", ".tekton/ci.yaml": fmt.Sprintf(`{apiVersion: tekton.dev/v1, kind: PipelineRun,
  metadata: {name: ci, annotations: {pipelinesascode.tekton.dev/on-event: "[%s]"}}, spec: {workspaces: [{name: source, emptyDir: {}}],
  params: [{name: tag, value: "{{ git_tag }}"}, {name: from, value: "{{ source_branch }}"}, {name: to, value: "{{ target_branch }}"}],
  pipelineSpec: {params: [{name: tag}, {name: from}, {name: to}], workspaces: [{name: source}], tasks: [
    {name: test, workspaces: [{name: source}], params: [{name: all, value: "$(params.tag) $(params.from) $(params.to)"}],
      taskSpec: {results: [{name: r}], steps: [{image: i, args: ["<{{ git_tag }}|{{ source_branch }}|{{ target_branch }}>", "at:{{ revision }}"]}]}},
    {name: publish, runAfter: [test], when: [%s], taskSpec: {steps: [{image: i}]}}]}}}`, events, when)})
	filetest.Shell(t, ".", "git checkout -qb "+branch+`; git add .; git -c user.name=n -c user.email=e commit -qm m; git tag v1
		git remote add origin https://example.com/me/app.git; git update-ref refs/remotes/origin/main HEAD
		git symbolic-ref refs/remotes/origin/HEAD refs/remotes/origin/main`)
	return p
}

func TestGuessedTagOrBranchOpensNoGuard(t *testing.T) {
	const (
		onTag    = `{input: $(params.tag), operator: notin, values: [""]}`
		onTarget = `{input: $(params.to), operator: in, values: [main]}`
	)
	for name, tc := range map[string]struct{ branch, events, when, want string }{
		"tag":                      {"main", "pull_request", onTag, "<|LOCAL|main>"},
		"release branch":           {"release/1.0", "pull_request", onTag, "<|local-"},
		"target of a push":         {"main", "push", onTag, "|local-base>"},
		"target in a guard":        {"topic", "push, pull_request", onTarget, "|local-base>"},
		"check for the target":     {"topic", "pull_request", onTarget, "|main>"},
		"target in CEL":            {"topic", "push, pull_request", `{cel: "'{{ target_branch }}'.endsWith('ain')"}`, "|local-base>"},
		"target through a result":  {"topic", "push, pull_request", `{input: $(tasks.test.results.r), operator: in, values: [release]}`, "|local-base>"},
		"target in another syntax": {"topic", "push, pull_request", `{input: '$(params["to"])', operator: in, values: [main]}`, "|local-base>"},
	} {
		t.Run(name, func(t *testing.T) {
			p := guardedProject(t, tc.branch, tc.events, tc.when)
			tc.want = strings.Replace(tc.want, "LOCAL", git.In(".").Checkout(t.Context()).LocalBranch(), 1)
			require.Contains(t, p.dryRun(0), tc.want)
			require.Contains(t, p.dryRun(0, "-f", ".tekton", "-w", "source=."), tc.want)
			require.Contains(t, p.dryRun(0, "--placeholder=git_tag=v1", "--placeholder=source_branch=a", "--placeholder=target_branch=b"), "<v1|a|b>")
		})
	}
}

func TestRunAsWrittenAsksForABranchThatAGuardDependsOn(t *testing.T) {
	p := guardedProject(t, "main", "push", `{input: $(params.from), operator: in, values: [main]}`)
	require.Contains(t, p.dryRun(exitUsage, "-f", ".tekton"), "pass --placeholder source_branch=VALUE")
	require.Contains(t, p.dryRun(0, "-f", ".tekton", "--placeholder=source_branch=a"), "<|a|main>")
}

func TestRevisionIsTheRealCommitOnlyWithoutChanges(t *testing.T) {
	p := guardedProject(t, "topic", "push", "")
	head := strings.TrimSpace(filetest.Shell(t, ".", "git rev-parse HEAD"))
	require.Contains(t, p.dryRun(0), "at:"+head, "millrace.dev/local-branch: topic\n", "millrace.dev/local-commit: "+head+"\n")
	p.write("app.txt", "unfinished")
	edited := p.dryRun(0)
	require.Contains(t, edited, "millrace.dev/local-commit: "+head+"+\n")
	requireAbsent(t, edited, "at:"+head)
	require.Equal(t, p.dryRun(0), edited)
	require.Contains(t, p.dryRun(0, "-f", ".tekton"), "at:"+head) // without an upload, the run clones the real commit
}

func TestRunForTagsOrAnotherTargetIsNotGuessed(t *testing.T) {
	for targets, want := range map[string]string{
		"[refs/tags/*]": "runs only for tags, so it may be a release; to run it on your files anyway, name it: millrace run ci",
		"[release-*]":   "pass --placeholder target_branch=VALUE",
	} {
		p := guardedProject(t, "topic", "push, pull_request", "")
		p.write(".tekton/ci.yaml", strings.Replace(require.ReadFile(t, ".tekton/ci.yaml"), "annotations: {",
			fmt.Sprintf("annotations: {pipelinesascode.tekton.dev/on-target-branch: %q, ", targets), 1))
		require.Contains(t, p.dryRun(exitUsage), want)
		p.dryRun(0, "ci", "--placeholder=target_branch=release-1")
	}
}

func TestDefaultBranchOfAPipelineDoesNotDescribeTheUsersFiles(t *testing.T) {
	for _, tc := range []struct {
		task, field string
		guessed     bool
	}{
		{"fetch", "params: [{name: revision, value: $(params.branch)}]", true},
		{"test", "when: [{input: $(params.branch), operator: notin, values: [none]}]", true},
		{"test", "description: unrelated", false},
	} {
		p := treeProject(t, oneStep("s", "echo $(params.branch)"))
		p.write(".tekton/ci.yaml", strings.NewReplacer("ci}, spec: {", "ci}, spec: {params: [{name: branch, default: main}], ",
			"name: "+tc.task+", ", "name: "+tc.task+", "+tc.field+", ").Replace(require.ReadFile(t, ".tekton/ci.yaml")))
		require.Equal(t, strings.Contains(p.dryRun(0), "Supplied -p branch=local-"), tc.guessed)
		requireAbsent(t, p.dryRun(0, "-p", "branch=main"), "branch=local-")
	}
}

func TestPathFilterHasTheValueOfAPullRequest(t *testing.T) {
	const filter = `{input: "{{ cel: files.all.exists(path, path.startsWith('docs/')) }}", operator: in, values: ["true"]}`
	p := guardedProject(t, "topic", "pull_request", filter+`, {input: '{{ files.deleted }}', operator: notin, values: [x]}`)
	require.Contains(t, p.dryRun(0), `input: "false"`, "input: '[]'")
	filetest.Shell(t, ".", "mkdir docs; echo new >docs/page; git rm -q app.txt")
	require.Contains(t, p.dryRun(0), `input: "true"`, `input: '["app.txt"]'`)
	require.Contains(t, p.dryRun(exitUsage, "--placeholder=target_branch=unknown"), "pass --placeholder 'cel:")
}
