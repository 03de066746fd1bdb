//go:build e2e

package e2e

import (
	"bufio"
	"context"
	"io"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"
)

// variableOutput maps patterns for output that changes between runs, such as generated names, to fixed placeholders.
var variableOutput = []struct {
	pattern     *regexp.Regexp
	replacement string
}{
	{regexp.MustCompile(`-[bcdfghjklmnpqrstvwxz2456789]{5}\b`), "-xxxxx"}, // the suffix of a generated name
	{regexp.MustCompile(`(?m)^-- .* is waiting.*\n`), ""},
	{regexp.MustCompile(`\d{4}-\d\d-\d\d \d\d:\d\d:\d\d [\w+-]+(, after \w+ (in the queue|for the upload))?`), "DATE"},
	{regexp.MustCompile(`\b(\d+m)?\d+s\b`), "Ns"},
	{regexp.MustCompile(`(?m) +[·░█]+$`), ""},
	{regexp.MustCompile(`  \d+Mi(  +\S+  +\S+  +)(\d+m|-)  `), "  NMi${1}Nm  "}, // what a step used, around its memory request and limit
	{regexp.MustCompile(`\{cpu: \d+m,`), "{cpu: Nm,"},
	{regexp.MustCompile(` +`), " "},
	{regexp.MustCompile(`(?m)^(pipelinerun/.* - - -) .+$`), "$1 USER"}, // a row of millrace list
}

// stableOutput replaces the generated names, times and timeline bars in a command's output.
func stableOutput(text string) string {
	for _, v := range variableOutput {
		text = v.pattern.ReplaceAllString(text, v.replacement)
	}
	return strings.TrimSpace(text)
}

// expectOutput compares a command's output with want. In want, "NS" stands for the test's namespace.
func (s space) expectOutput(got, want string) {
	s.t.Helper()
	if got = stableOutput(strings.ReplaceAll(got, s.ns, "NS")); got != stableOutput(want) {
		s.t.Errorf("got:\n%s\nwant:\n%s", got, want)
	}
}

// runCommand returns `millrace run` in the test's namespace, with stdin as its input.
func (s space) runCommand(cli, stdin string, args ...string) *exec.Cmd {
	ctx, cancel := context.WithTimeout(s.t.Context(), patience)
	s.t.Cleanup(cancel)
	cmd := exec.CommandContext(ctx, cli, append([]string{"run", "-n", s.ns}, args...)...)
	cmd.Stdin = strings.NewReader(stdin)
	return cmd
}

// expectExit runs cmd and returns its stdout and stderr, interleaved.
func (s space) expectExit(cmd *exec.Cmd, code int) string {
	s.t.Helper()
	out, err := cmd.CombinedOutput()
	if cmd.ProcessState.ExitCode() != code {
		s.t.Fatalf("%s: %v, want exit code %d:\n%s", cmd, err, code, out)
	}
	return string(out)
}

func TestRunCommand(t *testing.T) {
	t.Parallel()
	cli := program(t)
	for name, test := range map[string]func(space, string){
		"Embed": space.embeddedBehavesLikeReferenced, "Rerun": space.failedRunCanBeRerun,
		"CtrlC": space.interruptLeavesTheRunRunning, "Picture": space.pictureShowsRealOutput,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(newSpace(t), cli)
		})
	}
}

func (s space) embeddedBehavesLikeReferenced(cli string) {
	const definitions = "local/definitions.yaml"
	const warning = definitions + ":23:17: warning: spec.params[1].default: $(params.version) gives that param's default here, " +
		"even if a run passes another value: remove this default, or use $(params.version) in the steps [param-default]"
	const logs = `[only : print] params: task v-task a=1 task
[only : print] action: ["action 4 release 1,0 x,y z"]
[only : print] workspaces: true false [] source
[only : print] names: report ci report release
`
	s.expectOutput(s.expectExit(s.runCommand(cli, "", "-f", definitions), 2), warning+`
millrace: Pipeline "release" requires the param "version"; pass -p version=VALUE
Pipeline "release" requires the param "words"; pass -p words=VALUE
Pipeline "release" requires the workspace "cache"; pass -w cache=SOURCE, where SOURCE is ./DIR to upload a directory, `+
		`new-pvc:SIZE, pvc:NAME, emptyDir (not shared between tasks), configMap:NAME or secret:NAME`)

	cmd := s.runCommand(cli, "", "-f", definitions, "-p", "version=1,0", "-p", `words=["x,y","z"]`, "-p", "repo.url=a=1", "-w", "cache=new-pvc:1Mi")
	s.expectOutput(s.expectExit(cmd, 0), warning+"\nCreated PipelineRun NS/release-xxxxx\n"+logs+`
PipelineRun NS/release-xxxxx ✓ succeeded after Ns
started DATE
Tasks Completed: 1 (Failed: 0, Cancelled 0), Skipped: 0

  TASK     STATE        QUEUE  POD  STEPS  Ns  Ns
* └─ only  ✓ succeeded     Ns   Ns     Ns
  * critical path  · queueing  ░ pod start  █ steps

Critical path: Ns queueing, Ns pod start, Ns steps`)
	s.expectOutput(s.must("get", "pipelineruns,pipelines,tasks,stepactions", "-o", "name"), "pipelinerun.tekton.dev/release-xxxxx")

	// The definitions must produce the same logs when they are applied to the cluster and referenced by name.
	s.must("apply", "-f", definitions)
	referenced := s.expectExit(s.runCommand(cli, `
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: referenced}
spec:
  pipelineRef: {name: release}
  params: [{name: version, value: "1,0"}, {name: words, value: ["x,y", z]}, {name: repo, value: {url: a=1}}]
  workspaces: [{name: cache, emptyDir: {}}]`, "-f", "-"), 0)
	referenced, _, _ = strings.Cut(referenced, "\n\n")
	s.expectOutput(referenced, "Not in the files, so resolved in the cluster: Pipeline \"release\"\nCreated PipelineRun NS/referenced-xxxxx\n"+logs)
}

func (s space) failedRunCanBeRerun(cli string) {
	t := s.t
	out := s.expectExit(s.runCommand(cli, "", "-f", "../../examples/rerun.yaml"), 1)
	s.expectOutput(out, `
Created PipelineRun NS/flaky-xxxxx
[upload : upload] the server is down

PipelineRun NS/flaky-xxxxx ✗ failed after Ns
started DATE
Tasks Completed: 2 (Failed: 1, Cancelled 0), Skipped: 0

  TASK       STATE        QUEUE  POD  STEPS  Ns  Ns
* ├─ build   ✓ succeeded     Ns   Ns     Ns
* └─ upload  ✗ failed        Ns   Ns     Ns
  * critical path  · queueing  ░ pod start  █ steps

Critical path: Ns queueing, Ns pod start, Ns steps

✗ upload failed in step upload with exit code 1
  │ the server is down
  Full log: millrace logs -n NS taskrun/flaky-xxxxx-upload`)
	s.must("create", "configmap", "server", "--from-literal=STATE=up")
	out, err := millrace(t, cli, "rerun", strings.Fields(out)[2], "--failed", "-f")
	if err != nil {
		t.Fatal(err)
	}
	s.expectOutput(out, "NS/flaky-xxxxx-r-xxxxx\n[upload : upload] built by flaky-xxxxx-build")
}

// interruptLeavesTheRunRunning checks that Ctrl-C stops `millrace run` but not the run, and that the follow-up commands it prints work.
func (s space) interruptLeavesTheRunRunning(cli string) {
	t := s.t
	cmd := s.runCommand(cli, `
apiVersion: tekton.dev/v1
kind: Task
metadata: {name: slow}
spec: {steps: [{name: wait, image: busybox, script: "echo started; sleep 3600"}]}`, "-f", "-")
	var stderr strings.Builder
	cmd.Stderr = &stderr
	interruptAfterFirstLine(t, cmd, "[wait] started\n")
	if code := cmd.ProcessState.ExitCode(); code != 130 {
		t.Errorf("exit code %d, want 130", code)
	}
	s.expectOutput(stderr.String(), `
Created TaskRun NS/slow-xxxxx

TaskRun NS/slow-xxxxx keeps running.
To reattach:
  millrace logs taskrun/slow-xxxxx -n NS -f
To cancel:
  millrace cancel taskrun/slow-xxxxx -n NS`)
	if t.Failed() {
		return
	}

	lines := strings.Split(strings.TrimSpace(stderr.String()), "\n")
	reattach, cancel := lines[len(lines)-3], lines[len(lines)-1]
	_, name, _ := strings.Cut(lines[0], "/")
	s.untilReason(name, "Running")
	interruptAfterFirstLine(t, exec.CommandContext(t.Context(), cli, strings.Fields(reattach)[1:]...), "[wait] started\n")
	s.expectExit(exec.CommandContext(t.Context(), cli, strings.Fields(cancel)[1:]...), 0)
	s.untilReason(name, "TaskRunCancelled")
}

// interruptAfterFirstLine starts cmd, sends it SIGINT once it has printed a line, and waits for it.
func interruptAfterFirstLine(t *testing.T, cmd *exec.Cmd, want string) {
	t.Helper()
	stdout, err := cmd.StdoutPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		t.Fatal(err)
	}
	if line, err := bufio.NewReader(stdout).ReadString('\n'); line != want {
		t.Errorf("%s printed %q (%v), want %q", cmd, line, err, want)
	}
	if err := cmd.Process.Signal(os.Interrupt); err != nil {
		t.Error(err)
	}
	_, _ = io.Copy(io.Discard, stdout)
	_ = cmd.Wait() // the caller checks the exit code
}

func TestBareRunAsksWhichRunAndTestsUncommittedEdits(t *testing.T) {
	t.Parallel()
	s := newPageShell(t, program(t))
	for _, event := range []string{"pull-request", "push"} {
		s.save(".tekton/"+event+".yaml", `
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: `+event+`}
spec:
  workspaces:
  - {name: source, emptyDir: {}}
  - {name: auth, secret: {secretName: "{{ git_auth_secret }}"}}
  pipelineSpec:
    workspaces: [{name: source}, {name: auth}]
    tasks:
    - name: fetch
      taskRef: {name: git-clone}
      params: [{name: url, value: "{{ repo_url }}"}, {name: subdirectory, value: app}]
      workspaces: [{name: output, workspace: source}, {name: basic-auth, workspace: auth}]
    - name: test
      taskSpec:
        steps:
        - name: check
          image: busybox
          workingDir: $(workspaces.source.path)/app
          env: [{name: COMMIT, value: $(tasks.fetch.results.commit)}]
          script: grep -rqs "$COMMIT" .git/HEAD .git/refs .git/packed-refs && cat src/state`)
	}
	s.save("src/state", "committed\n")
	s.run("git init -q; git add .; git -c user.name=n -c user.email=e commit -qm m; echo edited > src/state")

	term := startInTerminal(t, s.command("cd src; millrace run"))
	term.answer("Which one? [1-2] ", "2\n")
	code, screen := term.exit()
	for _, want := range []string{
		`PipelineRun "push" from ../.tekton/push.yaml on your files (-w source=..,into=app,git=true)`, "edited",
		"Your latest changes were seen by test",
	} {
		if code != 0 || !strings.Contains(screen, want) {
			t.Errorf("exit code %d, want 0 and %q in:\n%s", code, want, screen)
		}
	}
}

func TestPushedTaskIsComparedWithTheClustersCopy(t *testing.T) {
	t.Parallel()
	s := newPageShell(t, program(t))
	s.save(".tekton/ci.yaml", `{apiVersion: tekton.dev/v1, kind: Pipeline, metadata: {name: ci},
  spec: {workspaces: [{name: source}], tasks: [{name: test, taskRef: {name: unit}, workspaces: [{name: source}]}]}}`)
	s.save("ci/unit.yaml", `
apiVersion: tekton.dev/v1beta1
kind: Task
metadata: {name: unit}
spec:
  params: [{name: level, default: 1}, {name: flags, default: []}]
  results: [{name: report}]
  workspaces: [{name: source}]
  steps:
  - {image: busybox, timeout: 60m, resources: {limits: {cpu: 1000m}}, script: exit 0}`)
	const push = "git add .; git -c user.name=n -c user.email=e commit -qm m; git update-ref refs/remotes/origin/main HEAD"
	if out := s.run("git init -q; kubectl apply -f ci/unit.yaml 2>/dev/null; " + push + "; millrace run"); !strings.Contains(out, "were seen by test") {
		t.Errorf("with the same Task in the cluster, the command printed:\n%s", out)
	}
	out, err := s.command("sed -i 's/exit 0/exit 1/' ci/unit.yaml; " + push + "; millrace run").CombinedOutput()
	const want = `the cluster's Task "unit" instead of ci/unit.yaml: they differ`
	if err != nil || !strings.Contains(string(out), want) || strings.Contains(string(out), "Your files were seen") {
		t.Errorf("with an older Task in the cluster, the command printed (%v):\n%s", err, out)
	}
}
