//go:build e2e

package e2e

import (
	"cmp"
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"millrace/internal/cli/logs"
)

// A pageShell runs the shell commands of a page of the manual in dir, with bin first on the PATH.
type pageShell struct {
	t        *testing.T
	dir, bin string
	env      []string
	// namespace is the current namespace, which the page calls default.
	namespace string
}

// newPageShell returns a shell for running the commands of a docs page. The shell starts in an empty directory, and kubectl defaults to a new namespace.
// The cli argument is the path of the millrace binary, and env holds extra environment variables.
func newPageShell(t *testing.T, cli string, env ...string) pageShell {
	t.Helper()
	// The namespace name is as long as "default", so that command output wraps and aligns as it does in the docs.
	s := newNamedSpace(t, "p"+randomName(6))
	kubeconfig := filepath.Join(t.TempDir(), "kubeconfig")
	if err := os.WriteFile(kubeconfig, []byte(s.kubectl("config", "view", "--minify", "--flatten")), 0o600); err != nil {
		t.Fatal(err)
	}
	s.kubectl("--kubeconfig", kubeconfig, "config", "set-context", "--current", "--namespace", s.ns)
	return pageShell{t: t, dir: t.TempDir(), bin: filepath.Dir(cli), env: append(env, "KUBECONFIG="+kubeconfig), namespace: s.ns}
}

// pageBlock matches a fenced Markdown code block, with an optional file name before the block (as in `greet.sh`:) or after the language tag.
var pageBlock = regexp.MustCompile("(?ms)(?:`([\\w./-]+)`:\n\n)?^```(\\w*) ?(\\S*)\n(.*?)^```\n")

// exampleLink matches a link to a YAML file in examples/, and captures its name.
var exampleLink = regexp.MustCompile(`\]\((?:\.\./)*examples/([\w-]+\.yaml)\)`)

// follow saves each example that a docs page links to, and then executes the page's code blocks in order. It runs each "sh" block, and replays each
// "console" block in a terminal. It saves any other block to the file that the page names just before the block. Failing that, a block that quotes
// examples/x.yaml is saved as x.yaml, unless the page links to that file.
func (s pageShell) follow(page string) {
	s.t.Helper()
	s.followText(page, readDoc(s.t, page))
}

// followText is like follow, for a part of a page.
func (s pageShell) followText(page, markdown string) {
	s.t.Helper()
	commands, linked := 0, map[string]bool{}
	for _, link := range exampleLink.FindAllStringSubmatch(markdown, -1) {
		linked["examples/"+link[1]] = true
		s.save(link[1], readDoc(s.t, "../examples/"+link[1]))
	}
	for _, block := range pageBlock.FindAllStringSubmatch(markdown, -1) {
		switch file, language, source, text := block[1], block[2], block[3], block[4]; {
		case language == "sh":
			commands++
			s.run(text)
		case language == "console":
			commands++
			s.compare(text)
		case file != "":
			s.save(file, text)
		case strings.HasPrefix(source, "examples/") && !linked[source]:
			s.save(filepath.Base(source), text)
		}
	}
	if commands == 0 {
		s.t.Errorf("%s has no sh or console block", page)
	}
}

func (s pageShell) save(file, text string) {
	s.t.Helper()
	path := filepath.Join(s.dir, file)
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		s.t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		s.t.Fatal(err)
	}
}

// readDoc returns a page below docs/. For a name such as "use/lint.md#Rules", it returns only the section "## Rules".
func readDoc(t *testing.T, name string) string {
	t.Helper()
	file, heading, isSection := strings.Cut(name, "#")
	text, err := os.ReadFile(filepath.Join("../../docs", file))
	if err != nil {
		t.Fatal(err)
	}
	if !isSection {
		return string(text)
	}
	_, section, found := strings.Cut(string(text), "\n## "+heading+"\n")
	if !found {
		t.Fatalf("%s has no section %q", file, heading)
	}
	section, _, _ = strings.Cut(section, "\n## ")
	return section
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
	s.expectNoWarning(script, string(out), "", time.Since(start))
	return string(out)
}

var (
	warningLine = regexp.MustCompile(`(?im)^.*(warning|^[EW]\d{4} ).*`) // [EW]\d{4} starts an error or warning in client-go's log
	waitingLine = regexp.MustCompile(`(?m)^-- .* is waiting\b.*`)

	// cancelledWatch matches a line that kubectl wait sometimes logs when it succeeds and cancels its own watch.
	cancelledWatch = regexp.MustCompile(`^I\d{4} .*"Warning: watch ended with error".*watch stream: context canceled`)
)

// expectNoWarning fails the test if output has a warning or an "is waiting" line that the docs page does not show. Two exceptions allow for slow machines. The
// "no controller has reported a status" line is always allowed. Any "is waiting" line is allowed if the command took at least logs.RoutineWait.
func (s pageShell) expectNoWarning(command, output, shown string, took time.Duration) {
	s.t.Helper()
	stray := warningLine.FindAllString(output, -1)
	if strings.Contains(command, "kubectl wait") {
		stray = slices.DeleteFunc(stray, cancelledWatch.MatchString)
	}
	for _, line := range waitingLine.FindAllString(output, -1) {
		if took < logs.RoutineWait && !strings.HasSuffix(line, "no controller has reported a status") {
			stray = append(stray, line)
		}
	}
	stray = slices.DeleteFunc(stray, func(line string) bool { return strings.Contains(stableOutput(shown), stableOutput(line)) })
	if len(stray) > 0 {
		s.t.Errorf("%s printed:\n%s", command, strings.Join(stray, "\n"))
	}
}

// typedLine matches a prompt in a transcript, and what the user types there.
var typedLine = regexp.MustCompile(`(?m)^(/\S*> |.*\[y/N\] )(.*\n)`)

// compare runs each "$ command" line of a console transcript in a terminal, types the transcript's answers at its prompts,
// and checks the screen. Generated names and times are ignored, and a line with only "…" stands for any lines.
// A command must exit with 1 if it follows a run that fails, and otherwise with 0, unless "$ echo $?" shows its exit code.
func (s pageShell) compare(session string) {
	s.t.Helper()
	const exitCode = "echo $?\n"
	entries := strings.Split(strings.TrimPrefix(session, "$ "), "\n$ ")
	for i, entry := range entries {
		if strings.HasPrefix(entry, exitCode) {
			continue
		}
		command, want, _ := strings.Cut(strings.TrimSpace(entry), "\n")
		wantCode := "0"
		switch {
		case i+1 < len(entries) && strings.HasPrefix(entries[i+1], exitCode):
			wantCode = strings.TrimSpace(strings.TrimPrefix(entries[i+1], exitCode))
		case strings.Contains(want, "✗") && !strings.HasPrefix(command, "millrace describe"):
			wantCode = "1"
		}
		start, term := time.Now(), startInTerminal(s.t, s.command(command))
		for _, line := range typedLine.FindAllStringSubmatch(want, -1) {
			term.answer(strings.ReplaceAll(line[1], "namespace default", "namespace "+cmp.Or(s.namespace, "default")), line[2])
		}
		code, got := term.exit()
		if s.namespace != "" {
			got = strings.ReplaceAll(got, s.namespace, "default")
		}
		s.expectNoWarning(command, got, want, time.Since(start))
		pattern := "(?s)^" + strings.ReplaceAll(regexp.QuoteMeta(stableOutput(want)+"\n"), "…\n", `(.*\n)?`) + "$"
		if !regexp.MustCompile(pattern).MatchString(stableOutput(got)+"\n") || strconv.Itoa(code) != wantCode {
			s.t.Errorf("%s exited with %d and printed:\n%s\nthe page shows:\n%s", command, code, got, want)
		}
	}
}
