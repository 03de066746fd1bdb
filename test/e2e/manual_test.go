//go:build e2e

package e2e

import (
	"path"
	"path/filepath"
	"strings"
	"testing"

	"millrace/test/util/require"
	"millrace/test/util/testimage"
)

// The test runs the commands of each docs page that needs only a cluster. Pages that also need a server, such as a registry, have their own tests.
func TestManualPagesWork(t *testing.T) {
	t.Parallel()
	cli := program(t)
	testimage.LoadGit(t)
	for _, page := range append(walkthroughs(t, "."),
		"use/concurrency.md", "use/describe.md", "use/init.md", "use/lint.md", "use/local-runs.md", "use/mask-secrets.md", "use/rerun.md",
		"use/retries.md", "use/scheduling.md", "reference/runs.md", "operate/cleanup.md#Back up and restore", "../README.md",
	) {
		t.Run(pageName(page), func(t *testing.T) {
			t.Parallel()
			newPageShell(t, cli).follow(page)
		})
	}
}

// The commands on these docs pages change a cluster-wide feature flag, so this test does not run in parallel with other tests.
func TestManualPagesWithFlagsWork(t *testing.T) {
	cli := program(t)
	for _, page := range append(walkthroughs(t, "flags"), "operate/configuration.md#Settings for a namespace") {
		t.Run(pageName(page), func(t *testing.T) {
			t.Cleanup(func() { space{t: t}.resetSettings("feature-flags") })
			newPageShell(t, cli).follow(page)
		})
	}
}

// walkthroughs returns the files in a folder of walkthroughs, as paths from docs/. They run the examples whose page shows no commands.
func walkthroughs(t *testing.T, folder string) (pages []string) {
	t.Helper()
	files, err := filepath.Glob(filepath.Join("walkthroughs", folder, "*.md"))
	require.NoError(t, err)
	for _, file := range files {
		pages = append(pages, "../test/e2e/"+file)
	}
	return pages
}

func pageName(page string) string {
	name, _, _ := strings.Cut(path.Base(page), ".md")
	return name
}
