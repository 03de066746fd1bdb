//go:build e2e

package cachetools

import (
	"cmp"
	"os"
	"regexp"
	"testing"

	"millrace/internal/formats/buildtools"
	"millrace/test/util/require"
)

// An edit breaks a build in a way that a cache could hide. It is a function in the tool's script.
type edit struct {
	name    string
	failure string // a pattern for the output after the edit; by default "got 2"
	hidden  bool   // the manual states that the cache hides the edit
	// hiddenBy lists directories that hide the edit if they are only restored. That shows that the edit tests Millrace's protection.
	hiddenBy string
	onlyName bool // only the tool's name protects against the edit
}

// A tool has the edits for one row of the table.
type tool struct {
	directories string // the tool's entries in release 0.7.0, if it had any
	edits       []edit
}

func tools() map[string]tool {
	const (
		noVersion = "'dependencies.dependency.version' for team:lib1:jar is missing"
		goBuild   = "go-build=/root/.cache/go-build"
		npm       = "npm=/root/.npm/_cacache"
		maven     = "maven=/root/.m2/repository"
		gradle    = "gradle=/root/.gradle/caches/modules-2"
		pip       = "pip=/root/.cache/pip/http-v2"
		cargo     = "cargo=/root/.cargo/registry"
		ccache    = "ccache=/root/.cache/ccache"
	)
	return map[string]tool{
		"go": {goBuild + ", go-mod=/root/go/pkg/mod", []edit{
			{name: "child_process", hiddenBy: goBuild},
			{name: "c_header", hiddenBy: goBuild},
			{name: "assembly_header", hiddenBy: goBuild},
			{name: "c_library", hiddenBy: goBuild},
			{name: "build_constraint", hiddenBy: goBuild},
			{name: "new_version"},
			{name: "replaced_release", hidden: true},
		}},
		"npm": {npm, []edit{
			{name: "new_version", hiddenBy: npm},
			{name: "prefer_offline", hiddenBy: npm},
			{name: "replaced_release", hiddenBy: npm},
			{name: "wrong_url_in_lockfile", failure: "E404", hiddenBy: npm},
			{name: "replaced_npx_command", hiddenBy: "npm=/root/.npm"},
			{name: "moved_tag"},
		}},
		"maven": {maven + "/cached", []edit{
			{name: "new_snapshot", failure: noVersion, hiddenBy: maven},
			{name: "installed_snapshot", failure: "Non-resolvable import POM", hiddenBy: maven},
			{name: "installed_release", failure: "Non-resolvable import POM", hiddenBy: maven},
			{name: "replaced_release", failure: noVersion, hidden: true},
		}},
		"gradle": {gradle, []edit{
			{name: "new_snapshot", hiddenBy: gradle},
			{name: "new_version", hiddenBy: gradle},
			{name: "child_process", hiddenBy: "gradle=/root/.gradle/caches"},
			{name: "replaced_release"},
		}},
		"pip": {pip, []edit{
			{name: "source_archive", hiddenBy: "pip=/root/.cache/pip"},
			{name: "new_version", hiddenBy: pip},
			{name: "replaced_release", failure: "got 2|DO NOT MATCH THE HASHES"},
		}},
		"pnpm": {"", []edit{{name: "new_version"}, {name: "replaced_release"}, {name: "edited_package"}}},
		"yarn": {"", []edit{
			{name: "new_version"}, {name: "replaced_release", hidden: true}, {name: "classic_new_version"}, {name: "classic_replaced_release"},
		}},
		"uv": {"", []edit{
			{name: "new_version", hiddenBy: "uv=/root/.cache/uv"}, {name: "replaced_release", failure: "got 2|Hash mismatch"}, {name: "edited_package"},
		}},
		"poetry": {"", []edit{{name: "new_version", hiddenBy: "poetry=/root/.cache/pypoetry"}, {name: "replaced_release"}}},
		"cargo": {cargo, []edit{
			{name: "old_sources", hiddenBy: cargo + ", target=/src/target"},
			{name: "removed_patch", hiddenBy: cargo, onlyName: true},
			{name: "new_version"},
			{name: "moved_tag"},
			{name: "replaced_release", hidden: true},
		}},
		"ccache": {ccache, []edit{
			{name: "same_size_and_time"},
			{name: "new_header", hiddenBy: ccache},
			{name: "compiler_wrapper", hiddenBy: ccache},
		}},
	}
}

// otherUser has no entry in /etc/passwd, like the user that OpenShift assigns.
const otherUser = 54321

func TestBrokenCommitFailsOnAWarmCache(t *testing.T) {
	if os.Geteuid() != 0 {
		t.Fatal("running the tools as two users needs root")
	}
	shared := buildEntrypoint(t)
	require.Equal(t, len(tools()), len(buildtools.Tools()))
	for _, known := range buildtools.Tools() {
		name, tool := known.Name, tools()[known.Name]
		t.Run(name, func(t *testing.T) {
			b := newBuilder(t, name, shared)
			t.Log(b.mustPass(t, "version", task{entries: name}, nil))
			t.Run("reuse", func(t *testing.T) { checkReuse(t, b, name, tool) })
			for _, e := range tool.edits {
				t.Run(e.name, func(t *testing.T) { checkEdit(t, b, name, tool, e) })
			}
		})
	}
}

// checkReuse checks that the tool works with each user and HOME, and that it uses the restored files, also if another user has saved them.
func checkReuse(t *testing.T, b *builder, name string, tool tool) {
	t.Helper()
	check := func(saver task, users ...task) {
		t.Helper()
		warm := b.warmUp(t, "reuse", saver)
		require.Equal(t, len(warm), len(saver.caches(t)))
		for _, user := range users {
			if b.mustPass(t, "reuse", user, warm); b.downloads.Load() > 0 {
				t.Errorf("%+v downloads %d packages that %+v has saved", user, b.downloads.Load(), saver)
			}
		}
	}
	root, other := task{entries: name}, task{entries: name, user: otherUser, home: readOnlyHome}
	check(root, root, other)
	check(task{entries: name, user: otherUser, home: noHome}, task{entries: name, user: otherUser + 1, home: homeInWorkspace}, root)
	if directories := (task{entries: tool.directories}); name == "pip" { // the name also covers the directory of pip before 23.3
		check(directories, directories)
	} else if tool.directories != "" {
		check(directories, directories, other)
	}
}

func checkEdit(t *testing.T, b *builder, name string, tool tool, e edit) {
	t.Helper()
	failure := regexp.MustCompile(cmp.Or(e.failure, "got 2"))
	check := func(title string, how task, saved digests, wantPass bool) {
		t.Helper()
		if out, passed := b.run(t, e.name, edited, how, saved); passed != wantPass || !passed && !failure.MatchString(out) {
			t.Errorf("%s: passed is %t, want %t; a failure must match %q:\n%s", title, passed, wantPass, failure, out)
		}
	}
	checkWarm := func(title string, how task, wantPass bool) {
		t.Helper()
		check(title, how, b.warmUp(t, e.name, how), wantPass)
	}
	check("with an empty cache", task{entries: name}, nil, false)
	checkWarm("as root", task{entries: name}, e.hidden)
	checkWarm("as another user", task{entries: name, user: otherUser, home: readOnlyHome}, e.hidden)
	if !e.onlyName && tool.directories != "" {
		checkWarm("with the directories as entries", task{entries: tool.directories}, e.hidden)
	}
	if e.hiddenBy != "" {
		checkWarm("without protection", task{entries: e.hiddenBy, unprotected: true}, true)
	}
}
