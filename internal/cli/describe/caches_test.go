package describe

import (
	"testing"

	"millrace/internal/base/cachespec"
	"millrace/test/util/require"
)

func TestUnusedCacheIsNotAMiss(t *testing.T) {
	notes, warnings := cacheNotes(&Task{Name: "build", Caches: []cachespec.Report{{Name: "a"}, {Name: "b", Warning: "not used: the steps are hermetic"}}})
	require.Equal(t, notes, []string{"Cache a of build: miss, 0.0s"})
	require.Equal(t, warnings, []string{"Cache b of build: not used: the steps are hermetic"})
}
