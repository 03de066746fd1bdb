package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"millrace/test/simulation/apiserver"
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
