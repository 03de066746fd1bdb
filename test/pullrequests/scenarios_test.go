//go:build e2e

// Package pullrequests tests Millrace with the real Pipelines-as-Code and Gitea, and with stand-ins for GitHub and GitLab. See run.sh.
package pullrequests

import (
	"cmp"
	"fmt"
	"io"
	"log"
	"strings"
	"testing"

	"github.com/google/go-containerregistry/pkg/registry"

	"millrace/test/util/require"
)

// Annotations for [pipelineRun].
const (
	supersede = `millrace.dev/concurrency-group: "ci-{{ source_branch }}", millrace.dev/concurrency-policy: cancel-in-progress, `
	failFast  = `millrace.dev/fail-fast: "true", `
	keepOne   = pac + `max-keep-runs: "1", `
)

// Fields for [task].
const (
	withSource = `workspaces: [{name: source}], `
	withToken  = `workspaces: [{name: source}, {name: auth}], `
)

const (
	printToken = `echo "token $(cat /workspace/auth/git-provider-token)"`
	approval   = `{name: gate, taskRef: {apiVersion: openshift-pipelines.org/v1alpha1, kind: ApprovalTask},
      params: [{name: approvers, value: [admin]}, {name: numberOfApprovalsRequired, value: "1"}]}`
)

// pipelineRun returns a PipelineRun for pull requests. Its last line is in the pipelineSpec, so a caller can append finally tasks.
func pipelineRun(annotations string, tasks ...string) string {
	return fmt.Sprintf(`apiVersion: tekton.dev/v1
kind: PipelineRun
metadata:
  name: ci
  annotations: {%[1]son-event: "[pull_request]", %[1]son-target-branch: "[main]", %s}
spec:
  workspaces:
  - {name: source, volumeClaimTemplate: {spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}}}
  - {name: auth, secret: {secretName: "{{ git_auth_secret }}"}}
  pipelineSpec:
    workspaces: [{name: source}, {name: auth}]
    tasks: [%s]
`, pac, annotations, strings.Join(tasks, ", "))
}

// task returns a pipeline task that runs what [project.script] has set. The script gets the param "in" as $IN, and the commit as $SHA.
func task(name, fields string) string {
	return fmt.Sprintf(`{name: %s, taskSpec: {params: [{name: in, default: ""}], results: [{name: out}], steps: [{name: s, image: busybox,
      env: [{name: IN, value: $(params.in)}, {name: SHA, valueFrom: {fieldRef: {fieldPath: "metadata.annotations['%ssha']"}}}],
      script: %q}]}, %s}`, name, pac, fetchScript(name), fields)
}

func fetchScript(task string) string {
	return "wget -qO /tmp/script http://SERVER/" + task + " && sh -e /tmp/script"
}

// scenario starts a parallel test in which the named tasks are blocked.
func scenario(t *testing.T, held ...string) *project {
	t.Helper()
	t.Parallel()
	p := newProject(t, "pull-")
	for _, task := range held {
		p.script(task, hold)
	}
	return p
}

func TestCheckShowsTheOutcome(t *testing.T) {
	const matrix, failed = "matrix: {params: [{name: in, value: [x1, x2]}]}", `<b>a</b> has the status <b>"StepFailed"`
	for name, c := range map[string]struct{ annotations, fields, script, started, verdict, snippet string }{
		"pass":         {started: "a b", verdict: "success"},
		"fail":         {script: "exit 1", started: "a", verdict: "failure", snippet: failed},
		"timeout":      {fields: "timeout: 45s", script: hold, started: "a", verdict: "failure", snippet: `<b>a</b> has the status <b>"TaskRunTimeout"`},
		"retry passes": {fields: withSource + "retries: 1", script: "! mkdir /workspace/source/once", started: "a a b", verdict: "success"},
		"retry fails": {
			annotations: "millrace.dev/retry-backoff: 2s", fields: "retries: 1", script: "exit 1", started: "a a", verdict: "failure", snippet: failed,
		},
		"matrix passes":     {annotations: `millrace.dev/matrix-max-parallel: "1"`, fields: matrix, started: "a a b", verdict: "success"},
		"matrix half fails": {fields: matrix, script: "test $IN = x1", started: "a a", verdict: "failure", snippet: failed},
	} {
		t.Run(name, func(t *testing.T) {
			p := scenario(t)
			p.script("a", c.script)
			p.expectCheck(p.open(pipelineRun(c.annotations, task("a", c.fields), task("b", "runAfter: [a]"))), "pending "+c.verdict)
			p.expectStarted(strings.Fields(c.started)...)
			p.expectSnippet(c.snippet)
		})
	}
}

// expectSnippet checks the failure text in the final comment. With "", there must be none.
func (p *project) expectSnippet(parts ...string) {
	p.t.Helper()
	_, snippet, _ := strings.Cut(p.expectComment("Task Statuses"), "Failure snippet")
	require.Contains(p.t, snippet, parts...)
	if parts[0] == "" {
		require.Equal(p.t, snippet, "")
	}
}

func TestMergeStartsThePushPipeline(t *testing.T) {
	p := scenario(t)
	commit := p.open(strings.Replace(pipelineRun("", task("a", "")), "[pull_request]", "[pull_request, push]", 1))
	p.expectCheck(commit, "pending success")
	p.owner.call("POST", p.api+"/pulls/1/merge", object{"do": "merge"}, nil)
	merged := p.expectRuns("Succeeded", "Succeeded")[1].Annotations
	require.Equal(t, merged[pac+"event-type"], "push")
	p.commits = append(p.commits, merged[pac+"sha"])
	p.expectCheck(merged[pac+"sha"], "pending success")
}

func TestCancelAndRetestComments(t *testing.T) {
	p := scenario(t, "b")
	commit := p.open(pipelineRun("", task("a", ""), task("b", "runAfter: [a]")))
	p.expectStarted("a", "b")
	p.comment("/cancel")
	p.expectCheck(commit, "pending "+cancelledState)
	p.script("b", "")
	p.comment("/retest")
	p.expectCheck(commit, "pending "+cancelledState+" pending success")
	p.expectStarted("a", "b")
}

func TestDeletedPodFailsTheCheck(t *testing.T) {
	p := scenario(t, "a")
	commit := p.open(pipelineRun("", task("a", "")))
	p.expectStarted("a")
	p.kubectl("delete", "pods", "--all")
	p.expectCheck(commit, "pending failure")
	p.expectField("taskruns", "{.items[*].status.conditions[0].reason}", "PodDeleted")
	p.expectSnippet("")
}

// Pipelines-as-Code quotes the task that completed first, and of those in one second, the first by name. That would be "build".
func TestFailFastCommentNamesTheRealFailure(t *testing.T) {
	p := scenario(t, "build", "lint")
	commit := p.open(pipelineRun(failFast, task("build", ""), task("lint", "")))
	p.expectStarted("build", "lint")
	p.script("lint", "echo unused variable; exit 7")
	p.expectCheck(commit, "pending failure")
	p.expectSnippet(`<b>lint</b> has the status <b>"StepFailed"`, "unused variable")
}

func TestPrestartedTaskDoesNotRunAfterAFailure(t *testing.T) {
	p := scenario(t, "a")
	commit := p.open(pipelineRun(`millrace.dev/prestart: "true"`, task("a", ""), task("b", "runAfter: [a]")))
	p.expectField("pods", "{.items[*].status.phase}", "Running Running")
	p.script("a", "exit 1")
	p.expectCheck(commit, "pending failure")
	p.expectStarted("a")
	p.script("a", "")
	p.expectCheck(p.pushAgain(), "pending success")
	p.expectStarted("a", "b")
}

func TestNestedPipelineIsNotReportedOrDeleted(t *testing.T) {
	p := scenario(t, "inner", "last")
	commit := p.open(pipelineRun(keepOne, "{name: child, pipelineSpec: {tasks: ["+task("inner", "")+"]}}", task("last", withToken+"runAfter: [child]")))
	p.script("inner", `test "$SHA" = `+commit)
	p.expectStarted("inner", "last")
	p.script("last", "exit 1")
	p.expectCheck(commit, "pending failure")
	p.script("last", "test -s /workspace/auth/git-provider-token")
	p.comment("/retest")
	p.expectCheck(commit, "pending failure pending success")
	name := p.expectRuns("Failed", "Succeeded")[1].Name
	p.expectField("pipelineruns", "{.items[*].metadata.name}", name+" "+name+"-child")
}

func TestTokenIsMasked(t *testing.T) {
	const on, off = `millrace.dev/mask-secrets: "true"`, `millrace.dev/mask-secrets: "false"`
	for name, c := range map[string]struct{ prefix, namespace, run, task, want string }{
		"by default":         {want: "***"},
		"by the run":         {run: on, want: "***"},
		"by an inlined Task": {task: on, want: "***"},
		"by the namespace":   {namespace: "true", want: "***"},
		"unless turned off":  {namespace: "true", run: off, want: "TOKEN"},
		"always if required": {prefix: "masked-", namespace: "false", run: off, task: off, want: "***"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := newProject(t, cmp.Or(c.prefix, "pull-"))
			if c.namespace != "" {
				p.kubectl("annotate", "serviceaccount", "default", "millrace.dev/mask-secrets="+c.namespace)
			}
			p.expectCheck(p.open(pipelineRun(c.run, "{name: a, taskRef: {name: leak}, workspaces: [{name: auth}]}")+fmt.Sprintf(`---
apiVersion: tekton.dev/v1
kind: Task
metadata: {name: leak, annotations: {%s}}
spec: {workspaces: [{name: auth}], steps: [{name: s, image: busybox, script: %q}]}`, c.task, printToken)), "pending success")
			require.Equal(t, strings.ReplaceAll(p.kubectl("logs", "-l", "tekton.dev/pipelineTask=a", "-c", "step-s"), p.token, "TOKEN"), "token "+c.want)
		})
	}
}

// The test is not parallel, because it stops the watcher that reports every run.
func TestCleanupWaitsForTheReport(t *testing.T) {
	const expired = `pruner.tekton.dev/ttlSecondsAfterFinished: "0"`
	p := newProject(t, "pull-")
	watchers := func(n string) {
		p.kubectl("-n", "pipelines-as-code", "scale", "deployment/pipelines-as-code-watcher", "--replicas="+n)
	}
	t.Cleanup(func() { watchers("1") })
	p.script("a", hold)
	commit := p.open(pipelineRun(expired, task("a", "")))
	p.expectStarted("a")
	watchers("0")
	p.kubectl("-n", "pipelines-as-code", "wait", "--for=delete", "pods", "-l", "app=pipelines-as-code-watcher", "--timeout=50s")
	p.script("a", "")
	name := p.expectRuns("Succeeded")[0].Name
	// When this later run is gone, cleanup has also seen the first one.
	p.create(`{apiVersion: tekton.dev/v1, kind: PipelineRun, metadata: {name: later, annotations: {` + expired + `}},
  spec: {pipelineSpec: {tasks: [` + p.expand(task("a", "")) + `]}}}`)
	p.expectField("pipelineruns", "{.items[*].metadata.name}{.items[*].metadata.deletionTimestamp}", name)
	p.expectCheck(commit, "pending")
	watchers("1")
	p.expectCheck(commit, "pending success")
	p.expectField("pipelineruns", "{.items[*].metadata.name}", "")
}

func TestOnlyANewCommitCancelsTheRun(t *testing.T) {
	p := scenario(t, "a")
	definitions := pipelineRun(supersede, task("a", ""))
	first := p.open(definitions)
	p.expectStarted("a")
	second := p.pushAgain()
	p.expectCheck(first, "pending "+cancelledState)
	p.expectStarted("a")
	p.millrace("rerun", p.expectRuns("Cancelled", "Running")[0].Name)()
	p.expectRuns("Cancelled", "Running", "Queued")
	local := p.millrace("run", "-f", require.TempFile(t, "ci.yaml", p.expand(definitions)),
		"--placeholder", "source_branch=topic", "--placeholder", "git_auth_secret=git-server")
	p.expectRuns("Cancelled", "Running", "Cancelled", "Queued") // one manual run supersedes another
	p.script("a", "")
	local()
	p.expectRuns("Cancelled", "Succeeded", "Cancelled", "Succeeded")
	p.expectCheck(first, "pending "+cancelledState)
	p.expectCheck(second, "pending success")
}

func TestRerunKeepsTheSecretAndLeavesTheCheck(t *testing.T) {
	p := scenario(t)
	p.script("b", "exit 1")
	commit := p.open(pipelineRun("", task("a", ""), task("b", "runAfter: [a]"), task("c", withToken+"runAfter: [b]")))
	p.expectCheck(commit, "pending failure")
	p.script("b", hold)
	p.script("c", printToken+" | grep -q "+p.token)
	source := p.expectRuns("Failed")[0].Name
	require.Contains(t, p.millrace("rerun", source, "--failed")(), "check stays as it is", "/retest")
	p.expectStarted("a", "b", "b")
	p.kubectl("delete", "pipelinerun", source, "--cascade=foreground", "--timeout=50s")
	p.script("b", "")
	p.expectRuns("Failed", "Succeeded")
	p.expectCheck(commit, "pending failure")
}

func TestRetestReusesTasksOfTheSameCommit(t *testing.T) {
	for _, storage := range []string{"PVC", "registry"} {
		t.Run(storage, func(t *testing.T) {
			p, annotations := scenario(t), reusing("a, b, c, d")+keepOne
			if storage == "registry" {
				annotations += fmt.Sprintf(`millrace.dev/workspace-repository: "%s/files"`, serve(t, registry.New(registry.Logger(log.New(io.Discard, "", 0)))))
			}
			p.script("a", "echo file >/workspace/source/a")
			p.script("d", "printf result >/tekton/results/out")
			p.script("e", "exit 1")
			p.expectCheck(p.open(pipelineRun(annotations, task("a", withToken), task("b", "runAfter: [a]"), task("c", "runAfter: [a]"),
				task("d", "runAfter: [b, c]"), task("e", withToken+"params: [{name: in, value: $(tasks.d.results.out)}]"))+
				"    finally: ["+task("final", "")+"]"), "pending failure")
			p.expectStarted("a", "b", "c", "d", "e", "final")

			commit := p.pushAgain()
			p.expectCheck(commit, "pending failure")
			p.expectStarted("a", "b", "c", "d", "e", "final")

			// The first retest fails too, so the second needs files from a run that max-keep-runs has deleted.
			p.comment("/retest")
			p.expectCheck(commit, "pending failure pending failure")
			p.expectStarted("e", "final")
			p.expectField("pipelineruns", "{.items[*].metadata.name}", p.expectRuns("Failed", "Failed", "Failed")[2].Name)
			p.script("e", `test "$(cat /workspace/source/a) $IN" = "file result"; `+printToken+" | grep -q "+p.token)
			p.comment("/retest")
			p.expectCheck(commit, "pending failure pending failure pending success")
			p.expectStarted("e", "final")
		})
	}
}

func TestForkNeedsOkToTestAndSharesNoWork(t *testing.T) {
	p := scenario(t)
	stranger := login(t, "stranger", "all")
	p.script("b", "exit 1")
	commit := p.push(p.owner, map[string]string{".tekton/ci.yaml": pipelineRun(reusing("a"), task("a", ""), task("b", "runAfter: [a]"))})
	p.owner.call("PATCH", p.api, object{"private": false}, nil)
	stranger.call("POST", p.api+"/forks", object{}, nil)
	p.propose(stranger)
	p.expectComment("is not allowed")
	p.expectRuns()
	p.comment("/ok-to-test")
	p.expectCheck(commit, "pending failure")
	p.expectStarted("a", "b")
	p.comment("/retest")
	p.expectCheck(commit, "pending failure pending failure")
	p.expectStarted("b")

	p.script("b", "")
	p.propose(p.owner)
	p.expectCheck(commit, "pending failure pending failure pending success")
	p.expectStarted("a", "b")
}

func TestApproval(t *testing.T) {
	answer := func(p *project, r run, input string) {
		p.expectField("approvaltasks/"+r.Name+"-gate", "{.status.state}", "pending")
		p.kubectl("patch", "approvaltask", r.Name+"-gate", "--type=json", "-p", `[{"op": "replace", "path": "/spec/approvers/0/input", "value": "`+input+`"}]`)
	}
	for name, c := range map[string]struct {
		act     func(*project)
		verdict string
	}{
		"approved":  {func(p *project) { p.script("a", ""); answer(p, p.expectRuns("Running")[0], "approve") }, "success"},
		"rejected":  {func(p *project) { answer(p, p.expectRuns("Running")[0], "reject") }, "failure"},
		"fail fast": {func(p *project) { p.script("a", "exit 1") }, "failure"},
		"superseded": {func(p *project) {
			next := p.pushAgain()
			p.expectStarted("a")
			p.script("a", "")
			answer(p, p.expectRuns("Cancelled", "Running")[1], "approve")
			p.expectCheck(next, "pending success")
		}, cancelledState},
	} {
		t.Run(name, func(t *testing.T) {
			p := scenario(t, "a")
			if p.kubectl("get", "crd", "approvaltasks.openshift-pipelines.org", "--ignore-not-found") == "" {
				t.Skip("manual-approval-gate is not installed")
			}
			commit := p.open(pipelineRun(supersede+failFast, approval, task("a", "")))
			p.expectStarted("a")
			p.expectField("approvaltasks", "{.items[*].status.state}", "pending")
			c.act(p)
			p.expectCheck(commit, "pending "+c.verdict)
		})
	}
}

func TestPushDoesNotRestoreThePullRequestsCache(t *testing.T) {
	p := scenario(t)
	annotations := fmt.Sprintf(`millrace.dev/cache: c=/cache, millrace.dev/cache-branch: main, millrace.dev/workspace-repository: "%s/files"`,
		serve(t, registry.New(registry.Logger(log.New(io.Discard, "", 0)))))
	p.script("a", "touch /cache/pull")
	p.expectCheck(p.open(strings.Replace(pipelineRun(annotations, task("a", "")), "[pull_request]", "[pull_request, push]", 1)), "pending success")
	p.script("a", "test -e /cache/pull")
	p.expectCheck(p.pushAgain(), "pending success")
	p.script("a", "test ! -e /cache/pull; touch /cache/main")
	p.owner.call("POST", p.api+"/pulls/1/merge", object{"do": "merge"}, nil)
	merged := p.expectRuns("Succeeded", "Succeeded", "Succeeded")[2].Annotations[pac+"sha"]
	p.commits = append(p.commits, merged)
	p.expectCheck(merged, "pending success")
}
