//go:build e2e

package cachetools

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"testing"

	"millrace/internal/base/cachespec"
	"millrace/test/util/require"
)

// A row is what a user copies from the manual.
type row struct {
	entries  string
	settings []string // variables, and arguments that start with "-"
}

// An edit breaks a build in a way that a cache could hide. It is a function in the tool's script.
type edit struct {
	name    string
	failure string // a pattern for the output after the edit; by default "got 2"
	hidden  bool   // the manual states that the row hides the edit
	// Each of these changes to the row must hide the edit. That shows that the row needs the part.
	without string // part of a setting
	entries string
}

// A tool has the edits for one row.
type tool struct {
	row, script string
	edits       []edit
}

func tools() []tool {
	const noVersion = "'dependencies.dependency.version' for team:lib1:jar is missing"
	return []tool{
		{"Pure Go", "go", []edit{
			{name: "child_process", without: "-count=1"}, {name: "new_version"}, {name: "replaced_release", hidden: true},
		}},
		{"Go with cgo or assembly", "go", []edit{
			{name: "c_header", entries: "go-build=/root/.cache/go-build"}, {name: "assembly_header", entries: "go-build=/root/.cache/go-build"},
		}},
		{"npm", "npm", []edit{
			{name: "new_version", without: "npm_config_prefer_online=true"},
			{name: "replaced_release", without: "npm_config_prefer_online=true"},
			{name: "replaced_npx_command", entries: "npm=/root/.npm"},
			{name: "moved_tag"},
		}},
		{"Maven 3.9", "maven", []edit{
			{name: "new_snapshot", failure: noVersion, without: "-U"},
			{name: "installed_module", failure: "Non-resolvable import POM", entries: "maven=/root/.m2/repository"},
			{name: "replaced_release", failure: noVersion, hidden: true},
		}},
		{"Gradle", "gradle", []edit{
			{name: "new_snapshot", without: "--refresh-dependencies"},
			{name: "new_version", without: "--refresh-dependencies"},
			{name: "child_process", entries: "gradle=/root/.gradle/caches"},
			{name: "replaced_release"},
		}},
		{"pip", "pip", []edit{
			{name: "source_archive", entries: "pip=/root/.cache/pip"},
			{name: "new_version", without: "PIP_REFRESH_PACKAGE=:all:"},
			{name: "replaced_release", failure: "got 2|DO NOT MATCH THE HASHES"},
		}},
		{"Cargo", "cargo", []edit{
			{name: "old_sources", entries: "cargo=/usr/local/cargo/registry, target=/src/target"},
			{name: "new_version"},
			{name: "moved_tag"},
			{name: "replaced_release", hidden: true},
		}},
		{"make with ccache", "ccache", []edit{
			{name: "same_size_and_time"},
			{name: "new_header", without: "CCACHE_NODIRECT=1"},
			{name: "compiler_wrapper", without: "CCACHE_COMPILERCHECK=content"},
		}},
	}
}

var codeSpan = regexp.MustCompile("`([^`]+)`")

// manualRows returns the table's rows by their first cell.
func manualRows(t *testing.T) map[string]row {
	t.Helper()
	_, table, _ := strings.Cut(require.ReadFile(t, "../../docs/use/caches.md"), "| Tool | Entries | Setting |\n| --- | --- | --- |\n")
	table, _, _ = strings.Cut(table, "\n\n")
	rows := map[string]row{}
	for line := range strings.Lines(table) {
		cells := strings.Split(line, "|")
		r := row{entries: strings.Trim(cells[2], " `")}
		for _, span := range codeSpan.FindAllStringSubmatch(cells[3], -1) {
			r.settings = append(r.settings, span[1])
		}
		rows[strings.TrimSpace(cells[1])] = r
	}
	return rows
}

func (r row) caches(t *testing.T) []cachespec.Cache {
	t.Helper()
	caches, err := cachespec.Parse(r.entries)
	require.NoError(t, err)
	return caches
}

// weakened returns the row with the edit's change.
func (r row) weakened(e edit) row {
	weak := row{entries: cmp.Or(e.entries, r.entries)}
	for _, setting := range r.settings {
		if setting = strings.Replace(setting, e.without, "", 1); setting != "" {
			weak.settings = append(weak.settings, setting)
		}
	}
	return weak
}

func TestBrokenBuildFailsWithEachRowOfTheManual(t *testing.T) {
	rows, shared := manualRows(t), t.TempDir()
	require.Equal(t, len(rows), len(tools()))
	for _, tool := range tools() {
		t.Run(tool.row, func(t *testing.T) {
			r, found := rows[tool.row]
			if !found {
				t.Fatal("the manual has no such row")
			}
			b := newBuilder(t, tool.script, shared)
			t.Log(strings.TrimSpace(b.mustPass(t, "version", row{}, nil)))
			var filled []string
			for i, e := range tool.edits {
				t.Run(e.name, func(t *testing.T) {
					warm := b.warmUp(t, e.name, r)
					for name := range warm {
						filled = append(filled, name)
					}
					if i == 0 {
						b.mustPass(t, e.name, r, warm)
					}
					checkEdit(t, b, e, r, warm)
				})
			}
			for _, c := range r.caches(t) {
				if !slices.Contains(filled, c.Name) {
					t.Errorf("the tool writes nothing to %s", c.Dir)
				}
			}
		})
	}
}

func checkEdit(t *testing.T, b *builder, e edit, r row, warm digests) {
	t.Helper()
	failure := regexp.MustCompile(cmp.Or(e.failure, "got 2"))
	check := func(title string, r row, saved digests, wantPass bool) {
		t.Helper()
		if out, passed := b.run(t, e.name, edited, r, saved); passed != wantPass || !passed && !failure.MatchString(out) {
			t.Errorf("%s: passed is %t, want %t; a failure must match %q:\n%s", title, passed, wantPass, failure, out)
		}
	}
	check("with an empty cache", r, nil, false)
	check("with a warm cache", r, warm, e.hidden)
	if e.without != "" || e.entries != "" {
		weak := r.weakened(e)
		check("with a weakened row", weak, b.warmUp(t, e.name, weak), true)
	}
}
