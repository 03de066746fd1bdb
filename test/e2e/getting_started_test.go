//go:build e2e

package e2e

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// pageBlock matches a fenced Markdown code block, optionally preceded by a file name such as `task.yaml`:.
var pageBlock = regexp.MustCompile("(?s)(?:`([\\w.]+)`:\n\n)?```(\\w*)\n(.*?)```\n")

// The test follows the getting-started tutorial: it saves yaml blocks as files, runs sh blocks, and checks the output shown in
// console blocks. It skips the tutorial's cluster setup, because the cluster already exists.
func TestGettingStartedTutorialWorks(t *testing.T) {
	t.Parallel()
	if os.Getenv("KUBECONFIG") == "" {
		t.Fatal("KUBECONFIG is not set: this test needs a cluster with Millrace (make test starts one)")
	}
	shell := pageShell{t, t.TempDir(), filepath.Dir(program(t))}
	t.Cleanup(func() {
		space{t: t}.kubectl("delete", "namespace", "tutorial", "--ignore-not-found", "--wait=false")
	})

	for _, block := range pageBlock.FindAllStringSubmatch(readDoc(t, "use/getting-started.md"), -1) {
		switch file, language, text := block[1], block[2], block[3]; language {
		case "yaml":
			if err := os.WriteFile(filepath.Join(shell.dir, file), []byte(text), 0o644); err != nil {
				t.Fatal(err)
			}
		case "sh":
			shell.run(text)
		case "console":
			shell.compare(text)
		default:
			t.Fatalf("a block has the language %q, want yaml, sh or console", language)
		}
	}
}

func readDoc(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("../../docs", name))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// A pageShell runs the tutorial's shell commands in dir, with bin first on the PATH.
type pageShell struct {
	t        *testing.T
	dir, bin string
}

// run returns stdout and stderr as a terminal shows them. Every command must succeed.
func (s pageShell) run(script string) string {
	s.t.Helper()
	ctx, cancel := context.WithTimeout(s.t.Context(), 2*patience)
	defer cancel()
	cmd := exec.CommandContext(ctx, "bash", "-e", "-o", "pipefail", "-c", script)
	cmd.Dir, cmd.Env = s.dir, append(os.Environ(), "PATH="+s.bin+":"+os.Getenv("PATH"))
	out, err := cmd.CombinedOutput()
	if err != nil {
		s.t.Fatalf("%s: %v\n%s", script, err, out)
	}
	return string(out)
}

// compare runs each "$ command" line of a console transcript, and checks that the command prints the lines that follow it.
// Generated names and times are ignored.
func (s pageShell) compare(session string) {
	s.t.Helper()
	for entry := range strings.SplitSeq(strings.TrimPrefix(session, "$ "), "\n$ ") {
		command, want, _ := strings.Cut(strings.TrimSpace(entry), "\n")
		if got := s.run(command); stableOutput(got) != stableOutput(want) {
			s.t.Errorf("%s printed:\n%s\nthe page shows:\n%s", command, got, want)
		}
	}
}
