//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// A logsSession records shell commands and their output, for comparison with a golden file.
type logsSession struct {
	space

	env  []string
	text strings.Builder
}

// newLogsSession returns a session whose kubeconfig has the test's namespace as the current one.
func newLogsSession(t *testing.T) *logsSession {
	t.Helper()
	s := newSpace(t)
	kubeconfig := filepath.Join(t.TempDir(), "kubeconfig")
	if err := os.WriteFile(kubeconfig, []byte(s.kubectl("config", "view", "--minify", "--flatten")), 0o600); err != nil {
		t.Fatal(err)
	}
	s.kubectl("--kubeconfig", kubeconfig, "config", "set-context", "--current", "--namespace", s.ns)
	path := filepath.Dir(program(t)) + string(os.PathListSeparator) + os.Getenv("PATH")
	return &logsSession{space: s, env: append(os.Environ(), "KUBECONFIG="+kubeconfig, "PATH="+path, "NS="+s.ns)}
}

// record runs a command and saves its output for comparison with the golden file. It drops "is waiting" lines, which depend on timing.
func (s *logsSession) record(command string) {
	s.t.Helper()
	ctx, cancel := context.WithTimeout(s.t.Context(), patience)
	defer cancel()
	var stderr strings.Builder
	cmd := exec.CommandContext(ctx, "sh", "-c", command)
	cmd.Env, cmd.Stdout, cmd.Stderr = s.env, &s.text, &stderr
	fmt.Fprintf(&s.text, "$ %s\n", command)
	err := cmd.Run()
	for line := range strings.Lines(stderr.String()) {
		if !strings.Contains(line, " is waiting") {
			s.text.WriteString("stderr: " + line)
		}
	}
	if err != nil {
		fmt.Fprintln(&s.text, err)
	}
}

func (s *logsSession) compareWith(golden string) {
	s.t.Helper()
	want, err := os.ReadFile(golden)
	got := regexp.MustCompile(`until \S+Z`).ReplaceAllString(strings.ReplaceAll(s.text.String(), s.ns, "NS"), "until TIME")
	if err != nil || got != string(want) {
		s.t.Errorf("the session differs from %s (%v):\n%s", golden, err, got)
	}
}

func TestLogsCommandPrintsLogsAndExitStatusOfSelectedRun(t *testing.T) {
	t.Parallel()
	s := newLogsSession(t)
	s.create(runYAML("TaskRun", "stuck", "podTemplate: {priorityClassName: nope}, taskSpec: {steps: [{image: busybox, script: 'true'}]}"))
	s.until("stuck", "explained", func(r run) bool { return strings.Contains(r.String(), "nope") })
	s.record("millrace logs stuck --exit-status")
	s.create(runYAML("TaskRun", "endless", "taskSpec: {steps: [{name: s, image: busybox, script: 'while sleep 0.1; do echo tick; done'}]}"))
	s.record("millrace logs -f endless | head -n 1")
	s.must("delete", "taskrun", "endless")

	s.must("create", "-f", "local/logs-failing.yaml")
	s.record("millrace logs -f --last --exit-status")
	s.record("millrace logs pipelinerun/ci --failed")
	s.record("millrace logs --last --failed --exit-status")
	s.record("millrace logs taskrun/ci-build -n $NS --exit-status")
	s.record("millrace logs $NS/ci-build --failed")
	s.record("millrace logs ci | head -n 1")
	s.record("millrace why --last | head -n 1 | cut -d, -f1")
	s.record("millrace rerun --last --failed --dry-run")
	s.record("millrace __complete logs pipelinerun/ 2>/dev/null")
	s.record("millrace logs ci --last")
	s.compareWith("testdata/logs/failing.txt")
}

func TestLogsCommandFollowsRunsThatRetryOrFailFastOrLimitParallelism(t *testing.T) {
	slow(t)
	t.Parallel()
	s := newLogsSession(t)
	s.must("create", "-f", "local/logs-controls.yaml")
	s.record("millrace logs -f flaky --exit-status")
	s.record("millrace logs -f gradual | sort") // matrix combinations can log in any order
	s.record("millrace logs -f fast --failed")
	s.compareWith("testdata/logs/controls.txt")
}
