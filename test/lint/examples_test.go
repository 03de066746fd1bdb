package lint

import (
	"path"
	"regexp"
	"strings"
	"testing"
)

var (
	leadingComments = regexp.MustCompile(`^(#.*\n)*`)
	pageComment     = regexp.MustCompile(`(?m)^# page: (\S+\.md)$`)
)

// exampleFiles returns the text of each YAML file in examples/, excluding subdirectories.
func exampleFiles(t *testing.T) map[string]string {
	t.Helper()
	files := map[string]string{}
	for name, text := range sources(t, ".yaml") {
		if path.Dir(name) == "examples" {
			files[name] = text
		}
	}
	if len(files) == 0 {
		t.Fatal("no examples were found")
	}
	return files
}

// A docs page that quotes an example file must show the whole file, because readers copy it from the page. Only the file's leading comments are omitted.
func TestPagesShowWholeExamples(t *testing.T) {
	examples := exampleFiles(t)
	for name, text := range sources(t, ".md") {
		for _, block := range fenced.FindAllStringSubmatch(text, -1) {
			_, file, _ := strings.Cut(block[1], " ")
			if example, ok := examples[file]; ok && block[2] != leadingComments.ReplaceAllString(example, "") {
				t.Errorf("%s differs from %s; copy the file into the page", name, file)
			}
		}
	}
}

// "make acceptance" skips an example whose "# page:" comment names a docs page. A test in test/e2e must run that page instead.
func TestEveryExampleIsRunAndListed(t *testing.T) {
	pages := sources(t, ".md")
	var clusterTests strings.Builder
	for name, text := range sources(t, "_test.go") {
		if path.Dir(name) == "test/e2e" {
			clusterTests.WriteString(text)
		}
	}
	for name, text := range exampleFiles(t) {
		if !strings.Contains(pages["examples/README.md"], "]("+path.Base(name)+")") {
			t.Errorf("examples/README.md does not list %s", name)
		}
		page := pageComment.FindStringSubmatch(text)
		switch {
		case page == nil:
		case !strings.Contains(pages[page[1]], "```yaml "+name+"\n"):
			t.Errorf("%s names %s, which does not show it", name, page[1])
		case !strings.Contains(clusterTests.String(), strings.TrimPrefix(page[1], "docs/")+`"`):
			t.Errorf("%s names %s, which no test in test/e2e follows", name, page[1])
		}
	}
}
