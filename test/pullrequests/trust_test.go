//go:build e2e

package pullrequests

import (
	"fmt"
	"strings"
	"testing"

	"millrace/test/util/require"
)

// reusing returns the annotations with which /retest reuses these tasks.
func reusing(tasks string) string {
	return `millrace.dev/reuse-key: "{{ revision }}", millrace.dev/reusable-tasks: "` + tasks + `", `
}

// brokenCommit opens a pull request whose task a writes a file, and whose task b fails as long as that file exists.
// more is appended to the pipelineSpec.
func (p *project) brokenCommit(more string) (commit string) {
	p.t.Helper()
	p.script("a", "touch /workspace/source/bug")
	p.script("b", "test ! -e /workspace/source/bug")
	commit = p.open(pipelineRun(reusing("a"), task("a", withSource), task("b", withSource+"runAfter: [a]")) + more)
	p.expectCheck(commit, "pending failure")
	return commit
}

// expectFullRetest checks that a comment runs every task again and leaves the check red, and that the run says why.
func (p *project) expectFullRetest(commit, comment, why string, tasks ...string) {
	p.t.Helper()
	p.expectStarted(tasks...)
	p.comment(comment)
	p.expectCheck(commit, "pending failure pending failure")
	p.expectStarted(tasks...)
	require.Contains(p.t, p.expectRuns("Failed", "Failed")[1].Status.Succeeded().Message, "reused nothing", why)
}

func TestRetestAfterFinallyCleanedThePVC(t *testing.T) {
	p := scenario(t)
	p.script("clean", "rm /workspace/source/bug")
	commit := p.brokenCommit("    finally: [" + task("clean", withSource) + "]")
	p.expectFullRetest(commit, "/retest", `in the workspace "source" changed while task "clean" ran`, "a", "b", "clean")
}

func TestRetestAfterAFormatterCorrectedAFile(t *testing.T) {
	p := scenario(t)
	p.script("a", "echo unformatted >/workspace/source/code")
	p.script("b", "grep -x formatted /workspace/source/code || { echo formatted >/workspace/source/code; exit 1; }")
	commit := p.open(pipelineRun(reusing("a"), task("a", withSource), task("b", withSource+"runAfter: [a]")))
	p.expectCheck(commit, "pending failure")
	p.expectFullRetest(commit, "/retest", `"/workspace/source/code" in the workspace "source" changed while task "b" ran`, "a", "b")
}

func TestRetestAfterADeletedRunEditedThePVC(t *testing.T) {
	p := scenario(t)
	commit := p.brokenCommit("")
	p.create(fmt.Sprintf(`{apiVersion: tekton.dev/v1, kind: TaskRun, metadata: {name: edit}, spec: {
  workspaces: [{name: w, persistentVolumeClaim: {claimName: %s}}],
  taskSpec: {workspaces: [{name: w}], steps: [{image: busybox, script: rm /workspace/w/bug}]}}}`,
		p.kubectl("get", "pvc", "-o", "jsonpath={.items[0].metadata.name}")))
	p.expectField("taskruns/edit", "{.status.conditions[0].reason}", "Succeeded")
	p.kubectl("delete", "taskrun", "edit")
	p.expectFullRetest(commit, "/retest", `TaskRun "edit"`, "a", "b")
}

func TestTestCommentRunsEveryTask(t *testing.T) {
	p := scenario(t)
	p.expectFullRetest(p.brokenCommit(""), "/test", "/test", "a", "b")
}

func TestPullRequestWaitsForThePush(t *testing.T) {
	p := scenario(t, "a")
	definitions := pipelineRun("millrace.dev/concurrency-group: all, millrace.dev/concurrency-policy: cancel-in-progress", task("a", ""))
	var response struct{ Commit struct{ SHA string } }
	p.owner.call("POST", p.api+"/contents", object{"branch": "main", "files": []object{{"operation": "create", "path": ".tekton/ci.yaml",
		"content": []byte(p.expand(strings.Replace(definitions, "[pull_request]", "[pull_request, push]", 1)))}}}, &response)
	p.expectStarted("a")
	commit := p.pushAgain()
	p.propose(p.owner)
	require.Contains(t, p.expectRuns("Running", "Queued")[1].Status.Succeeded().Message, "does not cancel a push's run")
	p.script("a", "")
	p.expectCheck(response.Commit.SHA, "pending success")
	p.expectCheck(commit, "pending success")
}

// The test is not parallel, because it stops the controller.
func TestCancelWhileTheControllerIsDown(t *testing.T) {
	p, other := newProject(t, "pull-"), newProject(t, "pull-")
	system := func(args ...string) string { return p.kubectl(append([]string{"-n", "tekton-pipelines"}, args...)...) }
	t.Cleanup(func() {
		system("scale", "deployment/millrace-controller", "--replicas=1")
		system("rollout", "status", "deployment/millrace-controller", "--timeout=50s")
	})
	start := func(p *project) (commit, name string) {
		p.script("a", hold)
		commit = p.open(pipelineRun("", task("a", "")) + "    finally: [" + task("final", "") + "]")
		p.expectStarted("a")
		return commit, p.expectRuns("Running")[0].Name
	}
	commit, name := start(p)
	otherCommit, otherName := start(other)
	controller := strings.Fields(system("get", "pods", "-o", "name", "-l", "app.kubernetes.io/name=millrace"))
	system("scale", "deployment/millrace-controller", "--replicas=0")
	system(append([]string{"wait", "--for=delete", "--timeout=50s"}, controller...)...)
	p.millrace("cancel", name)()

	// Without the webhook, the status that tkn sets would turn the check green.
	out, _ := other.tkn("pipelinerun", "cancel", otherName)
	require.Contains(t, out, "millrace-cancellations", "CancelledRunFinally")
	out, _ = other.tkn("pipelinerun", "cancel", otherName, "--grace=CancelledRunFinally")
	require.Contains(t, out, "PipelineRun cancelled")
	p.expectCheck(commit, "pending")
	other.expectCheck(otherCommit, "pending")

	system("scale", "deployment/millrace-controller", "--replicas=1")
	p.expectCheck(commit, "pending "+cancelledState)
	p.expectField("taskruns", "{.items[*].metadata.name}", name+"-a")
	other.expectCheck(otherCommit, "pending "+cancelledState)
}

func TestTknCancelsARunThatPipelinesAsCodeHasQueued(t *testing.T) {
	p := scenario(t, "a")
	p.kubectl("patch", "repository", "app", "--type=merge", "-p", `{"spec": {"concurrency_limit": 1}}`)
	first := p.open(pipelineRun("", task("a", "")) + "    finally: [" + task("final", "") + "]")
	p.expectStarted("a")
	second := p.pushAgain()
	out, _ := p.tkn("pipelinerun", "cancel", p.expectRuns("Running", "PipelineRunPending")[1].Name)
	require.Contains(t, out, "PipelineRun cancelled")
	p.expectCheck(second, "pending "+cancelledState)
	p.script("a", "")
	p.expectCheck(first, "pending success")
	p.expectStarted("final")
}
