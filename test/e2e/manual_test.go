//go:build e2e

package e2e

import (
	"path"
	"strings"
	"testing"

	"millrace/test/util/testimage"
)

// The test runs the commands of each docs page that needs only a cluster. Pages that also need a server, such as a registry, have their own tests.
func TestManualPagesWork(t *testing.T) {
	t.Parallel()
	cli := program(t)
	testimage.LoadGit(t)
	for _, page := range []string{
		"use/controls.md", "use/retries.md", "use/concurrency.md", "use/prestart.md", "use/scheduling.md", "use/rerun.md",
		"use/local-runs.md", "use/init.md", "use/describe.md", "use/lint.md", "use/sidecars.md",
		"use/failures.md", "use/resources.md", "use/list-delete.md",
		"use/retry-memory.md", "use/mask-secrets.md", "guides/faster.md", "guides/spot-nodes.md", "operate/backup.md", "../README.md",
	} {
		t.Run(pageName(page), func(t *testing.T) {
			t.Parallel()
			newPageShell(t, cli).follow(page)
		})
	}
}

// The commands on these docs pages change a cluster-wide feature flag, so this test does not run in parallel with other tests.
func TestManualPagesWithFlagsWork(t *testing.T) {
	cli := program(t)
	for _, page := range []string{"use/artifacts.md", "use/breakpoints.md", "use/nested-pipelines.md", "operate/namespaces.md"} {
		t.Run(pageName(page), func(t *testing.T) {
			t.Cleanup(func() { space{t: t}.resetSettings("feature-flags") })
			newPageShell(t, cli).follow(page)
		})
	}
}

func pageName(page string) string { return strings.TrimSuffix(path.Base(page), ".md") }
