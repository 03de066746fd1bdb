package secretfiles

import (
	"fmt"
	"strings"
	"testing"

	"millrace/test/util/require"
)

func TestLocationSurvivesAList(t *testing.T) {
	l := Location{Path: "a dir/$(x)+%é:\n\xff", Offset: 10, Length: 20, Check: 0xab}
	list := Join(l.String()+" "+None, "junk -1+5:0:a 1+0:0:a", l.String())
	require.Equal(t, Locations(list), []Location{l})
	require.Equal(t, strings.ContainsAny(list, "$ \n") || HasUnknown(list), false)
}

func TestListThatIsTooLongIsMarkedIncomplete(t *testing.T) {
	var words []string
	for i := range maxListBytes / 8 {
		words = append(words, fmt.Sprintf("0+9:0:file%d", i))
	}
	list := Join(words...)
	require.Equal(t, HasUnknown(list) && len(list) <= maxListBytes+len(Unknown), true)
}
