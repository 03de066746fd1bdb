package lint

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// These patterns find the commands in a page's code blocks and inline code.
var (
	block      = regexp.MustCompile(`(?m)^ {4,}(\S.*)$`)
	target     = regexp.MustCompile(`(?:^|&& |… |[A-Z_]+=\S+ )make(?: +[A-Z_]+=\S+)* +([a-z][a-z0-9-]*)(?: WHAT=([a-z0-9-]+))?`)
	folder     = regexp.MustCompile(`\bgo (?:(?:run|test|build|vet) )?-C (\S+)|\bgo (?:run|test|build|vet) (?:-\S+ )*\./(\S+)`)
	applied    = regexp.MustCompile(`\bkubectl (?:apply|create|delete|diff) -[fk] ([^\s.-][^\s:]*)(?:\s|$)`)
	subcommand = regexp.MustCompile(`(?:^|&& )millrace ([a-z]+)(?:\s|$)`)
	defined    = regexp.MustCompile(`Use:\s+"([a-z]+)`)
)

func TestCommandsInDocsExist(t *testing.T) {
	makefile, err := os.ReadFile("../../Makefile")
	if err != nil {
		t.Fatal(err)
	}
	subcommands := map[string]bool{"completion": true, "help": true} // cobra adds these commands
	for name, text := range sources(t, ".go") {
		if strings.HasPrefix(name, "internal/cli/cmd/") {
			for _, m := range defined.FindAllStringSubmatch(text, -1) {
				subcommands[m[1]] = true
			}
		}
	}
	found := map[string]int{}
	for name, text := range sources(t, ".md") {
		for _, line := range commandLines(text) {
			for _, m := range target.FindAllStringSubmatch(line, -1) {
				found["make"]++
				if !strings.Contains(string(makefile), "\n"+m[1]+":") {
					t.Errorf("%s: the Makefile has no target %s", name, m[1])
				} else if m[2] != "" && m[1] != "help" && !strings.Contains(string(makefile), " ### "+m[1]+" "+m[2]+":") {
					t.Errorf("%s: make %s has no variant WHAT=%s", name, m[1], m[2])
				}
			}
			for _, m := range folder.FindAllStringSubmatch(line, -1) {
				found["go"]++
				checkPathExists(t, name, strings.TrimSuffix(m[1]+m[2], "..."))
			}
			for _, m := range applied.FindAllStringSubmatch(line, -1) {
				found["kubectl"]++
				if example := "examples/" + m[1]; strings.Contains(text, "```yaml "+example+"\n") || linksTo(text, example) {
					m[1] = example // the reader has saved this file from examples/, and its command uses only the base name
				}
				checkPathExists(t, name, m[1])
			}
			for _, m := range subcommand.FindAllStringSubmatch(line, -1) {
				found["millrace"]++
				if !subcommands[m[1]] {
					t.Errorf("%s: millrace has no command %s", name, m[1])
				}
			}
		}
	}
	for _, program := range []string{"make", "go", "kubectl", "millrace"} {
		if found[program] == 0 {
			t.Errorf("found no %s command in the docs; check the pattern", program)
		}
	}
}

// commandLines returns the text of a page that may hold commands: shell blocks and inline code.
func commandLines(page string) []string {
	var lines []string
	for _, m := range block.FindAllStringSubmatch(page, -1) {
		lines = append(lines, m[1])
	}
	for _, m := range fenced.FindAllStringSubmatch(page, -1) {
		if kind := strings.TrimSpace(m[1]); kind == "" || kind == "sh" || kind == "console" {
			lines = append(lines, strings.Split(m[2], "\n")...)
		}
	}
	for _, m := range ticked.FindAllStringSubmatch(prose(page), -1) {
		lines = append(lines, m[1])
	}
	return lines
}

// checkPathExists fails the test if a path that page mentions is not in the repository.
func checkPathExists(t *testing.T, page, path string) {
	t.Helper()
	if _, err := os.Stat(filepath.Join("../..", path)); err != nil {
		t.Errorf("%s: the path %s does not exist", page, path)
	}
}

// This test guards the regexps of TestCommandsInDocsExist, which would silently miss errors if a regexp stopped matching.
func TestCommandRegexpsFindCommandsInSampleMarkdown(t *testing.T) {
	page := "Type `millrace why ci/x`:\n\n    KUBECONFIG=… make demo IMAGE=x\n    make image && go -C internal/image run . push\n\n" +
		"```sh\ngo test ./examples/foo/...\nkubectl apply -k crds\n```\n"
	for pattern, want := range map[*regexp.Regexp]string{
		target: "demo image", folder: "internal/image examples/foo/...", applied: "crds", subcommand: "why",
	} {
		var got []string
		for _, line := range commandLines(page) {
			for _, m := range pattern.FindAllStringSubmatch(line, -1) {
				got = append(got, strings.Join(m[1:], ""))
			}
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%s finds %q, want %q", pattern, got, want)
		}
	}
}
