package released

import (
	"slices"
	"testing"
)

func TestMetricWithChangedLabelsIsReportedAsRemovedAndAdded(t *testing.T) {
	removed, added := compare("# v1\nkept\nruns{a}\n\n# v2\ngone\n", []string{"runs{a,b}", "new", "kept", "kept"})
	if want := []string{`"runs{a}" (v1)`, `"gone" (v2)`}; !slices.Equal(removed, want) {
		t.Errorf("removed: got %q, want %q", removed, want)
	}
	if want := []string{"new", "runs{a,b}"}; !slices.Equal(added, want) {
		t.Errorf("added: got %q, want %q", added, want)
	}
}
