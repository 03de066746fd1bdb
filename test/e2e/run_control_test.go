//go:build e2e

package e2e

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"syscall"
	"testing"

	"millrace/test/util/require"
)

const secretTask = `apiVersion: tekton.dev/v1
kind: Task
metadata: {name: token}
spec:
  workspaces: [{name: source}]
  steps:
  - name: s
    image: busybox
    workingDir: $(workspaces.source.path)
    env: [{name: TOKEN, valueFrom: {secretKeyRef: {name: gh, key: token}}}]
    script: echo "$TOKEN" | tee seen > edited; exit 3
`

func TestKilledDebugRunIsAttachedToAndItsFilesAreDownloaded(t *testing.T) {
	t.Parallel()
	s, cli, dir := newSpace(t), program(t), t.TempDir()
	command := func(args ...string) *exec.Cmd {
		cmd := exec.CommandContext(t.Context(), cli, append(args, "-n", s.ns)...)
		cmd.Dir, cmd.Env = dir, append(os.Environ(), "LOCAL_TOKEN=hunter2")
		return cmd
	}
	term := startInTerminal(t, command("run", "-f", require.TempFile(t, "task.yaml", secretTask), "-w", "source=new-pvc:1Gi",
		"--secret", "gh/token=env:LOCAL_TOKEN", "--debug"))
	term.answer("/workspace/source> ", "")
	require.NoError(t, term.cmd.Process.Signal(syscall.SIGKILL))
	_, screen := term.exit()
	name := regexp.MustCompile(`token-\w+`).FindString(screen)
	s.expectOutput(s.must("get", "secrets", "-o", "jsonpath={.items[*].metadata.ownerReferences[*].name}"), name)
	s.expectParts(s.expectExit(command("list"), 0), "taskrun/"+name+"   Running")
	s.expectParts(s.expectExit(command("describe", name), 0), name+" is paused in step s", "millrace attach taskrun/"+name)

	term = startInTerminal(t, command("attach", "--last"))
	term.answer("/workspace/source> ", "echo typed > added; exit\n")
	term.answer("[y/N] ", "y\n")
	if code, screen := term.exit(); code != 0 {
		t.Fatalf("attach exited with %d after the step was continued:\n%s", code, screen)
	}

	require.NoError(t, os.WriteFile(filepath.Join(dir, "edited"), []byte("mine\n"), 0o644))
	s.expectParts(s.expectExit(command("download", name, "source:.=."), 0), "did not replace edited")
	for file, want := range map[string]string{"seen": "hunter2\n", "added": "typed\n", "edited": "mine\n"} {
		if got := require.ReadFile(t, filepath.Join(dir, file)); got != want {
			t.Errorf("%s holds %q, want %q", file, got, want)
		}
	}
}
