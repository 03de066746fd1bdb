//go:build e2e

package pullrequests

import (
	"fmt"
	"strings"
	"testing"

	"millrace/test/util/require"
	"millrace/test/util/testimage"
)

// recipe returns the code block of the guide that contains the text.
func recipe(t *testing.T, text string) string {
	t.Helper()
	for i, block := range strings.Split(require.ReadFile(t, "../../docs/guides/pull-requests.md"), "```") {
		if _, code, _ := strings.Cut(block, "\n"); i%2 == 1 && strings.Contains(code, text) {
			return code
		}
	}
	t.Fatalf("the guide has no code with %q", text)
	return ""
}

// example returns a file in examples/pull-requests, which the guide links to.
func example(t *testing.T, name string) string {
	t.Helper()
	return require.ReadFile(t, "../../examples/pull-requests/"+name)
}

func TestRecipeSkipsATaskByChangedPath(t *testing.T) {
	p := scenario(t)
	when := strings.Replace(strings.ReplaceAll(recipe(t, "files.all"), "\n", "\n      "), "docs/", "manual/", 1)
	definitions := strings.Replace(pipelineRun(""), "tasks: []", fmt.Sprintf(`tasks:
    - %s
    - name: manual
      taskSpec: {steps: [{image: busybox, script: %q}]}
      %s`, task("a", ""), fetchScript("manual"), when), 1)
	p.expectCheck(p.open(definitions), "pending success")
	p.expectStarted("a")
	p.expectCheck(p.push(p.owner, map[string]string{"manual/page.md": "text"}), "pending success")
	p.expectStarted("a", "manual")
}

func TestRecipeRunsEveryNight(t *testing.T) {
	t.Parallel()
	testimage.LoadGit(t)
	p := newProject(t, "starter-")
	file := strings.Replace(scriptStarter(t), "[pull_request, push]", "[pull_request, push, incoming]", 1)
	p.expectCheck(p.commit(p.owner, "main", "", map[string]string{".tekton/ci.yaml": file, "test.sh": fetchScript("a")}), "pending success")
	p.expectStarted("a")
	p.kubectl("create", "secret", "generic", "incoming", "--from-literal=secret=0123")
	p.kubectl("patch", "repository", "app", "--type=merge", "-p", strings.Split(recipe(t, "webhook-url"), "'")[1])
	p.create(strings.Replace(example(t, "nightly.yaml"), "pipelines-as-code-controller.pipelines-as-code:8080", p.webhook, 1)) // a devcluster has no DNS

	// The second night reuses nothing of the first.
	for _, reasons := range [][]string{{"Succeeded", "Succeeded"}, {"Succeeded", "Succeeded", "Succeeded"}} {
		p.kubectl("create", "job", fmt.Sprint("night-", len(reasons)), "--from=cronjob/nightly")
		p.expectRuns(reasons...)
		p.expectStarted("a")
	}
}

func TestRecipeWaitsForAnApproval(t *testing.T) {
	p := scenario(t)
	if p.kubectl("get", "crd", "approvaltasks.openshift-pipelines.org", "--ignore-not-found") == "" {
		t.Skip("manual-approval-gate is not installed")
	}
	approve := strings.ReplaceAll(recipe(t, "ApprovalTask"), "\n", "\n      ")
	file := strings.Replace(pipelineRun(""), "tasks: []", "tasks:\n    - "+task("a", "runAfter: [approve]")+"\n    - "+approve, 1)
	commit := p.open(file + "  " + recipe(t, "pipeline: 9h"))
	name := p.expectRuns("Running")[0].Name + "-approve"
	p.expectField("approvaltasks/"+name, "{.status.state}", "pending")
	p.expectField("customruns/"+name, "{.spec.timeout}", "8h0m0s")
	p.expectField("pipelineruns", "{.items[*].spec.timeouts.pipeline}", "9h0m0s")
	p.expectField("taskruns", "{.items[*].metadata.name}", "")
	p.kubectl("patch", "approvaltask", name, "--type=json", "-p", `[{"op": "replace", "path": "/spec/approvers/0/input", "value": "approve"}]`)
	p.expectCheck(commit, "pending success")
	p.expectStarted("a")
}
