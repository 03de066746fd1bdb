//go:build e2e

package e2e

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"millrace/test/util/require"
)

func TestLocalRunLifecycle(t *testing.T) {
	slow(t)
	t.Parallel()
	cli := program(t)
	for name, test := range map[string]func(space, string){
		"Pipe": space.closedPipeDeletesTheUnstartedRun, "Paused": space.pausedStepIsCancelledOrNamed, "Storage": space.missingStorageIsNamed,
		"Quota": space.uploadsDoNotPileUp, "Rerun": space.rerunNamesTheEarlierUpload, "Clone": space.cloneInTheClusterIsNoSuccess,
		"Edited": space.editedTaskInTheClusterIsNamed,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(newSpace(t), cli)
		})
	}
}

func (s space) localInput(name string) string {
	text, err := os.ReadFile(filepath.Join("local", name+".yaml"))
	if err != nil {
		s.t.Fatal(err)
	}
	return string(text)
}

func (s space) cliOutput(cli string, code int, args ...string) string {
	s.t.Helper()
	return s.outputIn("", cli, code, args...)
}

// outputIn is like cliOutput, in the directory of a project.
func (s space) outputIn(dir, cli string, code int, args ...string) string {
	s.t.Helper()
	cmd := exec.CommandContext(s.t.Context(), cli, append(args, "-n", s.ns)...)
	cmd.Dir = dir
	return s.expectExit(cmd, code)
}

func (s space) closedPipeDeletesTheUnstartedRun(cli string) {
	_, command := s.project(cli, s.localInput("closed-terminal-leaks-run"), "")
	reader, writer, err := os.Pipe()
	if err != nil {
		s.t.Fatal(err)
	}
	defer writer.Close()
	_ = reader.Close()
	cmd := command("-w", "source=./src")
	cmd.Stdout, cmd.Stderr = writer, writer
	if err := cmd.Run(); cmd.ProcessState.ExitCode() != 141 {
		s.t.Errorf("got %v, want exit code 141", err)
	}
	s.expectOutput(s.must("get", "taskruns,pvc", "-o", "name"), "")
}

func (s space) pausedStepIsCancelledOrNamed(cli string) {
	_, command := s.project(cli, s.localInput("closed-terminal-leaks-run"), "")
	stopInShell := func(signal syscall.Signal) (name string, code int) {
		term := startInTerminal(s.t, command("-w", "source=emptyDir", "--debug"))
		term.answer("/workspace/source> ", "")
		_ = term.cmd.Process.Signal(signal)
		code, screen := term.exit()
		return regexp.MustCompile(`gone-\w+`).FindString(screen), code
	}
	name, code := stopInShell(syscall.SIGHUP)
	if code != 129 {
		s.t.Errorf("exit code %d, want 129", code)
	}
	s.untilReason(name, "TaskRunCancelled")

	name, _ = stopInShell(syscall.SIGKILL)
	s.untilReason(name, "Running")
	out := s.cliOutput(cli, 0, "describe", name)
	s.expectParts(out, name+" is paused in step s")
	_, advice, _ := strings.Cut(out, "To let it fail:")
	_ = exec.CommandContext(s.t.Context(), "bash", "-c", advice).Run() // ignore the error: the step's container can exit before this command returns
	s.completes("taskrun/"+name, "", "exited with code 1")
}

func (s space) missingStorageIsNamed(cli string) {
	_, command := s.project(cli, s.localInput("storage-wait-unexplained"), "")
	s.expectParts(s.expectExit(command("-w", "source=./src"), 1), `millrace: StorageClass "missing" of PVC`, "which had not started")
	out := s.expectExit(command("-w", "source=pvc:typo"), 1)
	s.expectParts(out, `millrace: PVC "typo" does not exist`, "is cancelled")
	s.untilReason(regexp.MustCompile(`wait-\w+`).FindString(out), "TaskRunCancelled")
}

func (s space) uploadsDoNotPileUp(cli string) {
	s.must("create", "quota", "q", "--hard=persistentvolumeclaims=1")
	s.must("wait", "quota/q", "--for=jsonpath={.status.used.persistentvolumeclaims}=0", "--timeout="+patience.String())
	input := s.localInput("upload-pvc-never-cleaned")
	checkout, annotated := s.project(cli, input, "echo text >a")
	s.expectParts(s.expectExit(annotated("-w", "source=./src", "--out", "source:a=."), 0), "Downloaded 1 file")
	s.expectOutput(s.must("get", "pvc", "-o", "name"), "")
	s.expectParts(s.outputIn(checkout, cli, 1, "rerun", "--last"), `the PVC of the uploaded workspace "source" has been deleted`)
	s.must("wait", "quota/q", "--for=jsonpath={.status.used.persistentvolumeclaims}=0", "--timeout="+patience.String())

	// A new upload of a directory replaces the PVC of its earlier run that succeeded. The PVC of a failed run is kept.
	input = strings.NewReplacer("tekton.dev/auto-cleanup-pvc", "unused",
		"script: ls $(workspaces.source.path)", "script: ls /workspace/source/a").Replace(input)
	dir, command := s.project(cli, input, "touch a")
	s.expectExit(command("-w", "source=./src"), 0)
	require.NoError(s.t, os.Rename(filepath.Join(dir, "src/a"), filepath.Join(dir, "src/b")))
	failed := regexp.MustCompile(`clean-\w+`).FindString(s.expectExit(command("-w", "source=./src"), 1))
	s.expectParts(s.expectExit(command("-w", "source=./src"), 1), "exceeded quota", "These runs hold PVCs: pipelinerun/"+failed+"\n")
}

func (s space) rerunNamesTheEarlierUpload(cli string) {
	input := s.localInput("rerun-uses-modified-upload")
	dir, command := s.project(cli, input, "echo ugly >a.txt")
	s.expectExit(command("-w", "source=./src"), 1)
	s.expectParts(s.outputIn(dir, cli, 1, "rerun", "--last", "-f"), `a.txt" in the workspace "source" changed while task "check" ran`)
	s.must("delete", "pipelineruns,pvc", "--all", "--cascade=foreground")

	dir, command = s.project(cli, strings.Replace(input, "echo pretty > a.txt", ":", 1), "echo ugly >a.txt")
	s.expectExit(command("-w", "source=./src"), 1)
	const warning = `Warning: the workspace "source" holds an earlier upload, which earlier tasks may have changed; ` +
		"to test your local files, use millrace run\n"
	if out := s.outputIn(dir, cli, 1, "rerun", "--last", "-f"); strings.Count(out, warning) != 2 || !strings.HasSuffix(out, warning) {
		s.t.Errorf("the warning is not both before and after the log:\n%s", out)
	}
	s.expectOutput(s.field("pvc", "{.items[*].metadata.ownerReferences[*].name}"), s.field("pipelineruns", "{.items[*].metadata.name}"))
	s.expectOutput(s.must("get", "pipelineruns", "-o", marks), strings.Repeat("source=failed ", 2))
}

func (s space) cloneInTheClusterIsNoSuccess(cli string) {
	s.create(`{apiVersion: tekton.dev/v1, kind: Task, metadata: {name: git-clone}, spec: {workspaces: [{name: output}],
  steps: [{image: busybox, script: "rm -rf $(workspaces.output.path)/*"}]}}
---
{apiVersion: tekton.dev/v1, kind: Pipeline, metadata: {name: ci}, spec: {workspaces: [{name: source}], tasks: [
  {name: fetch, taskRef: {name: git-clone}, workspaces: [{name: output, workspace: source}]},
  {name: test, runAfter: [fetch], workspaces: [{name: source}], taskSpec: {workspaces: [{name: source}], steps: [{image: busybox, script: ls}]}}]}}`)
	_, command := s.project(cli, runYAML("PipelineRun", "r", "pipelineRef: {name: ci}, workspaces: [{name: source, emptyDir: {}}]"), "touch a")
	s.expectParts(s.expectExit(command("-w", "source=./src"), 1), "✓ succeeded", `task "fetch" has replaced your files`, "did not test your changes")

	// The CLI cannot evaluate this when expression, because it uses a context variable. Otherwise the CLI would report the skip before creating the run.
	_, command = s.project(cli, runYAML("Pipeline", "guarded", `
		tasks: [{name: deploy, when: [{input: $(context.pipelineRun.name), operator: in, values: ["yes"]}], taskRef: {name: git-clone}}]`), "")
	s.expectParts(s.expectExit(command("--only", "deploy"), 1), "millrace: --only deploy: the task was skipped")
}

// The cluster has an older copy of the edited Task, whose Secret first lacks a key.
func (s space) editedTaskInTheClusterIsNamed(cli string) {
	const task = `{apiVersion: tekton.dev/v1, kind: Task, metadata: {name: unit}, spec: {workspaces: [{name: source}],
  steps: [{name: s, image: busybox, script: seq 3, env: [{name: T, valueFrom: {secretKeyRef: {name: api, key: token}}}]}]}}`
	s.create(task)
	s.must("create", "secret", "generic", "api", "--from-literal=other=x")
	dir, command := s.project(cli, runYAML("TaskRun", "r", "taskRef: {name: unit}, workspaces: [{name: source, emptyDir: {}}]"),
		"echo '"+strings.Replace(task, "seq 3", "exit 1", 1)+"' >unit.yaml")
	s.expectParts(s.expectExit(command("-w", "source=./src", "--clone-task=auto"), 1), `Secret "api": add the key token`)
	s.must("patch", "secret", "api", "-p", `{"stringData": {"token": "x"}}`)
	s.expectParts(s.expectExit(command("-w", "source=./src"), 1),
		`the cluster's Task "unit" instead of src/unit.yaml: they differ`, "did not test your changes")
	_, lines, _ := strings.Cut(s.outputIn(dir, cli, 0, "logs", "--last", "--tail=2"), "\n")
	s.expectOutput(lines, "[s] 2\n[s] 3\n")
	s.expectParts(s.cliOutput(cli, 0, "list", "-o", "yaml"), " kind: TaskRun\n", "reason: Succeeded")
}
