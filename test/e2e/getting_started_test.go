//go:build e2e

package e2e

import (
	"testing"
)

// The test skips the tutorial's cluster setup, because the cluster already exists.
func TestGettingStartedTutorialWorks(t *testing.T) {
	t.Parallel()
	newPageShell(t, program(t)).follow("use/getting-started.md")
}
