package describe

import (
	"testing"

	"millrace/internal/formats/cachespec"
	"millrace/test/util/require"
)

func TestUnusedCacheIsNotAMiss(t *testing.T) {
	notes, warnings := cacheNotes(&Task{Name: "build", Caches: []cachespec.Report{{Name: "a"}, {Name: "b", Warning: "not used: the steps are hermetic"}}})
	require.Equal(t, notes, []string{"Cache a of build: miss, 0.0s"})
	require.Equal(t, warnings, []string{"Cache b of build: not used: the steps are hermetic"})
}

func TestCacheWarningsAreNotShownTwice(t *testing.T) {
	reports := []cachespec.Report{{Name: "a", Arch: "amd64", Warning: "not restored"}, {Name: "b", Note: "not saved: the run has uploaded files"}}
	notes, warnings := cacheNotes(&Task{Name: "build", Caches: reports, hasRunWarnings: true})
	require.Equal(t, notes, []string{"Cache a of build: miss, 0.0s", "Cache b of build: miss, 0.0s; not saved: the run has uploaded files"})
	require.Equal(t, len(warnings), 0)
}
