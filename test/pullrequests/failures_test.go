//go:build e2e

package pullrequests

import (
	"fmt"
	"strings"
	"testing"

	"millrace/test/util/require"
)

// explained holds the annotations with which the guide's example explains a failure.
const explained = `millrace.dev/keep-failed-log: "true", millrace.dev/step-failure-reason: Failed, `

func TestCommentAndDescribeNameTheCause(t *testing.T) {
	const fail = printToken + "; echo FAIL login; exit 1"
	inStep := func(fields string) string { return strings.Replace(task("a", withToken), "image: busybox", fields, 1) }
	_, finally, _ := strings.Cut(require.ReadFile(t, "../../examples/pull-request.yaml"), "\n    finally:")
	for name, c := range map[string]struct {
		annotations, tasks, script string
		comment, describe          []string
	}{
		"test": {"", task("a", withToken), fail, []string{"<b>a</b>", "token ***", "FAIL login"}, []string{"a failed in step s", "token ***", "FAIL login"}},
		"OOM kill": {
			"", inStep("image: busybox, computeResources: {limits: {memory: 64Mi}}"), printToken + "; dd if=/dev/zero of=/dev/null bs=200M count=1",
			[]string{"a: StepOOM", "OOMKilled"}, []string{"StepOOM", "at least 64Mi", "token ***"},
		},
		"timeout": {
			"", task("a", withToken+"timeout: 60s"), printToken + "; echo waiting for db; sleep 999",
			[]string{"<b>a</b>", "TaskRunTimeout", "1m0s"}, []string{"TaskRunTimeout", "waiting for db"},
		},
		"image pull": {"", inStep("image: no-such-image"), "", []string{"no-such-image"}, []string{"TaskRunImagePullFailed", "no-such-image"}},
		"missing result": {
			"", task("a", withToken) + ", " + task("b", "params: [{name: in, value: $(tasks.a.results.out)}]"), printToken,
			[]string{"b: PipelineValidationFailed", "out"}, []string{"result", "out"},
		},
		"matrix": {
			"", task("a", withToken+"matrix: {params: [{name: in, value: [x1, x2]}]}"), "test $IN = x2 || exit 0; " + fail,
			[]string{"FAIL login"}, []string{"x2", "FAIL login"},
		},
		"nested pipeline": {
			"", "{name: outer, " + withToken + "pipelineSpec: {workspaces: [{name: source}, {name: auth}], tasks: [" + task("a", withToken) + "]}}", fail,
			[]string{"outer/a: Failed", "FAIL login"}, []string{"outer", "FAIL login"},
		},
		"fail fast": {
			failFast, task("slow", "") + ", " + task("a", withToken), fail,
			[]string{"<b>a</b>", "FAIL login"}, []string{"a failed in step s", "FAIL login"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			p := scenario(t, "slow")
			p.script("a", c.script)
			p.expectCheck(p.open(pipelineRun(explained+c.annotations, c.tasks)+"    finally:"+finally), "pending failure")
			p.expectSnippet(c.comment...)
			p.kubectl("delete", "pods", "--all")
			described := p.millrace("describe", "--last")()
			t.Log(p.expectComment("Task Statuses"), described)
			require.Contains(t, described, c.describe...)
			require.Equal(t, strings.Contains(described+p.kubectl("get", "pipelineruns,taskruns,events", "-o", "yaml"), p.token), false)
		})
	}
}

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
	p := scenario(t)
	p.owner.call("POST", p.api+"/contents", object{"branch": "main", "files": []object{{"operation": "create", "path": ".tekton/ci.yaml",
		"content": []byte(p.expand(strings.Replace(pipelineRun(reuse, task("a", "")), "[pull_request]", "[pull_request, incoming]", 1)))}}}, nil)
	p.kubectl("create", "secret", "generic", "incoming", "--from-literal=secret=0123")
	p.kubectl("patch", "repository", "app", "--type=merge", "-p", strings.Split(recipe(t, "webhook-url"), "'")[1])
	p.create(strings.Replace(recipe(t, "CronJob"), "pipelines-as-code-controller.pipelines-as-code:8080", p.webhook, 1)) // a devcluster has no DNS

	// The second night reuses nothing of the first.
	for _, reasons := range [][]string{{"Succeeded"}, {"Succeeded", "Succeeded"}} {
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
	commit := p.open(strings.Replace(pipelineRun(""), "tasks: []", "tasks:\n    - "+task("a", "runAfter: [approve]")+"\n    - "+approve, 1))
	name := p.expectRuns("Running")[0].Name + "-approve"
	p.expectField("approvaltasks/"+name, "{.status.state}", "pending")
	p.expectField("taskruns", "{.items[*].metadata.name}", "")
	p.kubectl("patch", "approvaltask", name, "--type=json", "-p", `[{"op": "replace", "path": "/spec/approvers/0/input", "value": "approve"}]`)
	p.expectCheck(commit, "pending success")
	p.expectStarted("a")
}
