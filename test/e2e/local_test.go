//go:build e2e

package e2e

import (
	"crypto/rand"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"millrace/crds"
)

func TestLocalAccess(t *testing.T) {
	slow(t)
	t.Parallel()
	cli := program(t)
	for name, test := range map[string]func(space, string){
		"Restricted": space.filesTravelUnderRestrictedPodSecurity, "RootOnly": space.remoteTaskWorksOnARootOnlyVolume,
		"Interrupt": space.interruptedUploadLeavesNothingWithoutAnOwner, "Shell": space.shellHasTheStepsEnvironment,
		"NoShell": space.imageWithoutAShellGetsAdvice,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(newSpace(t), cli)
		})
	}
}

// project creates a directory with the file run.yaml and the subdirectory src, and runs script in src.
// The returned function builds the command "millrace run -f run.yaml ARGS", to be run in the new directory.
func (s space) project(cli, yaml, script string) (dir string, command func(args ...string) *exec.Cmd) {
	dir = s.t.TempDir()
	setup := exec.CommandContext(s.t.Context(), "bash", "-ec", "cat >run.yaml; mkdir src; cd src; "+script)
	setup.Dir, setup.Stdin = dir, strings.NewReader(yaml)
	s.expectExit(setup, 0)
	return dir, func(args ...string) *exec.Cmd {
		cmd := s.runCommand(cli, "", append([]string{"-f", "run.yaml"}, args...)...)
		cmd.Dir = dir
		return cmd
	}
}

func (s space) expectParts(output string, parts ...string) {
	s.t.Helper()
	for _, part := range parts {
		if !strings.Contains(output, part) {
			s.t.Errorf("the output lacks %q:\n%s", part, output)
		}
	}
}

const marks = `jsonpath={range .items[*]}{.metadata.annotations.millrace\.dev/local-source}={.metadata.annotations.chains\.tekton\.dev/signed} {end}`

func (s space) filesTravelUnderRestrictedPodSecurity(cli string) {
	s.kubectl("label", "namespace", s.ns, "pod-security.kubernetes.io/enforce=restricted")
	dir, command := s.project(cli, `
apiVersion: tekton.dev/v1
kind: Pipeline
metadata: {name: ci, annotations: {millrace.dev/prestart: "true"}}
spec:
  workspaces: [{name: source}]
  tasks:
  - name: build
    workspaces: [{name: source}]
    taskSpec:
      workspaces: [{name: source}]
      stepTemplate: &restricted
        image: busybox
        workingDir: $(workspaces.source.path)
        securityContext: {runAsUser: 1234, runAsNonRoot: true, allowPrivilegeEscalation: false, capabilities: {drop: [ALL]},
          seccompProfile: {type: RuntimeDefault}}
      steps:
      - name: list
        script: |
          find . -mindepth 1 | sort | xargs stat -c '%a %u %N'
          ./link; cat private/key; echo more >>private/key; mkdir private/reports
  - name: test
    runAfter: [build]
    matrix: {params: [{name: os, value: [a, b]}]}
    workspaces: [{name: source}]
    taskSpec:
      params: [{name: os}]
      workspaces: [{name: source}]
      stepTemplate: *restricted
      steps:
      - {name: fail, script: "cd private/reports; echo $(params.os) >$(params.os).xml; ln -sfn /etc etc$(params.os); exit 1"}
`, `printf '#!/bin/sh\necho ran\n' >run.sh; chmod 755 run.sh; ln -s run.sh link; mkdir -m 750 private; echo secret >private/key; chmod 600 private/key
		echo '*.o' >.gitignore; chmod 644 .gitignore; touch main.o`)

	out := s.expectExit(command("-w", "source=./src", "--out", "source:private/reports=reports", "--out", "source:private/key=."), 1)
	s.expectParts(out, "Uploaded 4 files (30 B) from ./src to workspace source\n", `[build : list] 644 1234 ./.gitignore
[build : list] 777 1234 './link' -> 'run.sh'
[build : list] 750 1234 ./private
[build : list] 600 1234 ./private/key
[build : list] 755 1234 ./run.sh
[build : list] ran
[build : list] secret
`, "the symlink etca is not copied", "Downloaded 2 files (4 B) from source:private/reports to reports\n")
	for name, want := range map[string]string{"reports/a.xml": "a\n", "reports/b.xml": "b\n", "key": "secret\nmore\n"} {
		if got, err := os.ReadFile(filepath.Join(dir, name)); string(got) != want {
			s.t.Errorf("%s has %q (%v), want %q", name, got, err, want)
		}
	}
	// Expect four runs: the PipelineRun and its three TaskRuns. Each has the annotations millrace.dev/local-source=source and
	// chains.tekton.dev/signed=failed. The TaskRuns that the CLI created to transfer files must be gone.
	s.expectOutput(s.must("get", "pipelineruns,taskruns", "-o", marks), strings.Repeat("source=failed ", 4))
	s.expectOutput(s.field("pvc", "{.items[*].metadata.ownerReferences[*].kind}"), "PipelineRun")

	name := s.field("pipelineruns", "{.items[0].metadata.name}")
	s.expectParts(s.cliOutput(cli, 1, "rerun", name, "--failed"), "use millrace run to upload your files again") // the failed tasks have changed the upload
}

func (s space) remoteTaskWorksOnARootOnlyVolume(cli string) {
	s.create(`{apiVersion: tekton.dev/v1, kind: Task, metadata: {name: shared}, spec: {workspaces: [{name: source}],
		steps: [{name: s, image: busybox, script: "cd $(workspaces.source.path); umask 077; tr a-z A-Z <app/in >out"}]}}`)
	// Only root can write to this volume, so the CLI's file transfer, which starts as a non-root user, must fall back to root.
	s.create(`{apiVersion: v1, kind: PersistentVolume, metadata: {name: ` + s.ns + `}, spec: {storageClassName: root-only, accessModes: [ReadWriteOnce],
		capacity: {storage: 1Gi}, hostPath: {path: /tmp/hostpath_pv/` + s.ns + `/` + rand.Text() + `, type: DirectoryOrCreate}}}`)
	s.t.Cleanup(func() { s.kubectl("delete", "pv", s.ns, "--wait=false") })
	dir, command := s.project(cli, runYAML("TaskRun", "remote", `taskRef: {name: shared}, workspaces: [{name: source,
		volumeClaimTemplate: {spec: {storageClassName: root-only, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}}]`), "echo text >in")
	out := s.expectExit(command("-w", "source=./src,into=app", "--out", "source:out=.", "--out", "source:typo=."), 1)
	s.expectParts(out, "changing its mode as root", "✓ succeeded", "trying again as root",
		"download source:typo: lstat /workspace/source/typo: no such file or directory")
	if got, err := os.ReadFile(filepath.Join(dir, "out")); string(got) != "TEXT\n" {
		s.t.Errorf("out has %q (%v)", got, err)
	}
}

func (s space) interruptedUploadLeavesNothingWithoutAnOwner(cli string) {
	// The upload cannot start, because nothing provisions the PVC.
	s.create(`{apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {name: ` + s.ns + `}, provisioner: example.test/absent}`)
	s.t.Cleanup(func() { s.kubectl("delete", "storageclass", s.ns) })
	_, command := s.project(cli, runYAML("TaskRun", "stuck", `taskSpec: {workspaces: [{name: source}], steps: [{image: busybox, script: "true"}]},
		workspaces: [{name: source, volumeClaimTemplate: {spec: {storageClassName: `+s.ns+`, accessModes: [ReadWriteOnce],
			resources: {requests: {storage: 1Gi}}}}}]`), "")
	const everything = "taskruns,pods,pvc"
	awaitNothing := func() {
		eventually(s.t, "an empty namespace", func() bool { return s.must("get", everything, "-o", "name") == "" })
	}
	stopUpload := func(signal syscall.Signal) (code int, screen string) {
		term := startInTerminal(s.t, command("-w", "source=./src"))
		eventually(s.t, "the helper's pod", func() bool { return s.must("get", "pods", "-o", "name") != "" })
		_ = term.cmd.Process.Signal(signal)
		return term.exit()
	}
	for signal, want := range map[syscall.Signal]int{syscall.SIGINT: 130, syscall.SIGTERM: 130, syscall.SIGHUP: 129} {
		if code, screen := stopUpload(signal); code != want || !strings.Contains(screen, "which had not started") {
			s.t.Errorf("%s: exit code %d:\n%s", signal, code, screen)
		}
		awaitNothing()
	}

	stopUpload(syscall.SIGKILL)
	s.expectOutput(s.must("get", everything, "-o", "jsonpath={range .items[*]}{.kind}:{.metadata.ownerReferences[*].kind} {end}"),
		"TaskRun: TaskRun:TaskRun Pod:TaskRun PersistentVolumeClaim:TaskRun")
	name := s.field("taskruns", "{.items[0].metadata.name}")
	s.expectParts(s.cliOutput(cli, 0, "describe", name), "waiting for millrace run to upload its files")
	s.must("patch", "taskrun", name, "--type=merge", "-p", `{"spec":{"status":null}}`)
	s.completes("taskrun/"+name, "", "the upload of this run's files did not complete")
	s.must("delete", "taskrun", name)
	awaitNothing()
}

func (s space) shellHasTheStepsEnvironment(cli string) {
	_, command := s.project(cli, runYAML("PipelineRun", "debugged", `pipelineSpec: {tasks: [
		{name: a, taskSpec: {results: [{name: r}], steps: [
			{name: first, image: busybox, results: [{name: v}], script: "printf computed >$(step.results.v.path)"},
			{name: ignored, image: busybox, onError: continue, script: "exit 1"},
			{name: fails, image: busybox, workingDir: /workspace/dir, env: [{name: V, value: $(steps.first.results.v)}], script: "exit 3"}]}},
		{name: b, params: [{name: r, value: $(tasks.a.results.r)}], taskSpec: {params: [{name: r}], steps: [
			{name: fails, image: busybox, script: "echo got $(params.r); exit 4"}, {name: never, image: busybox, script: "echo not skipped"}]}}]}`), "")
	s.expectParts(s.expectExit(command("--debug"), 2), "standard input must be a terminal")

	term := startInTerminal(s.t, command("--debug"))
	term.answer("/workspace/dir> ", "echo \"$V in $(stty size)\"; printf fixed >/tekton/results/r\n")
	term.answer("computed in 40 100", "exit\n")
	term.answer("[y/N] ", "y\n")
	term.answer("/> ", "true\n\x04")
	term.answer("[y/N] ", "\n")
	code, screen := term.exit()
	if code != 1 || strings.Contains(screen, "not skipped") || strings.Contains(screen, "still be paused") ||
		strings.Count(screen, "Opening a shell") != 2 {
		s.t.Errorf("exit code %d:\n%s", code, screen)
	}
	// Check these lines in any order. The container runtime logs stdout and stderr independently, so the step's last line can appear late.
	s.expectParts(screen, "[b : fails] got fixed")
	s.expectParts(screen, "b failed in step fails with exit code 4")
	s.expectOutput(s.must("get", "pipelineruns,taskruns", "-o", marks), strings.Repeat("=failed ", 3))
}

func (s space) imageWithoutAShellGetsAdvice(cli string) {
	_, command := s.project(cli, runYAML("TaskRun", "bare", "taskSpec: {steps: [{name: s, image: "+crds.ImageEntrypoint+", command: [/missing]}]}"), "")
	term := startInTerminal(s.t, command("--debug"))
	term.answer("This image has no shell", "")
	term.answer("--target=step-s", "")
	term.answer("[y/N] ", "\x03")
	if code, screen := term.exit(); code != 130 || !strings.Contains(screen, "is cancelled") {
		s.t.Errorf("exit code %d:\n%s", code, screen)
	}
	s.untilReason(s.field("taskruns", "{.items[0].metadata.name}"), "TaskRunCancelled")
}
