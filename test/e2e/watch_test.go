//go:build e2e

package e2e

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"millrace/test/util/testterminal"
)

// The first run waits until a save cancels it. The second run tests the saved file, and its download starts no third run.
func TestWatchTestsEachSavedVersion(t *testing.T) {
	slow(t)
	t.Parallel()
	s := newSpace(t)
	dir, command := s.project(program(t), sourceTask("echo got $(cat a) | tee report; if grep -q slow a; then sleep 3600; fi"), "echo slow >a")
	save := func(name, text string) {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	cmd := command("-w", "source=./src", "--out", "source:report=src", "--watch")
	cmd.Stdin, cmd.Env = nil, append(cmd.Environ(), "TERM=xterm")
	term := testterminal.Start(t, cmd, 120, 40)
	term.Await("● running", "› got slow")
	save("src/a", "fast")
	term.Await("is cancelled, because files have changed", "-- Changed: src/a\n", "] got fast", "✓ succeeded", "Downloaded 1 file", "-- Waiting for a file")
	save("run.yaml", "kind: [")
	term.Await("Downloaded 1 file", "-- Changed: run.yaml\n", "-- Waiting for a file")
	term.Type("\x03")
	if code, text := term.Wait(); code != 130 || strings.Count(text, "Downloaded") != 1 {
		t.Errorf("exit code %d, want 130 and one download:\n%s", code, text)
	}
	if report, err := os.ReadFile(filepath.Join(dir, "src/report")); string(report) != "got fast\n" {
		t.Errorf("the report is %q: %v", report, err)
	}
}
