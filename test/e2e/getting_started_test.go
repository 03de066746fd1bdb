//go:build e2e

package e2e

import (
	"context"
	"html"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

var (
	// pageBlock matches a fenced block, and the file name that ends the paragraph before it, if any.
	pageBlock = regexp.MustCompile("(?s)(?:`([\\w.]+)`:\n\n)?```(\\w*)\n(.*?)```\n")
	svgText   = regexp.MustCompile(`<text[^>]*>([^<]*)</text>`)
)

// TestGettingStarted follows the page. It saves yaml blocks, runs sh blocks, and compares the
// output of console blocks. The page's indented setup block is left to the caller, who provides
// the cluster. The page creates its own namespace.
func TestGettingStarted(t *testing.T) {
	t.Parallel()
	if os.Getenv("KUBECONFIG") == "" {
		t.Fatal("KUBECONFIG is not set: this test needs a cluster with Millrace (make test starts one)")
	}
	shell := pageShell{t, t.TempDir(), filepath.Dir(program(t))}
	t.Cleanup(func() {
		space{t: t}.kubectl("delete", "namespace", "tutorial", "--ignore-not-found", "--wait=false")
	})

	var transcript string
	for _, block := range pageBlock.FindAllStringSubmatch(readDoc(t, "getting-started.md"), -1) {
		switch file, language, text := block[1], block[2], block[3]; language {
		case "yaml":
			if err := os.WriteFile(filepath.Join(shell.dir, file), []byte(text), 0o644); err != nil {
				t.Fatal(err)
			}
		case "sh":
			shell.run(text)
		case "console":
			shell.compare(text)
			transcript += text
		default:
			t.Fatalf("a block has the language %q, want yaml, sh or console", language)
		}
	}

	// The README's picture quotes the page.
	lines := svgText.FindAllStringSubmatch(readDoc(t, "pictures/rerun.svg"), -1)
	if len(lines) == 0 {
		t.Error("rerun.svg has no text")
	}
	for _, line := range lines {
		var found bool
		if _, transcript, found = strings.Cut(transcript, html.UnescapeString(line[1])+"\n"); !found {
			t.Fatalf("rerun.svg shows %q, which is not among the page's remaining output", line[1])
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

// A pageShell runs a page's commands in dir, with bin first on the PATH.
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

// compare runs each line that starts with "$ ", and expects the lines below it as the output.
// An ellipsis stands for a generated part of a name.
func (s pageShell) compare(session string) {
	s.t.Helper()
	for entry := range strings.SplitSeq(strings.TrimPrefix(session, "$ "), "\n$ ") {
		command, want, _ := strings.Cut(strings.TrimSpace(entry), "\n")
		pattern := regexp.MustCompile("^" + strings.ReplaceAll(regexp.QuoteMeta(want), "…", `[\w-]+`) + "$")
		if got := strings.TrimSpace(s.run(command)); !pattern.MatchString(got) {
			s.t.Errorf("%s printed:\n%s\nthe page shows:\n%s", command, got, want)
		}
	}
}
