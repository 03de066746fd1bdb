package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"millrace/test/simulation/apiserver"
	"millrace/test/util/require"
)

func TestFullLogHintSelectsTheSameCluster(t *testing.T) {
	server, original := startCluster(t, apiserver.Config{PodLog: "oops\n"})
	server.Apply("pods/ci/p", "metadata: {labels: {tekton.dev/taskRun: a}}")
	server.Apply("taskruns/ci/a", ranAt(1, "False"),
		`status: {podName: p, steps: [{name: s, container: step-s, terminated: {exitCode: 1, containerID: id, startedAt: "2026-01-01T01:00:00Z"}}]}`)
	kubeconfig := filepath.Join(t.TempDir(), "my config")
	must(t, os.Rename(original, kubeconfig))
	t.Setenv("KUBECONFIG", kubeconfig)
	for want, flags := range map[string][]string{
		"":            nil,
		"--context a": {"--context=a"},
		"--kubeconfig '" + kubeconfig + "' --context a": {"--context=a", "--kubeconfig=" + kubeconfig},
	} {
		code, out, errOut := runCLI(t, nil, append([]string{"describe", "ci/a"}, flags...)...)
		if code != 0 || !strings.HasSuffix(out, strings.TrimSpace("Full log: millrace logs -n ci taskrun/a "+want)+"\n") {
			t.Errorf("%q: exit %d\n%s%s", flags, code, out, errOut)
		}
	}
}

func TestKeptLogIsShownAfterThePodIsGone(t *testing.T) {
	server, kubeconfig := startCluster(t, apiserver.Config{})
	t.Setenv("KUBECONFIG", kubeconfig)
	server.Apply("taskruns/ci/a", ranAt(1, "False"), `status: {podName: p, taskSpec: {steps: [{name: s}]},
  annotations: {millrace.dev/failed-container: step-s, millrace.dev/failed-log: "ok\nFAIL login\n"},
  steps: [{name: s, container: step-s, terminated: {exitCode: 1, containerID: id, startedAt: "2026-01-01T01:00:00Z"}}]}`)
	_, out, _ := runCLI(t, nil, "describe", "ci/a")
	require.Contains(t, out, "  │ ok\n  │ FAIL login\n  Kept log: millrace logs -n ci taskrun/a\n")
	_, out, errOut := runCLI(t, nil, "logs", "ci/a")
	require.Contains(t, out, "[s] ok\n[s] FAIL login\n")
	require.Contains(t, errOut, "the log of step s in TaskRun ci/a may be incomplete")
}

func TestKeptLogsOfACrashedSidecarAndOfTheStepAreBothShown(t *testing.T) {
	server, kubeconfig := startCluster(t, apiserver.Config{})
	t.Setenv("KUBECONFIG", kubeconfig)
	server.Apply("taskruns/ci/a", ranAt(1, "False"), `status: {podName: p, taskSpec: {steps: [{name: s}], sidecars: [{name: db}]},
  conditions: [{type: Succeeded, status: "False", reason: SidecarFailed, message: '"sidecar-db" exited with code 3'}],
  annotations: {millrace.dev/failed-container: step-s, millrace.dev/failed-log: "refused\n",
    millrace.dev/failed-sidecar: sidecar-db, millrace.dev/failed-sidecar-log: "FATAL\n"}}`)
	_, out, _ := runCLI(t, nil, "describe", "ci/a")
	require.Contains(t, out, "  │ FATAL\n  The end of the log of step-s:\n  │ refused\n", "Kept log: millrace logs -n ci taskrun/a --sidecars\n")
	_, out, _ = runCLI(t, nil, "logs", "-n", "ci", "taskrun/a", "--sidecars")
	require.Contains(t, out, "FATAL", "refused")
}
