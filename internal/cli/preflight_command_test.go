package cli

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"millrace/internal/cli/preflight"
	"millrace/test/simulation/apiserver"
)

// clusterWithoutTekton returns the kubeconfig of an API server that serves /version, and returns 404 for everything else.
func clusterWithoutTekton(t *testing.T, version string) string {
	t.Helper()
	server, kubeconfig := startCluster(t, apiserver.Config{})
	server.Handle("", http.NotFound)
	server.Handle("^GET /version$", func(w http.ResponseWriter, _ *http.Request) { _, _ = fmt.Fprintf(w, `{"gitVersion":%q}`, version) })
	return kubeconfig
}

func TestPreflightExitsWithCode1IfItFindsABlockingProblem(t *testing.T) {
	for version, want := range map[string]int{"v1.33.0-gke.1": 0, "v1.32.0": 1} {
		code, stdout, stderr := runCLI(t, nil, "preflight", "--kubeconfig", clusterWithoutTekton(t, version), "-o", "json")
		out := stdout + stderr
		var report preflight.Report
		if err := json.Unmarshal([]byte(out), &report); err != nil || code != want || report.Blockers != want || report.Kubernetes != version {
			t.Errorf("%s: exit code %d, want %d; error %v:\n%s", version, code, want, err, out)
		}
	}
}

func TestPreflightExitCodeAnswersForTheStepThatModeNames(t *testing.T) {
	kubeconfig := clusterWithoutTekton(t, "v1.34.0")
	for mode, want := range map[string]struct {
		code int
		text string
	}{"trial": {1, "BLOCKER  Tekton's controller is not installed"}, "full": {0, kubeconfig + " apply -k ../mine\n"}} {
		code, stdout, stderr := runCLI(t, nil, "preflight", "--kubeconfig", kubeconfig, "--mode", mode)
		if code != want.code || !strings.Contains(stdout, want.text) {
			t.Errorf("%s: exit code %d, want %+v:\n%s%s", mode, code, want, stdout, stderr)
		}
	}
}

func TestPreflightRejectsAnUnknownRollbackRelease(t *testing.T) {
	code, stdout, stderr := runCLI(t, nil, "preflight", "--rollback-to", "0.2")
	out := stdout + stderr
	if want := `--rollback-to: "0.2" is not a release that preflight can check; use one of 0.6.0, 0.7.0`; code == 0 ||
		!strings.Contains(out, want) {
		t.Errorf("exit code %d, output %q, want an error with %q", code, out, want)
	}
}
