//go:build e2e

package e2e

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"millrace/internal/cli/logs"
)

// pageBlock matches a fenced Markdown code block, optionally preceded by a file name such as `task.yaml`:.
var pageBlock = regexp.MustCompile("(?s)(?:`([\\w.]+)`:\n\n)?```(\\w*)\n(.*?)```\n")

// The test follows the getting-started tutorial: it saves yaml and text blocks as files, runs sh blocks, and replays
// console blocks in a terminal. It skips the tutorial's cluster setup, because the cluster already exists.
func TestGettingStartedTutorialWorks(t *testing.T) {
	t.Parallel()
	if os.Getenv("KUBECONFIG") == "" {
		t.Fatal("KUBECONFIG is not set: this test needs a cluster with Millrace (make test starts one)")
	}
	pageShell{t: t, dir: t.TempDir(), bin: filepath.Dir(program(t))}.follow("use/getting-started.md", "tutorial")
}

// follow plays the code blocks of a page, which creates the given namespace.
func (s pageShell) follow(page, namespace string) {
	t := s.t
	t.Cleanup(func() {
		space{t: t}.kubectl("delete", "namespace", namespace, "--ignore-not-found", "--wait=false")
	})

	for _, block := range pageBlock.FindAllStringSubmatch(readDoc(t, page), -1) {
		switch file, language, text := block[1], block[2], block[3]; language {
		case "yaml", "text":
			if err := os.WriteFile(filepath.Join(s.dir, file), []byte(text), 0o644); err != nil {
				t.Fatal(err)
			}
		case "sh":
			s.run(text)
		case "console":
			s.compare(text)
		default:
			t.Fatalf("a block has the language %q, want yaml, text, sh or console", language)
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
	env      []string
}

func (s pageShell) command(script string) *exec.Cmd {
	ctx, cancel := context.WithTimeout(s.t.Context(), 2*patience)
	s.t.Cleanup(cancel)
	cmd := exec.CommandContext(ctx, "bash", "-e", "-o", "pipefail", "-c", script)
	cmd.Dir, cmd.Env = s.dir, slices.Concat(os.Environ(), s.env, []string{"PATH=" + s.bin + ":" + os.Getenv("PATH")})
	return cmd
}

// run returns stdout and stderr as a terminal shows them. Every command must succeed.
func (s pageShell) run(script string) string {
	s.t.Helper()
	start := time.Now()
	out, err := s.command(script).CombinedOutput()
	if err != nil {
		s.t.Fatalf("%s: %v\n%s", script, err, out)
	}
	s.expectNoWarning(script, string(out), time.Since(start))
	return string(out)
}

var (
	warningLine = regexp.MustCompile(`(?im)^.*(warning|^[EW]\d{4} ).*`) // the second is a line of client-go's log
	waitingLine = regexp.MustCompile(`(?m)^-- .* is waiting: .*`)
)

// expectNoWarning checks all output, including what a transcript leaves out. A slow machine justifies two reports: that the
// controller has not answered, and any wait that is longer than routine.
func (s pageShell) expectNoWarning(command, output string, took time.Duration) {
	s.t.Helper()
	stray := warningLine.FindAllString(output, -1)
	for _, line := range waitingLine.FindAllString(output, -1) {
		if took < logs.RoutineWait && !strings.HasSuffix(line, "no controller has reported a status") {
			stray = append(stray, line)
		}
	}
	if len(stray) > 0 {
		s.t.Errorf("%s printed:\n%s", command, strings.Join(stray, "\n"))
	}
}

// typedLine matches a prompt in a transcript, and what the user types there.
var typedLine = regexp.MustCompile(`(?m)^(/\S*> |.*\[y/N\] )(.*\n)`)

// compare runs each "$ command" line of a console transcript in a terminal, types the transcript's answers at its prompts,
// and checks the screen. Generated names and times are ignored, and a line with only "…" stands for any lines.
// A command must exit with 1 if the transcript shows a failed run, and otherwise with 0.
func (s pageShell) compare(session string) {
	s.t.Helper()
	for entry := range strings.SplitSeq(strings.TrimPrefix(session, "$ "), "\n$ ") {
		command, want, _ := strings.Cut(strings.TrimSpace(entry), "\n")
		start, term := time.Now(), startInTerminal(s.t, s.command(command))
		for _, line := range typedLine.FindAllStringSubmatch(want, -1) {
			term.answer(line[1], line[2])
		}
		code, got := term.exit()
		s.expectNoWarning(command, got, time.Since(start))
		pattern := "(?s)^" + strings.ReplaceAll(regexp.QuoteMeta(stableOutput(want)+"\n"), "…\n", `(.*\n)?`) + "$"
		if !regexp.MustCompile(pattern).MatchString(stableOutput(got)+"\n") || code != min(strings.Count(want, "✗"), 1) {
			s.t.Errorf("%s exited with %d and printed:\n%s\nthe page shows:\n%s", command, code, got, want)
		}
	}
}
