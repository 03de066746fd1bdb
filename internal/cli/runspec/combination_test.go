package runspec

import (
	"testing"

	"millrace/test/util/require"
)

func TestSelectorMatchesACombinationByItsValues(t *testing.T) {
	values := map[string]string{"python": "3.13", "flags": "-v -x"}
	require.Equal(t, CombinationName("test", values), "test[flags=-v -x python=3.13]")
	for selector, want := range map[Selector]bool{
		"test": true, "test[flags=-v -x python=3.13]": true, "test[python=3.13 flags=-v -x]": true, "test[python=3.13]": true,
		"lint": false, "lint[python=3.13]": false, "test[python=3.1]": false, "test[flags=-v]": false, "test[]": false, "test[python=3.13": false,
		"test[python=3.13 os=linux]": false,
	} {
		if got := selector.Matches("test", values); got != want {
			t.Errorf("%s matches: %t, want %t", selector, got, want)
		}
	}
}
