package identity

import (
	"testing"

	"millrace/test/util/require"
)

func TestUsersWithTheSameNameAndPathGetDifferentKeys(t *testing.T) {
	seen := map[string]bool{}
	for _, home := range []string{t.TempDir(), t.TempDir(), "", "/dev/null"} { // the last two have no cache directory
		t.Setenv("HOME", home)
		t.Setenv("XDG_CACHE_HOME", home)
		key := Key("/src")
		require.Equal(t, Key("/src"), key)
		seen[key], seen[Key("/other")], seen[Key("/src", "workspace")] = true, true, true
	}
	require.Equal(t, len(seen), 9)
}
