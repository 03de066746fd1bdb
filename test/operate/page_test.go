package operate

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"millrace/test/util/require"
)

// A block is a Markdown code block, with its page and the heading above it.
type block struct{ page, heading, text string }

// blocks returns a page's code blocks in order: fenced blocks, and lines indented by four spaces
// after an empty line. Indented continuation lines of a paragraph or list item are not code.
func blocks(page, text string) (found []block) {
	var heading string
	var code []string
	fenced, after := false, true
	end := func() {
		if text := strings.TrimRight(strings.Join(code, "\n"), "\n"); text != "" {
			found = append(found, block{page, heading, text})
		}
		code = nil
	}
	for line := range strings.Lines(text) {
		line = strings.TrimSuffix(line, "\n")
		inner, indented := strings.CutPrefix(line, "    ")
		switch {
		case strings.HasPrefix(line, "```"):
			end()
			fenced = !fenced
		case fenced:
			code = append(code, line)
		case indented && (after || len(code) > 0):
			code = append(code, inner)
		case line == "" && len(code) > 0:
			code = append(code, "") // an indented block can continue after an empty line
		default:
			end()
			if title, is := strings.CutPrefix(strings.TrimLeft(line, "#"), " "); is && strings.HasPrefix(line, "#") {
				heading = title
			}
		}
		after = line == ""
	}
	end()
	return found
}

func TestMarkdownParserFindsFencedAndIndentedCodeBlocks(t *testing.T) {
	got := blocks("p", "# One\n\ntext\n\n    a\n\n      b\n\nmore\n    not code, but a line that goes on\n\n## Two\n```sh\nc\n```\n")
	want := []block{{"p", "One", "a\n\n  b"}, {"p", "Two", "c"}}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

const (
	readme        = "README.md"
	tutorialPage  = "docs/use/getting-started.md"
	installPage   = "docs/operate/install.md"
	upgradePage   = installPage
	deleteSection = "Delete the data" // of installPage
	migrationPage = "docs/operate/migration.md"
	shardingPage  = "docs/operate/scaling.md"
	releasePage   = "hack/dist/README.md" // make release copies it to dist/
)

// chapters lists, for each page, the sections whose commands the install test must run.
var chapters = map[string][]string{
	readme:       {"Try it", "Install it"},
	tutorialPage: {"On another cluster"},
	installPage:  {"Install", "Upgrade", "Roll back", "Uninstall", deleteSection},
	shardingPage: {"Enable or disable sharding", "Shard assignments", "Change the replica count"},
}

// commands returns the code blocks of the sections listed in chapters.
func commands(t *testing.T) (all []block) {
	t.Helper()
	for _, page := range slices.Sorted(maps.Keys(chapters)) {
		for _, b := range blocks(page, require.ReadFile(t, "../../"+page)) {
			if slices.Contains(chapters[page], b.heading) {
				all = append(all, b)
			}
		}
	}
	return all
}

// helmBlocks returns the code blocks of the section "Helm chart" of installPage, and of the section "With Helm" of migrationPage.
func helmBlocks(t *testing.T) (all []block) {
	t.Helper()
	for _, c := range []struct{ page, heading string }{{installPage, "## Helm chart\n"}, {migrationPage, "## With Helm\n"}} {
		_, section, found := strings.Cut(require.ReadFile(t, "../../"+c.page), "\n"+c.heading)
		if !found {
			t.Fatalf("%s has no section %q", c.page, c.heading)
		}
		section, _, _ = strings.Cut(section, "\n## ")
		all = append(all, blocks(c.page, c.heading+section)...)
	}
	return all
}

// The Helm test and the migration tests pick these blocks by heading and order. They need a cluster, so this test reports a change sooner.
func TestHelmSectionsHaveTheCommandsThatTheClusterTestsRun(t *testing.T) {
	var got []string
	for _, b := range helmBlocks(t) {
		got = append(got, b.heading+": "+strings.Join(strings.Fields(b.text)[:2], " "))
	}
	const lifecycle, template = "Upgrade, roll back and uninstall: ", "With helm template: "
	require.Equal(t, got, []string{
		"Helm chart: make push", "Values: replicas: 2", "Install the chart: helm install",
		lifecycle + "helm upgrade", lifecycle + "helm rollback", lifecycle + "helm uninstall", lifecycle + "kubectl annotate",
		"Take over a kustomize installation: helm install",
		"With Helm: helm install", "With Helm: helm upgrade", "With Helm: helm upgrade",
		template + "helm template", template + "kubectl -n", template + "helm template",
	})
}

func TestInstallDocSectionsEachContainCommands(t *testing.T) {
	all := commands(t)
	for page, headings := range chapters {
		for _, heading := range headings {
			if !slices.ContainsFunc(all, func(b block) bool { return b.page == page && b.heading == heading }) {
				t.Errorf("%s: found no commands under %q", page, heading)
			}
		}
	}
}

// The release test runs only the install and uninstall commands in the release's README, so the docs must show the same commands.
func TestReleaseReadmeAndManualShowTheSameInstallAndUninstallCommands(t *testing.T) {
	for _, c := range []struct{ page, heading, releaseHeading string }{
		{installPage, "From a release", "Install"},
		{upgradePage, "Uninstall", "Uninstall"},
	} {
		if got, want := firstBlock(t, releasePage, c.releaseHeading), firstBlock(t, c.page, c.heading); got != want {
			t.Errorf("%s has\n%s\nbut %s has\n%s", releasePage, got, c.page, want)
		}
	}
}

func firstBlock(t *testing.T, page, heading string) string {
	t.Helper()
	for _, b := range blocks(page, require.ReadFile(t, "../../"+page)) {
		if b.heading == heading {
			return b.text
		}
	}
	t.Fatalf("%s has no commands under %q", page, heading)
	return ""
}
