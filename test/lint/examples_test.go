package lint

import (
	"path"
	"regexp"
	"slices"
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

// linksTo reports whether a page links to a file in examples/.
func linksTo(page, example string) bool {
	return regexp.MustCompile(`\]\((\.\./)*` + regexp.QuoteMeta(example) + `\)`).MatchString(page)
}

// Readers copy an example from its page, so a page that quotes only a part must link to the file. The file's leading comments do not count.
func TestPagesShowOrLinkToWholeExamples(t *testing.T) {
	examples := exampleFiles(t)
	for name, text := range sources(t, ".md") {
		for _, block := range fenced.FindAllStringSubmatch(text, -1) {
			_, file, _ := strings.Cut(block[1], " ")
			if example, ok := examples[file]; ok && block[2] != leadingComments.ReplaceAllString(example, "") && !linksTo(text, file) {
				t.Errorf("%s shows only a part of %s; link to the file", name, file)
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
		case !strings.Contains(pages[page[1]], "```yaml "+name+"\n") && !linksTo(pages[page[1]], name):
			t.Errorf("%s names %s, which neither shows it nor links to it", name, page[1])
		case slices.Contains([]string{"test/e2e/walkthroughs", "test/e2e/walkthroughs/flags"}, path.Dir(page[1])): // the tests follow every file there
		case !regexp.MustCompile(regexp.QuoteMeta(strings.TrimPrefix(page[1], "docs/")) + `["#]`).MatchString(clusterTests.String()):
			t.Errorf("%s names %s, which no test in test/e2e follows", name, page[1])
		}
	}
}
