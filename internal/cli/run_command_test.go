package cli

import (
	"strings"
	"testing"

	"millrace/test/simulation/apiserver"
	"millrace/test/util/require"
)

const localTask = `apiVersion: tekton.dev/v1
kind: Task
metadata: {name: t}
spec:
  params: [{name: a, default: x}]
  steps: [{image: i}]
`

func writeInput(t *testing.T, text string) string {
	t.Helper()
	return require.TempFile(t, "input.yaml", text)
}

func TestRunDryRunNeedsNoCluster(t *testing.T) {
	code, out, errOut := runCLI(t, nil, "run", "-f", writeInput(t, localTask), "-p", "a=1,2", "-n", "ci", "--dry-run", "--kubeconfig=/nowhere")
	const want = `apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  generateName: t-
  labels:
    tekton.dev/task: t
  namespace: ci
spec:
  params:
  - name: a
    value: 1,2
  taskSpec:
    params:
    - default: x
      name: a
    steps:
    - image: i
`
	if code != 0 || out != want || errOut != "" {
		t.Errorf("exit code %d, stderr %q, stdout:\n%s", code, errOut, out)
	}
}

func TestRunRejectsInvalidInputBeforeConnecting(t *testing.T) {
	valid := writeInput(t, localTask)
	for want, args := range map[string][]string{
		"put -f before each file":                         {valid},
		"no such file":                                    {"-f", valid + ".missing"},
		"input.yaml:6:22: spec.steps[0].scrypt":           {"-f", writeInput(t, strings.Replace(localTask, "image: i", "image: i, scrypt: s", 1))},
		`millrace: -p \x1bb: Task "t" has no such param;`: {"-f", valid, "-p", "\x1bb=1"},
	} {
		code, out, errOut := runCLI(t, nil, append([]string{"run", "--kubeconfig=/nowhere"}, args...)...)
		if code != exitUsage || out != "" || !strings.Contains(errOut, want) {
			t.Errorf("%q: exit code %d, stdout %q, stderr %q, want %q", args, code, out, errOut, want)
		}
	}
}

// The command's exit code reports whether the run succeeded, even if the run's logs cannot be read.
func TestRunCommandExitCodeReflectsTheRunOutcome(t *testing.T) {
	for status, want := range map[string]int{"True": 0, "False": exitFailed} {
		server, kubeconfig := startCluster(t, apiserver.Config{})
		server.Forbid("/pods|/pipelineruns")
		reconcileNewRuns(server, "taskruns", `status: {podName: p, taskSpec: {steps: [{name: s}]}, conditions: [{type: Succeeded, status: "`+status+`"}],
			steps: [{name: s, container: step-s, terminated: {exitCode: 0, reason: Completed, startedAt: "2026-01-01T00:00:00Z", containerID: c}}]}`)
		code, out, errOut := runCLI(t, nil, "run", "-f", writeInput(t, localTask), "--kubeconfig", kubeconfig)
		if code != want || !strings.HasPrefix(errOut, "Created TaskRun team/t-00001\nmillrace: warning: ") || !strings.Contains(out, "TaskRun team/t-00001") {
			t.Errorf("Succeeded=%s: exit code %d, want %d; stderr %q, stdout %q", status, code, want, errOut, out)
		}
	}
}

func TestRunCanDisableALintRule(t *testing.T) {
	input := writeInput(t, localTask+`---
{apiVersion: tekton.dev/v1, kind: TaskRun, metadata: {name: r}, spec: {taskRef: {name: t}, params: [{name: b, value: v}]}}`)
	if _, _, errOut := runCLI(t, nil, "run", "-f", input, "--dry-run"); !strings.Contains(errOut, "[unknown-param]") {
		t.Errorf("stderr %q lacks the finding", errOut)
	}
	if code, _, errOut := runCLI(t, nil, "run", "-f", input, "--dry-run", "--disable=unknown-param"); code != 0 || errOut != "" {
		t.Errorf("exit code %d, stderr %q", code, errOut)
	}
}

func TestRunLeavesTheDefaultTimeoutToTheCluster(t *testing.T) {
	for timeouts, want := range map[string]int{"{tasks: 2h}": 0, "{tasks: 2h, pipeline: 1h}": exitUsage} {
		input := writeInput(t, "{apiVersion: tekton.dev/v1, kind: PipelineRun, metadata: {name: r}, spec: {pipelineRef: {name: p}, timeouts: "+timeouts+"}}")
		if code, _, errOut := runCLI(t, nil, "run", "-f", input, "--dry-run"); code != want || !strings.Contains(errOut, "exceeds timeouts.pipeline") {
			t.Errorf("timeouts %s: exit code %d, stderr %q; want %d and the finding", timeouts, code, errOut, want)
		}
	}
}

func TestRunWarnsOfAnErrorInAnUnusedObject(t *testing.T) {
	input := writeInput(t, `{apiVersion: tekton.dev/v1, kind: PipelineRun, metadata: {name: other}, spec: {description: stray, pipelineRef: {name: p}}}
---
{apiVersion: tekton.dev/v1, kind: PipelineRun, metadata: {name: wanted}, spec: {pipelineSpec: {tasks: [
  {name: a, taskRef: {name: t}}, {name: b, taskRef: {name: t}, params: [{name: a, value: "$(tasks.a.results.r) {{ x }}"}]}]}}}`)
	code, out, errOut := runCLI(t, nil, "run", "-f", input, "wanted", "--dry-run", "--skip=a", "--result=a.r=1,2", "--placeholder=x=y", "--service-account=ci")
	if code != 0 || !strings.Contains(errOut, "warning: spec.description") {
		t.Errorf("exit code %d, stderr %q", code, errOut)
	}
	require.Contains(t, out, "value: 1,2\n", "value: $(params.millrace-a-r) y\n", "serviceAccountName: ci\n")
	if code, _, errOut := runCLI(t, nil, "run", "-f", input, "other", "--dry-run"); code != exitUsage || !strings.Contains(errOut, "fix the errors above") {
		t.Errorf("exit code %d, stderr %q", code, errOut)
	}
}
